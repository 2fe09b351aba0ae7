/** Tests which changes the webhook refuses while a workload runs (webhook/workload/running.ts). */
import { describe, expect, test } from "vitest";
import { ANNOTATION } from "../../../model/names.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { contextAt, workload } from "./support.ts";

const cluster = { [ANNOTATION.cluster]: "cache" };

describe("a running group cannot change between plain and TLS", () => {
  const tls = { [ANNOTATION.tls]: "secret:cache-tls" };
  const own = (annotations: Record<string, string>, spec: JsonObject = {}) =>
    workload({ annotations }, { annotations }, { spec });
  const refused = [expect.stringContaining(`${ANNOTATION.tls}: pods with and without TLS cannot connect to each other`)];

  test.each([
    [
      "on, by the workload's annotation",
      workload({ annotations: { ...cluster, ...tls } }, { annotations: cluster }),
      own(cluster),
    ],
    ["on, by the template's", own({ ...cluster, ...tls }), own(cluster)],
    ["off", own(cluster), own({ ...cluster, ...tls })],
    ["off with everything else, which is the way back to plain pods", own({}), own({ ...cluster, ...tls })],
    [
      "off, by removing the workload's annotations",
      workload({}, { annotations: { ...cluster, ...tls } }),
      own({ ...cluster, ...tls }),
    ],
  ])("%s: refused", (_, next, before) => {
    expect(injectWorkload(next, { ...contextAt(), oldObject: before })).toMatchObject({ errors: refused, operations: [] });
  });

  test("no command stops a group whose data is only in memory", () => {
    const { errors } = injectWorkload(own({ ...cluster, ...tls }), { ...contextAt(), oldObject: own(cluster) });
    expect(errors).toEqual([expect.not.stringContaining("kubectl")]);
  });

  test.each([
    ["where nothing runs", own({ ...cluster, ...tls }), own(cluster, { replicas: 0 })],
    ["a plain server that becomes a group with TLS", own({ ...cluster, ...tls }), workload({})],
    ["a new group", own({ ...cluster, ...tls }), undefined],
    ["another Secret", own({ ...cluster, [ANNOTATION.tls]: "secret:other" }), own({ ...cluster, ...tls })],
    ["plain and of no group", workload({}), workload({})],
  ])("%s: allowed", (_, next, before) => {
    expect(injectWorkload(next, { ...contextAt(), oldObject: before }).errors).toEqual([]);
  });
});

describe("running pods with data cannot change their group or become sentinels", () => {
  const own = (annotations: Record<string, string>, spec: JsonObject = {}) => workload({}, { annotations }, { spec });
  const other = { [ANNOTATION.cluster]: "other" };
  const sentinel = { ...cluster, [ANNOTATION.role]: "sentinel" };
  const ask = (next: JsonObject, before: JsonObject) => injectWorkload(next, { ...contextAt(), oldObject: before }).errors;

  test.each([
    ["another group", own(other), own(cluster), 'the group "other" does not copy the data of the group "cache"'],
    [
      "another group, by the workload's annotation",
      workload({ annotations: other }),
      own(cluster, { replicas: 1 }),
      "does not copy",
    ],
    ["another group, by a label", workload({}, { labels: other }), own(cluster), "does not copy"],
    ["the role sentinel", own(sentinel), own(cluster), "pods with the role sentinel hold no data"],
  ])("%s: refused", (_name, next, before, text) => {
    expect(ask(next, before)).toEqual([expect.stringContaining(text)]);
  });

  test.each([
    ["where nothing runs", own(other), own(cluster, { replicas: 0 })],
    ["sentinels, which hold no data", own({ ...sentinel, ...other }), own(sentinel)],
    ["another role with data", own({ ...cluster, [ANNOTATION.role]: "replica" }), own(cluster)],
    ["a label instead of the annotation", workload({}, { labels: cluster }), own(cluster)],
  ])("%s: allowed", (_name, next, before) => {
    expect(ask(next, before)).toEqual([]);
  });
});

describe("a running group keeps its name in Sentinel", () => {
  const own = (annotations: Record<string, string>, spec: JsonObject = {}) => workload({}, { annotations }, { spec });
  const named = { ...cluster, [ANNOTATION.masterName]: "mymaster" };
  const ask = (next: JsonObject, before: JsonObject) => injectWorkload(next, { ...contextAt(), oldObject: before }).errors;

  test.each([
    ["another name", own({ ...named, [ANNOTATION.masterName]: "other" }), own(named)],
    ["a name for a group without one", own(named), own(cluster)],
    ["no name", own(cluster), own(named)],
  ])("%s: refused", (_, next, before) => {
    expect(ask(next, before)).toEqual([expect.stringContaining(`${ANNOTATION.masterName}: sentinels with the old and the new`)]);
  });

  test.each([
    ["the same name", own({ ...named, [ANNOTATION.quorum]: "2" }), own(named)],
    ["where nothing runs", own(named), own(cluster, { replicas: 0 })],
    ["a plain server that is adopted", own(named), workload({})],
  ])("%s: allowed", (_, next, before) => {
    expect(ask(next, before)).toEqual([]);
  });
});

describe("a running group cannot change between a password and none", () => {
  const open = { [ANNOTATION.auth]: "none" };
  const own = (annotations: Record<string, string>, spec: JsonObject = {}) => workload({}, { annotations }, { spec });
  const refused = [
    expect.stringContaining(`${ANNOTATION.auth}: pods with and without a password cannot replicate from each other`),
  ];
  const ask = (next: JsonObject, before?: JsonObject) => injectWorkload(next, { ...contextAt(), oldObject: before });

  test.each([
    ["off", own({ ...cluster, ...open }), own(cluster)],
    ["on", own(cluster), own({ ...cluster, ...open })],
    ["on, with a Secret", own({ ...cluster, [ANNOTATION.auth]: "secret:s/k" }), own({ ...cluster, ...open })],
    [
      "off, by the workload's annotation",
      workload({ annotations: { ...cluster, ...open } }, { annotations: cluster }),
      own(cluster),
    ],
  ])("%s: refused", (_, next, before) => {
    expect(ask(next, before)).toMatchObject({ errors: refused, operations: [] });
  });

  test.each([
    ["where nothing runs", own({ ...cluster, ...open }), own(cluster, { replicas: 0 })],
    ["a plain server that is adopted", own({ ...cluster, ...open }), workload({})],
    ["back to plain pods", workload({}), own({ ...cluster, ...open })],
    ["another setting", own({ ...cluster, ...open, [ANNOTATION.quorum]: "2" }), own({ ...cluster, ...open })],
  ])("%s: allowed", (_, next, before) => {
    expect(ask(next, before).errors).toEqual([]);
  });

  test("another Secret is allowed, because the password of a running group can change", () => {
    const next = own({ ...cluster, [ANNOTATION.auth]: "secret:s/k" });
    expect(ask(next, own(cluster))).toMatchObject({ errors: [], warnings: [] });
  });
});

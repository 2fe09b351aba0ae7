import { expect, test } from "vitest";
import { firstSelector } from "../../../handlers/observe/services/service-fact.ts";
import { LABEL, MARK } from "../../../model/names.ts";
import { admit } from "../../../webhook/admit.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { parseReview } from "../../../webhook/review.ts";
import { review } from "./review.ts";
import { apply, contextAt } from "./support.ts";

const OURS = { [LABEL.cluster]: "cache", [LABEL.instance]: "aaaaaaaaaa" };
const record = (instance: string): string => JSON.stringify({ pod: "cache-0", instance });

interface Parts {
  readonly labels?: Record<string, string>;
  readonly annotations?: Record<string, string>;
}

function service(selector: Record<string, string> | undefined, parts: Parts = {}): JsonObject {
  const { labels = { [LABEL.cluster]: "cache" }, annotations = { [MARK.master]: record("aaaaaaaaaa") } } = parts;
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "cache-master", labels, annotations },
    spec: { ports: [{ port: 6379 }], ...(selector === undefined ? {} : { selector }) },
  };
}

function update(next: JsonObject, old: JsonObject, username = "a-user") {
  const kind = { group: "", version: "v1", kind: "Service" };
  const request = parseReview(review(next, { kind, operation: "UPDATE", oldObject: old, userInfo: { username } }));
  if ("problem" in request) throw new Error(request.problem);
  const admission = admit(request, contextAt());
  return { ...admission, object: apply(next, admission) };
}

test.each([
  ["a key that helm upgrade merges in", { ...OURS, component: "master" }],
  ["the selector of the manifest", { app: "cache" }],
  ["an instance from an old copy", { ...OURS, [LABEL.instance]: "bbbbbbbbbb" }],
  ["another group", { ...OURS, [LABEL.cluster]: "other" }],
  ["an empty selector", {}],
  ["no selector", undefined],
])("%s: the selector stays as it was, and a warning says how to take the Service back", (_name, selector) => {
  const { object, outcome, warnings, denied } = update(service(selector), service(OURS));
  expect(object).toEqual(service(OURS));
  expect({ outcome, denied }).toEqual({ outcome: "selector-kept", denied: undefined });
  expect(warnings.join("\n")).toContain(`remove its label ${LABEL.cluster}`);
  for (const warning of warnings) expect(warning.length).toBeLessThanOrEqual(120);
});

test("keys that were added while redis-ha was down are removed by the next change", () => {
  const { object } = update(service({ ...OURS, a: "b", c: "d" }), service({ ...OURS, a: "b" }));
  expect(object).toEqual(service(OURS));
});

test.each([
  [
    "redis-ha moves the Service with its record",
    service({ ...OURS, [LABEL.instance]: "bbbbbbbbbb" }, { annotations: { [MARK.master]: record("bbbbbbbbbb") } }),
  ],
  ["redis-ha gives its own Service back: the record is removed", service({ app: "cache" }, { annotations: {} })],
  ["a person takes the Service back: the label is removed", service({ app: "cache" }, { labels: {} })],
  ["the Service gets the label of another group", service({ app: "cache" }, { labels: { [LABEL.cluster]: "other" } })],
  ["the selector does not change", service(OURS, { annotations: { [MARK.master]: "damaged" } })],
])("%s: the webhook changes nothing", (_name, next) => {
  expect(update(next, service(OURS))).toMatchObject({ operations: [], warnings: [], outcome: "unchanged" });
});

test("the owner may change the selector of a Service that redis-ha has not taken over", () => {
  expect(update(service({ app: "new" }), service({ app: "old" }))).toMatchObject({ operations: [], outcome: "unchanged" });
});

test("a chart that writes publishNotReadyAddresses: false with its selector changes neither", () => {
  const publishing = (selector: Record<string, string>, publishNotReadyAddresses: boolean): JsonObject => ({
    ...service(selector),
    spec: { selector, publishNotReadyAddresses },
  });
  expect(update(publishing({ app: "cache" }, false), publishing(OURS, true)).object).toEqual(publishing(OURS, true));
});

test("the user's original keys stay if the selector has them, and the handlers can remove them", () => {
  const original = { app: "cache", component: "master" };
  const parts = { annotations: { [MARK.master]: record("aaaaaaaaaa"), [MARK.originalSelector]: JSON.stringify(original) } };
  const old = service({ ...OURS, app: "cache" }, parts);
  for (const selector of [original, { ...OURS, ...original }]) expect(update(service(selector, parts), old).object).toEqual(old);
  const handlers = "system:serviceaccount:redis-ha-system:redis-ha";
  expect(update(old, service({ ...OURS, ...original }, parts), handlers).outcome).toBe("unchanged");
});

const V1 = { app: "cache", version: "v1" };
const takenWithV1 = { annotations: { [MARK.master]: record("aaaaaaaaaa"), [MARK.originalSelector]: JSON.stringify(V1) } };

test.for([
  ["merges a new value in", { ...OURS, ...V1, version: "v2" }, { app: "cache", version: "v2" }],
  ["writes the whole selector", { ...V1, version: "v2" }, { app: "cache", version: "v2" }],
  ["removes a label", { ...OURS, app: "cache" }, { app: "cache" }],
  ["renames a label", { ...OURS, app: "cache", release: "v1" }, { app: "cache", release: "v1" }],
])("a release that %s is recorded for the way back", ([, selector, recorded]) => {
  const { object } = update(service(selector, takenWithV1), service({ ...OURS, ...V1 }, takenWithV1));
  expect(object.spec.selector).toEqual({ ...OURS, app: "cache" });
  expect(JSON.parse(object.metadata.annotations[MARK.originalSelector])).toEqual(recorded);
  const { object: later } = update({ ...object, spec: { selector: { app: "other" } } }, object);
  expect(firstSelector(later)).toEqual(V1);
});

test.for([{ ...OURS, ...V1, added: "label" }, {}])("the selector %j leaves the record as it is", (selector) => {
  const old = service({ ...OURS, ...V1 }, takenWithV1);
  expect(update(service(selector, takenWithV1), old).object).toEqual(old);
});

test.for([
  ["changed back", V1, V1],
  ["changed back with a new value", { ...V1, version: "v2" }, { ...V1, version: "v2" }],
  ["only given another label", { added: "label" }, { name: "valkey" }],
  ["only given one of its first labels", { app: "cache" }, { name: "valkey" }],
])("a selector that had got other keys is %s", ([, labels, recorded]) => {
  const { object } = update(service({ ...OURS, name: "valkey" }, takenWithV1), service({ ...OURS, ...V1 }, takenWithV1));
  const { object: later } = update({ ...object, spec: { selector: { ...OURS, ...labels } } }, object);
  expect(JSON.parse(later.metadata.annotations[MARK.originalSelector])).toEqual(recorded);
});

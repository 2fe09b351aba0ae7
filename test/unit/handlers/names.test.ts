/** The rules by which the names of a plain Redis go on leading to the master. */
import { describe, expect, test } from "vitest";
import { selectorBack } from "../../../handlers/abandoned-services.ts";
import { followerPatch } from "../../../handlers/act/objects/followers.ts";
import { nextGroupOf } from "../../../handlers/act/objects/next-group.ts";
import { missingHostnameNotice } from "../../../handlers/decide/objects/missing-hostname.ts";
import { workloadFact } from "../../../handlers/observe/lookups/workloads.ts";
import type { Pod, Service, StatefulSet } from "../../../kube/types.ts";
import { plainNamesOf } from "../../../model/adoption/pod-hostname.ts";
import { ADOPTED, LABEL, MARK } from "../../../model/names.ts";
import { POD_NAME_LABEL } from "../../../model/workloads/stateful-set.ts";
import { expand } from "../../scenarios/expand.ts";
import { injected, redisPod } from "../webhook/support.ts";

const SERVERS = expand({ redis: { a: "master 1" } }).members.map(({ pod }) => pod);
const FOLLOWS = { [MARK.follows]: "true", [MARK.podHostname]: "cache-0" };

const service = (name: string, clusterIP: string, annotations = {}, ports = [6379]): Service => ({
  metadata: { name, uid: name, resourceVersion: "1", annotations, labels: { [LABEL.cluster]: "cache" } },
  spec: { clusterIP, ports: ports.map((port) => ({ port })) },
});
const MASTER = service("cache-master", "10.96.0.2");
const HEADLESS = service("cache", "None", FOLLOWS);

const statefulSet = (pods?: number): StatefulSet => ({
  kind: "StatefulSet",
  metadata: { name: "cache", annotations: pods === undefined ? {} : { [ADOPTED]: JSON.stringify({ settings: {}, pods }) } },
  spec: { serviceName: "pods", ordinals: { start: 5 }, selector: { matchLabels: { app: "cache" } }, template: {} },
});

test.for([
  [2, true, true],
  [3, true, false],
  [1, false, true],
  [2, false, false],
  [undefined, true, false],
] as const)("an adoption with %s pods (copy: %s) had one plain Redis: %s", ([pods, isCopy, wasAlone]) => {
  expect(plainNamesOf(statefulSet(pods), isCopy)).toEqual({ wasAlone, hostname: "cache-5", service: "pods" });
});

test("a Service of redis-ha leads to only one pod of a plain StatefulSet", () => {
  expect(selectorBack(MASTER, workloadFact({ kind: "StatefulSet", name: "cache" }, statefulSet()))).toEqual({
    app: "cache",
    [POD_NAME_LABEL]: "cache-5",
  });
});

describe("a Service that follows the master", () => {
  const ofMaster = { [LABEL.cluster]: "cache", [LABEL.instance]: "new" };
  const master: Service = { metadata: { annotations: { [MARK.master]: "the record" } }, spec: { selector: ofMaster } };
  const original = { app: "cache", tier: "old", [POD_NAME_LABEL]: "cache-0" };
  const pods = [{ ...SERVERS[0], instance: "new", labels: { app: "cache", [POD_NAME_LABEL]: "cache-0" } }];
  const follower = (selector, publishNotReadyAddresses = true): Service => ({
    metadata: { ...HEADLESS.metadata, annotations: { ...FOLLOWS, [MARK.originalSelector]: JSON.stringify(original) } },
    spec: { selector, publishNotReadyAddresses },
  });

  test("keeps the user's labels that each master has", () => {
    expect(followerPatch(follower(original, false), master, "cache", pods)).toEqual({
      metadata: { resourceVersion: "1", annotations: { [MARK.master]: "the record" } },
      spec: { selector: { ...ofMaster, app: "cache", tier: null, [POD_NAME_LABEL]: null }, publishNotReadyAddresses: true },
    });
  });

  test.for([
    ["selects the master", { ...ofMaster, app: "cache" }, true, false],
    ["has a label that the master lacks", { ...ofMaster, tier: "old" }, true, true],
    ["selects no pod, as release 0.4.0 left it", { ...ofMaster, [LABEL.instance]: "by-alias" }, true, true],
    ["hides a master that is not Ready", ofMaster, false, true],
  ])("that %s", ([, selector, publishes, isPatched]) => {
    expect(followerPatch(follower(selector, publishes), master, "cache", pods) !== undefined).toBe(isPatched);
  });

  test("keeps its selector until there is a master, but does not publish the pod that copies", () => {
    expect(followerPatch(follower(original), undefined, "cache", pods)?.spec).toEqual({ publishNotReadyAddresses: false });
    expect(followerPatch(follower(original, false), undefined, "cache", pods)).toBeUndefined();
  });

  test("is reported if a pod lacks the shared host name", () => {
    const podWith = (hostname) => ({ ...SERVERS[0], hostname, workload: { kind: "statefulset", name: "cache" } });
    expect(missingHostnameNotice(HEADLESS, [podWith("cache-0"), podWith("cache-0")])).toBeUndefined();
    expect(missingHostnameNotice(HEADLESS, [podWith("cache-0"), podWith("cache-1")])?.message).toContain("rollout restart");
  });
});

describe("a Service whose pods are in another group", () => {
  const taken = (name: string): Service => service(name, "10.96.0.1", { [MARK.originalSelector]: '{"app":"cache"}' });
  const podOf = (cluster: string, more = {}): Pod => injected(redisPod({ cluster, ...more })) as Pod;
  const record = JSON.stringify({
    pod: "a",
    uid: "u",
    instance: "i",
    ip: "10.0.0.1",
    epoch: 1,
    since: "2026-11-22T12:00:00Z",
    reason: "Adopted",
  });
  const selector = { [LABEL.cluster]: "next", [LABEL.instance]: "i" };
  const routed: Service = {
    metadata: { labels: { [LABEL.cluster]: "next" }, annotations: { [MARK.master]: record } },
    spec: { selector },
  };

  test.for([
    [{}, "true"],
    [{ "master-service": "redis" }, null],
  ] as const)("with %j it leads to their master, without the former group's state", ([settings, follows]) => {
    expect(nextGroupOf(taken("redis"), [podOf("next", settings)], [routed])?.patch).toMatchObject({
      metadata: { annotations: { [MARK.master]: record, [MARK.follows]: follows, [MARK.passwords]: null } },
      spec: { selector: { ...selector, app: "cache" } },
    });
  });

  test("it waits for their master, unless that needs its name", () => {
    expect(nextGroupOf(taken("redis"), [podOf("next")], [])).toBeUndefined();
    expect(nextGroupOf(taken("next-master"), [podOf("next")], [])?.cluster).toBe("next");
  });

  test("it stays if they are in two groups, or if redis-ha has made it", () => {
    expect(nextGroupOf(taken("redis"), [podOf("next"), podOf("third")], [routed])).toBeUndefined();
    expect(nextGroupOf(MASTER, [podOf("next")], [routed])).toBeUndefined();
  });
});

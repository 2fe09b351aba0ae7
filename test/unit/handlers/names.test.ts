/** The rules by which the names of a plain Redis go on leading to the master. */
import { setImmediate } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import type { GroupNotifier } from "../../../handlers/group/notifier.ts";
import type { GroupOptions } from "../../../handlers/group/source.ts";
import { selectorBack } from "../../../handlers/owned/abandoned-services.ts";
import { isForWriting } from "../../../handlers/owned/further-services.ts";
import { HeadlessNames, planAlias } from "../../../handlers/owned/headless-names.ts";
import { nextGroupOf } from "../../../handlers/owned/next-group.ts";
import { plainNamesOf } from "../../../handlers/owned/plain-names.ts";
import type { Pod, Service, StatefulSet } from "../../../kube/types.ts";
import { ADOPTED, LABEL, LEADS_TO, MARK } from "../../../model/names.ts";
import { POD_NAME_LABEL } from "../../../model/stateful-set.ts";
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

test.for([
  [service("cache", "None"), true],
  [service("cache", "None", {}, []), true],
  [service("cache-read", "10.96.0.1"), true],
  [service("metrics", "None", {}, [9121]), false],
  [service("cache", "None", { [LEADS_TO.key]: LEADS_TO.allPods }), false],
] as const)("of a single plain Redis, %j follows: %s", ([one, follows]) => {
  expect(isForWriting(one, SERVERS, true)).toBe(follows);
});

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
  expect(selectorBack(MASTER, statefulSet())).toEqual({ app: "cache", [POD_NAME_LABEL]: "cache-5" });
});

describe("the alias of a headless Service", () => {
  test("has the first cluster IP that serves the server's own port", () => {
    const mapped: Service = { spec: { clusterIP: "10.96.0.1", ports: [{ port: 80, targetPort: 6379 }] } };
    expect(planAlias(HEADLESS, [mapped, MASTER], SERVERS).slice?.endpoints).toMatchObject([
      { addresses: ["10.96.0.2"], hostname: "cache-0" },
    ]);
    expect(planAlias(HEADLESS, [mapped], SERVERS).slice).toBeUndefined();
  });

  test.for([
    ["DNS shows it", HEADLESS, true, ["cache"]],
    ["DNS does not show it", HEADLESS, false, []],
    ["an exporter needs the pod", service("cache", "None", FOLLOWS, [6379, 9121]), true, []],
  ] as const)("replaces the master's pod or not: %s", async ([, headless, isInDns, byAlias]) => {
    const source = {
      leading: () => true,
      masterServiceName: () => "cache-master",
      service: () => MASTER,
      services: () => [headless],
      slice: () => planAlias(headless, [MASTER], SERVERS).slice,
    };
    const options = { source, group: { namespace: "shop", cluster: "cache" }, resolvesTo: async () => isInDns };
    const names = new HeadlessNames(options as unknown as GroupOptions, {} as GroupNotifier);
    expect(names.keep(SERVERS)).toEqual([]);
    await setImmediate();
    expect(names.keep(SERVERS)).toEqual(byAlias);
    expect(names.keep([]), "without a master").toEqual(byAlias);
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
      spec: { selector },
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

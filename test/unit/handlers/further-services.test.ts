/** What the lookup finds out about the Services of an adopted workload. test/scenarios/services.yaml has the decisions. */
import { expect, test, vi } from "vitest";
import { withTakenService } from "../../../handlers/act/objects/existing-service.ts";
import { lookUpServiceCandidates } from "../../../handlers/observe/lookups/service-candidates.ts";
import { userService } from "../../../handlers/observe/services/user-service.ts";
import { KubeError } from "../../../kube/error.ts";
import type { Service } from "../../../kube/types.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { freshMemory } from "../../../model/memory.ts";
import { LABEL, MARK, TLS_PORT } from "../../../model/names.ts";
import { silentLog } from "../../../report/log.ts";
import { expand } from "../../scenarios/expand.ts";

/** A group whose first master has a second port for TLS, named `tls`. */
function group(since: string): GroupFacts {
  const facts = expand({ redis: { a: "master 1000" }, service: { selects: "a", record: `a epoch 1 since=${since}` } });
  const members = facts.members.map(({ pod, redis, sentinel }) => ({
    pod: { ...pod, otherPorts: [{ name: "tls", port: 6380 }], settings: { ...pod.settings, adoption: "copy" as const } },
    redis: redis?.state === "up" ? { ...redis, parameters: { [TLS_PORT]: "6380" } } : redis,
    sentinel,
  }));
  return { ...facts, members };
}

const service = (name: string, targetPort: number | string, clusterIP = "10.96.0.9"): Service => ({
  metadata: { name },
  spec: { clusterIP, selector: { app: "cache" }, ports: [{ port: 1, targetPort }] },
});

/** Returns a function that asks the lookup once, as a round does. The API server is a stand-in. */
function lookupAmong(services, facts, mergePatch = async () => ({})) {
  const kube = { list: async (path) => ({ items: path.endsWith("/services") ? [...services] : [] }), mergePatch };
  const source = { pods: () => facts.members.map(({ pod }) => pod), selectsPod: ({ app }) => app === "cache" };
  const lookUp = lookUpServiceCandidates({ kube, source, group: facts.group, log: silentLog() });
  return () => lookUp(facts, freshMemory(facts.at));
}

const candidatesOf = async (ask) => (await vi.waitUntil(() => ifRead(ask()))).services;

test("a candidate selects the group's pods, and has a port of the server", async () => {
  const fitting = [service("second", 6379), service("secure", 6380), service("by-name", "tls"), service("pods", 6379, "None")];
  const others = [
    service("metrics", 9121),
    service("headless-metrics", 9121, "None"),
    service("cache-replicas", 6379),
    { metadata: { name: "web" }, spec: { selector: { app: "web" } } },
    { ...service("", 6379), metadata: { name: "of-carts", labels: { [LABEL.cluster]: "carts" } } },
  ];
  const found = await candidatesOf(lookupAmong([...others, ...fitting], group("-2s")));
  expect(found.map(({ name, obstacle }) => [name, obstacle])).toEqual(fitting.map(({ metadata }) => [metadata.name, undefined]));
  expect(found[0].original).toEqual({ [MARK.originalSelector]: '{"app":"cache"}' });
});

test("a dry run finds out that the installation needs the consent of a Service", async () => {
  const denial = Object.assign(Object.create(KubeError.prototype), { status: 403, message: "denied request" });
  const mergePatch = vi.fn().mockRejectedValue(denial);
  const [found] = await candidatesOf(lookupAmong([service("second", 6379)], group("-2s"), mergePatch));
  expect(found.obstacle).toContain("does not name the group");
  expect(mergePatch.mock.calls.map(([, , options]) => options)).toEqual([{ query: { dryRun: "All" } }]);
});

test("a group that was adopted long ago looks for no Services", () => {
  expect(lookupAmong([], group("-3600s"))()).toBeUndefined();
});

test.for([
  ["was replaced", {}, { app: "cache" }, false],
  ["has only lost its label", { [MARK.follows]: "true" }, { [LABEL.cluster]: "cache", [LABEL.instance]: "i" }, false],
  ["was taken back", { [MARK.follows]: "true" }, { app: "cache" }, true],
  ["selects by role", {}, { [LABEL.role]: "replica" }, true],
])("whether the owner routes a Service that %s", ([, annotations, selector, isRoutedByOwner]) => {
  expect(userService({ metadata: { annotations }, spec: { selector } })).toMatchObject({ role: undefined, isRoutedByOwner });
});

test("a Service that only follows never becomes the master Service", () => {
  const { settings, members } = group("-2s");
  const taken = (): Service[] => [
    { metadata: { name: "a-secure", annotations: { [MARK.originalSelector]: "{}", [MARK.follows]: "true" } } },
    { metadata: { name: "cache", annotations: { [MARK.originalSelector]: "{}" } } },
  ];
  const pods = members.map(({ pod }) => pod);
  expect(withTakenService(settings, pods, taken).masterService).toBe("cache");
});

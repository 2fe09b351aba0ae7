/** From the API server's answers to the Warning about a write, and how often a failover's patch is rehearsed. */
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { failedWriteNotices } from "../../../handlers/group/failed-write-notices.ts";
import { FailedWrites } from "../../../handlers/group/failed-writes.ts";
import { Schedule } from "../../../handlers/limits/schedule.ts";
import { lookUpRehearsal } from "../../../handlers/observe/lookups/rehearsal.ts";
import type { Kube } from "../../../kube/client.ts";
import { errorFromAnswer, KubeError } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import { steadyNow } from "../../../model/clock.ts";
import { freshMemory } from "../../../model/memory.ts";
import { LABEL, MARK } from "../../../model/names.ts";
import { expand } from "../../scenarios/expand.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const GROUP = { namespace: "shop", cluster: "cache" };
const INSTALLATION = { group: GROUP, handlersNamespace: "redis-ha-system", account: "redis-ha" };
const refusal = (status: number, message: string) =>
  errorFromAnswer("PATCH /path", status, JSON.stringify({ message }), undefined);
const POLICY = refusal(422, "denied: the label team is required");
const DOWN = refusal(500, 'failed calling webhook "team": dial tcp 10.0.0.1:443');

type Write = (kube: Kube) => Promise<unknown>;
const MASTER = PATH.services("shop", "cache-master");
const ROUTE = { metadata: { annotations: { [MARK.master]: "{}" } }, spec: { selector: {} } };
const route: Write = (kube) => kube.mergePatch(MASTER, ROUTE);
const annotate: Write = (kube) => kube.mergePatch(MASTER, { metadata: { annotations: {} } });
const create =
  (path: string, name: string): Write =>
  (kube) =>
    kube.create(path, { metadata: { name } });

/** The client is a stand-in that gives each write the answer which the test names. */
function start() {
  let error: Error | undefined;
  const answer = async () => (error === undefined ? {} : Promise.reject(error));
  const state = { leading: true };
  const failed = new FailedWrites(() => state.leading);
  const client = { get: answer, request: answer, create: answer, mergePatch: answer, jsonPatch: answer };
  const kube = failed.watching(client as unknown as Kube);
  return {
    state,
    send: async (write: Write, given?: Error, thenMs = 0) => {
      error = given;
      await write(kube).catch(() => undefined);
      await vi.advanceTimersByTimeAsync(thenMs);
    },
    warnings: () =>
      [...failedWriteNotices(failed.lasting(), INSTALLATION).values()].map((one) => `${one.reason}: ${one.message}`),
  };
}

describe("a write that goes on failing", () => {
  test.each<[string, Write]>([
    ["ObjectNotWritten: redis-ha cannot move Service cache-master", route],
    ["ObjectNotWritten: redis-ha cannot annotate Service cache-master", annotate],
    ["ObjectNotWritten: redis-ha cannot create or repair Service a", create(PATH.services("shop"), "a")],
    ["ObjectNotWritten: redis-ha cannot write Secret a", create(PATH.secrets("shop"), "a")],
    ["ObjectNotWritten: redis-ha cannot write PodDisruptionBudget a", create(PATH.podDisruptionBudgets("shop"), "a")],
    ["ObjectNotWritten: redis-ha cannot evict pod a", create(PATH.pods("shop", "a", "eviction"), "a")],
    [
      "ObjectNotWritten: redis-ha cannot mark pod a",
      (kube) => kube.request({ method: "PATCH", path: PATH.pods("shop", "a", "status") }),
    ],
    [
      "ObjectNotWritten: redis-ha cannot update Deployment a",
      (kube) => kube.mergePatch(PATH.deployments("shop", "a", "scale"), {}),
    ],
    [
      "NetworkPolicyRefused: redis-ha cannot write NetworkPolicy a",
      (kube) => kube.jsonPatch(PATH.networkPolicies("shop", "a"), []),
    ],
    [
      "ServiceTypeRefused: redis-ha cannot change the type of Service cache-master",
      (kube) => kube.mergePatch(MASTER, { metadata: { annotations: { [MARK.exposed]: null } }, spec: { type: "ClusterIP" } }),
    ],
  ])("%s, until it succeeds", async (expected, write) => {
    const { send, warnings } = start();
    await send(write, POLICY, 4000);
    expect(warnings()).toEqual([]);
    await send(write, POLICY, 1000);
    expect(warnings()).toEqual([
      expect.stringMatching(`^${expected}, so .+ says: denied: the label team is required. What helps`),
    ]);
    await send(write);
    expect(warnings()).toEqual([]);
  });

  test.each([
    [POLICY, "exempt the user system:serviceaccount:redis-ha-system:redis-ha"],
    [DOWN, "repair the admission webhook"],
    [refusal(403, "exceeded quota: team"), "kubectl -n shop describe resourcequotas"],
    [refusal(403, "run: kubectl annotate namespace shop redis-ha.io/allowed-keys=team"), "run the command in that answer"],
    [refusal(403, 'User "x" cannot patch resource "services"'), "no right to patch services"],
  ])("%s: the help is to %s", async (error, help) => {
    const { send, warnings } = start();
    await send(route, error, 5000);
    await send(route, error);
    expect(warnings()[0]?.split("What helps")[1]).toContain(help);
  });

  test.each<[string, Write, Error]>([
    ["a conflict", route, refusal(409, "modified")],
    ["a deleted object", route, refusal(404, "not found")],
    ["a try that another one has overtaken", route, new KubeError({ status: 0, reason: "Stopped", message: "stopped" })],
    ["an eviction that a budget holds back", create(PATH.pods("shop", "a", "eviction"), "a"), refusal(429, "budget")],
    [
      "a dry run that an old webhook does not support",
      (kube) => kube.mergePatch(MASTER, ROUTE, { query: { dryRun: "All" } }),
      refusal(400, 'admission webhook "old" does not support dry run'),
    ],
    ["a dry run that only asks", (kube) => kube.mergePatch(MASTER, {}, { query: { dryRun: "All" } }), POLICY],
  ])("is not %s", async (_, write, error) => {
    const { send, warnings } = start();
    for (let tries = 0; tries < 10; tries += 1) await send(write, error, 1000);
    expect(warnings()).toEqual([]);
  });

  test("is not one denial by an API server that starts", async () => {
    const { send, warnings } = start();
    await send(route, refusal(403, "not yet ready to handle request"), 30_000);
    expect(warnings()).toEqual([]);
  });

  test("is not one failure of the API server, or any while the Lease is lost", async () => {
    const { send, warnings, state } = start();
    await send(route, DOWN, 30_000);
    expect(warnings()).toEqual([]);
    state.leading = false;
    await send(route, DOWN);
    state.leading = true;
    expect(warnings()).toEqual([]);
  });

  test("keeps its text while only numbers change, stays beside a write that passes, and ends when it is not needed", async () => {
    const { send, warnings } = start();
    await send(route, DOWN, 5000);
    await send(route, refusal(500, 'failed calling webhook "team": dial tcp 10.0.0.2:443'));
    await send(annotate, undefined, 89_000);
    expect(warnings()).toEqual([expect.stringContaining("10.0.0.1")]);
    await vi.advanceTimersByTimeAsync(1000);
    expect(warnings()).toEqual([]);
  });
});

describe("the RoleBinding that the read of a Secret needs", () => {
  const read: Write = (kube) => kube.get(PATH.secrets("shop", "own"));
  const refusedBinding = (message: string) =>
    errorFromAnswer(`POST ${PATH.roleBindings("shop")}`, 403, JSON.stringify({ message }), undefined);

  test.each([
    ['User "x" cannot create resource "rolebindings"', "RightsMissing", "no right to create rolebindings"],
    ["denied: the label team is required", "ObjectNotWritten", "exempt the user"],
    ["exceeded quota: team", "ObjectNotWritten", "describe resourcequotas"],
  ])("refused with %s gives %s, until the read succeeds", async (answer, reason, help) => {
    const { send, warnings } = start();
    await send(read, refusedBinding(answer), 5000);
    expect(warnings()).toEqual([
      expect.stringMatching(`^${reason}: redis-ha cannot create the RoleBinding to read Secret own, so .+What helps.+${help}`),
    ]);
    await send(read);
    expect(warnings()).toEqual([]);
  });

  test.each([
    ["does not exist", refusal(404, "not found")],
    ["may not be read", refusal(403, 'User "x" cannot get resource "secrets"')],
  ])("is not blamed if the Secret %s", async (_, error) => {
    const { send, warnings } = start();
    await send(read, refusedBinding("exceeded quota: team"), 5000);
    await send(read, error, 5000);
    expect(warnings()).toEqual([]);
  });
});

describe("the rehearsal", () => {
  const healthy = expand({
    redis: { a: "master 1000", b: "replica a 1000" },
    sentinels: { a: "a 7", b: "a 7" },
    service: { selects: "a", record: "a epoch 7" },
  });

  async function patchesIn(minutes: number, groups: number, leading = true) {
    const patches: { group: number; body: unknown; options: unknown }[] = [];
    const schedule = new Schedule();
    const lookups = Array.from({ length: groups }, (_, group) => {
      const kube = { mergePatch: async (_: string, body: unknown, options: unknown) => patches.push({ group, body, options }) };
      return lookUpRehearsal({ kube, group: GROUP, schedule } as never);
    });
    const memory = freshMemory(0);
    for (let second = 0; second < minutes * 60; second += 1) {
      const facts = { ...healthy, leading, at: steadyNow() };
      for (const lookUp of lookups) lookUp(facts, memory);
      await vi.advanceTimersByTimeAsync(1000);
    }
    return patches;
  }

  test("is a dry run that selects another pod, whatever the Service's version", async () => {
    const [patch] = await patchesIn(1, 1);
    const spec = { selector: { [LABEL.instance]: healthy.members[1]?.pod.instance } };
    expect(patch).toMatchObject({ body: { spec }, options: { query: { dryRun: "All" } } });
    expect(patch?.body).not.toHaveProperty("metadata.resourceVersion");
  });

  test.each([
    [POLICY, false, 2],
    [refusal(429, "too many requests"), false, 2],
    [refusal(400, 'admission webhook "old" does not support dry run'), true, 1],
  ])("%s: has passed: %s. Only the first repetition does not wait for its turn", async (error, hasPassed, tries) => {
    const mergePatch = vi.fn(() => Promise.reject(error));
    const turns = [0];
    const schedule = { rehearsals: { take: () => turns.pop() ?? 600_000 } };
    const lookUp = lookUpRehearsal({ kube: { mergePatch }, group: GROUP, schedule } as never);
    const round = () => lookUp({ ...healthy, at: steadyNow() }, freshMemory(0));
    for (let second = 0; second < 10; second += 1) {
      round();
      await vi.advanceTimersByTimeAsync(1000);
    }
    expect(round()).toMatchObject({ hasPassed });
    expect(mergePatch).toHaveBeenCalledTimes(tries);
  });

  test("comes from the leader, once a minute with 40 groups, and in turn with more", async () => {
    expect(await patchesIn(2, 1, false)).toEqual([]);
    expect(await patchesIn(3, 40)).toHaveLength(120);
    const ofMany = await patchesIn(4, 200);
    expect(ofMany.length).toBeLessThanOrEqual(40 + 4 * 40);
    expect(new Set(ofMany.map(({ group }) => group)).size).toBe(ofMany.length);
  });
});

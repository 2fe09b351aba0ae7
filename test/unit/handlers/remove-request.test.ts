/** The removal of a user's request must spare a later request. The API server and the switchover are stand-ins. */
import { afterEach, expect, test, vi } from "vitest";
import { ACTIONS } from "../../../handlers/act/actions.ts";
import { type ActResult, DONE, failed } from "../../../handlers/act/context.ts";
import { CarryOut } from "../../../handlers/group/carry-out.ts";
import { serviceFact } from "../../../handlers/observe/services/service-fact.ts";
import { PATH } from "../../../kube/paths.ts";
import { freshMemory } from "../../../model/memory.ts";
import { REQUEST } from "../../../model/names.ts";
import type { Action } from "../../../model/plan.ts";
import { expand } from "../../scenarios/expand.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const FACTS = expand({ redis: { a: "master 1000" }, service: { selects: "a" } });
const SERVICE = PATH.services(FACTS.group.namespace, "cache-master");
const SWITCHOVER = { kind: "handover" } as Action;

let api: FakeApi;
afterEach(async () => {
  vi.restoreAllMocks();
  await api.close();
});

/** A group whose round has seen the request `name=value`. */
async function withRequest(name: "handover" | "promote", value: string) {
  api = await startFakeApi();
  const ask = (text: string) => api.put(SERVICE, { metadata: { name: "cache-master", annotations: { [REQUEST[name]]: text } } });
  const facts = { ...FACTS, masterService: serviceFact(ask(value)) };
  const ended: string[] = [];
  const carryOut = new CarryOut({
    facts: () => facts,
    options: {
      kube: api.kube,
      group: facts.group,
      metrics: { acts: { inc: ({ kind, result }: Record<string, string>) => ended.push(`${kind} ${result}`) } },
      source: { term: () => 1 },
    },
    notifier: { logFailure: () => undefined },
  } as unknown as ConstructorParameters<typeof CarryOut>[0]);
  const removal: Action = { kind: "mark-service", halted: undefined, clearRequests: [name] };
  return {
    ask,
    ended,
    removeAfter: (...first: Action[]) => carryOut.run([...first, removal], facts, freshMemory(0)),
    request: () => api.objects.get(SERVICE)?.metadata?.annotations?.[REQUEST[name]],
  };
}

const switchoverEnds = (result: ActResult) => vi.spyOn(ACTIONS.handover, "run").mockResolvedValue(result);

test.each([
  ["handover", "any", "any"],
  ["handover", "cache-1", "cache-2"],
  ["promote", "cache-9", "cache-0"],
] as const)("the removal of %s=%s spares the later request %s", async (name, first, later) => {
  const { ask, ended, removeAfter, request } = await withRequest(name, first);
  ask(later);
  await removeAfter();
  await vi.waitFor(() => expect(ended).toEqual(["mark-service refused"]));
  expect(request()).toBe(later);
});

test.each(["any", "x".repeat(1000)])("a request that gets one try is removed after a failed switchover (%#)", async (value) => {
  const { ended, removeAfter, request } = await withRequest("handover", value);
  switchoverEnds(failed("the replica did not catch up"));
  await removeAfter(SWITCHOVER);
  await vi.waitFor(() => expect(ended).toEqual(["handover failed", "mark-service done"]));
  expect(request()).toBeUndefined();
});

test("a switchover that succeeds has removed its request, so no second removal follows", async () => {
  const { removeAfter } = await withRequest("handover", "any");
  const patch = vi.spyOn(api.kube, "mergePatch");
  const switchover = switchoverEnds(DONE);
  await removeAfter(SWITCHOVER);
  expect(switchover).toHaveBeenCalledOnce();
  expect(patch).not.toHaveBeenCalled();
});

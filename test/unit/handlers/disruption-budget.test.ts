/** Tests when redis-ha creates, corrects and disables a group's PodDisruptionBudget. A user's budget has priority. */

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { Reconciler } from "../../../handlers/act/objects/reconcile.ts";
import { writeChange } from "../../../handlers/act/objects/write.ts";
import { type BudgetPlan, budgetChanges, budgetSpec, planBudget } from "../../../handlers/decide/objects/disruption-budget.ts";
import type { BudgetFacts } from "../../../handlers/decide/objects/object-facts.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { budgetFacts } from "../../../handlers/observe/watch/budget-facts.ts";
import { PATH } from "../../../kube/paths.ts";
import { selects } from "../../../kube/selector.ts";
import type { Pod, PodDisruptionBudget } from "../../../kube/types.ts";
import type { ServiceFact } from "../../../model/facts.ts";
import { type GroupSettings, parseSettings } from "../../../model/settings/settings.ts";
import { expand } from "../../scenarios/expand.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const GROUP = { namespace: "shop", cluster: "cache" };
const PLACE = PATH.podDisruptionBudgets("shop", "cache-redis-ha");
const service = expand({ redis: { a: "master" }, service: {} }).masterService;
if (service === undefined) throw new Error("a scenario with a Service has one");

const settings = (budget?: string) =>
  parseSettings({ "redis-ha.io/cluster": "cache", ...(budget === undefined ? {} : { "redis-ha.io/disruption-budget": budget }) })
    .settings;

interface PodOptions {
  readonly ready?: boolean;
  readonly redis?: boolean;
  readonly owner?: string;
  readonly going?: boolean;
}

function pod(name: string, { ready = true, redis = true, owner = "ReplicaSet", going = false }: PodOptions = {}): Pod {
  return {
    metadata: {
      name,
      namespace: "shop",
      labels: { app: "cache", "redis-ha.io/cluster": "cache", ...(redis ? { "redis-ha.io/has-redis": "true" } : {}) },
      ...(owner === ""
        ? {}
        : { ownerReferences: [{ apiVersion: "apps/v1", kind: owner, name: "x", uid: "x", controller: true }] }),
      ...(going ? { deletionTimestamp: "2026-01-01T00:00:00Z" } : {}),
    },
    status: { phase: "Running", conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
  } as unknown as Pod;
}

function budget(
  name: string,
  more: { managed?: boolean; spec?: object; expected?: number; stale?: boolean } = {},
): PodDisruptionBudget {
  const labels = more.managed === true ? { "redis-ha.io/cluster": "cache", "app.kubernetes.io/managed-by": "redis-ha" } : {};
  return {
    metadata: { name, namespace: "shop", uid: `uid-${name}`, resourceVersion: "7", generation: 2, labels },
    spec: more.spec ?? { maxUnavailable: 1, selector: { matchLabels: { app: "cache" } } },
    status: { observedGeneration: more.stale === true ? 1 : 2, expectedPods: more.expected ?? 3 },
  } as unknown as PodDisruptionBudget;
}

const inForce = (max = 1) => budgetSpec({ part: "redis" }, "cache", max);
const managed = (more: Parameters<typeof budget>[1] = {}) =>
  budget("cache-redis-ha", { managed: true, spec: inForce(), ...more });
const three = ["a", "b", "c"].map((name) => pod(name));
const plan = (pods: Pod[], budgets: PodDisruptionBudget[], wish?: string): BudgetPlan =>
  planBudget(budgetFacts("redis", "cache", pods, budgets), settings(wish));

test("the message about thousands of other budgets is short, because each group keeps its message", () => {
  const many = Array.from({ length: 6000 }, (_, at) => budget(`other-${at}`));
  const planned = plan(three, [managed(), ...many]);
  expect(planned).toMatchObject({ act: "retire", why: expect.stringContaining("and 5980 more") });
  expect(JSON.stringify(planned).length).toBeLessThan(1000);
});

describe("the planned budget", () => {
  const nothing = { act: "nothing" };
  const retire = (atOnce: boolean) => ({ act: "retire", atOnce });
  test.each<[string, Pod[], PodDisruptionBudget[], string | undefined, object]>([
    ["three pods and no budget", three, [], undefined, { act: "make", maxUnavailable: 1 }],
    ["the number in the annotation", three, [], "2", { act: "make", maxUnavailable: 2 }],
    ["the annotation says none", three, [], "none", nothing],
    ["one pod", [pod("a")], [], undefined, nothing],
    ["a rollout of one pod", [pod("a"), pod("b", { ready: false })], [], undefined, nothing],
    ["one of two pods is terminating", [pod("a"), pod("b", { going: true })], [], undefined, nothing],
    ["pods without a controller", [pod("a"), pod("b", { owner: "" })], [], undefined, nothing],
    ["pods of a DaemonSet, which has no scale", [pod("a"), pod("b", { owner: "DaemonSet" })], [], undefined, nothing],
    [
      "pods of a StatefulSet",
      [pod("a", { owner: "StatefulSet" }), pod("b", { owner: "StatefulSet" })],
      [],
      undefined,
      { act: "make" },
    ],
    ["a user's budget selects the pods", three, [budget("mine")], undefined, nothing],
    ["a user's budget selects everything", three, [budget("mine", { spec: { selector: {} } })], undefined, nothing],
    ["a user's budget without a selector selects no pod", three, [budget("mine", { spec: {} })], undefined, { act: "make" }],
    [
      "a user's budget selects other pods",
      three,
      [budget("mine", { spec: { selector: { matchLabels: { app: "web" } } } })],
      undefined,
      { act: "make" },
    ],
    [
      "a user's budget has the managed budget's name",
      three,
      [budget("cache-redis-ha", { spec: { selector: { matchLabels: { app: "web" } } } })],
      undefined,
      nothing,
    ],
    [
      "the managed budget is retired and wanted again",
      three,
      [managed({ spec: { maxUnavailable: 1 } })],
      undefined,
      { act: "make" },
    ],
    [
      "the managed budget is retired, beside a user's budget",
      three,
      [managed({ spec: { maxUnavailable: 1 } }), budget("mine")],
      undefined,
      nothing,
    ],
    ["the managed budget is as it should be", three, [managed()], undefined, nothing],
    [
      "the managed budget was changed by hand",
      three,
      [managed({ spec: inForce(3) })],
      undefined,
      { act: "repair", maxUnavailable: 1 },
    ],
    ["the annotation changed", three, [managed()], "2", { act: "repair", maxUnavailable: 2 }],
    ["the managed budget, and the annotation says none", three, [managed()], "none", retire(true)],
    ["the managed budget, and a user's budget", three, [managed(), budget("mine")], undefined, retire(true)],
    ["the managed budget, and one pod was just evicted", [pod("a")], [managed({ expected: 2 })], undefined, nothing],
    [
      "the managed budget, and no pod is Ready",
      three.map(({ metadata }) => pod(metadata?.name ?? "", { ready: false })),
      [managed()],
      undefined,
      nothing,
    ],
    ["the managed budget, scaled to one", [pod("a")], [managed({ expected: 1 })], undefined, retire(false)],
    [
      "the managed budget, scaled to one but not yet counted",
      [pod("a")],
      [managed({ expected: 1, stale: true })],
      undefined,
      nothing,
    ],
    ["the managed budget, and the group is gone", [], [managed()], undefined, retire(false)],
    [
      "the managed budget, and the workload was deleted without its pods",
      [pod("a", { owner: "" })],
      [managed()],
      undefined,
      retire(false),
    ],
  ])("%s", (_, pods, budgets, wish, expected) => {
    expect(plan(pods, budgets, wish)).toMatchObject(expected);
  });

  test("sentinels in separate pods have their own budget, always with maxUnavailable 1; sidecars have none", () => {
    const sentinels = ["s", "t", "u"].map((name) => pod(name, { redis: false }));
    const facts = budgetFacts("sentinels", "cache", [...three, ...sentinels], [managed()]);
    expect(facts).toMatchObject({ name: "cache-redis-ha-sentinel", ready: 3, ofUsers: [] });
    expect(planBudget(facts, settings("2"))).toEqual({ act: "make", maxUnavailable: 1 });
    expect(planBudget(budgetFacts("sentinels", "cache", three, []), settings())).toEqual({ act: "nothing" });
  });

  test("each pod is selected by exactly one of the two budgets", () => {
    const specs = (["redis", "sentinels"] as const).map((part) => budgetSpec({ part }, "cache", 1) as { selector: object });
    for (const one of [...three, pod("s", { redis: false })])
      expect(specs.filter(({ selector }) => selects(selector, one.metadata?.labels ?? {}))).toHaveLength(1);
  });
});

describe("how the budget is applied", () => {
  let api: FakeApi;
  beforeEach(async () => {
    api = await startFakeApi();
  });
  afterEach(async () => await api.close());

  const stored = (): PodDisruptionBudget | undefined => api.objects.get(PLACE) as PodDisruptionBudget | undefined;
  /** Creates or updates the budget. Returns the message for the user, or undefined if nothing was written. */
  const apply = async (facts: BudgetFacts, wish?: string): Promise<string | undefined> => {
    const [change] = budgetChanges([facts], settings(wish), service) ?? [];
    const written = change !== undefined && (await writeChange({ kube: api.kube, group: GROUP } as GroupOptions, change));
    return written ? change.done?.message : undefined;
  };
  const step = async (wish?: string): Promise<string | undefined> =>
    await apply(budgetFacts("redis", "cache", three, [...api.objects.values()] as PodDisruptionBudget[]), wish);

  test("created with the Service as owner, corrected after a user's change, disabled, and enabled again", async () => {
    expect(await step()).toMatch(/was created: of the group's redis pods at most 1/);
    expect(stored()).toMatchObject({
      metadata: {
        labels: { "redis-ha.io/cluster": "cache", "app.kubernetes.io/managed-by": "redis-ha" },
        ownerReferences: [{ kind: "Service", name: "cache-master" }],
      },
      spec: { maxUnavailable: 1, unhealthyPodEvictionPolicy: "IfHealthyBudget" },
    });
    expect(await step()).toBeUndefined();
    const selector = { matchLabels: { tier: "added by hand" } };
    await api.kube.mergePatch(PLACE, { spec: { maxUnavailable: null, minAvailable: 3, selector } });
    expect(await step("2")).toMatch(/corrected: .* at most 2/);
    expect(stored()?.spec).toEqual(inForce(2));
    expect(await step("none")).toMatch(/selects no pods any more: redis-ha.io\/disruption-budget is none/);
    expect(stored()?.spec?.selector).toBeUndefined();
    expect(await step("none")).toBeUndefined();
    expect(await step()).toMatch(/corrected: .* at most 1/);
    expect(stored()?.spec).toEqual(inForce());
  });

  test("a budget that another program has created or changed since the facts were read is left to the next round", async () => {
    const facts = budgetFacts("redis", "cache", three, []);
    api.put(PLACE, { metadata: { name: "cache-redis-ha" } });
    expect(await apply(facts)).toBeUndefined();
    const old = budgetFacts("redis", "cache", three, [managed({ spec: inForce(3) })]);
    expect(await apply(old)).toBeUndefined();
    expect(stored()?.spec).toBeUndefined();
  });
});

describe("when the budget is applied", () => {
  const acts: string[] = [];
  let facts: BudgetFacts;
  let leading = true;
  let fails = false;
  const budgets = () => {
    const act = (what: string) => async () => {
      acts.push(what);
      if (fails) throw new Error("forbidden");
    };
    const options = {
      kube: { create: act("make"), jsonPatch: act("patch") },
      group: GROUP,
      source: { leading: () => leading },
    };
    const notifier = { report: () => undefined, logFailure: () => acts.push("warn") };
    const kept = new Reconciler(options as unknown as GroupOptions, notifier as unknown as GroupNotifier);
    return {
      keep: (wanted: GroupSettings, owner: ServiceFact | undefined) => kept.keep(budgetChanges([facts], wanted, owner)),
    };
  };
  const pass = async (ms: number): Promise<void> => {
    await vi.advanceTimersByTimeAsync(ms);
  };

  beforeEach(() => {
    vi.useFakeTimers();
    acts.length = 0;
    [leading, fails] = [true, false];
    facts = budgetFacts("redis", "cache", three, []);
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  test("created when two pods have been Ready for 5 s without interruption, by the leading replica", async () => {
    const kept = budgets();
    const onePod = budgetFacts("redis", "cache", [pod("a")], []);
    const threePods = facts;
    for (const [now, ms] of [
      [threePods, 4000],
      [onePod, 10],
      [threePods, 4000],
    ] as const) {
      facts = now;
      kept.keep(settings(), service);
      await pass(ms);
    }
    kept.keep(settings(), service);
    expect(acts).toEqual([]);
    leading = false;
    await pass(2000);
    kept.keep(settings(), service);
    expect(acts).toEqual([]);
    leading = true;
    kept.keep(settings(), undefined);
    expect(acts, "no object to own it").toEqual([]);
    kept.keep(settings(), service);
    expect(acts).toEqual(["make"]);
  });

  test("disabled at once if a budget of the user selects the same pods, and only once", async () => {
    facts = budgetFacts("redis", "cache", three, [managed(), budget("mine")]);
    const kept = budgets();
    kept.keep(settings(), service);
    await pass(100);
    kept.keep(settings(), service);
    expect(acts).toEqual(["patch"]);
  });

  test("a failed change is logged, and tried again after a minute", async () => {
    fails = true;
    facts = budgetFacts("redis", "cache", three, [managed({ spec: inForce(3) })]);
    const kept = budgets();
    for (let second = 0; second < 59; second += 1) {
      kept.keep(settings(), service);
      await pass(1000);
    }
    expect(acts).toEqual(["patch", "warn"]);
    await pass(2000);
    kept.keep(settings(), service);
    await pass(1);
    expect(acts).toEqual(["patch", "warn", "patch", "warn"]);
  });
});

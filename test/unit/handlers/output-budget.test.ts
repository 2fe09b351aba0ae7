/** The servers of one namespace cannot cause endless writes to the API server, or flood the log. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { CarryOut } from "../../../handlers/group/carry-out.ts";
import { OUTPUT } from "../../../handlers/limits/output-budget.ts";
import { NamespaceBudgets } from "../../../handlers/namespace-budgets.ts";
import type { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { freshMemory } from "../../../model/memory.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { expand } from "../../scenarios/expand.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

const FACTS = expand({ redis: { a: "master 1000" }, service: { selects: "a" } });
const MARK = { kind: "mark-pod", pod: FACTS.members[0]?.pod, role: "master" } as Action;
const CONFIGURE = { kind: "configure-redis", member: FACTS.members[0], parameters: {} } as Action;

function setUp() {
  const [write, info, report, acts] = [vi.fn(async () => ({})), vi.fn(), vi.fn(), vi.fn()];
  const budgets = new NamespaceBudgets({
    reporter: { report },
    pods: () => [],
    isRunning: () => true,
    onRefused: vi.fn(),
    onRoom: vi.fn(),
  });
  const common = {
    kube: { request: write, mergePatch: write },
    log: { info, warn: vi.fn() },
    reporter: { report },
    metrics: { acts: { inc: acts } },
    source: { term: () => 1, leading: () => true, involved: () => [] },
  };
  const links = { redisLink: () => ({ all: async () => ["OK"] }) } as unknown as GroupLinks;
  /** Starts a group in the namespace. */
  const groupIn = (namespace: string) => {
    const options = { ...common, ...budgets.forGroupIn(namespace), group: { namespace } } as unknown as GroupOptions;
    const notifier = new GroupNotifier(options);
    const carryOut = new CarryOut({ options, links, notifier, facts: () => FACTS, recordTimeline: () => undefined });
    return { notifier, run: (action: Action) => carryOut.run([action], FACTS, freshMemory(0)) };
  };
  /** Starts `count` new groups, and runs the action once in each group. */
  const inGroups = async (count: number, action: Action, namespace = "evil"): Promise<void> => {
    for (let at = 0; at < count; at += 1) await groupIn(namespace).run(action);
  };
  return { write, info, report, acts, budgets, groupIn, inGroups };
}

test("the groups of a namespace share a limit for background writes, also after they were deleted", async () => {
  const { write, report, budgets, inGroups } = setUp();
  await inGroups(OUTPUT.writes.atOnce + 100, MARK);
  expect(write).toHaveBeenCalledTimes(OUTPUT.writes.atOnce);
  budgets.review(new Set());
  expect(report).toHaveBeenCalledWith(expect.objectContaining({ reason: REASON.NamespaceOverBudget, namespace: "evil" }));
  write.mockClear();
  vi.advanceTimersByTime(5 * OUTPUT.writes.everyMs);
  await inGroups(100, MARK);
  expect(write).toHaveBeenCalledTimes(5);
  await inGroups(100, MARK, "shop");
  expect(write).toHaveBeenCalledTimes(105);
});

test.each([
  { kind: "claim", pod: FACTS.members[0]?.pod },
  { kind: "mark-service", halted: undefined, clearRequests: ["handover"] },
] as Action[])("a namespace without writes left still runs the action $kind", async (action) => {
  const { write, inGroups } = setUp();
  await inGroups(OUTPUT.writes.atOnce + 1, MARK);
  write.mockClear();
  await inGroups(1, action);
  expect(write).toHaveBeenCalledOnce();
});

test("a namespace without writes left does not record a new replication ID", async () => {
  const { write, inGroups, acts } = setUp();
  await inGroups(OUTPUT.writes.atOnce, MARK);
  write.mockClear();
  acts.mockClear();
  await inGroups(1, { kind: "route", pod: FACTS.members[0]?.pod, recordOnly: true } as Action);
  expect([write.mock.calls, acts.mock.calls]).toEqual([[], []]);
});

test("failed writes do not use up the limit", async () => {
  const { write, inGroups } = setUp();
  await inGroups(OUTPUT.writes.atOnce - 100, MARK);
  write.mockClear().mockRejectedValue(new Error("the API server is down"));
  await inGroups(300, MARK);
  expect(write).toHaveBeenCalledTimes(300);
});

test("a group logs a repeated step at most 100 times in a minute", async () => {
  const { info, groupIn } = setUp();
  const { run } = groupIn("evil");
  for (let round = 0; round < 150; round += 1) await run(CONFIGURE);
  expect(info).toHaveBeenCalledTimes(100);
});

test("the groups of a namespace share a limit for the log lines of each reason", async () => {
  const { info, report, groupIn, inGroups } = setUp();
  await inGroups(OUTPUT.reports.atOnce + 100, CONFIGURE);
  expect(info).toHaveBeenCalledTimes(OUTPUT.reports.atOnce);
  groupIn("evil").notifier.report(REASON.ReplicaConfigured, "an Event has its own count");
  expect(report).toHaveBeenCalledOnce();
  await inGroups(1, CONFIGURE, "shop");
  expect(info).toHaveBeenCalledTimes(OUTPUT.reports.atOnce + 1);
});

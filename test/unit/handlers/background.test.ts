/** Some actions start a background loop. These loops must not pile up when the same action runs again and again. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CarryOut } from "../../../handlers/group/carry-out.ts";
import { EndpointsView } from "../../../handlers/observe/services/endpoints-view.ts";
import { freshMemory } from "../../../model/memory.ts";
import type { Action } from "../../../model/plan.ts";
import { silentLog } from "../../../report/log.ts";
import { expand } from "../../scenarios/expand.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"] }));
afterEach(() => void vi.useRealTimers());
vi.mock("node:timers/promises", () => ({
  setTimeout: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)),
}));

const FACTS = expand({ redis: { a: "master 1000", b: "master 1000" }, service: { selects: "b" } });
const [OLD, NEW] = [
  { ip: "10.0.0.1", port: 6379 },
  { ip: "10.0.0.2", port: 6379 },
];
const ACTIONS = {
  fence: { kind: "fence", member: FACTS.members[0], master: NEW, message: "" },
  cut: { kind: "cut", master: NEW, previous: OLD },
} as Record<"fence" | "cut", Action>;

/** A group with one former master. The Service leads to that server until `move` is called. */
function setUp() {
  let address = OLD.ip;
  const slices = () => [{ addressType: "IPv4", endpoints: [{ addresses: [address] }] }];
  const [list, kill, report] = [vi.fn(async (_: string, __: unknown) => ({ items: slices() })), vi.fn(() => 1), vi.fn()];
  const answer = ([name, word]: string[]): unknown => (name === "ROLE" ? ["slave"] : word === "KILL" ? kill() : "OK");
  const link = {
    state: "up",
    isClosed: false,
    call: async (one: string[]) => answer(one),
    all: async (all: string[][]) => all.map(answer),
  };
  const links = { isClosed: false, redisLink: () => link, redisLinkAt: () => link };
  const source = { term: () => 1, leading: () => true, endpoints: new EndpointsView(slices) };
  const options = { kube: { list }, group: FACTS.group, log: silentLog(), metrics: { acts: { inc: vi.fn() } }, source };
  let newest = FACTS;
  const parts = { options, links, notifier: { report, log: vi.fn() }, facts: () => newest };
  const carryOut = new CarryOut(parts as unknown as ConstructorParameters<typeof CarryOut>[0]);
  const round = async (actions: Action[], facts = FACTS): Promise<void> => {
    newest = facts;
    await Promise.all([carryOut.run(actions, facts, freshMemory(0)), vi.advanceTimersByTimeAsync(5000)]);
  };
  const move = (): void => {
    address = NEW.ip;
  };
  /** How often the function is called in the next ten seconds. */
  const callsOf = async (spy: typeof list | typeof kill): Promise<number> => {
    spy.mockClear();
    await vi.advanceTimersByTimeAsync(10_000);
    return spy.mock.calls.length;
  };
  return { link, links, list, kill, report, round, move, callsOf };
}

test.each(["fence", "cut"] as const)(
  "after 20 rounds with a %s, one loop waits, and it disconnects the clients",
  async (kind) => {
    const { list, kill, round, move, callsOf } = setUp();
    for (let at = 0; at < 20; at += 1) await round([ACTIONS[kind]]);
    expect(await callsOf(list)).toBe(10);
    expect(kill).not.toHaveBeenCalled();
    move();
    expect(await callsOf(kill)).toBeGreaterThan(0);
  },
);

test("after 5 rounds with a fence, one loop repeats the disconnection", async () => {
  const { kill, round, move, callsOf } = setUp();
  move();
  for (let at = 0; at < 5; at += 1) await round([ACTIONS.fence]);
  // The first four loops must have stopped. The fifth loop disconnects the clients once in the next 10 s. One
  // disconnection takes two CLIENT KILL commands.
  expect(await callsOf(kill)).toBe(2);
});

test("no loop waits after the link was closed", async () => {
  const { link, list, round, callsOf } = setUp();
  await round([ACTIONS.fence, ACTIONS.cut]);
  link.isClosed = true;
  expect(await callsOf(list)).toBe(0);
});

test("a loop uses the facts of the newest round, so it does not keep those of its own round", async () => {
  const { list, round } = setUp();
  await round([ACTIONS.cut]);
  await round([], { ...FACTS, masterService: FACTS.masterService && { ...FACTS.masterService, name: "renamed" } });
  expect(JSON.stringify(list.mock.lastCall)).toContain("service-name=renamed");
});

test.each([false, true])("only a running group reports what a loop has done (stopped: %s)", async (isClosed) => {
  const { links, report, round, move } = setUp();
  await round([ACTIONS.cut]);
  links.isClosed = isClosed;
  move();
  await round([]);
  expect(report).toHaveBeenCalledTimes(isClosed ? 0 : 1);
});

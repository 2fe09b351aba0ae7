/** Tests failovers and recoveries during which the group changes. Redis, Sentinel and the API server are stubs. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { decide } from "../../../handlers/decide/decide.ts";
import { CarryOut } from "../../../handlers/group/carry-out.ts";
import { freshMemory } from "../../../model/memory.ts";
import { CONNECTION } from "../../../model/timing.ts";
import { silentLog } from "../../../report/log.ts";
import { expand, type Situation } from "../../scenarios/expand.ts";

const DEAD_MASTER: Situation = {
  redis: { a: "refused", b: "replica a 500 down=0s" },
  sentinels: { a: "a 7", b: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
};
const PROMOTED = "b: REPLICAOF NO ONE";

/** The state that a test can change while the promotion runs. */
interface World {
  /** how many times this replica of the handlers has become the leader */
  term: number;
  masterAnswers: boolean;
}

/**
 * Runs the promotion that `decide` plans for this situation. Returns the sent commands, but only REPLICAOF, SENTINEL
 * REMOVE and SENTINEL MONITOR.
 */
async function promotion(situation: Situation, duringVotes?: (world: World) => unknown): Promise<string[]> {
  const facts = expand(situation);
  const world: World = { term: 1, masterAnswers: false };
  const sent: string[] = [];
  const link = (name: string, answer: (command: readonly string[]) => unknown) => {
    const call = async (command: readonly string[]): Promise<unknown> => {
      const words = command.join(" ");
      if (/^(REPLICAOF|SENTINEL (REMOVE|MONITOR))/.test(words)) sent.push(`${name}: ${words}`);
      return await answer(command);
    };
    return { state: "up", call, all: async (commands: readonly (readonly string[])[]) => await Promise.all(commands.map(call)) };
  };
  const redis = (name: string) =>
    link(name, ([command]) => (command === "ROLE" ? ["master"] : "role:slave\r\nslave_repl_offset:500\r\n"));
  const sentinel = (name: string) =>
    link(`sentinel ${name}`, async (command) => {
      if (command[1] !== "IS-MASTER-DOWN-BY-ADDR") return ["ip", "10.0.0.2", "port", "6379", "config-epoch", "8"];
      await duringVotes?.(world);
      return [0, command[5], Number(command[4])];
    });
  const nothing = (): undefined => undefined;
  const carryOut = new CarryOut({
    facts: () => facts,
    options: {
      kube: { mergePatch: async () => ({}) },
      group: facts.group,
      log: silentLog(),
      metrics: { acts: { inc: nothing } },
      // `endpoints.until` never resolves, so the follow-up work after the promotion does not run.
      source: {
        term: () => world.term,
        leading: () => true,
        learnService: nothing,
        endpoints: { until: () => new Promise(nothing) },
      },
    },
    links: {
      masterName: "cache",
      redisLink: (uid: string) => redis(uid.slice(-1)),
      redisLinkAt: () => (world.masterAnswers ? redis("a") : undefined),
      sentinelLink: (uid: string) => sentinel(uid.slice(-1)),
    },
    notifier: { log: () => undefined, report: nothing, logFailure: nothing },
    recordTimeline: nothing,
  } as unknown as ConstructorParameters<typeof CarryOut>[0]);
  const { actions, memory } = decide(facts, freshMemory(facts.at));
  const planned = actions.filter(({ kind }) => kind === "promote");
  expect(planned).toHaveLength(1);
  await carryOut.run(planned, facts, memory);
  return sent;
}

test("a leader that lost the Lease and got it back promotes no replica with its earlier votes", async () => {
  expect(await promotion(DEAD_MASTER)).toEqual([PROMOTED]);
  expect(await promotion(DEAD_MASTER, (world) => Object.assign(world, { term: 2 }))).toEqual([]);
});

test("a master that answers again after a slow election is not replaced", async () => {
  const slowly = (masterAnswers: boolean) => async (world: World) => {
    await sleep(CONNECTION.answerMs + 50);
    world.masterAnswers = masterAnswers;
  };
  expect(await promotion(DEAD_MASTER, slowly(false))).toEqual([PROMOTED]);
  expect(await promotion(DEAD_MASTER, slowly(true))).toEqual([]);
});

test("after a recovery at the old address each sentinel gets a new MONITOR, also one that does not report it as down yet", async () => {
  const sent = await promotion({
    redis: { a: "replica none 400 keys=5 rdb=-60s", b: "replica none 500 keys=9 rdb=-5s" },
    sentinels: { a: "b 7 s_down", b: "b 7" },
    service: { selects: "b", record: "b epoch 7" },
  });
  expect(sent.filter((line) => line.startsWith("sentinel"))).toEqual([
    "sentinel a: SENTINEL REMOVE cache",
    "sentinel a: SENTINEL MONITOR cache 10.0.0.2 6379 2",
    "sentinel b: SENTINEL REMOVE cache",
    "sentinel b: SENTINEL MONITOR cache 10.0.0.2 6379 2",
  ]);
});

/** Builds the view of a sample group, with fields of INFO for its servers. The real parser and policies compute the rest. */

import { decide } from "../../handlers/decide/decide.ts";
import { redisFact } from "../../handlers/observe/servers/replies.ts";
import type { GroupView } from "../../handlers/observe/source.ts";
import type { GroupFacts, RedisFact } from "../../model/facts.ts";
import { freshMemory, type Memory } from "../../model/memory.ts";
import type { Reach } from "../../model/status/unreached.ts";
import type { WorkloadsWant } from "../../model/status/writes.ts";
import { MIB } from "../../model/text/amounts.ts";
import { change, expand, type Situation } from "../scenarios/expand.ts";
import { START } from "../scenarios/words.ts";

export type Info = Readonly<Record<string, string | number>>;

/** How a round differs from a healthy group of the pods a, b and c. */
export interface Round extends Situation {
  /** by pod */
  readonly info?: Readonly<Record<string, Info>>;
  /** what Kubernetes says about all pods */
  readonly reach?: Reach;
  readonly workloadsWant?: WorkloadsWant;
}

const HEALTHY: Situation = {
  redis: { a: "master 1000", b: "replica a 1000", c: "replica a 1000" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
};

const NONE = { a: null, b: null, c: null };
export const FULL: Info = { used_memory: 21 * MIB, maxmemory: 20 * MIB, maxmemory_policy: "noeviction" };
export const STOPPED: Round = { redis: NONE, sentinels: NONE };
export const ADOPTION: Round = {
  redis: { ...NONE, a: "replica p 0 syncing" },
  sentinels: { ...NONE, a: "refused" },
  outside: { p: "master 1000 min=0" },
  service: null,
};

/** Adds to a server's facts what its INFO says about its limits. */
export function withInfo<Fact extends RedisFact | undefined>(redis: Fact, info: Info = {}): Fact {
  if (redis?.state !== "up") return redis;
  const lines = Object.entries({ role: "master", used_memory: MIB, ...info }).map((pair) => pair.join(":"));
  const { usage, goodReplicas, paused } = redisFact(lines.join("\r\n"), []) ?? {};
  return { ...redis, usage, goodReplicas, paused };
}

function factsOf(round: Round): GroupFacts {
  const facts = expand(change(HEALTHY, round));
  return {
    ...facts,
    members: facts.members.map((one) => ({
      ...one,
      pod: { ...one.pod, ...round.reach },
      redis: withInfo(one.redis, round.info?.[one.pod.name]),
    })),
    outsiders: facts.outsiders.map((one) => ({ ...one, ...round.reach, redis: withInfo(one.redis, round.info?.[one.pod]) })),
  };
}

/** Plays the rounds, and returns the view after the last one. */
export function viewAfter(...rounds: readonly Round[]): GroupView {
  let memory: Memory = freshMemory(START - 600_000);
  const views = rounds.map((round): GroupView => {
    const facts = factsOf(round);
    const plan = decide(facts, memory);
    memory = plan.memory;
    return { group: facts.group, facts, plan, timelines: [], workloadsWant: round.workloadsWant };
  });
  const last = views.at(-1);
  if (last === undefined) throw new Error("there is no round");
  return last;
}

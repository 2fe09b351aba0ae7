/** From a server's INFO to the progress of its work, to `Stalled`, and to a Deployment's deadline. */
import { expect, test } from "vitest";
import { decide } from "../../../handlers/decide/decide.ts";
import { awaitsWork, runningWork } from "../../../handlers/decide/diagnosis/long-work.ts";
import { renewedConditions } from "../../../handlers/decide/workloads/progress-deadline.ts";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";
import type { RedisFact } from "../../../model/facts.ts";
import { freshMemory, type Memory } from "../../../model/memory.ts";
import { REASON } from "../../../model/reasons.ts";
import type { Work } from "../../../model/servers/work.ts";
import { change, expand, type Situation } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";

type Info = Readonly<Record<string, number>>;

interface Outcome {
  readonly work: readonly Work[];
  readonly stall: string | undefined;
  readonly renewsDeadline: boolean;
}

/** Plays one round for each time, in which every server has these counters. Returns the outcome of the last. */
function play(situation: Situation, rounds: Readonly<Record<string, Info>>): Outcome | undefined {
  let memory: Memory = { ...freshMemory(START - 600_000), leadingSince: START - 600_000 };
  let outcome: Outcome | undefined;
  for (const [at, info] of Object.entries(rounds)) {
    const lines = Object.entries({ role: "master", used_memory: 1, ...info }).map((pair) => pair.join(":"));
    const usage = redisFact(lines.join("\r\n"), [])?.usage;
    const counting = <T extends { readonly redis: RedisFact | undefined }>(one: T): T => ({
      ...one,
      redis: { ...one.redis, usage },
    });
    const facts = expand(change(situation, { at }));
    const plan = decide({ ...facts, members: facts.members.map(counting), outsiders: facts.outsiders.map(counting) }, memory);
    memory = plan.memory;
    outcome = {
      work: [...runningWork(memory, facts.at).values()],
      stall: plan.notices.find(({ reason }) => reason === REASON.Stalled)?.message,
      renewsDeadline: awaitsWork(memory, facts.at),
    };
  }
  return outcome;
}

const LOADING: Situation = {
  redis: { a: "master 1000", b: "replica a 1000", c: "replica a 0 syncing loading" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
};
const ADOPTION: Situation = {
  redis: { a: "replica f 500 first-rewrite" },
  sentinels: { a: "idle" },
  service: {},
  outside: { f: "master 500 no-report" },
};
const WAY_BACK: Situation = {
  redis: { a: "master 500" },
  sentinels: { a: "a 0" },
  service: { selects: "a", record: "a epoch 0" },
  leaving: "a",
  outside: { f: "replica a 500 first-rewrite no-report" },
};
const loaded = (gigabytes: number): Info => ({ loading_loaded_bytes: gigabytes * 1e9, loading_total_bytes: 20e9 });
const saved = (keys: number): Info => ({ current_save_keys_processed: keys, current_save_keys_total: 4096 });

test("the time left follows from the speed so far", () => {
  expect(play(LOADING, { "0s": loaded(1), "50s": loaded(2), "100s": loaded(5), "110s": loaded(5) })).toEqual({
    work: [{ pod: "c", phase: "load", percent: 25, secondsLeft: 365, progressing: true }],
    renewsDeadline: true,
  });
});

test.for([
  ["stands still", { "0s": loaded(1), "10s": loaded(5), "71s": loaded(5) }],
  ["begins again and again", { "0s": loaded(9), "30s": loaded(1), "61s": loaded(5) }],
] as const)("a load that %s is a stall, and the deadline runs", ([, rounds]) => {
  expect(play(LOADING, rounds)).toEqual({
    work: [{ pod: "c", phase: "load", percent: 25, progressing: false }],
    stall: expect.stringContaining("pod c has made no progress"),
    renewsDeadline: false,
  });
});

test.for([
  ["the adoption", ADOPTION],
  ["the removal of redis-ha", WAY_BACK],
] as const)("a first rewrite stalls %s only when it stands still", ([name, situation]) => {
  const slow = { "0s": saved(1), "4m": saved(1025), "8m": saved(2049), "12m": saved(2049) };
  expect(play(situation, slow)).toMatchObject({
    work: [{ phase: "rewrite", percent: 50 }],
    stall: undefined,
    renewsDeadline: true,
  });
  expect(play(situation, { ...slow, "14m": saved(2049) })?.stall).toMatch(new RegExp(`^${name} `));
});

test.for([
  { status: "True", reason: "ReplicaSetUpdated", afterS: 150, renews: true },
  { status: "True", reason: "ReplicaSetUpdated", afterS: 149, renews: false },
  { status: "True", reason: "NewReplicaSetAvailable", afterS: 500, renews: false },
  { status: "Unknown", reason: "DeploymentPaused", afterS: 500, renews: false },
  { status: "False", reason: "ProgressDeadlineExceeded", afterS: 500, renews: false },
])("the deadline with $reason after $afterS s is renewed: $renews", ({ status, reason, afterS, renews }) => {
  const progressing = { type: "Progressing", status, reason, lastUpdateTime: "1970-01-01T00:00:00Z" };
  const deployment = { progressDeadlineSeconds: 600, conditions: [{ type: "Available" }, progressing] };
  const renewed = [{ type: "Available" }, { ...progressing, lastUpdateTime: "1970-01-01T00:02:30.000Z" }];
  expect(renewedConditions(deployment, afterS * 1000)).toEqual(renews ? renewed : undefined);
});

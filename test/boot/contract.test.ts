/**
 * The rules that exist in the handlers, in the pod and in the simulator's model pass the same cases
 * (docs/design/pod-contract.md). The code is the real one, and the servers are stand-ins.
 */
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { decide } from "../../handlers/decide/decide.ts";
import { findMaster } from "../../handlers/decide/find-master.ts";
import { MIN_REPLICAS } from "../../handlers/decide/rules/min-replicas.ts";
import type { GroupFacts } from "../../model/facts.ts";
import { livingMajority, sentinelsReaching } from "../../model/members.ts";
import { freshMemory } from "../../model/memory.ts";
import { ENV, REDIS_PORT } from "../../model/names.ts";
import type { Action } from "../../model/plan.ts";
import { GUARD } from "../../model/timing.ts";
import { MIN_REPLICAS_CASES } from "../min-replicas-cases.ts";
import { NAMED_MASTER_CASES } from "../named-master-cases.ts";
import { expand, type Situation as Scenario } from "../scenarios/expand.ts";
import { ipOf } from "../scenarios/words.ts";
import { busyboxBinary } from "../servers/install.ts";
import { askSentinels, bestAnswer, isReached as isReachedInModel } from "../simulation/cluster/answers.ts";
import { Watcher } from "../simulation/cluster/boot.ts";
import { STANDING_CASES } from "../standing-cases.ts";
import { modelGuard, modelNeeded, modelPod } from "./contract/model-pod.ts";
import { RealPod } from "./contract/real-pod.ts";
import { addressesOf, execute, OWN_IP, podAt, type Situation, situationWith } from "./contract/stand-in-group.ts";

vi.mock("../simulation/servers/server.ts", () => ({ ask: vi.fn() }));

let real: RealPod;
beforeAll(async () => {
  real = new RealPod(await busyboxBinary());
});
afterAll(() => real.close());

const GUARDS = ["the guard", "the model of the guard"] as const;
/** Long enough for the guard's slowest question and its effect. */
const STEP_TICKS: number = (GUARD.verdictMaxMs + GUARD.resignAfterMs) / GUARD.tickMs;

/** Returns the situation after each change. */
async function runGuard(guard: (typeof GUARDS)[number], changes: readonly Partial<Situation>[]): Promise<Situation[]> {
  const situation = situationWith({});
  const tick = guard === "the guard" ? real.guard(situation) : modelGuard(situation);
  const results: Situation[] = [];
  for (const change of changes) {
    Object.assign(situation, change);
    for (let count = 0; count < STEP_TICKS; count += 1) await tick();
    results.push({ ...situation });
  }
  return results;
}

/** @param server the line of pod a. All other servers are its replicas */
const factsOf = (sentinels: readonly string[], server: string, more: Scenario = {}): GroupFacts =>
  expand({
    redis: Object.fromEntries(sentinels.map((_, at) => [podAt(at), at === 0 ? server : "replica a 500"])),
    sentinels: Object.fromEntries(sentinels.map((line, at) => [podAt(at), line])),
    service: { selects: "a", record: "a epoch 7" },
    ...more,
  });

const actionsOf = (facts: GroupFacts): readonly Action[] => decide(facts, freshMemory(facts.at)).actions;

describe.each(NAMED_MASTER_CASES)("the sentinels say $sentinels", ({ sentinels, named, isReached, resumes, handlers }) => {
  const situation = situationWith({ sentinels });
  const addresses = addressesOf(situation);
  const namedIp = named === undefined ? undefined : ipOf(named);

  test("the handlers", () => {
    const resigned = "replica none 500 standing=resigned";
    const found = findMaster(factsOf(sentinels, resigned, { service: null }));
    expect(found.kind === "none" ? undefined : found.address.ip).toBe(namedIp);
    const facts = factsOf(sentinels, resigned);
    const reaching = sentinelsReaching(facts, { ip: OWN_IP, port: REDIS_PORT });
    expect({
      isReached: named === "a" ? reaching.length >= livingMajority(facts) : undefined,
      resumes: actionsOf(facts).some(({ kind }) => kind === "resume"),
    }).toEqual(handlers ?? { isReached, resumes });
  });

  test("the watcher", () => {
    const code = `ask; echo "\${named% *}"; line "$answers" | is_reached ${OWN_IP} ${REDIS_PORT} && echo true; :`;
    const [ip, reached] = real.shell(situation, code, { [ENV.podIp]: addresses.at(-1) ?? "" }).split("\n");
    expect(ip).toBe(namedIp ?? "");
    if (named === "a") expect(reached === "true").toBe(isReached);
  });

  test("the model of the watcher", async () => {
    const answers = await askSentinels(modelPod(situation), addresses);
    expect(bestAnswer(answers)?.ip).toBe(namedIp);
    if (named === "a") expect(isReachedInModel(answers, OWN_IP, addresses.slice(0, -1))).toBe(isReached);
  });

  test.each(GUARDS)("%s", async (guard) => {
    const results = await runGuard(guard, [{ isApart: true }, { isApart: false, sentinels }]);
    expect(results.map(({ follows }) => follows)).toEqual(["placeholder", resumes ? "nobody" : "placeholder"]);
  });
});

test("the watcher of a master that has stepped down forgets the offset that it once had to reach as a replica", () => {
  const steppedDown = "start_placeholder() { :; }; this_server_is_named() { :; }; has_resigned() { :; }; say() { :; }";
  const code = `${steppedDown}; target_offset=7; as_replica_without_master; echo "target=$target_offset"`;
  expect(real.shell(situationWith({ sentinels: ["a 7", "a 7", "a 7"] }), code).trim()).toBe("target=");
});

describe.each(MIN_REPLICAS_CASES)("min-replicas-to-write: %j", ({ replicas, settings = {}, before, after, needed }) => {
  const sentinels = Array.from({ length: replicas + 1 }, () => "a 7");
  const acknowledged = Array.from({ length: replicas }, () => 500);
  const given = { sentinels, acknowledged, minReplicas: before };

  test("the handlers", () => {
    const values = actionsOf(factsOf(sentinels, `master 500 min=${before}`, { settings })).flatMap((action) =>
      action.kind === "configure-redis" && action.member.pod.name === "a" ? [action.parameters[MIN_REPLICAS]] : [],
    );
    expect(Number(values[0] ?? before)).toBe(after);
  });

  test("the scripts", () => {
    const situation = situationWith(given);
    const env = {
      [ENV.minReplicasToWrite]: String(settings.minReplicasToWrite ?? ""),
      [ENV.minReplicasMayRise]: settings.minReplicasIsMinimum ? "yes" : "",
    };
    // The guard takes the word for an obstacle as 0.
    expect(Number.parseInt(real.task(situation, "peers", "", env), 10) || 0).toBe(needed);
    execute(situation, real.shell(situation, "highest=0 quick_rounds=0; protect_writes master", env));
    expect(situation.minReplicas).toBe(after);
    const mayRest = (one: Situation): boolean =>
      real.shell(one, `has_enough_min_replicas master ${one.minReplicas}; echo $?`, env) === "0";
    expect([situationWith(given), { ...situation, hasArchiver: true }].map(mayRest)).toEqual([before === after, true]);
  });

  test("the model of the scripts", async () => {
    const situation = situationWith(given);
    const hasFixedMinimum = settings.minReplicasToWrite !== undefined && !settings.minReplicasIsMinimum;
    const pod = modelPod(situation, { leastReplicas: settings.minReplicasToWrite, hasFixedMinimum });
    expect(modelNeeded(situation, pod)).toBe(needed);
    await new Watcher(pod).actOnRole();
    expect(situation.minReplicas).toBe(after);
  });

  test.each(GUARDS)("%s", async (guard) => {
    const results = await runGuard(guard, [{ needed, minReplicas: before }, { acknowledged }]);
    expect(results.map(({ minReplicas }) => minReplicas)).toEqual([before, after]);
  });
});

describe.each(Object.entries(STANDING_CASES))("%s", (_, steps) => {
  test.each(GUARDS)("%s", async (guard) => {
    const changes = steps.map(({ when }) => when);
    expect(await runGuard(guard, changes)).toMatchObject(steps.map(({ expected }) => expected));
  });
});

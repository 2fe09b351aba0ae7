/** Combines the answers of real servers with stand-ins for the objects of Kubernetes, and lets the policies decide. */
import { decide } from "../../../handlers/decide/decide.ts";
import type { GroupFacts, RedisUp } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import { expand } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";
import type { Restore, Volumes } from "./volumes.ts";

const PODS = ["a", "b", "c"];
const WORKLOADS = ["Parallel", "OrderedReady", "Deployment"] as const;
const ROUND_MS = 5000;
const ROUNDS = 40;

export interface Row {
  readonly name: string;
  readonly workload: (typeof WORKLOADS)[number];
  readonly hasService: boolean;
  /** by pod. The first has the last master's volume */
  readonly servers: readonly RedisUp[];
  readonly plainKeys: number;
  readonly restore?: Restore & { readonly pods: readonly string[] };
  readonly isPowerCut?: boolean;
}

function inEachSetup(row: Omit<Row, "workload" | "hasService">, services = [true, false]): Row[] {
  return WORKLOADS.flatMap((workload) =>
    services.map((hasService) => {
      const name = `${row.name} | ${workload} | Service ${hasService ? "kept" : "deleted"}`;
      return { ...row, name, workload, hasService };
    }),
  );
}

export function rowsWithRestore({ master, replicas, restores }: Volumes): Row[] {
  const places = { "the last master's volume": ["a"], "a replica's volume": ["c"], "all volumes": PODS };
  return restores.flatMap((restore) =>
    Object.entries(places).flatMap(([place, pods]) => {
      const own = (pod: string) => (pod === "a" ? master : replicas["in sync"]);
      const servers = PODS.map((pod) => (pods.includes(pod) ? restore.redis : own(pod)));
      const { way, plainKeys } = restore;
      return inEachSetup({ name: `${way} | ${place}`, servers, plainKeys, restore: { ...restore, pods } });
    }),
  );
}

/** The report of a pod that release 0.5.0 has injected. */
const withoutOrigin = (redis: RedisUp) => ({ ...redis, report: { ...redis.report, origin: undefined } }) as RedisUp;

export function untouchedRows({ master, replicas }: Volumes): Row[] {
  return Object.entries(replicas).flatMap(([state, replica]) =>
    [false, true].flatMap((isPowerCut) => {
      const name = `${isPowerCut ? "a power cut" : "a night at 0 pods"} | a replica was ${state}`;
      const row = { name, isPowerCut, servers: [master, replicas["in sync"], replica], plainKeys: master.keys };
      const ofOldPods = { ...row, name: `${name}, pods of 0.5.0`, servers: row.servers.map(withoutOrigin) };
      return [...inEachSetup(row), ...inEachSetup(ofOldPods, [true])];
    }),
  );
}

/** After a stop, one more server answers in each round. */
function factsOf(volumes: Volumes, row: Row, round: number, promote?: string): GroupFacts {
  const { restore, workload, isPowerCut } = row;
  const time = (ms: number) => `${ms - START}ms`;
  const startedAt = Math.max(...row.servers.map(({ report }) => report?.bootedAt ?? 0));
  const answering = isPowerCut ? PODS : PODS.slice(0, round + 1);
  const existing = workload === "OrderedReady" ? answering : PODS;
  const lines = (line: (pod: string) => string) => Object.fromEntries(existing.map((pod) => [pod, line(pod)]));
  const claims = PODS.map((pod) => {
    const claim = restore?.pods.includes(pod) ? restore.claim : "same";
    const createdAt = claim === "same" ? volumes.createdAt : volumes.stoppedAt;
    return { name: `data-${pod}`, createdAt, ...(claim === "from a snapshot" && { hasDataSource: true }) };
  });
  const current = claims.map(({ name }) => name);
  const original = `data-${restore?.pods[0] ?? "a"}`;
  const isPool = workload === "Deployment";
  const recorded = {
    record: `${isPowerCut ? "a" : "x"} epoch 7 volume=data-a replid=${volumes.replid} since=${time(volumes.promotedAt)}`,
    joined: Object.fromEntries(current.map((name) => [name, time(volumes.promotedAt)])),
  };
  const facts = expand({
    at: time(startedAt + round * ROUND_MS),
    pods: lines((pod) => `volume=data-${pod} ${isPool ? "" : "stateful"}`),
    redis: lines(() => "refused"),
    sentinels: lines(() => "idle"),
    service: { ...(row.hasService && recorded), promote },
    pool: isPool ? { original, siblings: current.filter((name) => name !== original), current, hasPlainPod: false } : undefined,
  });
  const members = facts.members.map((member, index) => {
    const newAt = startedAt + (workload === "OrderedReady" ? index * ROUND_MS : 0);
    const pod = { ...member.pod, createdAt: isPowerCut ? volumes.createdAt : newAt };
    const redis = { ...row.servers[index], report: { ...row.servers[index]?.report, podUid: pod.uid } };
    return { ...member, pod, redis: answering.includes(pod.name) ? redis : member.redis };
  });
  return { ...facts, members, claims, scale: { workloads: [{ replicas: PODS.length }] } } as GroupFacts;
}

export interface Outcome {
  /** the reason of the halt */
  readonly asks?: string;
  /** the keys of the master. If the group asks: those that each printed command gives */
  readonly keys: readonly number[];
}

/** @param policies those of another commit */
export function outcomeOf(volumes: Volumes, row: Row, policies = { decide, freshMemory }): Outcome {
  let memory = policies.freshMemory(factsOf(volumes, row, 0).at);
  const keysOfMaster = ({ actions }: ReturnType<typeof decide>) =>
    actions
      .flatMap((action) => (action.kind === "promote" ? action.candidates : action.kind === "claim" ? [action] : []))
      .flatMap(({ pod }) => row.servers[PODS.indexOf(pod.name)]?.keys ?? []);
  for (let round = 0; round < ROUNDS; round += 1) {
    const plan = policies.decide(factsOf(volumes, row, round), memory);
    memory = plan.memory;
    const keys = keysOfMaster(plan);
    if (keys.length > 0) return { keys };
    const halt = plan.notices.find(({ reason }) => reason.startsWith("Halted"));
    if (halt === undefined || round < PODS.length) continue;
    const offered = [...halt.message.matchAll(/promote=(\w+)/g)].map(([, pod]) => factsOf(volumes, row, round, pod));
    return { asks: halt.reason, keys: offered.flatMap((facts) => keysOfMaster(policies.decide(facts, memory))) };
  }
  return { keys: [] };
}

/** Models docker/boot/hold.sh. The rules are the handlers' own; test/boot/hold.test.ts shows that the script has the same. */
import { HELD, MAX_LAG, type SentinelAnswer, whyPauseStays } from "../../../handlers/decide/rules/hold.ts";
import { REDIS_PORT } from "../../../model/names.ts";
import { TRANSFER } from "../../../model/timing.ts";
import { type Asker, askEach, call, info, replicasOf, roleOf } from "./answers.ts";

export interface HeldPod extends Asker {
  readonly ip: string;
  readonly maxLagS: number;
  /** the addresses behind the sentinel Service, this pod's own first */
  sentinels(): string[];
}

export const own = async (pod: HeldPod, ...command: string[]): Promise<unknown> =>
  (await call(pod, pod.ip, REDIS_PORT, [command]))?.[0];

export async function hold(pod: HeldPod): Promise<boolean> {
  const pauseWrites = async (ms: number): Promise<boolean> => (await own(pod, "CLIENT", "PAUSE", String(ms), "WRITE")) === "OK";
  if (!(await pauseWrites(TRANSFER.pauseMs))) return false;
  await own(pod, "CONFIG", "SET", MAX_LAG, HELD);
  return (await pauseWrites(TRANSFER.holdMs)) || pauseWrites(TRANSFER.holdMs);
}

export async function disconnectClients(pod: HeldPod): Promise<void> {
  await own(pod, "CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
  await own(pod, "CLIENT", "KILL", "TYPE", "pubsub");
}

/** The model's connections have no IDs, so one made-up filter stands in for CLIENT LIST and each CLIENT KILL ID. */
export async function answerSentinels(pod: HeldPod): Promise<void> {
  await own(pod, "CLIENT", "KILL", "BLOCKED", "sentinel");
}

export async function handlersAreAway(pod: HeldPod): Promise<boolean> {
  const list = await own(pod, "CLIENT", "LIST");
  return typeof list === "string" && !/ name=redis-ha idle=\d /.test(list);
}

export async function goodReplicas(pod: HeldPod, maxLagS: number): Promise<string[]> {
  return [...(await info(pod, pod.ip))].flatMap(([key, value]) => {
    const [, ip, state, lag] = /ip=([^,]*),.*state=([^,]*),.*lag=(\d+)/.exec(value) ?? [];
    return /^slave\d/.test(key) && ip !== undefined && state === "online" && Number(lag) <= maxLagS ? [ip] : [];
  });
}

async function mayHaveSuccessor(pod: HeldPod, all: number, answering: readonly string[]): Promise<boolean> {
  if ((await goodReplicas(pod, 2)).length === 0) return true;
  const replicas = new Set<string>();
  for (const sentinel of answering) for (const { ip } of await replicasOf(pod, sentinel)) if (ip !== pod.ip) replicas.add(ip);
  const roles = await Promise.all([...replicas].map(async (ip) => (await roleOf(pod, ip))[0]));
  return roles.includes("master") || (roles.includes(undefined) && answering.length < all);
}

/** Returns whether the hold has ended. */
export async function endHold(pod: HeldPod): Promise<boolean> {
  const isReplica = (await roleOf(pod, pod.ip))[0] === "slave";
  const listed = isReplica ? [] : pod.sentinels();
  const first = await askEach(pod, listed);
  const known = first.map((one) => (typeof one === "object" ? one.others + 1 : 0));
  const all = Math.max(1, listed.length - (first[0] === undefined ? 1 : 0), ...known);
  const answering = listed.filter((_, at) => first[at] !== undefined);
  const hasSuccessor = !isReplica && (await mayHaveSuccessor(pod, all, answering));
  const answers = await askEach(pod, answering);
  const sentinels = Array.from({ length: all }, (_, at): SentinelAnswer => {
    const one = answers[at];
    if (typeof one !== "object") return one === "none" ? {} : "silent";
    return { master: { address: one, configEpoch: one.epoch, flags: one.fields.get("flags")?.split(",") ?? [] } };
  });
  const address = { ip: pod.ip, port: REDIS_PORT };
  const why = whyPauseStays({
    isOwner: await handlersAreAway(pod),
    isReplica,
    address,
    sentinels,
    mayHaveSuccessor: hasSuccessor,
  });
  if (why !== undefined || (await own(pod, "CLIENT", "UNPAUSE")) !== "OK") return false;
  await own(pod, "CONFIG", "SET", MAX_LAG, String(pod.maxLagS));
  return true;
}

/** Expands a sentinel's line in a scenario to the facts that redis-ha would read from that sentinel. */
import type { Monitored, PeerSeen, PodFact, SentinelFact } from "../../model/facts.ts";
import { SENTINEL_PORT } from "../../model/names.ts";
import type { Group } from "./redis-facts.ts";
import { ipOf, Words } from "./words.ts";

const peer = (pod: PodFact, port: number, runId: string): PeerSeen => ({ runId, ip: pod.ip ?? "", port, flags: [] });

/**
 * Returns the facts for a line. README.md lists the options that may follow these first words, such as `tilt`.
 * - `a 7`: the sentinel monitors pod a with config-epoch 7.
 * - `idle`: the sentinel monitors no master.
 * - a state such as `refused`: the sentinel has given no usable answer.
 * - `-`: the pod has no address yet, and the result is undefined.
 */
export function sentinelOf(pod: PodFact, line: string | null | undefined, group: Group): SentinelFact | undefined {
  if (line == null || line.trim() === "-") return undefined;
  const words = new Words(line);
  const [kind = "", epoch = "0"] = words.plain;
  if (kind === "refused" || kind === "timeout" || kind === "denied" || kind === "invalid" || kind === "unknown")
    return { state: kind, forMs: words.time("for") ?? 5 };
  const [ping, info, ask] = [words.time("ping"), words.time("info"), words.time("ask")];
  const up = {
    state: "up",
    myId: words.text("id") ?? `id-${pod.name}`,
    tilt: words.has("tilt"),
    ...(ping === undefined ? {} : { pingPeriodMs: ping }),
    ...(info === undefined ? {} : { infoPeriodMs: info }),
    ...(ask === undefined ? {} : { askPeriodMs: ask }),
  } as const;
  if (kind === "idle") return { ...up, master: undefined };
  const address = { ip: ipOf(kind), port: 6379 };
  const count = group.sentinels.filter(({ terminating }) => !terminating).length;
  const replicas = group.redis.filter(({ terminating }) => !terminating).length - 1;
  const knows = words.text("knows")?.split(",");
  const deadEntries = (words.text("dead-peers") ?? "").split(",").filter((ip) => ip !== "");
  const others = group.sentinels.filter((one) => one.name !== pod.name && (knows?.includes(one.name) ?? true));
  const awaitsVotes = words.has("awaits-votes");
  const promoted = words.text("promoted");
  const runsFailover = words.has("electing") || awaitsVotes || promoted !== undefined;
  const stranger = words.text("stranger");
  const converted = words.has("converted") ? { awaitedMaster: address.ip } : {};
  const finds = (name: string): boolean => name !== kind && !words.has("no-replicas");
  const master: Monitored = {
    address,
    configEpoch: Number(epoch),
    quorum: words.number("quorum", group.settings.quorum ?? Math.floor(count / 2) + 1),
    downAfterMs: words.number("down-after", group.settings.downAfterMs),
    failoverTimeoutMs: group.settings.failoverTimeoutMs,
    parallelSyncs: group.settings.parallelSyncs ?? Math.max(1, replicas),
    flags: ["master", ...(runsFailover ? ["failover_in_progress"] : []), ...(words.has("s_down") ? ["s_down"] : [])],
    ...(awaitsVotes && { awaitsVotes }),
    unansweredMs: words.time("unanswered") ?? 0,
    sentinels: [
      ...others.map((one) => peer(one, SENTINEL_PORT, group.ids.get(one.name) ?? "")),
      ...group.sentinels.filter(({ name }) => words.text("former") === name).map((one) => peer(one, 0, "id-former")),
      ...deadEntries.map((ip) => ({ runId: `id-${ip}`, ip, port: SENTINEL_PORT, flags: ["s_down"] })),
    ],
    replicas: [
      ...group.redis.filter(({ name, ip }) => finds(name) && ip !== undefined).map((one) => peer(one, 6379, `run-${one.name}`)),
      ...(words.text("dead-replicas") ?? "")
        .split(",")
        .filter((ip) => ip !== "")
        .map((ip) => ({ runId: "", ip, port: 6379, flags: ["s_down"] })),
      ...(promoted === undefined ? [] : [{ ...address, runId: `run-${kind}`, flags: promoted === "down" ? ["s_down"] : [] }]),
      ...(stranger === undefined ? [] : [{ runId: "run-stranger", ip: stranger, port: 6379, flags: [], ...converted }]),
    ],
  };
  return { ...up, master };
}

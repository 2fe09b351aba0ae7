/** Predicts from a sentinel's list of replicas which one its failover would promote (sentinel.c, sentinelSelectSlave). Pure. */
import type { Address } from "../../../model/facts.ts";
import { sameAddress } from "../../../model/members.ts";
import { copyOf } from "../../../model/text/short.ts";
import { flatFields } from "../../redis/reply-fields.ts";

/** These limits protect against a hostile sentinel. */
const MAX = { replicas: 100, text: 200 } as const;
/** Sentinel skips a replica that has not answered for this many ping periods. */
const SILENT_PINGS = 5;

/** A replica as a sentinel last saw it. */
export interface ReplicaSeen extends Address {
  readonly flags: readonly string[];
  readonly priority: number;
  /** the time since its last valid reply to PING */
  readonly silentMs: number;
  /** the age of its last INFO */
  readonly infoAgeMs: number;
}

/** Converts the reply of SENTINEL REPLICAS. */
export function replicasSeen(reply: readonly unknown[]): ReplicaSeen[] {
  return reply.slice(0, MAX.replicas).map((entry) => {
    const fields = flatFields(entry);
    const text = (name: string): string => copyOf((fields.get(name) ?? "").slice(0, MAX.text));
    return {
      ip: text("ip"),
      port: Number(text("port")),
      flags: text("flags").split(","),
      priority: Number(text("slave-priority")),
      silentMs: Number(text("last-ok-ping-reply")),
      infoAgeMs: Number(text("info-refresh")),
    };
  });
}

export interface Choice {
  /** the priority that the sentinel has seen on the wanted replica; 0 if it does not list it */
  readonly priority: number;
  /** the other replicas whose priority is as good or better, or is 0 and may have risen since */
  readonly rivals: readonly Address[];
  /** a failover that begins now would choose the wanted replica */
  readonly isCertain: boolean;
}

interface Circumstances {
  readonly pingPeriodMs: number;
  /** for this long, redis-ha has given no replica its priority back */
  readonly unchangedMs: number;
  /** whether the process at this address is known to be gone */
  readonly hasEnded: (address: Address) => boolean;
}

export function choiceOf(
  replicas: readonly ReplicaSeen[],
  wanted: Address,
  { pingPeriodMs, unchangedMs, hasEnded }: Circumstances,
): Choice {
  const own = replicas.find((one) => sameAddress(one, wanted));
  if (own === undefined || own.priority === 0) return { priority: 0, rivals: [], isCertain: false };
  const isDown = ({ flags, silentMs }: ReplicaSeen): boolean =>
    flags.includes("s_down") || silentMs > SILENT_PINGS * pingPeriodMs;
  const isDisconnected = ({ flags }: ReplicaSeen): boolean => flags.includes("disconnected");
  // A running replica is disconnected after each CLIENT KILL, and can be back before the sentinel chooses.
  const isSkipped = (one: ReplicaSeen): boolean => isDown(one) || (isDisconnected(one) && hasEnded(one));
  const others = replicas.filter((one) => one !== own);
  // Offsets decide between equal priorities, but the sentinel's are old.
  const rivals = others.filter((one) => one.priority <= own.priority);
  // An older INFO may show a priority that has been given back since. The sentinel can learn that before it chooses.
  const isOutranked = ({ priority, infoAgeMs }: ReplicaSeen): boolean =>
    (priority === 0 || priority > own.priority) && infoAgeMs <= unchangedMs;
  // One period less than Sentinel allows, because it chooses two ticks later.
  const isFresh = Math.max(own.silentMs, own.infoAgeMs) < (SILENT_PINGS - 1) * pingPeriodMs;
  const isElectable = isFresh && !isDisconnected(own) && !isDown(own);
  return { priority: own.priority, rivals, isCertain: isElectable && others.every((one) => isSkipped(one) || isOutranked(one)) };
}

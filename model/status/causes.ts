/** The types with which redis-ha says why a pod stands still or a server has died, and the form of such a message. */

import type { LoginRefusals } from "../servers/client-errors.ts";
import type { WatchedWork } from "../servers/work.ts";

/** What keeps a pod from being ready, in the words of the scheduler or the kubelet. */
export interface Obstacle {
  /** such as Unschedulable, ImagePullBackOff or CrashLoopBackOff */
  readonly reason: string;
  readonly message: string;
  /** absent: it concerns the whole pod */
  readonly container?: string;
}

/** How a server was killed or its pod was evicted, in the words of the kubelet. */
export interface Kill extends Obstacle {
  readonly exitCode?: number;
  /** by the clock of the node */
  readonly at: number;
}

/** The API server refuses a workload's new pods. The times are by the clocks of Kubernetes. */
export interface FailedCreate {
  /** such as `Deployment cache` */
  readonly workload: string;
  /** the controller's words */
  readonly message: string;
  /** absent: the workload is not read yet */
  readonly help?: string;
  readonly since: number;
  /** when it was last known to fail */
  readonly last: number;
}

/** What a server uses of its limits, from INFO. A value is 0 if the server does not report it. */
export interface Usage {
  /** the larger of `used_memory` and `used_memory_rss` */
  readonly bytes: number;
  /** the bytes that count against `maxmemory` */
  readonly dataBytes: number;
  readonly maxmemory: number;
  /** `maxmemory-policy` */
  readonly policy: string;
  /** the keys with a time to live, which alone a `volatile-` policy can evict */
  readonly expiringKeys: number;
  /** since its start; absent: none */
  readonly evictedKeys?: number;
  readonly clients: number;
  /** the clients that wait in a blocking command, or for the end of a pause */
  readonly blockedClients: number;
  readonly maxclients: number;
  /** the last snapshot failed, even if the server still takes writes */
  readonly saveFailed: boolean;
  /** how many writes it has refused as a replica since its start; absent: none */
  readonly readOnlyErrors?: number;
  /** how many calls of unknown scripts it has refused, and how many scripts it was given; absent: it has refused none */
  readonly noScriptErrors?: number;
  readonly loadedScripts?: number;
  /** how many commands it has refused since its start for a missing or wrong password, less one for each sync; absent: 0 */
  readonly loginErrors?: number;
  /** how often the server has enforced each limit since its start */
  readonly enforced: Readonly<Record<"maxmemory" | "maxclients" | "outputBuffer" | "queryBuffer", number>>;
  /** how far a running snapshot (keys), download (bytes) and load (bytes) are */
  readonly done: Readonly<Record<"saved" | "received" | "loaded", number>>;
  /** where each of them ends */
  readonly total?: Usage["done"];
}

/** The progress of a pod that is not ready or not in sync. */
export interface PodProgress {
  /** the highest value so far of each measure of progress; a pod that starts again and again exceeds none */
  readonly best: Readonly<Record<string, number>>;
  /** when a value last rose */
  readonly at: number;
  /** a child process does the work, and reports seldom */
  readonly isInFork?: boolean;
  /** the server that the pod copies from, and its `fullSyncs` when the copy began */
  readonly source?: { readonly runId: string; readonly fullSyncs: number } | undefined;
}

/** A message that is repeated word for word while its condition lasts, because each new text causes another Event. */
export interface RepeatedMessage {
  readonly message: string;
  /** what the message is about; another subject gets another message */
  readonly subject: string;
  /** when the condition was last seen */
  readonly seenAt: number;
}

export type LimitMessage = RepeatedMessage & { readonly stage?: boolean | undefined };

/** The texts about a kill. */
export interface ExplainedKill {
  readonly said: string;
  readonly help: string;
  /** the kubelet stopped the container because a probe failed */
  readonly byProbe?: true;
}

/** The part of a group's memory for the warnings about stalls, kills and limits. */
export interface CausesMemory {
  /** by pod UID */
  readonly progress?: ReadonlyMap<string, PodProgress> | undefined;
  /** by pod UID */
  readonly work?: ReadonlyMap<string, WatchedWork> | undefined;
  /** since when redis-ha has waited without progress; in the future during a wait with a known end */
  readonly waitingSince?: number | undefined;
  readonly stall?: RepeatedMessage | undefined;
  /** the recent kills by pod name. They are kept because a workload deletes an evicted pod */
  readonly kills?: ReadonlyMap<string, Kill & ExplainedKill> | undefined;
  /** by reason */
  readonly limits?: ReadonlyMap<string, LimitMessage> | undefined;
  /** the last counters of each server, by run ID */
  readonly enforced?: ReadonlyMap<string, Usage["enforced"]> | undefined;
  /** when each of these counters last rose, by run ID */
  readonly enforcedAt?: ReadonlyMap<string, Partial<Usage["enforced"]>> | undefined;
  readonly refusals?: LoginRefusals | undefined;
  /** since when too few sentinels have answered */
  readonly quorumShortSince?: number | undefined;
  /** since when too few sentinels have reached the confirmed master with this pod UID */
  readonly unreached?: { readonly uid: string; readonly since: number } | undefined;
  readonly silence?: Silence | undefined;
  readonly slow?: SlowSpell | undefined;
}

/** The recent stalls of the master with this run ID. */
export interface Silence {
  readonly runId: string | undefined;
  readonly spans: readonly { readonly from: number; readonly to: number }[];
  /** since when they have added up to too much */
  readonly tooLongSince: number | undefined;
}

/** The slow measurements of the master in the pod with this UID, without a long gap. */
export interface SlowSpell {
  readonly uid: string;
  readonly since: number;
  /** the time and the share of the last one */
  readonly at: number;
  readonly share: number;
  /** absent: it is too short for a Warning. `seenAt` is when the text was written */
  readonly said?: RepeatedMessage | undefined;
}

const HELP = ". What helps: ";

/** Joins a cause and the change that helps into one message. */
export const withHelp = (cause: string, help: string): string => `${cause.replace(/\.+$/, "")}${HELP}${help}`;

/** Splits a message of `withHelp`. Any other message has no `help`. */
export function splitHelp(message: string): { readonly cause: string; readonly help?: string } {
  const at = message.lastIndexOf(HELP);
  return at < 0 ? { cause: message } : { cause: message.slice(0, at), help: message.slice(at + HELP.length) };
}

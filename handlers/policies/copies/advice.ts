/** Says what lets a postponed copy go on. Pure. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { serverOf } from "../../../model/advice/servers.ts";
import type { ServerMemory, SourceHistory } from "../../../model/copies.ts";
import { BUFFER, bufferLimitOf } from "../../../model/copy-tuning.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { MIB } from "../../../model/pod-remarks.ts";
import { LEAST_STEP, largestBuffer } from "./buffers.ts";
import { sufficientLimit } from "./room.ts";
import type { Source } from "./source.ts";

export type NamedPod = ServerMemory & { readonly name: string };

const STOP_WRITERS = "stop the writers until the copy has ended; it begins by itself";

/** The command that raises a pod's limit in place. A change of the workload would need the very copy that has no room. */
export function resizeCommand(namespace: string, { name, resize }: NamedPod, bytes: number): string | undefined {
  return resize && ADVICE.resizePod(namespace, name, resize, bytes).text;
}

/** @param successor the pod that will be the master after this copy, and will need the same room for the next ones */
export function toMakeRoom(namespace: string, source: Source, history: SourceHistory, successor?: NamedPod): string {
  const bytes = sufficientLimit(source, history);
  const limit = `${bytes / MIB}Mi`;
  const own = resizeCommand(namespace, { ...source.pod, name: source.server.name }, bytes);
  const inManifest = `When all pods have the data, set resources.limits.memory to ${limit} in your manifest`;
  if (own === undefined) return `${STOP_WRITERS}. ${inManifest}`;
  const next = successor !== undefined && (successor.memoryLimit ?? bytes) < bytes && resizeCommand(namespace, successor, bytes);
  return (
    `raise the limit without a restart (Kubernetes 1.33 or newer), or ${STOP_WRITERS}. ${inManifest}. ` +
    `To raise it now, run: ${next ? `${next} && ${own}` : own}`
  );
}

/** Returns undefined if the limit is redis-ha's, or if the memory allows no larger one. */
export function toRaiseBuffer(facts: GroupFacts, source: Source): string | undefined {
  const { server, pod, redis } = source;
  const present = bufferLimitOf(redis.settings?.[BUFFER]);
  if (present === undefined) return undefined;
  const lowest = present.soft || present.hard;
  const bytes = pod.memoryLimit === undefined ? Math.max(largestBuffer(source), 2 * lowest) : largestBuffer(source);
  const isRaisedByItself = present.setBy !== "user" && pod.memoryLimit !== undefined;
  if (isRaisedByItself || bytes < lowest * LEAST_STEP) return undefined;
  return ADVICE.setReplicaBuffer(serverOf(facts, server.name), bytes).text;
}

/** Says what gives a full sync its room. Pure. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { serverOf } from "../../../model/advice/servers.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import type { ServerMemory } from "../../../model/servers/full-syncs.ts";
import { MIB } from "../../../model/text/amounts.ts";
import { isCache } from "../diagnosis/limits.ts";
import { lowestLimitOf } from "../rules/sync-tuning.ts";
import { LEAST_STEP, largestBuffer } from "./buffers.ts";
import { hasGaps, type Source } from "./source.ts";

export type NamedPod = ServerMemory & { readonly name: string };

const STOP_WRITERS = "stop the writers until the full sync has ended";

/** The command that raises a pod's limit in place. A change of the workload would need the very sync that has no room. */
export const resizeCommand = (namespace: string, { name, resize }: NamedPod, bytes: number): string | undefined =>
  resize && ADVICE.resizePod(namespace, name, resize, bytes).text;

/** Whether a lower maxmemory costs the server only keys that it may evict, and no write. */
const evicts = ({ usage, redis }: Source): boolean => usage.maxmemory > 0 && isCache(redis, usage);

/** About what a server's RSS has besides its data: the program, its libraries and the allocator's own tables. */
const PROGRAM_BYTES = 16 * MIB;

/** A maxmemory with which the whole process fits into the limit twice, as an adoption demands, with a tenth left for buffers. */
function maxmemoryWithRoom(limit: number, dataBytes: number): number {
  const fitsTwice = Math.min(0.4 * limit, 0.45 * limit - PROGRAM_BYTES);
  // If that is not enough, the next message asks for less again.
  return Math.min(fitsTwice, 0.75 * dataBytes);
}

/** The limit with which a server has room for a full sync, and the command that sets it, if its pod can be resized in place. */
function higherLimit(
  { group }: GroupFacts,
  { server, pod, usage }: Source,
  successor?: NamedPod,
): { inManifest: string; raise: string | undefined } {
  // Room for the data twice, and for the writes during the sync.
  const bytes = Math.ceil(Math.max(2.5 * usage.bytes, 1.5 * (pod.memoryLimit ?? 0)) / (64 * MIB)) * 64 * MIB;
  const own = resizeCommand(group.namespace, { ...pod, name: server.name }, bytes);
  const next =
    successor !== undefined && (successor.memoryLimit ?? bytes) < bytes && resizeCommand(group.namespace, successor, bytes);
  return {
    inManifest: `When all pods have the data, set resources.limits.memory to ${bytes / MIB}Mi in your manifest`,
    raise: own && `To raise it now, run: ${next ? `${next} && ${own}` : own}`,
  };
}

/** For a plain Redis without a file. Quiet writers are no help here, because they can begin at any time. */
export function toMakeRoomForFork(facts: GroupFacts, source: Source, successor?: NamedPod): string {
  const { inManifest, raise } = higherLimit(facts, source, successor);
  const otherwise = `docs/adoption.md, "A server that never saves"`;
  if (raise === undefined) return `its limit cannot be raised in place, so choose another way in ${otherwise}`;
  return `raise the limit without a restart (Kubernetes 1.33 or newer; else see ${otherwise}). ${inManifest}. ${raise}`;
}

/** @param successor the pod that will be the master after this sync, and will need the same room for the next ones */
export function toMakeRoom(facts: GroupFacts, source: Source, successor?: NamedPod): string {
  const { server, pod, usage } = source;
  const { inManifest, raise } = higherLimit(facts, source, successor);
  if (evicts(source) && pod.memoryLimit !== undefined) {
    const advised = serverOf(facts, server.name);
    if (hasGaps(source)) return ADVICE.defragment(advised).text;
    return `evict keys. ${inManifest}. ${ADVICE.lowerMaxmemory(advised, maxmemoryWithRoom(pod.memoryLimit, usage.dataBytes)).text}`;
  }
  if (raise === undefined) return `${STOP_WRITERS}. ${inManifest}`;
  return `raise the limit without a restart (Kubernetes 1.33 or newer), or ${STOP_WRITERS}. ${inManifest}. ${raise}`;
}

/** Returns undefined if the memory allows no larger limit. */
export function toRaiseBuffer(facts: GroupFacts, source: Source): string | undefined {
  const present = lowestLimitOf(source.redis.settings);
  const bytes = Math.max(largestBuffer(source), source.pod.memoryLimit === undefined ? 2 * present : 0);
  return bytes < present * LEAST_STEP ? undefined : ADVICE.setReplicaBuffer(serverOf(facts, source.server.name), bytes).text;
}

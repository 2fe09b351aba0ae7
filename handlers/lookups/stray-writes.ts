/** Finds out from the READONLY errors of the replicas whether clients go on writing to them. Pure. */
import type { GroupFacts } from "../../model/facts.ts";
import { redisUp } from "../../model/members.ts";
import { isClaim } from "../../model/reasons.ts";
import { NAMES } from "../../model/timing.ts";

/** A person who tries a command at a replica does not get this many. */
const LEAST_RISES = 3;

export interface StrayWrites {
  /** the last count of each replica, by the run ID of its server */
  readonly counts: ReadonlyMap<string, number>;
  /** the rises since the last quiet time, and the pod of the newest */
  readonly series?: { readonly first: number; readonly last: number; readonly rises: number; readonly pod: string } | undefined;
}

export const NO_STRAY_WRITES: StrayWrites = { counts: new Map() };

export function countStrayWrites(before: StrayWrites, facts: GroupFacts): StrayWrites {
  const { at, wallTime, masterService } = facts;
  const record = masterService?.record;
  const servers = redisUp(facts);
  if (record === undefined || isClaim(record) || wallTime - Date.parse(record.since) < NAMES.settleMs) return NO_STRAY_WRITES;
  // Without a master, clients have no better place to write to.
  const hasMaster = servers.some(({ member, redis }) => member.pod.uid === record.uid && redis.role === "master");
  const replicas = hasMaster ? servers.filter(({ redis }) => redis.role === "replica") : [];
  const counts = new Map(replicas.map(({ redis }) => [redis.runId, redis.usage?.readOnlyErrors ?? 0]));
  const risen = replicas.find(({ redis: { runId } }) => (counts.get(runId) ?? 0) > (before.counts.get(runId) ?? Infinity));
  const series = before.series !== undefined && at - before.series.last < NAMES.strayQuietMs ? before.series : undefined;
  if (risen === undefined) return { counts, series };
  return {
    counts,
    series: { first: series?.first ?? at, last: at, rises: (series?.rises ?? 0) + 1, pod: risen.member.pod.name },
  };
}

/** The name of a replica to which clients go on writing; undefined: there is none. */
export const writtenReplica = ({ series }: StrayWrites): string | undefined =>
  series !== undefined && series.rises >= LEAST_RISES && series.last - series.first >= NAMES.strayForMs ? series.pod : undefined;

/** Sorts restarted servers by their data. Positions decide where they can, and otherwise the times of the files. Pure. */
import type { MasterRecord } from "../../../model/facts.ts";
import type { RedisMember } from "../../../model/members.ts";
import { plural } from "../../../model/text/plural.ts";
import { dataTime, fileTime, hasLoadedUsedAof, hasOnlyFiles, hasTimesOfCopy, isEmptied } from "./files.ts";
import { hasLastMastersFiles, hasRecordedId, isLastMaster, positionOfVolume } from "./last-master.ts";
import { compareServers, positionOf, reachIn, supersedes } from "./position.ts";

/**
 * Sorts the servers, newest data first (docs/design/data.md). `grade` lists the criteria in order; a higher value is better. The
 * first criterion that differs decides. If none differs, the pod name decides.
 */
export function rankForRecovery(servers: readonly RedisMember[], record: MasterRecord | undefined): RedisMember[] {
  const grade = (one: RedisMember): readonly number[] => {
    const position = positionOfVolume(one, record);
    // What speaks for a server also speaks for each one that is newer.
    const withOlder = servers.filter((other) => other === one || supersedes(position, positionOfVolume(other, record)));
    return [
      // An empty dataset is data too, if it is known to be the later one.
      Number(hasData(one, servers, record)),
      // Its promotion began, but did not finish.
      Number(one.redis.role === "master" && hasRecordedId(one, record)),
      // A replica can beat the last master here: it may have saved at its end, while the master was killed.
      reachIn(position, record?.replid) === undefined ? 0 : position.offset,
      Number(record !== undefined && withOlder.some((other) => hasLastMastersFiles(other, record))),
      Math.max(...withOlder.map((other) => (hasTimesOfCopy(other) ? 0 : dataTime(other)))),
      withOlder.length,
      one.redis.keys,
      Number(!one.member.pod.terminating),
    ];
  };
  const graded = servers.map((server) => ({ server, grades: grade(server) }));
  graded.sort(({ server: a, grades: left }, { server: b, grades: right }) => {
    const difference = left.map((_, index) => (right[index] ?? 0) - (left[index] ?? 0)).find((one) => one !== 0);
    return difference ?? (a.member.pod.name < b.member.pod.name ? -1 : 1);
  });
  return graded.map(({ server }) => server);
}

/**
 * Whether `one` has keys, or proves that clients have deleted all keys that the other servers have. An empty master erases
 * every other copy, so it needs a proof against each of them.
 */
export function hasData(one: RedisMember, servers: readonly RedisMember[], record: MasterRecord | undefined): boolean {
  if (one.redis.keys > 0) return true;
  const withKeys = servers.filter(({ redis }) => redis.keys > 0);
  return withKeys.length > 0 && isEmptied(one) && withKeys.every((other) => wasEmptiedAfter(one, other, record));
}

/** File times are a proof only between volumes that nobody has touched, which recovery/put-back.ts checks. */
function wasEmptiedAfter(emptied: RedisMember, other: RedisMember, record: MasterRecord | undefined): boolean {
  if (supersedes(positionOf(emptied.redis), positionOf(other.redis))) return true;
  if (compareServers(emptied, other) !== "unknown" || !hasOnlyFiles(other)) return false;
  // A restarted server saves its snapshot again when it ends. So the time of a snapshot from an earlier history proves nothing.
  if (record === undefined || !hasRecordedId(emptied, record))
    return hasLoadedUsedAof(emptied) && fileTime(emptied) > fileTime(other);
  return Math.max(fileTime(emptied), Date.parse(record.since)) > fileTime(other);
}

/**
 * Returns the Event text that explains why `rankForRecovery` put this server first. The text must be the same in every
 * round, because a changed text is reported again.
 */
export function whyChosen(chosen: RedisMember, record: MasterRecord | undefined): string {
  const time = fileTime(chosen);
  const age = time === 0 ? "" : `, its files were last written at ${new Date(time).toISOString()}`;
  const keys = plural(chosen.redis.keys, "key");
  if (chosen.redis.report?.origin?.kind === "copied") return `its files were copied onto its volume, ${keys}${age}`;
  if (record !== undefined && chosen.member.pod.uid === record.uid) return `it was the last master (same pod), ${keys}${age}`;
  if (record !== undefined && isLastMaster(chosen, record))
    return `its volume ${record.volume ?? ""} was the last master's, ${keys}${age}`;
  if (hasRecordedId(chosen, record)) return `highest offset ${chosen.redis.offset} of the last master's history, ${keys}${age}`;
  if (time > 0) return `newest data files, ${keys}${age}`;
  return chosen.redis.keys > 0 ? `most keys: ${keys}` : "no pod has data";
}

/** Finds annotations of the archive that contradict each other, or that mean nothing alone. Pure. */
import { ARCHIVER_PORT } from "../archive/archiver.ts";
import { ANNOTATION } from "../names.ts";
import { type ArchiveSettings, follows, hasArchiver, type StoreLocation } from "./archive-settings.ts";

const { archive, archiveSecret, archiveRetention, from, fromSecret, fromTime, fromFollow } = ANNOTATION;

/** Each annotation needs one of the others in its row. */
const NEEDS = [
  [archiveSecret, [archive, from]],
  [archiveRetention, [archive]],
  [fromSecret, [from]],
  [fromTime, [from]],
  [fromFollow, [from]],
] as const;

const isSameFolder = (one: StoreLocation, other: StoreLocation): boolean =>
  one.bucket === other.bucket && one.path === other.path && one.endpoint === other.endpoint;

/** @param given the annotations as written, also those with invalid values */
export function archiveConflicts(
  settings: ArchiveSettings & { readonly port: number },
  given: ReadonlyMap<string, string>,
): string[] {
  const errors = NEEDS.filter(([key, needed]) => given.has(key) && !needed.some((other) => given.has(other))).map(
    ([key, [needed]]) => `${key} means nothing without ${needed}; add that annotation, or remove this one`,
  );
  const source = settings.from;
  if (settings.fromTimeMs !== undefined && follows(settings)) {
    const other = source?.kind === "redis" ? "a Redis as the source, which has only its present data" : `${fromFollow}: true`;
    errors.push(`${fromTime} does not go with ${other}; remove ${fromTime}`);
  }
  if (source?.kind === "redis" && given.get(fromFollow) === "false")
    errors.push(
      `${fromFollow}: "false" does not go with a Redis as the source, which is followed until redis-ha promote; remove it`,
    );
  if (source?.kind === "redis" && given.has(archiveSecret) && !given.has(archive))
    errors.push(`${archiveSecret} is for a store; use ${fromSecret} for the password of a Redis`);
  if (source?.kind === "s3" && settings.archive !== undefined && isSameFolder(source, settings.archive))
    errors.push(
      `${from} and ${archive} name the same folder. A group returns from its own archive without ${from}; a clone or standby needs another path in ${archive}`,
    );
  if (hasArchiver(settings) && settings.port === ARCHIVER_PORT)
    errors.push(`${ANNOTATION.port}: "${ARCHIVER_PORT}" is the port of the archiver in the same pod; use another one`);
  return errors;
}

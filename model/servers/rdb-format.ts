/** Which server writes and loads which RDB format. */

export interface Release {
  readonly product: "redis" | "valkey";
  readonly major: number;
  /** undefined: the newest, as in the tag `redis:7` */
  readonly minor: number | undefined;
}

/** Redis and Valkey share the formats up to that of Redis 7.2. Neither can read the later formats of the other. */
const LAST_SHARED_FORMAT = 11;
const LAST_KNOWN = { redis: { major: 8, minor: 12 }, valkey: { major: 9, minor: 2 } } as const;

/**
 * Returns RDB_VERSION of rdb.h. For a release that is not known, the result is a guess.
 */
export function writtenBy({ product, major, minor = Number.POSITIVE_INFINITY }: Release): number {
  return product === "valkey" ? writtenByValkey(major, minor) : writtenByRedis(major, minor);
}

function writtenByValkey(major: number, minor: number): number {
  if (major < 9) return LAST_SHARED_FORMAT;
  return major === 9 && minor < 2 ? 80 : 81 + (major - 9);
}

function writtenByRedis(major: number, minor: number): number {
  if (major < 7) return 9;
  if (major === 7 && minor < 4) return minor < 2 ? 10 : LAST_SHARED_FORMAT;
  if (major === 7 || (major === 8 && minor < 6)) return 12;
  if (major === 8 && minor < 10) return minor < 8 ? 13 : 14;
  return major === 8 && minor < 12 ? 15 : 17 + (major - 8);
}

export function isKnown({ product, major, minor = Number.POSITIVE_INFINITY }: Release): boolean {
  const last = LAST_KNOWN[product];
  return major < last.major || (major === last.major && minor <= last.minor);
}

export const canRead = (reader: Release, writer: Release["product"], format: number): boolean =>
  writtenBy(reader) >= format && (reader.product === writer || format <= LAST_SHARED_FORMAT);

/** Reads a server's version, such as `valkey 8.1.4`. */
function releaseIn(version: string): (Release & { readonly minor: number }) | undefined {
  const [, product, major, minor] = /^(redis|valkey) (\d+)\.(\d+)/.exec(version) ?? [];
  return product === "redis" || product === "valkey" ? { product, major: Number(major), minor: Number(minor) } : undefined;
}

/**
 * Whether a replica of one version can follow a master of another. An older release of the same product cannot be relied on,
 * even with the same format, because it lacks the newer commands. Versions that cannot be read count as equal.
 */
export function canFollow(replicaVersion: string, masterVersion: string): boolean {
  if (replicaVersion === masterVersion) return true;
  const [replica, master] = [releaseIn(replicaVersion), releaseIn(masterVersion)];
  if (replica === undefined || master === undefined) return true;
  if (replica.product !== master.product) return canRead(replica, master.product, writtenBy(master));
  return (replica.major - master.major || replica.minor - master.minor) >= 0;
}

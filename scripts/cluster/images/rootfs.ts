import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { DEBIAN_KEYRING, debianMirror } from "../build/debian.ts";
import { run } from "../process.ts";

/** Removed from all images: manuals, translations, caches and logs. */
const USELESS = [
  "usr/share/man",
  "usr/share/info",
  "usr/share/locale",
  "usr/share/i18n",
  "usr/share/lintian",
  "usr/share/bug",
  "var/cache",
  "var/lib/apt",
  "var/log",
  "tmp",
];

/** Only base images keep these folders. A Dockerfile build needs the folders to install packages and copy licences. */
const FOR_BASES = [
  "usr/share/doc",
  "usr/lib/x86_64-linux-gnu/gconv",
  "usr/lib/aarch64-linux-gnu/gconv",
  "usr/share/zoneinfo",
  "var/lib/dpkg/info",
];

/**
 * Makes a minimal Debian with a few packages in the folder `target`. With `isBase`, apt stays usable, because other
 * images are built on this Debian.
 */
export async function debianRootfs(
  suite: string,
  packages: readonly string[],
  target: string,
  log: string,
  isBase = false,
): Promise<void> {
  rmSync(target, { recursive: true, force: true });
  const mirror = await debianMirror();
  const include = packages.length === 0 ? [] : [`--include=${packages.join(",")}`];
  // The index of Debian's testing suite expires after a week, and a caching mirror can be older. Old packages suffice for
  // a test image, and apt still checks Debian's signature.
  const acceptOldIndex = '--aptopt=Acquire::Check-Valid-Until "false"';
  const options = ["--variant=minbase", "--format=directory", `--keyring=${DEBIAN_KEYRING}`, acceptOldIndex, ...include];
  await run("mmdebstrap", [...options, suite, target, mirror], { log, timeoutMs: 900_000 });
  for (const folder of isBase ? USELESS : [...USELESS, ...FOR_BASES]) emptyFolder(join(target, folder));
}

function emptyFolder(folder: string): void {
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true, force: true });
}

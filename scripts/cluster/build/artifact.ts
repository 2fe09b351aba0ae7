import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { withLock } from "../lock.ts";
import { unmountBelow } from "../mounts.ts";
import { BUILD_LOGS, CACHE } from "../paths.ts";
import { step } from "../progress.ts";

export type Artifact = {
  /** the artifact's path relative to the cache folder; the name includes the version */
  path: string;
  /** the text of the progress line */
  what: string;
  /** Builds the artifact at the temporary path `target`. Writes the build messages to the file `log`. */
  make: (target: string, log: string) => Promise<void>;
  /** how many versions stay in the cache, for artifacts whose path ends with a hash of their sources */
  kept?: number;
};

/**
 * Returns the path of an artifact in the cache, and builds the artifact if it is missing. The build uses a temporary
 * name, so a failure leaves no broken artifact. A lock keeps other processes from building the same artifact.
 */
export async function cached(artifact: Artifact): Promise<string> {
  const path = join(CACHE, artifact.path);
  if (existsSync(path)) return path;
  const label = artifact.path.replaceAll("/", "-");
  return await withLock(join(CACHE, "locks", label), artifact.what, async () => {
    if (existsSync(path)) return path;
    const target = `${path}.part`;
    await removeParts(target);
    mkdirSync(dirname(path), { recursive: true });
    mkdirSync(BUILD_LOGS, { recursive: true });
    const log = join(BUILD_LOGS, `${label}.log`);
    rmSync(log, { force: true });
    try {
      await step(artifact.what, async () => await artifact.make(target, log));
      renameSync(target, path);
    } finally {
      await removeParts(target);
    }
    if (artifact.kept !== undefined) removeOld(path, artifact.kept);
    return path;
  });
}

/** Removes an incomplete artifact and its working folders: everything that matches `<target>*`. */
async function removeParts(target: string): Promise<void> {
  if (!existsSync(dirname(target))) return;
  for (const name of readdirSync(dirname(target)).filter((one) => one.startsWith(basename(target)))) {
    const part = join(dirname(target), name);
    await unmountBelow(part);
    rmSync(part, { recursive: true, force: true });
  }
}

/** Keeps the newest `kept` versions of an artifact. The names of the versions differ only in the hash. */
function removeOld(path: string, kept: number): void {
  const family = basename(path).replace(/-[0-9a-f]+(\.\w+)?$/, "");
  const hashed = new RegExp(`^${family}-[0-9a-f]+(\\.\\w+)?$`);
  const files = readdirSync(dirname(path))
    .filter((name) => hashed.test(name))
    .map((name) => join(dirname(path), name));
  const byAge = files.map((file) => ({ file, time: statSync(file).mtimeMs })).sort((one, other) => other.time - one.time);
  for (const { file } of byAge.slice(kept)) rmSync(file, { recursive: true, force: true });
}

/** A short hash of a source file, used in the artifact's name. */
export function sourceHash(file: string): string {
  return createHash("sha256").update(readFileSync(file)).digest("hex").slice(0, 8);
}

import { existsSync, mkdirSync, readdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../paths.ts";
import { type RunResult, run } from "../process.ts";

const STORAGE = join(CACHE, "buildah");
const STORAGE_LIMIT_MB = 6000;
const TIMEOUT_MS = 900_000;
/** buildah keeps its cache of layer information in this folder, even if its storage is elsewhere. */
const LAYER_RECORDS = "/var/lib/containers";

/**
 * A shell script that bind-mounts a cache folder over `LAYER_RECORDS`, so that buildah leaves no files in the host's
 * folder. The mount disappears when buildah exits.
 */
const OWN_MOUNTS = 'mount --bind "$1" "$2" && shift 2 && exec "$@"';

export type Build = { context: string; dockerfile: string; target: string; name: string; file: string; log: string };

/** Runs buildah with its storage in the cache. */
async function buildah(args: readonly string[], log?: string): Promise<RunResult> {
  const ownRecords = join(STORAGE, "memory");
  mkdirSync(ownRecords, { recursive: true });
  const made = existsSync(LAYER_RECORDS) ? undefined : mkdirSync(LAYER_RECORDS, { recursive: true });
  const storage = ["--root", join(STORAGE, "root"), "--runroot", join(STORAGE, "run"), "--storage-driver", "overlay"];
  const mounts = ["--mount", "--propagation", "private", "sh", "-c", OWN_MOUNTS, "sh", ownRecords, LAYER_RECORDS];
  try {
    const options = log === undefined ? { allowFailure: true } : { log };
    return await run("unshare", [...mounts, "buildah", ...storage, ...args], { ...options, timeoutMs: TIMEOUT_MS });
  } finally {
    if (made !== undefined && readdirSync(LAYER_RECORDS).length === 0) rmdirSync(LAYER_RECORDS);
  }
}

/**
 * Imports an archive into buildah's storage under the image's name, unless it was imported before.
 * @param mark a hash that identifies the archive
 */
export async function importImage(name: string, archive: string, mark: string, log: string): Promise<void> {
  const tag = `localhost/imported:${mark}`;
  if ((await buildah(["inspect", "--type", "image", tag])).code !== 0) {
    await buildah(["pull", `docker-archive:${archive}:${name}`], log);
    await buildah(["tag", name, tag], log);
  }
}

/** Builds a target of a Dockerfile and writes it as a docker-archive. */
export async function buildImage({ context, dockerfile, target, name, file, log }: Build): Promise<void> {
  const offline = ["--isolation", "chroot", "--pull=never", "--cni-config-dir", join(STORAGE, "cni")];
  await buildah(["bud", ...offline, "--layers", "--file", dockerfile, "--target", target, "--tag", name, context], log);
  await buildah(["push", name, `docker-archive:${file}:${name}`], log);
}

/**
 * Empties buildah's storage if it is larger than STORAGE_LIMIT_MB. The storage grows because each build keeps its
 * layers as a cache.
 */
export async function limitStorage(log: string): Promise<void> {
  const { stdout } = await run("du", ["--summarize", "--block-size=1M", STORAGE], { allowFailure: true, timeoutMs: 60_000 });
  if (Number.parseInt(stdout, 10) > STORAGE_LIMIT_MB) await buildah(["rmi", "--all", "--force"], log);
}

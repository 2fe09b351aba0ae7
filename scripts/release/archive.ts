/** Makes tar archives that do not depend on the time, the user, the umask or the file system. */
import { hash } from "node:crypto";
import { globSync, readdirSync, readFileSync, statSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { run } from "../cluster/process.ts";

/** A file in an archive. An entry without `content` is a folder. The default mode is 0644. */
export interface Entry {
  readonly path: string;
  readonly content?: Buffer | string;
  readonly mode?: number;
}

export interface Archive {
  readonly compressed: Buffer;
  /** the digest of the uncompressed tar, for `rootfs.diff_ids` in an OCI image configuration */
  readonly diffId: string;
}

export const EXECUTABLE = 0o755;
const FIXED = ["--format=ustar", "--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner"];

/** An entry with the content of a file on this machine. */
export const copyOf = (file: string, path: string, mode = 0o644): Entry => ({ path, content: readFileSync(file), mode });

/** Returns an entry for each file in the local `folder`, except hidden files. `path` is their folder in the archive. */
export const copiesOf = (folder: string, path: string, mode?: number): Entry[] =>
  globSync("**", { cwd: folder })
    .filter((name) => statSync(join(folder, name)).isFile())
    .map((name) => copyOf(join(folder, name), join(path, name), mode));

/** Runs `work` with an empty folder, and then removes the folder. */
export async function inTemporaryFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), "redis-ha-release-"));
  try {
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Packs entries as tar.gz. If two files have the same path, the later file replaces the earlier file. */
export async function pack(entries: readonly Entry[]): Promise<Archive> {
  return await inTemporaryFolder(async (folder) => {
    const [root, file] = [join(folder, "root"), join(folder, "archive.tar")];
    for (const entry of entries) await write(root, entry);
    await run("tar", ["--create", ...FIXED, "--file", file, ...readdirSync(root).sort()], { cwd: root });
    const tar = await readFile(file);
    // Use Node's zlib instead of the system's gzip: the lock file pins Node, so the bytes are reproducible.
    return { compressed: await promisify(gzip)(tar), diffId: `sha256:${hash("sha256", tar)}` };
  });
}

async function write(root: string, { path, content, mode = 0o644 }: Entry): Promise<void> {
  const target = join(root, path);
  await mkdir(dirname(target), { recursive: true });
  for (let parent = dirname(target); parent !== root; parent = dirname(parent)) await chmod(parent, EXECUTABLE);
  await (content === undefined ? mkdir(target) : writeFile(target, content));
  await chmod(target, mode);
}

/** An RDB file as the source of a replay, and how it gets into the pod. */
import { createHash, randomUUID } from "node:crypto";
import { createReadStream, createWriteStream, existsSync, renameSync, rmSync } from "node:fs";
import { mkdir, readdir, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type { ReplayProgress } from "../../model/archive/archiver.ts";
import { PLAY } from "./limits.ts";
import { FORMAT_BYTES, formatOf, RdbCheck } from "./rdb.ts";
import { type ReplayPlan, type Source, SourceError } from "./source.ts";

const RECEIVED = "received.rdb";
const DRAFT = "draft-";

export interface Announced {
  readonly size: number;
  readonly sha256: string;
}

/** Stores the file for the next replay, and returns its format. It does not wait for the end of `input`. */
export async function receiveFile(
  folder: string,
  input: AsyncIterable<Buffer>,
  { size, sha256 }: Announced,
  onProgress: (progress: ReplayProgress) => void,
): Promise<string> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const name of await readdir(folder)) if (name.startsWith(DRAFT)) await rm(join(folder, name), { force: true });
  const [draft, hash] = [join(folder, `${DRAFT}${randomUUID()}`), createHash("sha256")];
  let done = 0;
  async function* announced(): AsyncGenerator<Buffer, void> {
    for await (const chunk of input) {
      hash.update(chunk);
      done += chunk.length;
      onProgress({ done, total: size });
      yield chunk;
      if (done >= size) return;
    }
  }
  try {
    await pipeline(announced, createWriteStream(draft, { mode: 0o600 }));
    if (done !== size) throw new Error(`the file should have ${size} bytes, but ${done} have arrived`);
    if (hash.digest("hex") !== sha256.toLowerCase()) throw new Error("the file has changed on its way: its SHA-256 differs");
    const format = await readFormat(draft);
    await rename(draft, join(folder, RECEIVED));
    return format;
  } finally {
    await rm(draft, { force: true });
  }
}

/** Removes the files whose last byte arrived before this time. Returns how many are left. */
export async function removeOldFiles(folder: string, before: number): Promise<number> {
  let left = 0;
  for (const name of await readdir(folder).catch(() => [])) {
    const file = await stat(join(folder, name)).catch(() => undefined);
    if (file === undefined || file.mtimeMs >= before) left++;
    else await rm(join(folder, name)).catch(() => undefined);
  }
  return left;
}

async function readFormat(path: string): Promise<string> {
  const format = formatOf(await buffer(createReadStream(path, { end: FORMAT_BYTES - 1 })));
  if (format === undefined) throw new SourceError("refused", "the file is not an RDB file");
  return format;
}

/** Gives the received file the name of its replay. So a later file cannot replace it, and a restarted archiver finds it. */
export class FileSource implements Source {
  readonly #received: string;
  readonly #path: string;

  constructor(folder: string, replayId: string) {
    this.#received = join(folder, RECEIVED);
    this.#path = join(folder, `replay-${replayId}.rdb`);
  }

  async plan(): Promise<ReplayPlan> {
    if (!existsSync(this.#path)) {
      if (!existsSync(this.#received))
        throw new SourceError("refused", "this pod has received no file; send one with `redis-ha restore GROUP --file FILE`");
      renameSync(this.#received, this.#path);
    }
    const { size } = await stat(this.#path);
    const base = (signal: AbortSignal): AsyncIterable<Buffer> =>
      createReadStream(this.#path, { signal, highWaterMark: PLAY.fileChunkBytes });
    return {
      name: "the file",
      format: await readFormat(this.#path),
      bytes: size,
      follows: false,
      base,
      async check(onProgress, signal) {
        const check = new RdbCheck();
        let done = 0;
        for await (const chunk of base(signal)) {
          check.push(chunk);
          done += chunk.length;
          onProgress({ done, total: size });
        }
        if (check.problem !== undefined) throw new SourceError("refused", `the file ${check.problem}`);
      },
      async *commands() {
        yield { data: [] };
      },
    };
  }

  remove(): void {
    rmSync(this.#path, { force: true });
  }
}

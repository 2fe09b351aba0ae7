/** Keeps pieces on the node's disk while the store is behind. The files mean nothing to a later process. */
import { rmSync } from "node:fs";
import { mkdir, readFile, rm, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { RecordLimits } from "./limits.ts";

/** The frames of one piece in a file. */
export interface Spooled {
  readonly path: string;
  readonly lengths: readonly number[];
  readonly bytes: number;
}

type SpoolLimits = Pick<RecordLimits, "spoolBytes" | "freeDiskShare">;

export function removeSpool(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch {
    // Files that stay only take room, until the pod ends.
  }
}

export class Spool {
  /** the size of its files */
  bytes = 0;
  /** why its last write has failed */
  refusal: string | undefined;
  readonly #folder: string;
  readonly #limits: SpoolLimits;
  #written = 0;

  constructor(folder: string, limits: SpoolLimits) {
    this.#folder = folder;
    this.#limits = limits;
  }

  /** Returns undefined if there is no room, or if the disk fails. */
  async write(frames: readonly Buffer[]): Promise<Spooled | undefined> {
    const lengths = frames.map(({ length }) => length);
    const bytes = lengths.reduce((sum, length) => sum + length, 0);
    const spooled = { path: join(this.#folder, String(this.#written++)), lengths, bytes };
    this.bytes += bytes;
    try {
      if (this.bytes > this.#limits.spoolBytes) throw new Error("the archiver's share of the disk is full");
      await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      const { bavail, blocks, bsize } = await statfs(this.#folder);
      if (bavail * bsize - bytes < blocks * bsize * this.#limits.freeDiskShare) throw new Error("the node's disk is nearly full");
      await writeFile(spooled.path, frames, { mode: 0o600 });
      return spooled;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      this.refusal = code === undefined ? message : `the node's disk cannot be written (${code})`;
      await this.remove(spooled);
      return undefined;
    }
  }

  /** Returns undefined if the file is lost. */
  async read({ path, lengths, bytes }: Spooled): Promise<Buffer[] | undefined> {
    const content = await readFile(path).catch(() => undefined);
    if (content?.length !== bytes) return undefined;
    let end = 0;
    return lengths.map((length) => {
      end += length;
      return content.subarray(end - length, end);
    });
  }

  async remove({ path, bytes }: Spooled): Promise<void> {
    this.bytes -= bytes;
    await rm(path, { force: true }).catch(() => undefined);
  }
}

/** Makes an RDB file from an archive without a cluster. A server program of this machine loads the archive. */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { archiveSource } from "../../archive/read/source.ts";
import { loadScratch, snapshotOf } from "../../archive/sidecar/scratch.ts";
import { openStore } from "../../archive/store/store.ts";
import { type LastWrite, PLAYER } from "../../model/archive/archiver.ts";
import {
  type ArchiverSettings,
  envOfSettings,
  type StoreLocation,
  settingsFromEnv,
} from "../../model/settings/archive-settings.ts";
import { Problem } from "../exit.ts";
import { progress } from "../terminal.ts";
import { ANY_SOURCE, scratchArguments } from "./export-pod.ts";
import { lastLines } from "./in-pod.ts";
import { progressText, warn } from "./output.ts";
import { type RdbFile, saveRdb } from "./rdb-file.ts";

export interface LocalExport {
  readonly location: StoreLocation;
  /** absent: the end */
  readonly time: number | undefined;
  readonly file: string;
  /** absent: the one on PATH */
  readonly program: string | undefined;
}

export async function exportLocally(
  { location, time, file, program }: LocalExport,
  signal: AbortSignal,
): Promise<RdbFile & { readonly last: LastWrite | undefined }> {
  // Wrong credentials and an impossible time are refused before a server starts.
  const store = openStore(location);
  const plan = await progress("reading the archive", archiveSource(store, { time }).plan(signal)).finally(() => {
    store.close();
    signal.throwIfAborted();
  });
  let [{ last }, state] = [plan, "starting a server"];
  const saving = saveRdb(file, (write) =>
    withServer(program ?? programFor(plan.format), location, signal, async (settings, ended) => {
      const loaded = await loadScratch(
        settings,
        { source: "archive", time },
        (status) => {
          state = [status.stage, progressText(status.progress)].filter(Boolean).join(", ");
        },
        ended,
      );
      if (loaded.warning !== undefined) warn(loaded.warning);
      [last, state] = [loaded.last, "saving"];
      for await (const chunk of snapshotOf(settings)) await write(chunk);
      return {};
    }),
  );
  return { ...(await progress(() => state, saving)), last };
}

function programFor(format: string): string {
  const names = format.startsWith("VALKEY") ? ["valkey-server", "redis-server"] : ["redis-server", "valkey-server"];
  const folders = (process.env.PATH ?? "").split(delimiter);
  const found = names.flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
  if (found !== undefined) return found;
  throw new Problem(
    `a server must load the archive, and ${names[0]} is not on PATH. Name it with --server PROGRAM, or use a temporary pod: --image IMAGE --secret NAME`,
  );
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, PLAYER.ip);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

/** Runs `work` with an empty server that only this process can log in to, and always ends it. */
async function withServer<T>(
  program: string,
  archive: StoreLocation,
  signal: AbortSignal,
  work: (settings: ArchiverSettings, ended: AbortSignal) => Promise<T>,
): Promise<T> {
  const [port, folder] = [await freePort(), await mkdtemp(join(tmpdir(), "redis-ha-backup-"))];
  const password = randomBytes(24).toString("hex");
  const server = spawn(program, ["-", ...scratchArguments(port, folder), ...ANY_SOURCE], { signal, killSignal: "SIGKILL" });
  // Other users could read arguments.
  server.stdin.on("error", () => undefined).end(`requirepass ${password}\nmasterauth ${password}\nloglevel warning\n`);
  let said = "";
  const note = (text: Buffer | Error): void => {
    said = lastLines(String(text)) || said;
  };
  for (const output of [server.stdout, server.stderr]) output.on("data", note);
  const ended = new AbortController();
  server
    .on("error", note)
    .on("close", (code, killed) => ended.abort(new Problem(`${program} has ended (${killed ?? code}): ${said}`)));
  const either = AbortSignal.any([signal, ended.signal]);
  try {
    return await work({ ...settingsFromEnv(envOfSettings({ archive })), address: PLAYER.ip, port, password }, either);
  } catch (error) {
    throw either.reason ?? error;
  } finally {
    server.kill("SIGKILL");
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

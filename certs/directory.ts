/**
 * Serves a certificate that a person or another program, such as cert-manager, keeps in a mounted directory (`tls.crt`,
 * `tls.key`, optionally `ca.crt`). The kubelet replaces the whole directory at once. fs.watch reports such a change.
 * The directory is also polled, because fs.watch does not work on every file system.
 */
import { watch } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "../report/log.ts";
import type { Metrics } from "../report/metrics.ts";
import { lifeOfPair } from "./inspect.ts";
import type { CertificateKeeper, ServingPair } from "./keeper.ts";

export interface DirectoryOptions {
  directory: string;
  /** Receives each new pair. If it throws, the old pair stays in use and the new one is tried again. */
  onPair: (pair: ServingPair) => void;
  metrics: Metrics;
  log: Logger;
  /** The polling interval; default 10 s. It is capped at 0.5 s until the first certificate is loaded. */
  pollMs?: number;
}

/** The debounce delay. One update of the directory causes several fs.watch events, but needs only one read. */
const SETTLE_MS = 50;

/** Starts to watch the directory. Keeps retrying while the directory is empty or incomplete. */
export function watchCertificates(options: DirectoryOptions): CertificateKeeper {
  const { directory, log } = options;
  const pollMs = options.pollMs ?? 10_000;
  const stopping = new AbortController();
  const first = Promise.withResolvers<ServingPair>();
  let wake = Promise.withResolvers<void>();
  let serving: (ServingPair & { from: number; to: number }) | undefined;
  let lastProblem = "";

  async function look(): Promise<void> {
    const read = (name: string): Promise<string> => readFile(join(directory, name), "utf8");
    const [cert, key, ca] = await Promise.all([read("tls.crt"), read("tls.key"), read("ca.crt").catch(() => "")]);
    if (serving?.cert === cert && serving.key === key) return;
    const life = lifeOfPair(cert, key);
    if (!life.ok) throw new Error(life.why);
    const pair = { cert, key, ca };
    options.onPair(pair);
    serving = { ...pair, ...life.value };
    first.resolve(pair);
    options.metrics.certificateExpiry.set({ certificate: "leaf" }, life.value.to / 1000);
    log.info({ until: new Date(life.value.to).toISOString() }, "serving a new certificate");
  }

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      wake = Promise.withResolvers();
      try {
        await look();
        lastProblem = "";
      } catch (error) {
        // Log each cause once: the directory may stay empty for long.
        if (String(error) !== lastProblem) log.warn({ err: error, directory }, "no usable certificate in the directory");
        lastProblem = String(error);
      }
      const pause = serving === undefined ? Math.min(pollMs, 500) : pollMs;
      await Promise.race([sleep(pause, undefined, { signal: stopping.signal }).catch(() => undefined), wake.promise]);
      if (!stopping.signal.aborted) await sleep(SETTLE_MS);
    }
  }

  try {
    // Watch the directory instead of the files, because an update replaces the files with new ones.
    watch(directory, { signal: stopping.signal, persistent: false }, () => wake.resolve()).on("error", () => undefined);
  } catch {
    // The directory does not exist yet, or this file system has no events. Polling still finds changes.
  }
  const running = run();

  return {
    firstPair: first.promise,
    ready: () => serving !== undefined && serving.to > Date.now(),
    stop: async () => {
      stopping.abort();
      await running;
    },
  };
}

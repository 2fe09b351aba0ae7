/** The life of the archiver, from its first client to its last piece. */
import { setTimeout as sleep } from "node:timers/promises";
import { ARCHIVER_PORT, type ArchiverStatus } from "../../model/archive/archiver.ts";
import type { ArchiverSettings } from "../../model/settings/archive-settings.ts";
import type { Logger } from "../../report/log.ts";
import { removeOldFiles } from "../play/file-source.ts";
import { Archiver } from "./archiver.ts";
import { SIDECAR } from "./limits.ts";
import { OwnRedis } from "./own-redis.ts";
import { Port } from "./port.ts";

export interface RunOptions {
  /** end after one replay */
  readonly once: boolean;
  /** the pod is being deleted */
  readonly terminating: AbortSignal;
  readonly log: Logger;
}

export async function runArchiver(settings: ArchiverSettings, { once, terminating, log }: RunOptions): Promise<void> {
  const redis = new OwnRedis(settings);
  const archiver = new Archiver(settings, redis, log, terminating);
  const port = new Port(redis, archiver);
  const [startedAt, say] = [Date.now(), changeLog(log)];
  for (const problem of settings.problems) log.error(problem);

  while (!terminating.aborted) {
    // It does not exit if the port is taken: a container that ends makes its pod unready.
    if (!port.isListening)
      await port.listen(ARCHIVER_PORT, settings.address).then(
        () => say("port", { stage: "open" }),
        (error: Error) => say("port", { stage: "closed", error: error.message }),
      );
    const status = archiver.status();
    logStatus(status, say);
    // With their next login the handlers bring the group's new password.
    if ((status.recording?.error ?? status.replay?.error) && (await redis.problem()) === "login") port.logOut();
    if (archiver.status().replay === undefined) {
      const longAgo = Date.now() - SIDECAR.unusedMs;
      if (once && archiver.hasPlayed) break;
      const isUnused = startedAt < longAgo && (await removeOldFiles(settings.workFolder, longAgo)) === 0;
      if (once && isUnused) break;
    }
    await sleep(SIDECAR.watchMs, undefined, { signal: terminating }).catch(() => undefined);
  }

  if (terminating.aborted) {
    log.info("stopping when the Redis of this pod has ended");
    // SIGKILL may come at any moment now, so no write waits for a full piece.
    const flush = (): void => archiver.obey({ kind: "flush" });
    const timer = setInterval(flush, SIDECAR.endingMs);
    flush();
    // One lost connection proves nothing: a hand-over closes those of all clients.
    while ((await redis.problem()) !== "unreachable" || (await redis.problem()) !== "unreachable") await sleep(SIDECAR.endingMs);
    clearInterval(timer);
  }
  await archiver.end();
  port.close();
}

type Say = (subject: string, fields: Readonly<Record<string, string | undefined>>) => void;

/** Returns a function that logs the state of a subject when it has changed. */
function changeLog(log: Logger): Say {
  const said = new Map<string, string>();
  return (subject, fields) => {
    const text = JSON.stringify(fields);
    if (text === (said.get(subject) ?? "{}")) return;
    said.set(subject, text);
    const { stage = "ended", error, ...rest } = fields;
    log[(error ?? rest.warning) ? "warn" : "info"](rest, `${subject}: ${stage}${error ? `: ${error}` : ""}`);
  };
}

function logStatus({ recording, replay }: ArchiverStatus, say: Say): void {
  say("recording", { stage: recording?.stage, error: recording?.error, warning: recording?.shared ?? recording?.warning });
  say("replay", { id: replay?.id, source: replay?.source, stage: replay?.stage, error: replay?.error, warning: replay?.warning });
}

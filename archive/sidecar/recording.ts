/** Starts and stops the recorder as the orders say. A new one begins only when the former has stored its rest. */
import { join } from "node:path";
import type { ArchiverStatus } from "../../model/archive/archiver.ts";
import type { ArchiverSettings } from "../../model/settings/archive-settings.ts";
import { RECORD } from "../record/limits.ts";
import { Recorder } from "../record/recorder.ts";
import { removeSpool } from "../record/spool.ts";
import type { Store } from "../store/store.ts";
import type { Endpoint } from "../stream/connection.ts";
import { storeOf, whyMissing } from "./sources.ts";

export class RecordingSwitch {
  readonly #settings: ArchiverSettings;
  readonly #endpoint: () => Endpoint;
  readonly #log: (message: string) => void;
  readonly #terminating: AbortSignal;
  readonly #spoolFolder: string;
  #wanted: string | undefined;
  #running: { readonly owner: string; readonly recorder: Recorder; readonly store: Store } | undefined;
  #stopping: Promise<void> | undefined;

  constructor(settings: ArchiverSettings, endpoint: () => Endpoint, log: (message: string) => void, terminating: AbortSignal) {
    this.#settings = settings;
    this.#endpoint = endpoint;
    this.#log = log;
    this.#terminating = terminating;
    this.#spoolFolder = join(settings.workFolder, "spool");
    // An archiver that was killed has left its files.
    if (settings.archive !== undefined) removeSpool(this.#spoolFolder);
  }

  get status(): Pick<ArchiverStatus, "recording" | "archive"> {
    if (this.#running) return { recording: this.#running.recorder.recording, archive: this.#running.recorder.summary };
    if (this.#wanted === undefined) return {};
    const error = whyMissing(this.#settings, "archive");
    return { recording: { owner: this.#wanted, stage: "waiting", replid: "", storedOffset: 0, error } };
  }

  /** Records for this owner, or for none. Resolves when a former recorder has ended. */
  async set(owner: string | undefined): Promise<void> {
    this.#wanted = owner;
    const [running, { archive, namespace, cluster }] = [this.#running, this.#settings];
    if (running !== undefined && running.owner !== owner)
      this.#stopping ??= running.recorder.stop().then(() => {
        running.store.close();
        [this.#running, this.#stopping] = [undefined, undefined];
        return this.set(this.#wanted);
      });
    if (running === undefined && owner !== undefined && archive !== undefined) {
      const store = storeOf(this.#settings, "archive");
      const recorder = new Recorder({
        store,
        owner,
        group: namespace && cluster ? { namespace, cluster } : undefined,
        retentionMs: archive.retentionMs,
        endpoint: this.#endpoint,
        log: this.#log,
        terminating: this.#terminating,
        spoolFolder: this.#spoolFolder,
        limits: { spoolBytes: Math.min(RECORD.spoolBytes, this.#settings.spoolBytes ?? Infinity) },
      });
      this.#running = { owner, recorder, store };
    }
    await this.#stopping;
  }

  /** Stores the last writes of a Redis that has ended. */
  async end(): Promise<void> {
    await this.#running?.recorder.drain();
    await this.set(undefined);
  }

  flush(): void {
    this.#running?.recorder.flush();
  }
}

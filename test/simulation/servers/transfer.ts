/** A master sends a large snapshot to its replicas, without a file (rdb.c, rdbSaveToSlavesSockets). */
import type { Entry } from "./data.ts";
import type { ReplicationServer, Stream } from "./replication.ts";
import type { Connection } from "./server.ts";
import { DATASET_BYTES } from "./size.ts";

/** How often a replica hears of the progress, in ms. */
const PART_MS = 1000;
/** How many seconds a master waits for more replicas. The handlers raise it after an aborted copy. */
export const SYNC_DELAY = "repl-diskless-sync-delay";

export class Transfers {
  readonly #server: ReplicationServer;
  /** the replicas that wait for the next child, and since when */
  readonly #waiting = new Map<Connection, number>();
  /** the replicas that the running child writes to */
  readonly #receiving = new Set<Connection>();
  /** tells which data a replica gets */
  readonly #onFork: (connection: Connection, head: Entry) => void;
  #isTicking = false;

  constructor(server: ReplicationServer, onFork: (connection: Connection, head: Entry) => void) {
    this.#server = server;
    this.#onFork = onFork;
  }

  get #ms(): number {
    const { saveMs, transferMs } = this.#server.durations;
    return Math.max(saveMs, transferMs);
  }

  get receivers(): Connection[] {
    return [...this.#receiving];
  }

  add(connection: Connection): void {
    this.#waiting.set(connection, this.#server.proc.world.now);
    this.#tick();
  }

  /** Replicas that ask within the same second share one child. */
  #startChild(): void {
    const server = this.#server;
    const waitedMs = server.proc.world.now - Math.min(...this.#waiting.values());
    const isDelayed = waitedMs < (Number(server.parameters.get(SYNC_DELAY) ?? 1) - 1) * 1000;
    if (this.#waiting.size === 0 || isDelayed || server.children.running !== undefined) return;
    let { head, replid } = server;
    let beganAt = 0;
    const forked = (): void => {
      ({ head, replid } = server);
      beganAt = server.proc.wallMs;
      for (const one of this.#waiting.keys()) {
        this.#receiving.add(one);
        this.#onFork(one, head);
      }
      this.#waiting.clear();
    };
    const finished = (): void => {
      const snapshot = { head, replid, masterOffset: server.offset, beganAt };
      for (const { end } of this.#receiving) end.send({ snapshot } satisfies Stream);
      this.#receiving.clear();
    };
    server.children.start({ work: "copy", ms: this.#ms, forked, finished });
  }

  /** The master kills its child when the last receiver is gone (unlinkClient, rdbPipeReadHandler). */
  remove(connection: Connection): void {
    this.#waiting.delete(connection);
    if (this.#receiving.delete(connection) && this.#receiving.size === 0) this.#server.children.cancel("copy");
  }

  /** A waiting replica gets an empty line, so that it does not time out. */
  #tick(): void {
    if (this.#isTicking || this.#waiting.size + this.#receiving.size === 0) return;
    this.#isTicking = true;
    const { proc, children } = this.#server;
    proc.after(PART_MS, () => {
      const receivedBytes = Math.floor(DATASET_BYTES * Math.min(1, children.runningMs / Math.max(1, this.#ms)));
      for (const { end } of this.#waiting.keys()) end.send({ receivedBytes: 0 } satisfies Stream);
      for (const { end } of this.#receiving) end.send({ receivedBytes } satisfies Stream);
      this.#startChild();
      this.#isTicking = false;
      this.#tick();
    });
  }
}

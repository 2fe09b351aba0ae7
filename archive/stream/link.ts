/** The replica's side of PSYNC: the handshake, the snapshot, and the stream of commands. */
import { setTimeout as sleep } from "node:timers/promises";
import { ANNOUNCED_PORT } from "../../model/archive/archiver.ts";
import { Connection, type Endpoint } from "./connection.ts";
import { type Segment, StreamFilter } from "./filter.ts";
import { LINK } from "./limits.ts";

/** A place in a replication stream. */
export interface Position {
  readonly replid: string;
  /** the number of bytes before this place, like `master_repl_offset` */
  readonly offset: number;
}

export interface LinkOptions {
  /** Asks to continue here. The source may still answer with a snapshot. */
  readonly from?: Position | undefined;
  /** Asks for a snapshot without a stream. The source then keeps no buffer for this link. */
  readonly snapshotOnly?: boolean;
  /** Asks with SYNC and announces no port, like `redis-cli --rdb`, so that nobody takes it for an archiver. The link has no position. */
  readonly asClient?: boolean;
  /** The `valkey_version` of the server that will load the snapshot. Valkey chooses the format by it. */
  readonly version?: string | undefined;
  /** Acknowledges only offset 0, so that a master never counts this link for WAIT. Its shutdown then waits 10 s. */
  readonly neverConfirm?: boolean;
  /** runs right before the source takes this connection for a replica */
  readonly beforeSync?: ((connection: Connection) => Promise<void>) | undefined;
  /** closes the link */
  readonly signal?: AbortSignal | undefined;
}

/** What one read of the stream has completed. */
export interface Batch {
  /** whole commands and transactions, without PING, REPLCONF and PUBLISH; may be empty */
  readonly segments: readonly Segment[];
  /** the source's offset after them, and after the dropped commands */
  readonly offset: number;
  /** the size of an incomplete command or transaction, which the link holds in memory */
  readonly heldBytes: number;
}

const MARK_BYTES = 40;

/** Read `snapshot()` to its end if `full` is true, then `commands()`. Both reject with a LinkError if the link ends. */
export class Link implements Position {
  /** true: the source sends a snapshot first; false: it continues at `from` */
  readonly full: boolean;
  /** the source's current replication ID */
  readonly replid: string;
  /** the offset at which the stream begins */
  readonly offset: number;
  readonly #connection: Connection;
  readonly #options: LinkOptions;
  #acks: NodeJS.Timeout | undefined;

  /** @throws LinkError */
  static async open(endpoint: Endpoint, options: LinkOptions = {}): Promise<Link> {
    const connection = await Connection.open(endpoint, options.signal);
    try {
      // Errors are harmless here: Redis does not know `version`, and PSYNC tells best what is wrong with a login.
      // Other capabilities than these two would change the protocol.
      if (!options.asClient) await connection.ask("REPLCONF", "listening-port", String(ANNOUNCED_PORT));
      await connection.ask("REPLCONF", "capa", "eof", "capa", "psync2");
      if (options.version) await connection.ask("REPLCONF", "version", options.version);
      if (options.snapshotOnly) await connection.ask("REPLCONF", "rdb-only", "1");
      await options.beforeSync?.(connection);
      if (options.asClient) {
        connection.send("SYNC");
        return new Link(connection, options, true, { replid: "", offset: 0 });
      }
      const { from } = options;
      connection.send("PSYNC", from?.replid ?? "?", String(from ? from.offset + 1 : -1));
      const answer = await connection.line();
      const [, replid, offset] = /^\+FULLRESYNC (\w{40}) (\d+)/.exec(answer) ?? [];
      if (replid) return new Link(connection, options, true, { replid, offset: Number(offset) });
      const continued = /^\+CONTINUE(?: (\w{40}))?/.exec(answer);
      if (!continued || !from) throw connection.refusal("PSYNC", answer);
      return new Link(connection, options, false, { replid: continued[1] ?? from.replid, offset: from.offset });
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  private constructor(connection: Connection, options: LinkOptions, full: boolean, start: Position) {
    this.#connection = connection;
    this.#options = options;
    this.full = full;
    this.replid = start.replid;
    this.offset = start.offset;
  }

  close(): void {
    clearInterval(this.#acks);
    this.#connection.close();
  }

  /** The bytes of the RDB file. A reader that stops early closes the link. */
  async *snapshot(): AsyncGenerator<Buffer, void> {
    let whole = false;
    try {
      const header = await this.#connection.line();
      const [, mark, length] = /^\$(?:EOF:(.{40})|(\d+))$/.exec(header) ?? [];
      if (mark) yield* this.#untilMark(Buffer.from(mark, "latin1"));
      else if (length) yield* this.#exactly(Number(length));
      else throw this.#connection.refusal(this.#options.asClient ? "SYNC" : "PSYNC", header);
      whole = true;
    } finally {
      // Redis 6.2 leaves a link open after `rdb-only`.
      if (!whole || this.#options.snapshotOnly) this.close();
      else this.#connection.keepAlive();
    }
  }

  /** The stream. It has no end, and the link acknowledges nothing before the first call of `next`. */
  async *commands(): AsyncGenerator<Batch, never> {
    const filter = new StreamFilter(this.offset);
    let acked = { offset: -1, at: 0 };
    // After a snapshot the source waits for an ACK, and misses one that comes too early. So it is repeated until then.
    let flows = !this.full;
    const ack = (): void => {
      const offset = this.#options.neverConfirm ? 0 : filter.offset + filter.heldBytes;
      if (flows && offset === acked.offset && performance.now() - acked.at < LINK.idleAckMs) return;
      acked = { offset, at: performance.now() };
      this.#connection.send("REPLCONF", "ACK", String(offset));
    };
    ack();
    this.#acks = setInterval(ack, LINK.ackMs).unref();
    try {
      for (;;) {
        const chunk = await this.#connection.read();
        flows = true;
        yield { segments: filter.push(chunk), offset: filter.offset, heldBytes: filter.heldBytes };
        if (chunk.length < LINK.smallChunkBytes) await sleep(LINK.gatherMs);
      }
    } finally {
      this.close();
    }
  }

  async *#exactly(length: number): AsyncGenerator<Buffer, void> {
    for (let left = length; left > 0; ) {
      const chunk = await this.#connection.read();
      this.#connection.unread(chunk.subarray(left));
      yield chunk.subarray(0, left);
      left -= chunk.length;
    }
  }

  /** Nothing follows the mark before the first ACK, so it can only be at the end of what has arrived. */
  async *#untilMark(mark: Buffer): AsyncGenerator<Buffer, void> {
    let tail: Buffer = Buffer.alloc(0);
    while (!tail.equals(mark)) {
      let chunk = await this.#connection.read();
      if (chunk.length < MARK_BYTES) chunk = Buffer.concat([tail, chunk]);
      else if (tail.length > 0) yield tail;
      if (chunk.length > MARK_BYTES) yield chunk.subarray(0, -MARK_BYTES);
      tail = chunk.subarray(-MARK_BYTES);
    }
  }
}

/** A Redis outside of the group as the source of a replay. The archiver is one more replica of it. */
import { setTimeout as sleep } from "node:timers/promises";
import { ANNOTATION } from "../../model/names.ts";
import { type Endpoint, infoOf, LinkError } from "../stream/connection.ts";
import { LINK } from "../stream/limits.ts";
import { type Batch, Link, type Position } from "../stream/link.ts";
import { PLAY } from "./limits.ts";
import { FORMAT_BYTES, formatOf } from "./rdb.ts";
import { type ReplayPlan, type Source, SourceError, type Writes } from "./source.ts";

/** The end of the source's stream at one moment. A link that has reached it has all writes from before that moment. */
interface CatchUpPoint {
  /** Tells from the place in the stream, and from the size of the last read, whether the link has reached it. */
  isReached(offset: number, readBytes: number): boolean;
  /** set if the point may lack acknowledged writes; says why */
  readonly warning?: string | undefined;
}

type Info = ReadonlyMap<string, string>;

export class RedisSource implements Source {
  readonly #name: string;
  readonly #endpoint: () => Endpoint;
  readonly #version: string | undefined;

  /**
   * @param endpoint is called for each connection, because a Secret can change
   * @param version see LinkOptions
   */
  constructor(name: string, endpoint: () => Endpoint, version: string | undefined) {
    this.#name = name;
    this.#endpoint = endpoint;
    this.#version = version;
  }

  /** Only a snapshot tells its format. So the plan begins one, and keeps the link until `signal`. */
  async plan(signal: AbortSignal): Promise<ReplayPlan> {
    const link = await this.#open(undefined, signal).catch(rethrow);
    const snapshot = link.snapshot();
    let head: Buffer = Buffer.alloc(0);
    while (head.length < FORMAT_BYTES) {
      const { value } = await snapshot.next().catch(rethrow);
      if (!value) break;
      head = Buffer.concat([head, value]);
    }
    const [name, format] = [`the RDB file of ${this.#name}`, formatOf(head)];
    if (format === undefined) throw new SourceError("refused", `${name} is not an RDB file`);
    return {
      name,
      format,
      last: { at: Date.now(), replid: link.replid, offset: link.offset },
      follows: true,
      // The snapshot can be read only once. The server checks it while it loads.
      check: () => Promise.resolve(),
      async *base() {
        try {
          yield head;
          yield* snapshot;
        } catch (error) {
          rethrow(error);
        }
      },
      commands: (playing, finish) => this.#follow(link, playing, finish),
    };
  }

  #open(from: Position | undefined, signal: AbortSignal): Promise<Link> {
    return Link.open(this.#endpoint(), { from, signal, version: this.#version, neverConfirm: true });
  }

  async *#follow(first: Link, signal: AbortSignal, finish: AbortSignal): AsyncGenerator<Writes, void> {
    const position = { replid: first.replid, offset: first.offset };
    for (let link: Link | undefined = first; ; link = undefined) {
      const isLastTry = finish.aborted && link === undefined;
      try {
        link ??= await this.#open(position, signal);
        if (link !== first && link.full)
          throw new SourceError(
            "new-base",
            `${this.#name} refuses a partial resync, so a full sync follows; if this repeats, raise its repl-backlog-size and client-output-buffer-limit`,
          );
        position.replid = link.replid;
        return yield* this.#stream(link, position, signal, finish);
      } catch (error) {
        if (!(error instanceof LinkError)) throw error;
        yield { data: [], error: explain(error).message };
        if (isLastTry) return;
      } finally {
        link?.close();
      }
      await sleep(PLAY.retryMs, undefined, { signal });
    }
  }

  /** Ends when it has every write from before `finish`. It moves `position`. */
  async *#stream(
    link: Link,
    position: { replid: string; offset: number },
    signal: AbortSignal,
    finish: AbortSignal,
  ): AsyncGenerator<Writes, void> {
    let isFinal = finish.aborted;
    let point = await this.#catchUpPoint(link, isFinal, signal);
    let heardAt = performance.now();
    let received = link.offset;
    for await (const batch of withPauses(link.commands())) {
      signal.throwIfAborted();
      const readBytes = batch ? batch.offset + batch.heldBytes - received : 0;
      received += readBytes;
      position.offset = batch?.offset ?? position.offset;
      const data = batch?.segments.map((segment) => segment.data) ?? [];
      const caughtUp = point.isReached(position.offset, readBytes);
      const isStalled = isFinal && !caughtUp && !batch && performance.now() - heardAt >= PLAY.stalledMs;
      const error = isStalled ? `${this.#name} has not sent the last writes of its master` : point.warning;
      yield { data, caughtUp, error, last: data.length > 0 ? { at: Date.now(), ...position } : undefined };
      if (isStalled || (isFinal && caughtUp)) return;
      if (batch || !isFinal) heardAt = performance.now();
      if (isFinal || !finish.aborted) continue;
      isFinal = true;
      point = await this.#catchUpPoint(link, isFinal, signal);
    }
  }

  /**
   * Asks the source where its stream ends now.
   * @param isFinal the point must cover every acknowledged write. The source may be a replica that lags, so its master is asked
   */
  async #catchUpPoint(link: Link, isFinal: boolean, signal: AbortSignal): Promise<CatchUpPoint> {
    const own = await infoOf(this.#endpoint(), "replication", signal).catch((error: unknown) => {
      if (error instanceof LinkError && error.problem !== "unreachable") return undefined;
      throw error;
    });
    const asksMaster = isFinal && own?.get("role") === "slave";
    const master = asksMaster ? await this.#masterOf(own, signal) : undefined;
    const isConfirmed = master?.get("master_replid") === link.replid;
    const warning =
      asksMaster && !isConfirmed ? `${this.#name} is a replica, and its master did not confirm its data` : undefined;
    const info = isConfirmed ? master : own;
    const end = info?.get("master_replid") === link.replid ? Number(info.get("master_repl_offset")) : Number.NaN;
    return { isReached: end >= 0 ? (offset) => offset >= end : untilQuiet(), warning };
  }

  /** Asks the master above a replica, with the source's login. Returns undefined if it does not answer. */
  async #masterOf(replica: Info, signal: AbortSignal): Promise<Info | undefined> {
    const limited = AbortSignal.any([signal, AbortSignal.timeout(PLAY.masterAnswerMs)]);
    let info: Info | undefined = replica;
    for (let hops = 0; hops < PLAY.chainLength && info?.get("role") === "slave"; hops++) {
      const endpoint: Endpoint = {
        ...this.#endpoint(),
        host: info.get("master_host") ?? "",
        port: Number(info.get("master_port")),
      };
      info = await infoOf(endpoint, "replication", limited).catch(() => undefined);
    }
    return info?.get("role") === "master" ? info : undefined;
  }
}

/** A user that may only replicate cannot ask for the offset. The link then counts as caught up when only little data arrives. */
function untilQuiet(): CatchUpPoint["isReached"] {
  let busyAt = performance.now();
  return (_, readBytes) => {
    if (readBytes >= LINK.smallChunkBytes) busyAt = performance.now();
    return performance.now() - busyAt >= PLAY.drainMs;
  };
}

/** Yields undefined whenever the stream is silent for a moment. */
async function* withPauses(batches: AsyncGenerator<Batch, never>): AsyncGenerator<Batch | undefined, never> {
  for (;;) {
    const next = batches.next();
    for (let batch: Batch | undefined; batch === undefined; ) {
      const pause = Promise.withResolvers<undefined>();
      const timer = setTimeout(pause.resolve, PLAY.lookMs, undefined);
      batch = (await Promise.race([next, pause.promise]))?.value;
      clearTimeout(timer);
      yield batch;
    }
  }
}

function explain({ problem, message }: LinkError): SourceError {
  switch (problem) {
    case "forbidden":
      return new SourceError(
        "refused",
        `${message}. Replication needs PSYNC and REPLCONF, which many hosted services forbid. Allow them, or export an RDB file there and use \`redis-ha restore GROUP --file FILE\``,
      );
    case "login":
      return new SourceError("unreachable", `${message} Check username and password in the Secret of ${ANNOTATION.fromSecret}`);
    default:
      return new SourceError("unreachable", message);
  }
}

function rethrow(error: unknown): never {
  throw error instanceof LinkError ? explain(error) : error;
}

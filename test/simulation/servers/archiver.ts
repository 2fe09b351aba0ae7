/** A stand-in for the archiver and its store. It takes the orders of model/archive/archiver.ts, and plays the end of the archive. */
import {
  ARCHIVER_PORT,
  type ArchiverStatus,
  archiverInfo,
  type LastWrite,
  type Order,
  parseOrder,
  REPLAY_ID_PREFIX,
  type Recording,
  type Replay,
} from "../../../model/archive/archiver.ts";
import type { Network, Site } from "../world/network.ts";
import type { Proc } from "../world/world.ts";
import { EMPTY, type Entry } from "./data.ts";
import { error } from "./protocol.ts";
import type { RedisServer } from "./redis.ts";
import type { Ack, Psync, Stream } from "./replication.ts";
import { type Connection, Server } from "./server.ts";

const STORE_MS = 700;
const CHECK_MS = 500;
/** For this long the Redis has only the older half of a replay. */
const PLAY_MS = 2000;

export class SimStore {
  head: Entry = EMPTY;
  last: LastWrite | undefined;
  /** the end of each replay, by its replication ID */
  readonly replays = new Map<string, Entry>();
  readonly #histories = new Set<string>();

  /** A recorder that is cut off with an older history does not change the end of the archive. */
  add({ head, replid, offset, proc }: RedisServer): void {
    if (this.#histories.has(replid) && (replid !== this.last?.replid || offset <= this.last.offset)) return;
    this.#histories.add(replid);
    this.last = { replid, offset, at: head.keys === this.head.keys ? (this.last?.at ?? proc.wallMs) : proc.wallMs };
    this.head = head;
  }
}

interface Surroundings {
  readonly podUid: string;
  readonly store: SimStore;
  readonly redis: () => RedisServer | undefined;
}

export class SimArchiver extends Server {
  readonly #around: Surroundings;
  #recording: Recording | undefined;
  #replay: Replay | undefined;
  /** the process that the recorder is connected to */
  #source: RedisServer | undefined;
  #feed: Connection | undefined;

  constructor(proc: Proc, network: Network, site: Site, around: Surroundings) {
    super(proc, network, site, ARCHIVER_PORT, undefined);
    this.#around = around;
    proc.every(
      () => STORE_MS,
      () => this.#store(),
    );
    this.listen();
  }

  protected execute(_: Connection, command: readonly string[]): unknown {
    if (command[0] === "PING") return "PONG";
    const restorableUntil = this.#recording?.stage === "streaming" ? this.proc.wallMs - STORE_MS : undefined;
    const archive = this.#recording && { restorableUntil, bytes: 0, periods: [], gaps: [], forks: [] };
    const status: ArchiverStatus = { podUid: this.#around.podUid, recording: this.#recording, archive, replay: this.#replay };
    if (command[0] === "INFO") return archiverInfo(status);
    const order = parseOrder(command);
    if (order === undefined) return error("ERR unknown command");
    this.proc.world.log(this.proc.name, command.join(" "));
    this.#take(order);
    return "OK";
  }

  #take(order: Order): void {
    if (order.kind === "record") this.#recording ??= { owner: order.owner, stage: "waiting", replid: "", storedOffset: 0 };
    if (order.kind === "flush" || order.kind === "stop") this.#store();
    if (order.kind === "stop") [this.#recording, this.#source] = [undefined, undefined];
    if (order.kind === "cancel" && order.id === this.#replay?.id) this.#replay = undefined;
    if (order.kind !== "play" || order.id === this.#replay?.id) return;
    const replay: Replay = { id: order.id, source: order.source, stage: "checking", replid: "", offset: 0 };
    this.#replay = replay;
    this.proc.after(CHECK_MS, () => {
      const { last } = this.#around.store;
      if (this.#replay === replay) this.#replay = { ...replay, stage: last === undefined ? "empty" : "ready", last };
    });
  }

  #store(): void {
    if (this.#recording === undefined) return;
    const redis = this.#around.redis();
    const isOpenMaster = redis?.isMaster === true && (redis.parameters.get("min-replicas-to-write") ?? "0") === "0";
    if (redis?.following.up === true || isOpenMaster) this.#source = redis;
    if (this.#source?.proc.alive !== true || (this.#source.isMaster && !isOpenMaster)) {
      this.#source = undefined;
      this.#recording = { ...this.#recording, stage: "waiting" };
      return;
    }
    this.#around.store.add(this.#source);
    this.#recording = { ...this.#recording, stage: "streaming", replid: this.#source.replid, storedOffset: this.#source.offset };
  }

  protected override receive(connection: Connection, message: unknown): void {
    const { psync, ack } = message as Partial<Psync & Ack>;
    const replay = this.#replay;
    if (psync !== undefined) this.#play(connection);
    else if (ack === undefined) super.receive(connection, message);
    else if (replay?.stage === "playing" && ack === this.#around.store.replays.get(replay.replid)?.offset)
      this.#replay = { ...replay, stage: "done", offset: ack };
  }

  /** It reads the store only now, so a requested restore must lose no write if the handlers have had the last ones stored. */
  #play(connection: Connection): void {
    const send = (message: Stream): void => connection.end.send(message);
    if (this.#replay?.stage !== "ready") {
      send({ refused: "no" });
      return;
    }
    const { head, replays } = this.#around.store;
    const replid = `${REPLAY_ID_PREFIX}${this.proc.world.random.hex(30)}`;
    let base = head;
    while (base.before !== undefined && base.keys > head.keys / 2) base = base.before;
    replays.set(replid, head);
    this.#replay = { ...this.#replay, stage: "playing", replid };
    this.#feed = connection;
    send({ full: { replid }, snapshot: { head: base, replid } });
    this.proc.after(PLAY_MS, () => send({ entries: [head] }));
  }

  protected override onGone(connection: Connection): void {
    if (connection === this.#feed && this.#replay?.stage === "playing") this.#replay = { ...this.#replay, stage: "ready" };
  }
}

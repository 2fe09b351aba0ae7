/**
 * Defines the base class of the simulated Redis server. It manages the data, files, timers and replication links. The
 * subclass in redis.ts adds the commands.
 */
import type { Network, Site } from "../world/network.ts";
import type { Proc } from "../world/world.ts";
import { append, type Disk, EMPTY, type Entry, recounted } from "./data.ts";
import { Followers } from "./followers.ts";
import { Following } from "./following.ts";
import { NO_HISTORY } from "./replication.ts";
import { type Connection, Server } from "./server.ts";

export interface RedisOptions {
  readonly name: string;
  readonly proc: Proc;
  readonly network: Network;
  readonly site: Site;
  readonly port: number;
  readonly password: string | undefined;
  /** the data on its disk */
  readonly disk: Disk;
  /** the extra loading time that a slow disk causes, in ms */
  readonly diskMs: number;
  readonly parameters: Readonly<Record<string, string>>;
  readonly replicaof: { ip: string; port: number } | undefined;
}

/** Size of a PING in the replication stream, in bytes. */
const PING_BYTES = 14;
/** How often a master pings its replicas (repl-ping-replica-period), in ms. */
const PING_MS = 10_000;
/** The period of replicationCron, in ms. */
const CRON_MS = 1000;

export abstract class RedisProcess extends Server {
  /** INFO shows the traces of job workers. The workers themselves are not simulated. */
  hasWorkers = false;
  readonly name: string;
  readonly runId: string;
  readonly disk: Disk;
  readonly parameters: Map<string, string>;
  #head = EMPTY;
  /** when the server applied its last write, by its clock, in ms since 1970 */
  #changedAt = 0;
  replid: string;
  replid2 = NO_HISTORY;
  /** the first offset that no longer belongs to replid2 (second_repl_offset) */
  secondOffset = -1;
  /** the offset at which the backlog begins; undefined: no backlog */
  backlogFrom: number | undefined;
  loading = true;
  /** returns the progress of loading the data files, from 0 to 1 */
  protected readonly loadedPart: () => number;
  /** when the pause of writes ends, by the server's clock, in ms since 1970 */
  pausedUntil = 0;
  readonly following: Following;
  readonly followers: Followers;
  /** called when a client's write is accepted, so that ledger.ts can record the write */
  onWrite: (write: string, entry: Entry) => void = () => undefined;
  /**
   * Called when this replica is promoted. `by` is the name of the client that sent the command. `linkDownMs` is how
   * long the replication link had been down.
   */
  onPromotion: (entry: Entry, by: string, linkDownMs: number) => void = () => undefined;

  constructor(options: RedisOptions) {
    super(options.proc, options.network, options.site, options.port, options.password);
    const { random } = options.proc.world;
    this.name = options.name;
    this.runId = random.hex(40);
    this.disk = options.disk;
    this.parameters = new Map(Object.entries({ masterauth: options.password ?? "", aclfile: "", ...options.parameters }));
    const { disk } = options;
    // An RDB file contains replication ID and offset, an append-only file does not (server.c, loadDataFromDisk).
    const hasHistory = disk.kind === "rdb" && disk.replid !== "";
    this.replid = hasHistory ? disk.replid : random.hex(40);
    this.head = disk.kind === "none" ? EMPTY : hasHistory ? disk.head : recounted(disk.head, 0);
    this.following = new Following(this, hasHistory);
    this.followers = new Followers(this);
    this.following.start(options.replicaof);
    const loadMs = 5 + Math.min(2000, this.head.keys * 0.5) + (this.head.keys > 0 ? options.diskMs : 0);
    const startedAt = this.proc.world.now;
    this.loadedPart = () => (this.proc.world.now - startedAt) / loadMs;
    this.proc.after(loadMs, () => {
      this.loading = false;
      this.following.begin();
    });
    this.proc.every(
      () => CRON_MS,
      () => this.#cron(),
    );
    this.proc.every(
      () => PING_MS,
      () => {
        if (this.isMaster && !this.paused && this.followers.count > 0) this.feed(PING_BYTES);
      },
    );
    this.proc.onKill(() => this.#died());
    this.listen();
  }

  get head(): Entry {
    return this.#head;
  }

  set head(next: Entry) {
    if (next.keys !== this.#head.keys) this.#changedAt = this.proc.wallMs;
    this.#head = next;
  }

  get isMaster(): boolean {
    return this.following.master === undefined;
  }

  get offset(): number {
    return this.head.offset;
  }

  get paused(): boolean {
    return this.proc.wallMs < this.pausedUntil;
  }

  /** Whether the server would accept a client's write now. */
  get writable(): boolean {
    return this.proc.alive && !this.proc.frozen && this.isMaster && !this.loading && !this.paused && this.followers.enough;
  }

  /** Whether the server answers PING with MASTERDOWN: its replication link is down, and it serves no stale data. */
  get stale(): boolean {
    return !this.isMaster && !this.following.up && this.parameters.get("replica-serve-stale-data") === "no";
  }

  /** Appends to the replication stream. */
  feed(bytes: number, write?: string): void {
    this.head = append(this.head, bytes, write);
    this.backlogFrom ??= this.followers.count > 0 ? this.head.offset : undefined;
    this.followers.feed();
  }

  /** Writes an RDB snapshot, as a server does in a normal shutdown. */
  save(): void {
    if (this.disk.kind === "rdb" && !this.loading) this.#write();
  }

  /** Writes the data to disk after a full sync. Real Redis keeps the received RDB file or rewrites its AOF. */
  keepCopy(): void {
    if (this.disk.kind !== "none") this.#write();
  }

  /**
   * Writes new keys to the append-only file. The file's mtime becomes the time of the last write command. Real Redis
   * behaves alike: an fsync, restart, ping or Sentinel hello leaves the mtime unchanged (test/boot/data.test.ts).
   */
  #append(): void {
    if (this.disk.kind === "aof" && !this.loading && this.head.keys !== this.disk.head.keys) this.#write(this.#changedAt);
  }

  #write(modifiedAt = this.proc.wallMs): void {
    this.disk.head = this.head;
    this.disk.replid = this.replid;
    this.disk.modifiedAt = modifiedAt;
  }

  #cron(): void {
    if (!this.paused) this.resume();
    this.followers.refresh();
    this.following.cron();
    // The model uses `appendfsync everysec`, so the append-only file is written once a second.
    this.#append();
  }

  #died(): void {
    // If only the process crashes, the writes since the last fsync still reach the disk. A power failure (`lostPower`)
    // loses these writes.
    if (!this.proc.lostPower) this.#append();
  }

  protected override receive(connection: Connection, message: unknown): void {
    if (this.followers.handle(connection, message)) return;
    super.receive(connection, message);
  }

  protected override onGone(connection: Connection): void {
    this.followers.gone(connection);
  }
}

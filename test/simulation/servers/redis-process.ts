/**
 * Defines the base class of the simulated Redis server. It manages the data, files, timers and replication links. The
 * subclass in redis.ts adds the commands.
 */
import type { Network, Site } from "../world/network.ts";
import type { Proc } from "../world/world.ts";
import { Children } from "./children.ts";
import { append, type Disk, EMPTY, type Entry, recounted } from "./data.ts";
import { Files } from "./files.ts";
import { Followers } from "./followers.ts";
import { Following } from "./following.ts";
import { NO_HISTORY } from "./replication.ts";
import { type Connection, Server } from "./server.ts";
import { type Durations, NO_TIME, type Size } from "./size.ts";

export interface RedisOptions {
  readonly name: string;
  readonly proc: Proc;
  readonly network: Network;
  readonly site: Site;
  readonly port: number;
  readonly password: string | undefined;
  /** the data on its disk */
  readonly disk: Disk;
  /** true: the boot script hides the data files while the server starts */
  readonly defersLoad?: boolean;
  /** the extra loading time that a slow disk causes, in ms */
  readonly diskMs: number;
  /** returns the size of a dataset that has keys; undefined: it is too small to take time or memory */
  readonly size?: () => Size | undefined;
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
  changedAt = 0;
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
  /** true: the server pauses writes after SIGTERM, until its replicas have all data */
  isShuttingDown = false;
  readonly following: Following;
  readonly followers: Followers;
  readonly children = new Children(this);
  readonly files: Files;
  readonly #size: () => Size | undefined;
  /** called when a fork or a flush keeps the server from answering; returns a function that is called afterwards */
  onBlocked: () => () => void = () => () => undefined;
  /** called before the server frees its data for a large copy, which has the data `next` */
  onFlush: (next: Entry) => void = () => undefined;
  /** called when the server and its child exceed the memory limit */
  onOutOfMemory: () => void = () => this.proc.kill();
  /** how many copies its guard has aborted; undefined: no guard watches its memory */
  abortedCopies: number | undefined;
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
    this.#size = options.size ?? (() => undefined);
    this.files = new Files(this, options.defersLoad === true);
    this.parameters = new Map(Object.entries({ masterauth: options.password ?? "", aclfile: "", ...options.parameters }));
    const { disk } = options;
    // An RDB file contains replication ID and offset, an append-only file does not (server.c, loadDataFromDisk).
    const hasHistory = !this.files.isDeferred && disk.kind === "rdb" && disk.replid !== "";
    this.replid = hasHistory ? disk.replid : random.hex(40);
    this.head = disk.kind === "none" || this.files.isDeferred ? EMPTY : hasHistory ? disk.head : recounted(disk.head, 0);
    this.following = new Following(this, hasHistory);
    this.followers = new Followers(this);
    this.following.start(options.replicaof);
    const loadMs = 5 + Math.min(2000, this.head.keys * 0.5) + (this.head.keys > 0 ? options.diskMs : 0) + this.durations.loadMs;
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
    if (next.writes !== this.#head.writes) this.changedAt = this.proc.wallMs;
    this.#head = next;
  }

  sizeOf(head: Entry): Size | undefined {
    return head.keys > 0 ? this.#size() : undefined;
  }

  get size(): Size | undefined {
    return this.sizeOf(this.head);
  }

  /** Whether the dataset of the group is large, even if this server does not have it yet. */
  get hasLargeData(): boolean {
    return this.#size() !== undefined;
  }

  get durations(): Durations {
    return this.size?.durations ?? NO_TIME;
  }

  /** Whether the server loads its files or a large copy. It then refuses most commands. */
  get isLoading(): boolean {
    return this.loading || this.following.replacing !== undefined;
  }

  get isMaster(): boolean {
    return this.following.master === undefined;
  }

  get offset(): number {
    return this.head.offset;
  }

  get paused(): boolean {
    return this.isShuttingDown || this.proc.wallMs < this.pausedUntil;
  }

  /** Whether the server would accept a client's write now. */
  get writable(): boolean {
    return this.proc.alive && !this.proc.frozen && this.isMaster && !this.loading && !this.paused && this.followers.enough;
  }

  abortCopy(): boolean {
    if (this.abortedCopies === undefined) return false;
    this.abortedCopies += 1;
    this.followers.abortTransfer();
    return true;
  }

  /** Whether the server answers PING with MASTERDOWN: its replication link is down, and it serves no stale data. */
  get stale(): boolean {
    return !this.isMaster && !this.following.up && this.parameters.get("replica-serve-stale-data") === "no";
  }

  /** Appends to the replication stream. */
  feed(bytes: number, write?: string, deleted?: readonly string[]): void {
    this.head = append(this.head, bytes, write, deleted);
    this.backlogFrom ??= this.followers.count > 0 ? this.head.offset : undefined;
    this.followers.feed();
  }

  /** Keeps the server from answering for `ms`, and calls `then` afterwards. */
  block(ms: number, then: () => void): void {
    if (ms === 0) {
      then();
      return;
    }
    const { proc } = this;
    const unblocked = this.onBlocked();
    proc.freeze("working");
    proc.after(0, then);
    proc.world.schedule(ms, () => {
      unblocked();
      // A fault may have stopped the process meanwhile.
      if (proc.state === "working") proc.thaw();
    });
  }

  #cron(): void {
    if (!this.paused) this.resume();
    this.followers.refresh();
    this.following.cron();
    // With `appendfsync everysec`, the append-only file is written once a second.
    this.files.append();
  }

  #died(): void {
    // If only the process crashes, the writes since the last fsync still reach the disk. A power failure (`lostPower`)
    // loses these writes.
    if (!this.proc.lostPower) this.files.append();
  }

  protected override receive(connection: Connection, message: unknown): void {
    if (this.followers.handle(connection, message)) return;
    super.receive(connection, message);
  }

  protected override onGone(connection: Connection): void {
    this.followers.gone(connection);
  }
}

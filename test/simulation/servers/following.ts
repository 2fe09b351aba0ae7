/** The replica's side of a replication link (redis 7 replication.c). */
import { ARCHIVER_PORT } from "../../../model/archive/archiver.ts";
import { End } from "../world/network.ts";
import { EMPTY, type Entry } from "./data.ts";
import { type Ack, type Alive, NO_HISTORY, type Psync, type ReplicationServer, type Stream, TIMEOUT_MS } from "./replication.ts";

const ACK_MS = 1000;

type Snapshot = NonNullable<Stream["snapshot"]>;

/**
 * How long INFO still reports a sync after the master has answered MASTERDOWN, in ms. A real replica retries in a tight
 * loop, so its INFO shows a sync for up to a third of the time (docs/design/failover.md). The model keeps that ratio with fewer
 * retries.
 */
const REFUSED_SYNC_MS = 20;

export class Following {
  readonly #server: ReplicationServer;
  master: { ip: string; port: number } | undefined;
  #end: End | undefined;
  #attempt = 0;
  /** whether a partial resynchronization can be requested (in Redis: whether there is a "cached master") */
  #cached: boolean;
  #state: "connect" | "connecting" | "sync" | "connected" = "connect";
  loading = false;
  /** since when the link is down; undefined: it was never up */
  downSince: number | undefined;
  #heardAt = 0;
  /** the full copy that has begun and has not been completed, even if its link broke: since when, and of which history */
  copy: { readonly since: number; readonly replid: string } | undefined;
  /** A copy is complete at this offset, which includes the writes that the master took meanwhile. */
  #copyEndsAt = 0;
  /** since when the link is up, if it is */
  upSince = 0;
  /** how much of a large snapshot has arrived */
  receivedBytes = 0;
  /** Set while a large snapshot replaces the data. Nothing but the end of the process stops that. */
  replacing: { readonly keys: number; readonly loadsFrom: number; readonly loadMs: number; isLinkLost: boolean } | undefined;

  constructor(server: ReplicationServer, cached: boolean) {
    this.#server = server;
    this.#cached = cached;
    server.proc.every(
      () => ACK_MS,
      () => this.up && this.#end?.send({ ack: server.offset } satisfies Ack),
    );
  }

  get up(): boolean {
    return this.#state === "connected";
  }

  get syncing(): boolean {
    return this.#state === "sync";
  }

  /**
   * For how long the link has been down, in ms. Returns Infinity if the link was never up.
   * Returns 0 while the link is up, and also during a full sync if `#cached` is false.
   */
  get linkDownMs(): number {
    if (this.up || (this.syncing && !this.#cached)) return 0;
    return this.downSince === undefined ? Number.POSITIVE_INFINITY : this.#server.proc.world.now - this.downSince;
  }

  get roleState(): string {
    return this.#state;
  }

  /** The value of slave_repl_offset in INFO. It is 1 while the replica has neither a link nor a cached master. */
  get offset(): number {
    return this.up || this.#cached ? this.#server.offset : 1;
  }

  /** Sets the master that the server's configuration names at startup. */
  start(master: { ip: string; port: number } | undefined): void {
    this.master = master;
  }

  /** REPLICAOF */
  follow(master: { ip: string; port: number }): void {
    // Let a demoted master request a partial sync with its own ID and offset (replicationCacheMasterUsingMyself).
    if (this.master === undefined) {
      this.#cached = true;
      this.#server.backlogFrom ??= this.#server.offset;
    }
    if (this.up) this.downSince = this.#server.proc.world.now;
    this.#hangUp();
    this.master = master;
  }

  /** REPLICAOF NO ONE */
  forget(): void {
    this.#hangUp();
    this.master = undefined;
    this.#cached = false;
    this.downSince = undefined;
    this.#copyEndsAt = 0;
  }

  #hangUp(): void {
    this.#attempt += 1;
    this.#end?.close();
    this.#end = undefined;
    this.#state = "connect";
    this.loading = false;
  }

  cron(): void {
    const { world } = this.#server.proc;
    if (this.master === undefined || this.replacing !== undefined) return;
    if (this.#state !== "connect" && world.now - this.#heardAt > TIMEOUT_MS) this.#lost();
    else if (this.#state === "connect") this.begin();
  }

  begin(): void {
    const { master } = this;
    const server = this.#server;
    if (master === undefined || this.#state !== "connect" || server.loading) return;
    this.#state = "connecting";
    this.#heardAt = server.proc.world.now;
    // A replica that has no master yet points to a loopback address, which never replies (docs/design/data.md). So stay in the
    // state "connecting".
    const isLocal = master.ip.startsWith("127.");
    if (isLocal && master.port !== ARCHIVER_PORT) return;
    const attempt = ++this.#attempt;
    server.network.dial(server.proc, isLocal ? server.site.ip : master.ip, master.port, (end) => {
      if (attempt !== this.#attempt) {
        if (end instanceof End) end.close();
        return;
      }
      if (!(end instanceof End)) {
        this.#state = "connect";
        return;
      }
      this.#end = end;
      end.onClose = () => this.#lost();
      end.onMessage = (message) => {
        if (attempt === this.#attempt) this.#hear(message as Stream);
      };
      end.send({
        psync: {
          password: server.parameters.get("masterauth") ?? server.password,
          replid: this.#cached ? server.replid : "?",
          offset: this.#cached ? server.offset : -1,
          ip: server.site.ip,
          port: server.port,
        },
      } satisfies Psync);
    });
  }

  #lost(): void {
    if (this.replacing !== undefined) {
      this.replacing.isLinkLost = true;
      return;
    }
    const wasUp = this.up;
    if (wasUp) {
      this.#cached = true;
      this.downSince = this.#server.proc.world.now;
    }
    this.#hangUp();
    // Tries again at once, then every second (replicationHandleMasterDisconnection).
    if (wasUp) this.begin();
  }

  #hear(message: Stream): void {
    const server = this.#server;
    const { world } = server.proc;
    this.#heardAt = world.now;
    if (message.refused !== undefined) {
      // Hang up and wait for `cron` if the refusal is not MASTERDOWN ("stale"), or if the group has no password.
      // Without a password, a real replica already fails at the PING before PSYNC, and waits for replicationCron.
      if (message.refused === "no" || server.password === undefined) this.#hangUp();
      else this.#refusedSync();
      return;
    }
    if (message.resume !== undefined) {
      const { replid } = message.resume;
      if (replid !== server.replid) {
        server.replid2 = server.replid;
        server.secondOffset = server.offset + 1;
        server.replid = replid;
        server.followers.drop();
      }
      server.backlogFrom ??= server.offset;
      this.#connected();
    }
    if (message.full !== undefined) {
      this.#state = "sync";
      this.copy = { since: this.copy?.since ?? world.now, replid: message.full.replid };
      this.receivedBytes = 0;
    }
    if (message.wantsAck && this.up) this.#end?.send({ ack: server.offset } satisfies Ack);
    if (message.receivedBytes !== undefined) {
      this.receivedBytes = message.receivedBytes;
      this.#end?.send({ alive: "receiving" } satisfies Alive);
    }
    if (message.snapshot !== undefined) {
      // The replica discards its former history only now (replicationAttachToNewMaster, since redis 7.0).
      this.#cached = false;
      this.loading = true;
      if (server.sizeOf(message.snapshot.head) === undefined) this.#loadSmall(message.snapshot);
      else this.#loadLarge(message.snapshot);
    }
    if (message.entries !== undefined) {
      if (this.up) this.#apply(message.entries);
      else this.#early = [...this.#early, ...message.entries];
    }
  }

  #loadSmall(snapshot: Snapshot): void {
    const attempt = this.#attempt;
    this.#server.proc.after(2 + Math.min(500, snapshot.head.keys * 0.2), () => {
      if (attempt !== this.#attempt) return;
      this.#takeData(snapshot);
      this.#server.files.keepCopy();
      this.#resumeStream();
    });
  }

  /** Stores the snapshot, frees the former data, loads the snapshot, and starts a new append-only file (readSyncBulkPayload). */
  #loadLarge(snapshot: Snapshot): void {
    const server = this.#server;
    const { proc, files } = server;
    const flushMs = server.parameters.get("replica-lazy-flush") === "yes" ? 0 : server.durations.flushMs;
    const loadMs = server.sizeOf(snapshot.head)?.durations.loadMs ?? 0;
    const replacing = { keys: snapshot.head.keys, loadsFrom: proc.world.now + flushMs, loadMs, isLinkLost: false };
    proc.world.log(proc.name, `has received a copy with ${snapshot.head.keys} keys, and loads it`);
    server.onFlush(snapshot.head);
    files.storeCopy(snapshot.head, snapshot.replid, snapshot.beganAt ?? proc.wallMs);
    this.replacing = replacing;
    server.followers.drop();
    server.head = EMPTY;
    this.#showLife();
    const finish = (): void => {
      this.replacing = undefined;
      this.#heardAt = proc.world.now;
      this.#takeData(snapshot);
      this.#resumeStream();
      proc.world.log(proc.name, "has loaded its copy");
      files.restartAof();
      if (replacing.isLinkLost) this.#lost();
    };
    server.block(flushMs, () => proc.after(loadMs, finish));
  }

  /** The flush sends these lines too, although the server answers no command then (replicationEmptyDbCallback). */
  #showLife(): void {
    const { proc } = this.#server;
    if (this.replacing === undefined || !proc.alive) return;
    if (proc.state !== "stopped") this.#end?.send({ alive: "loading" } satisfies Alive);
    proc.world.schedule(ACK_MS, () => this.#showLife());
  }

  #takeData({ head, replid, masterOffset }: Snapshot): void {
    const server = this.#server;
    this.loading = false;
    server.head = head;
    server.replid = replid;
    server.replid2 = NO_HISTORY;
    server.secondOffset = -1;
    server.backlogFrom = head.offset;
    server.followers.drop();
    this.#copyEndsAt = masterOffset;
  }

  #resumeStream(): void {
    this.#connected();
    this.#apply(this.#early);
    this.#early = [];
  }

  #refusedSync(): void {
    const attempt = this.#attempt;
    this.#state = "sync";
    this.#server.proc.after(REFUSED_SYNC_MS, () => {
      if (attempt !== this.#attempt) return;
      this.#hangUp();
      this.#server.proc.after(REFUSED_SYNC_MS * 2, () => this.begin());
    });
  }

  /** the writes that arrive during a full sync, before the snapshot is loaded */
  #early: Entry[] = [];

  #apply(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    this.#server.head = last;
    this.#server.followers.feed();
    this.#endCopyIfComplete();
  }

  #endCopyIfComplete(): void {
    if (this.#server.offset < this.#copyEndsAt) return;
    this.copy = undefined;
    this.#copyEndsAt = 0;
  }

  #connected(): void {
    this.#state = "connected";
    this.upSince = this.#server.proc.world.now;
    this.#endCopyIfComplete();
    this.#cached = true;
    this.#end?.send({ ack: this.#server.offset } satisfies Ack);
  }
}

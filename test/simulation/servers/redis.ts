/**
 * A model of the parts of redis-server 7 that redis-ha depends on. following.ts and followers.ts model the replication.
 * A rule whose comment names no Redis source was observed on real servers. test/conformance compares this model with
 * real servers.
 */
import type { Network, Site } from "../world/network.ts";
import type { Proc } from "../world/world.ts";
import { append, type Disk, EMPTY, type Entry, promoted, recounted } from "./data.ts";
import { Followers } from "./followers.ts";
import { Following } from "./following.ts";
import { error } from "./protocol.ts";
import { NO_HISTORY } from "./replication.ts";
import { type Connection, LATER, Server } from "./server.ts";

export interface RedisOptions {
  readonly name: string;
  readonly proc: Proc;
  readonly network: Network;
  readonly site: Site;
  readonly port: number;
  readonly password: string | undefined;
  /** the data on its disk */
  readonly disk: Disk;
  /** how much longer the server loads its data because the disk is slow, in ms */
  readonly diskMs: number;
  readonly parameters: Readonly<Record<string, string>>;
  readonly replicaof: { ip: string; port: number } | undefined;
}

/** Size of a hello (PUBLISH), a small SET and a PING in the replication stream, in bytes. */
const HELLO_BYTES = 230;
const WRITE_BYTES = 90;
const PING_BYTES = 14;
/** replicationCron: repl-ping-replica-period, and the interval at which the lags are checked, in ms */
const PING_MS = 10_000;
const CRON_MS = 1000;
const LOADING = "LOADING Redis is loading the dataset in memory";

export class RedisServer extends Server {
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
  /** which part of its files the server has loaded, from 0 to 1 */
  readonly #loadedPart: () => number;
  /** when the pause of writes ends, by the server's clock, in ms since 1970 */
  pausedUntil = 0;
  readonly following: Following;
  readonly followers: Followers;
  /** called when a client's write is accepted, so that verdict.ts can record the write */
  onWrite: (write: string, entry: Entry) => void = () => undefined;
  /** called when the client `by` promotes this replica; `deafMs`: how long its replication link had been down */
  onPromotion: (entry: Entry, by: string, deafMs: number) => void = () => undefined;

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
    this.#loadedPart = () => (this.proc.world.now - startedAt) / loadMs;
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

  /**
   * Stores the data after a full sync: the received file becomes the snapshot, or the append-only file is rewritten.
   */
  keepCopy(): void {
    if (this.disk.kind !== "none") this.#write();
  }

  /**
   * An append-only file has the time of the last write. The later fsync, a restart, a ping or a hello does not change
   * that time (test/boot/data.test.ts).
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
    // Data that was written to the file survives a crash of the process, but not of the machine.
    if (!this.proc.silent) this.#append();
  }

  protected override receive(connection: Connection, message: unknown): void {
    if (this.followers.handle(connection, message)) return;
    super.receive(connection, message);
  }

  protected override onGone(connection: Connection): void {
    this.followers.gone(connection);
  }

  protected execute(connection: Connection, command: readonly string[]): unknown {
    const name = (command[0] ?? "").toUpperCase();
    switch (name) {
      case "SET":
        return this.#set(command[1] ?? "");
      case "PING":
        return this.loading
          ? error(LOADING)
          : this.stale
            ? error("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.")
            : "PONG";
      case "INFO":
        return this.#info();
      case "ACL":
        return this.acl(command);
      case "ROLE":
        return this.#role();
      case "CONFIG":
        return this.#config(command);
      case "REPLICAOF":
      case "SLAVEOF":
        return this.#replicaof(connection, command);
      case "CLIENT":
        return this.#client(connection, command);
      case "PUBLISH":
        return this.#publish(command);
      case "SUBSCRIBE":
      case "PSUBSCRIBE":
        connection.type = "pubsub";
        for (const channel of command.slice(1)) connection.channels.add(channel);
        return command[1];
      default:
        return error(`ERR unknown command '${name}'`);
    }
  }

  /** Whether the server is a replica that must not answer because the link to its master is down. */
  get stale(): boolean {
    return !this.isMaster && !this.following.up && this.parameters.get("replica-serve-stale-data") === "no";
  }

  #set(write: string): unknown {
    if (!this.isMaster) return error("READONLY You can't write against a read only replica.");
    if (this.loading) return error(LOADING);
    if (!this.followers.enough) return error("NOREPLICAS Not enough good replicas to write.");
    // A write during the pause waits, and so do all later commands of that client.
    if (this.paused) return LATER;
    this.feed(WRITE_BYTES, write);
    this.onWrite(write, this.head);
    return "OK";
  }

  #publish(command: readonly string[]): unknown {
    // PUBLISH goes into the replication stream, so it also waits for the end of a pause (server.c, processCommand:
    // CMD_MAY_REPLICATE).
    if (this.paused) return LATER;
    const count = this.publish(command[1] ?? "", command[2] ?? "");
    if (this.isMaster) this.feed(HELLO_BYTES);
    return count;
  }

  #replicaof(connection: Connection, command: readonly string[]): unknown {
    if (this.loading) return error(LOADING);
    const [, host = "", port = ""] = command;
    if (host.toUpperCase() === "NO") {
      if (!this.isMaster) this.#promote(connection.name);
    } else {
      const current = this.following.master;
      if (current?.ip === host && current.port === Number(port)) return "OK Already connected to specified master";
      this.#log(`becomes a replica of ${host}`);
      // The replicas of this server stay connected until the server gets another replication ID (replicationSetMaster,
      // since Redis 7.0).
      this.following.follow({ ip: host, port: Number(port) });
      this.following.begin();
    }
    return "OK";
  }

  /** shiftReplicationId: the former history stays valid up to the current offset. */
  #promote(by: string): void {
    const { world } = this.proc;
    const deafMs = this.following.deafMs;
    this.following.forget();
    this.replid2 = this.replid;
    this.secondOffset = this.offset + 1;
    this.replid = world.random.hex(40);
    this.head = promoted(this.head, { server: this.name, at: world.now });
    this.onPromotion(this.head, by, deafMs);
    this.followers.drop();
    this.#log(`becomes a master at offset ${this.offset} with ${this.head.keys} keys`);
  }

  #log(what: string): void {
    this.proc.world.log(this.name, what);
  }

  #client(connection: Connection, command: readonly string[]): unknown {
    const [, sub = "", first = ""] = command;
    switch (sub.toUpperCase()) {
      case "PAUSE": {
        const until = this.proc.wallMs + Number(first);
        this.pausedUntil = Math.max(this.paused ? this.pausedUntil : 0, until);
        this.#log(`pauses writes for ${first} ms`);
        this.proc.after(Number(first) + 1, () => {
          if (!this.paused) this.resume();
        });
        return "OK";
      }
      case "UNPAUSE":
        if (this.paused) this.#log("lets writes through again");
        this.pausedUntil = 0;
        this.resume();
        return "OK";
      case "KILL": {
        const type = command[3] ?? "";
        const killed = [...this.connections].filter((one) => one !== connection && one.type === type);
        for (const one of killed) this.close(one);
        return killed.length;
      }
      case "LIST":
        return [...this.connections].map(({ name }) => `id=1 name=${name}`).join("\n");
      default:
        return error(`ERR unknown subcommand '${sub}'`);
    }
  }

  #config(command: readonly string[]): unknown {
    const [, sub = "", ...rest] = command;
    if (sub.toUpperCase() === "GET") {
      const found: string[] = [];
      for (const name of rest) {
        const value =
          name === "requirepass" ? (this.password ?? "") : name === "save" ? this.#savePoints : this.parameters.get(name);
        if (value !== undefined) found.push(name, value);
      }
      return found;
    }
    for (let at = 0; at + 1 < rest.length; at += 2) this.parameters.set(rest[at] ?? "", rest[at + 1] ?? "");
    this.followers.refresh();
    return "OK";
  }

  get #savePoints(): string {
    return this.disk.kind === "rdb" ? "3600 1" : "";
  }

  #role(): unknown {
    const { master } = this.following;
    if (master === undefined) return ["master", this.offset, []];
    return ["slave", master.ip, master.port, this.following.roleState, this.following.up ? this.offset : -1];
  }

  /**
   * What INFO reports about the data. While a server loads its files, INFO has the keys loaded so far, no offset, and a
   * replication ID that is not the ID in the files (loadDataFromDisk and genRedisInfoString in server.c).
   */
  get #reported(): { keys: number; replid: string; replid2: string; offset: number; secondOffset: number } {
    const { head, replid, replid2, offset, secondOffset } = this;
    if (!this.loading) return { keys: head.keys, replid, replid2, offset, secondOffset };
    const keys = Math.floor(head.keys * this.#loadedPart());
    return { keys, replid: this.runId, replid2: NO_HISTORY, offset: 0, secondOffset: -1 };
  }

  #info(): string {
    const { master } = this.following;
    const reported = this.#reported;
    const lines = [
      `run_id:${this.runId}`,
      `loading:${this.loading || this.following.loading ? 1 : 0}`,
      `aof_enabled:${this.disk.kind === "aof" ? 1 : 0}`,
      `role:${master === undefined ? "master" : "slave"}`,
    ];
    if (master !== undefined) {
      const { up, downSince, syncing } = this.following;
      lines.push(
        `master_host:${master.ip}`,
        `master_port:${master.port}`,
        `master_link_status:${up ? "up" : "down"}`,
        `master_sync_in_progress:${syncing ? 1 : 0}`,
        `slave_repl_offset:${this.loading ? 1 : this.following.offset}`,
        `slave_priority:${this.parameters.get("replica-priority") ?? "100"}`,
      );
      if (!up)
        lines.push(
          `master_link_down_since_seconds:${downSince === undefined ? -1 : Math.floor((this.proc.world.now - downSince) / 1000)}`,
        );
    }
    lines.push(...this.followers.infoLines());
    lines.push(
      `master_replid:${reported.replid}`,
      `master_replid2:${reported.replid2}`,
      `master_repl_offset:${reported.offset}`,
      `second_repl_offset:${reported.secondOffset}`,
    );
    if (reported.keys > 0) lines.push(`db0:keys=${reported.keys},expires=0,avg_ttl=0`);
    return lines.join("\r\n");
  }
}

/** The master's side of its replication links (redis 7 replication.c). */
import { type Entry, entryAt } from "./data.ts";
import { type Ack, type Alive, NO_HISTORY, type Psync, type ReplicationServer, type Stream, TIMEOUT_MS } from "./replication.ts";
import type { Connection } from "./server.ts";
import { Transfers } from "./transfer.ts";

/** repl-diskless-sync-delay, which the boot script sets to 1 s */
const SYNC_DELAY_MS = 1000;

interface Follower {
  readonly id: number;
  readonly ip: string;
  readonly port: number;
  online: boolean;
  acked: number;
  ackedAt: number;
  /** the last entry that was sent */
  sent: Entry | undefined;
  /** true: the writes since the snapshot are still in the master's output buffer */
  isBuffering: boolean;
  /** true: the replica gets a large snapshot, and the later writes only after it has loaded that */
  awaitsAck: boolean;
}

export class Followers {
  readonly #server: ReplicationServer;
  readonly #all = new Map<Connection, Follower>();
  readonly #transfers: Transfers;
  #good = 0;
  #nextId = 1;
  /** the replicas that `copyAnew` has dropped, when their snapshot is ready, and how long the later writes take */
  #slowCopy = { ips: new Set<string>(), readyAt: 0, catchUpMs: 0 };

  constructor(server: ReplicationServer) {
    this.#server = server;
    this.#transfers = new Transfers(server, (connection, head) => {
      const one = this.#all.get(connection);
      if (one !== undefined) one.sent = head;
    });
  }

  get count(): number {
    return this.#all.size;
  }

  /** the number of replicas that have finished their synchronization (`state=online` in INFO) */
  get online(): number {
    return [...this.#all.values()].filter(({ online }) => online).length;
  }

  /** whether every replica has acknowledged all data (isReadyToShutdown in server.c) */
  get haveAll(): boolean {
    return [...this.#all.values()].every(({ acked }) => acked === this.#server.offset);
  }

  /** whether min-replicas-to-write is met (see refreshGoodSlavesCount in replication.c) */
  get enough(): boolean {
    return this.#good >= this.#wanted;
  }

  /** The value 0 in either setting turns the check off. */
  get #wanted(): number {
    const { parameters } = this.#server;
    return parameters.get("min-replicas-max-lag") === "0" ? 0 : Number(parameters.get("min-replicas-to-write") ?? "0");
  }

  refresh(): void {
    const { world } = this.#server.proc;
    const lag = Number(this.#server.parameters.get("min-replicas-max-lag") ?? "10");
    this.#good = 0;
    for (const [connection, one] of this.#all) {
      if (world.now - one.ackedAt > TIMEOUT_MS) this.#server.close(connection);
      else if (one.online && Math.floor((world.now - one.ackedAt) / 1000) <= lag) this.#good += 1;
    }
  }

  gone(connection: Connection): void {
    this.#transfers.remove(connection);
    if (this.#all.delete(connection)) this.refresh();
  }

  /** REPLCONF GETACK */
  askForAcks(): void {
    for (const [{ end }, { online }] of this.#all) if (online) end.send({ wantsAck: true } satisfies Stream);
  }

  drop(): void {
    for (const connection of [...this.#all.keys()]) this.#server.close(connection);
  }

  /** CLIENT LIST TYPE replica */
  clientList(): string {
    return [...this.#all.values()].map(({ id, ip }) => `id=${id} addr=${ip}:40000 flags=S cmd=psync user=default`).join("\n");
  }

  /** CLIENT KILL ID */
  kill(id: number): number {
    const killed = [...this.#all].filter(([, one]) => one.id === id);
    for (const [connection] of killed) this.#server.close(connection);
    return killed.length;
  }

  /** A master closes the connections of the replicas whose child has ended (updateSlavesWaitingBgsave). */
  abortTransfer(): void {
    for (const connection of this.#transfers.receivers) this.#server.close(connection);
  }

  /** Drops all replicas but `kept`. They need a full copy, which takes `ms`, and then `catchUpMs` for the later writes. */
  copyAnew(kept: number, ms: number, catchUpMs: number): void {
    const dropped = [...this.#all].slice(kept);
    this.#slowCopy = { ips: new Set(dropped.map(([, { ip }]) => ip)), readyAt: this.#server.proc.world.now + ms, catchUpMs };
    for (const [connection] of dropped) this.#server.close(connection);
  }

  infoLines(): string[] {
    const { world } = this.#server.proc;
    const lines = [`connected_slaves:${this.#all.size}`];
    if (this.#wanted > 0) lines.push(`min_slaves_good_slaves:${this.#good}`);
    let number = 0;
    for (const one of this.#all.values()) {
      const lag = Math.floor((world.now - one.ackedAt) / 1000);
      lines.push(
        `slave${number}:ip=${one.ip},port=${one.port},state=${one.online ? "online" : "wait_bgsave"},offset=${one.acked},lag=${lag}`,
      );
      number += 1;
    }
    return lines;
  }

  /** Sends new entries to the replicas, including replicas that are still receiving or loading a snapshot. */
  feed(): void {
    const { head } = this.#server;
    for (const [connection, one] of this.#all) {
      if (one.sent === undefined || one.sent === head || one.isBuffering || one.awaitsAck) continue;
      const entries: Entry[] = [];
      for (let at: Entry | undefined = head; at !== undefined && at !== one.sent; at = at.before) entries.push(at);
      one.sent = head;
      connection.end.send({ entries: entries.reverse() } satisfies Stream);
    }
  }

  /** Handles a message of a replica, and returns true. Returns false for any other message. */
  handle(connection: Connection, message: unknown): boolean {
    const { psync } = message as Partial<Psync>;
    const { ack } = message as Partial<Ack>;
    const { alive } = message as Partial<Alive>;
    if (alive !== undefined) {
      this.#hearAlive(connection, alive);
      return true;
    }
    if (ack !== undefined) {
      const one = this.#all.get(connection);
      if (one === undefined) return true;
      one.acked = ack;
      one.ackedAt = this.#server.proc.world.now;
      if (!one.online && one.sent !== undefined) {
        one.online = true;
        this.refresh();
      }
      if (one.awaitsAck) {
        one.awaitsAck = false;
        this.feed();
      }
      return true;
    }
    if (psync === undefined) return false;
    this.#psync(connection, psync);
    return true;
  }

  /** A replica is online, and counts for min-replicas-to-write, as soon as its snapshot is sent (replicaPutOnline). */
  #hearAlive(connection: Connection, alive: Alive["alive"]): void {
    const one = this.#all.get(connection);
    if (one === undefined) return;
    one.ackedAt = this.#server.proc.world.now;
    if (alive === "receiving" || one.online) return;
    one.online = true;
    this.refresh();
  }

  #psync(connection: Connection, psync: Psync["psync"]): void {
    const server = this.#server;
    const { proc } = server;
    // A server without a password answers AUTH with an error, and a replica gives up after that.
    const isUnwanted = server.password === undefined && (psync.password ?? "") !== "";
    const wrong = isUnwanted || !server.accepts(psync.password);
    // Refuse if the password is wrong, or if this server is loading or is a disconnected replica (NOMASTERLINK).
    if (wrong || server.loading || (!server.isMaster && !server.following.up)) {
      connection.end.send({ refused: !wrong && !server.loading && server.stale ? "stale" : "no" } satisfies Stream);
      return;
    }
    connection.type = "replica";
    const follower: Follower = {
      id: this.#nextId++,
      ip: psync.ip,
      port: psync.port,
      online: false,
      acked: 0,
      ackedAt: proc.world.now,
      sent: undefined,
      isBuffering: false,
      awaitsAck: false,
    };
    this.#all.set(connection, follower);
    const slowMs = this.#slowCopy.ips.has(psync.ip) ? this.#slowCopy.readyAt - proc.world.now : 0;
    const from = slowMs > 0 ? undefined : this.#continuation(psync);
    if (from !== undefined) {
      follower.online = true;
      follower.sent = from;
      follower.acked = from.offset;
      this.refresh();
      connection.end.send({ resume: { replid: server.replid } } satisfies Stream);
      this.feed();
      return;
    }
    // When the first replica connects, create the backlog and take a new replication ID (syncCommand). The old ID is of
    // no use, because no backlog exists for a partial resynchronization.
    if (this.#all.size === 1 && server.backlogFrom === undefined) {
      server.replid = proc.world.random.hex(40);
      server.replid2 = NO_HISTORY;
      server.secondOffset = -1;
      server.backlogFrom = server.offset;
    }
    this.#sendCopy(connection, follower, slowMs);
  }

  /** @param slowMs how long the snapshot still takes, if `copyAnew` has dropped this replica; otherwise 0 or less */
  #sendCopy(connection: Connection, follower: Follower, slowMs: number): void {
    const server = this.#server;
    const { proc, head: headAtStart } = server;
    const catchUpMs = slowMs > 0 ? this.#slowCopy.catchUpMs : 0;
    connection.end.send({ full: { replid: server.replid } } satisfies Stream);
    // A large copy waits for the delay in `Transfers`.
    proc.after(Math.max(server.size === undefined ? SYNC_DELAY_MS : 0, slowMs), () => {
      if (this.#all.get(connection) !== follower) return;
      if (server.size !== undefined) {
        follower.awaitsAck = true;
        this.#transfers.add(connection);
        return;
      }
      // Writes that arrive together with the snapshot are modelled as a part of it.
      const head = catchUpMs > 0 ? headAtStart : server.head;
      const snapshot = { head, replid: server.replid, masterOffset: server.offset };
      follower.sent = head;
      if (catchUpMs > 0) this.#buffer(follower, catchUpMs);
      const transferMs = 5 + proc.world.random.next() * 60 + head.keys * 0.2;
      proc.after(transferMs, () => {
        if (this.#all.get(connection) === follower) connection.end.send({ snapshot } satisfies Stream);
      });
    });
  }

  #buffer(follower: Follower, ms: number): void {
    follower.isBuffering = true;
    this.#server.proc.after(ms, () => {
      follower.isBuffering = false;
      this.feed();
    });
  }

  /**
   * Returns the entry from which the replica can continue, or undefined if it needs a full synchronization. Simulates
   * masterTryPartialResynchronization in replication.c.
   */
  #continuation(psync: Psync["psync"]): Entry | undefined {
    const server = this.#server;
    const same = psync.replid === server.replid;
    const former = psync.replid === server.replid2 && psync.offset + 1 <= server.secondOffset;
    if (!same && !former) return undefined;
    if (server.backlogFrom === undefined || psync.offset < server.backlogFrom || psync.offset > server.offset) return undefined;
    return entryAt(server.head, psync.offset);
  }
}

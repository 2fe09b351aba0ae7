/**
 * A model of the parts of redis-server 7 that redis-ha depends on. This file has the commands; redis-process.ts has the
 * state. Names in comments, such as processCommand, refer to the Redis source. Behaviour without a reference was
 * observed on real servers. test/conformance compares this model with real servers.
 */
import { keysOf, promoted } from "./data.ts";
import { error } from "./protocol.ts";
import { info, role } from "./redis-info.ts";
import { RedisProcess } from "./redis-process.ts";
import { type Connection, LATER } from "./server.ts";

/** The sizes of a Sentinel hello message (PUBLISH) and of a small SET in the replication stream, in bytes. */
const HELLO_BYTES = 230;
const WRITE_BYTES = 90;
const LOADING = "LOADING Redis is loading the dataset in memory";

export class RedisServer extends RedisProcess {
  /** when it last took a client's write, in simulated time */
  lastWriteAt = 0;
  /** called when REPLICAOF NO ONE arrives although this server is a master: Sentinel can elect a former master */
  onElectedAsMaster: (by: string) => void = () => undefined;

  protected execute(connection: Connection, command: readonly string[]): unknown {
    const name = (command[0] ?? "").toUpperCase();
    switch (name) {
      case "SET":
        return this.#write(command[1] ?? "");
      // It stands for the commands that take jobs from a queue, such as LPOP with a count.
      case "DELETE-OLDEST":
        return this.#write(command[1] ?? "", keysOf(this.head).slice(0, Number(command[2])));
      case "PING":
        return this.isLoading
          ? error(LOADING)
          : this.stale
            ? error("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.")
            : "PONG";
      case "INFO":
        // The model counts no commands, so the handlers must assume that clients have changed it.
        return command[1] === "commandstats" ? "# Commandstats\r\n" : info(this, this.loadedPart);
      case "ACL":
        return this.acl(command);
      case "MODULE":
        return [];
      case "ROLE":
        return role(this);
      case "BGSAVE":
        return this.saveInBackground();
      case "BGREWRITEAOF":
        return this.rewriteInBackground();
      case "CONFIG":
        return this.#config(command);
      case "REPLICAOF":
      case "SLAVEOF":
        return this.replicaOf(connection.name, command[1] ?? "", command[2] ?? "");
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

  /** Adds the key `write`, or removes the keys `deleted`. */
  #write(write: string, deleted?: readonly string[]): unknown {
    if (!this.isMaster) return error("READONLY You can't write against a read only replica.");
    if (this.loading) return error(LOADING);
    if (!this.followers.enough) return error("NOREPLICAS Not enough good replicas to write.");
    // A write during the pause waits, and so do all later commands of that client.
    if (this.paused) return LATER;
    if (deleted?.length === 0) return 0;
    if (this.disk.endAtWrite !== undefined) {
      this.disk.endAtWrite();
      return LATER;
    }
    this.feed(WRITE_BYTES, write, deleted);
    if (this.parameters.get("appendfsync") === "always") this.files.append();
    this.lastWriteAt = this.proc.world.now;
    this.onWrite(write, this.head);
    return deleted?.length ?? "OK";
  }

  saveInBackground(): unknown {
    if (this.isLoading) return error(LOADING);
    if (this.children.running !== undefined) return error("ERR Another child process is active");
    this.files.saveInBackground();
    return "Background saving started";
  }

  rewriteInBackground(): unknown {
    if (this.isLoading) return error(LOADING);
    const { running } = this.children;
    if (running === "rewrite") return error("ERR Background append only file rewriting already in progress");
    if (!this.children.isWaiting("rewrite")) this.files.rewrite();
    return `Background append only file rewriting ${running === undefined ? "started" : "scheduled"}`;
  }

  #publish(command: readonly string[]): unknown {
    // PUBLISH goes into the replication stream, so it also waits for the end of a pause (server.c, processCommand:
    // CMD_MAY_REPLICATE).
    if (this.paused) return LATER;
    const count = this.publish(command[1] ?? "", command[2] ?? "");
    if (this.isMaster) this.feed(HELLO_BYTES);
    return count;
  }

  /** Runs REPLICAOF for the client with the name `by`. */
  replicaOf(by: string, host: string, port: string): unknown {
    if (this.isLoading) return error(LOADING);
    if (host.toUpperCase() === "NO") {
      if (this.isMaster) this.onElectedAsMaster(by);
      else this.#promote(by);
    } else {
      const current = this.following.master;
      if (current?.ip === host && current.port === Number(port)) return "OK Already connected to specified master";
      this.#log(`becomes a replica of ${host}`);
      // Do not disconnect this server's own replicas yet. Since 7.0, Redis disconnects them only when its replication
      // ID changes (replicationSetMaster).
      this.following.follow({ ip: host, port: Number(port) });
      this.following.begin();
    }
    return "OK";
  }

  /** Makes this replica a master. The old replication ID stays valid up to the current offset (shiftReplicationId). */
  #promote(by: string): void {
    const { world } = this.proc;
    const linkDownMs = this.following.linkDownMs;
    this.following.forget();
    this.replid2 = this.replid;
    this.secondOffset = this.offset + 1;
    this.replid = world.random.hex(40);
    this.head = promoted(this.head, { server: this.name, at: world.now });
    this.onPromotion(this.head, by, linkDownMs);
    this.following.copy = undefined;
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
        if (command[2] === "ID") return this.followers.kill(Number(command[3]));
        const [, , filter, value] = command;
        const matches = (one: Connection): boolean =>
          filter === "BLOCKED" ? one.waiting && one.name === value : one.type === value;
        const killed = [...this.connections].filter((one) => one !== connection && matches(one));
        for (const one of killed) this.close(one);
        return killed.length;
      }
      case "LIST":
        if (command[3] === "replica") return this.followers.clientList();
        return [...this.connections]
          .map(
            ({ name, waiting, usedAt }) =>
              `id=1 name=${name} idle=${Math.floor((this.proc.world.now - usedAt) / 1000)} flags=${waiting ? "b" : "N"} db=0`,
          )
          .join("\n");
      default:
        return error(`ERR unknown subcommand '${sub}'`);
    }
  }

  #config(command: readonly string[]): unknown {
    const [, sub = "", ...rest] = command;
    if (sub.toUpperCase() === "GET") {
      const found: string[] = [];
      const names = rest[0] === "*" ? ["requirepass", "save", ...this.parameters.keys()] : rest;
      for (const name of names) {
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
}

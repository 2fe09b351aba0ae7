/**
 * A client of the group. It writes unique keys through the master Service, one after the other, with a timeout of 1 s.
 * With `Shape.queue` it also deletes the oldest keys, as a worker does with finished jobs.
 * After any error it opens a new connection. With `Shape.sentinelClient`, one client bypasses the Service.
 */
import { REDIS_PORT } from "../../model/names.ts";
import type { NodeProxy } from "./cluster/controllers.ts";
import { PASSWORD } from "./cluster/pod-world.ts";
import type { Answers, Commands } from "./servers/protocol.ts";
import { End, type Network } from "./world/network.ts";
import { type Host, Proc, type World } from "./world/world.ts";

const MAX_WAIT_MS = 1000;
const RETRY_MS = 60;

/** Tells a client the address of the master. */
export type Route = Pick<NodeProxy, "target">;

export class Writer {
  readonly proc: Proc;
  /** acknowledged writes, with their times */
  readonly acknowledged = new Map<string, number>();
  /** the error of the last failed connection or write; a successful write resets it to "" */
  trouble = "";
  /** the share of its commands that delete a few keys. With 1 it deletes all keys, and adds none */
  deleteShare = 0;
  /** called with each error reply of a server */
  onErrorReply: (text: string) => void = () => undefined;
  readonly #network: Network;
  readonly #route: Route;
  readonly #service: string;
  readonly #name: string;
  /** returns the password in the group's Secret */
  readonly #secretPassword: () => string;
  #password: string;
  #end: End | undefined;
  #count = 0;
  #turn = 0;

  constructor(world: World, network: Network, route: Route, host: Host, name: string, service: string, newest: () => string) {
    this.proc = new Proc(world, name, host);
    this.#network = network;
    this.#route = route;
    this.#service = service;
    this.#name = name;
    this.#secretPassword = newest;
    this.#password = newest();
    this.proc.after(0, () => this.#connect());
  }

  #retry(why: string): void {
    // After NOAUTH, switch between the initial password and the Secret's current password. This models a user who
    // restarts the client with another password.
    if (why.includes("NOAUTH")) this.#password = this.#password === PASSWORD ? this.#secretPassword() : PASSWORD;
    this.trouble = why;
    this.#turn += 1;
    this.#end?.close();
    this.#end = undefined;
    this.proc.after(RETRY_MS, () => this.#connect());
  }

  /** Runs `late` after MAX_WAIT_MS, unless the current write or attempt to connect has ended before. */
  #onTimeout(late: () => void): void {
    const turn = this.#turn;
    this.proc.after(MAX_WAIT_MS, () => {
      if (turn === this.#turn) late();
    });
  }

  #connect(): void {
    const ip = this.#route.target(this.#service);
    if (ip === undefined) {
      this.#retry("the Service has no endpoint");
      return;
    }
    const turn = ++this.#turn;
    this.#onTimeout(() => this.#retry(`no connection to ${ip}`));
    this.#network.dial(this.proc, ip, REDIS_PORT, (end) => {
      if (turn !== this.#turn) {
        if (end instanceof End) end.close();
        return;
      }
      if (!(end instanceof End)) return this.#retry(`${ip}: ${end}`);
      this.#end = end;
      end.onClose = () => end === this.#end && this.#retry(`${ip} closed the connection`);
      end.send({ hello: { password: this.#password, name: this.#name } } satisfies Commands);
      this.#write(end);
    });
  }

  #write(end: End): void {
    if (end !== this.#end) return;
    const turn = ++this.#turn;
    this.#count += 1;
    const write = `${this.#name}-${this.#count}`;
    this.#onTimeout(() => this.#retry("no answer"));
    end.onMessage = (message) => {
      const [reply] = (message as Answers).replies ?? [];
      if (turn !== this.#turn || reply === undefined) return;
      if (reply instanceof Error) {
        this.onErrorReply(String(reply));
        return this.#retry(String(reply));
      }
      this.#turn += 1;
      this.trouble = "";
      // A deletion that has found no key has changed nothing.
      if (reply !== 0) this.acknowledged.set(write, this.proc.world.now);
      const { random } = this.proc.world;
      this.proc.after(random.chance(0.2) ? random.next() * 5 : 20 + random.next() * 250, () => this.#write(end));
    };
    end.send({ commands: [this.#command(write)] } satisfies Commands);
  }

  #command(write: string): string[] {
    const { random } = this.proc.world;
    if (this.deleteShare === 0 || !random.chance(this.deleteShare)) return ["SET", write];
    return ["DELETE-OLDEST", write, String(this.deleteShare === 1 ? Number.MAX_SAFE_INTEGER : random.integer(1, 4))];
  }
}

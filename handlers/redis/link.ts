/**
 * A Link is the connection to one Redis or Sentinel. It connects again after each loss, reports each change of its
 * state, and sends commands with a time limit.
 */

import type { Redis } from "ioredis";
import { steadyNow } from "../../model/clock.ts";
import { ADDRESS, CONNECTION } from "../../model/timing.ts";
import { NO_MEMORY, type ReplyMemory, type ServerKind } from "../limits/reply-memory.ts";
import { greet, mayConnect, maySend } from "./address-owner.ts";
import { callAll, LinkError } from "./calls.ts";
import type { TlsConnector } from "./charged-socket.ts";
import { type ConnectionFault, faultOf, replyMeansUp, TLS_ERROR } from "./connection-error.ts";
import { type Credential, type Endpoint, newClient, timeLimitMs } from "./redis-client.ts";
import { RetryPause } from "./retry-pause.ts";
import { SilenceWatch } from "./silence-watch.ts";

/** Chooses the password each time a `Link` connects to its Redis or sentinel. */
class PasswordChoice {
  /** the password of the newest connection */
  last: Credential | undefined;
  /** the passwords refused since the server last accepted a password */
  readonly #refused = new Set<Credential>();
  readonly #all: () => readonly Credential[];

  constructor(all: () => readonly Credential[]) {
    this.#all = all;
  }

  /**
   * Returns the password of the previous connection, unless the server refused it or the group no longer has it.
   * Otherwise returns the first password that was not refused. If all were refused, returns the first password.
   */
  next(): Credential | undefined {
    const all = this.#all();
    const usable = all.filter((one) => !this.#refused.has(one));
    this.last = usable.find((one) => one === this.last) ?? usable[0] ?? all[0];
    return this.last;
  }

  /** Records that the server accepted `last`. */
  accepted(): void {
    this.#refused.clear();
  }

  /** Records that the server refused `last`. Returns whether there is another password to try. */
  refused(): boolean {
    if (this.last !== undefined) this.#refused.add(this.last);
    if (this.#all().some((one) => !this.#refused.has(one))) return true;
    this.#refused.clear();
    return false;
  }
}

export interface LinkOptions extends Endpoint {
  /** creates the counter that limits the memory of this server's replies; used only if `memory` is not given */
  readonly replies?: (() => ReplyMemory) | undefined;
  /** called when the connection opened, closed or changed its state */
  readonly onChange: () => void;
  /** called with the connection each time it is ready, for subscriptions */
  readonly onUp?: (redis: Redis) => void;
}

export type LinkState = "connecting" | "up" | ConnectionFault;

const CONNECT_TIMEOUT_MS = 400;

export class Link {
  readonly options: LinkOptions;
  #redis: Redis | undefined;
  #state: LinkState = "connecting";
  #since = steadyNow();
  readonly #pause = new RetryPause();
  #invalidReply: string | undefined;
  #timer: NodeJS.Timeout | undefined;
  #closed = false;
  /** detects that the current connection has stopped answering */
  #silence: SilenceWatch | undefined;
  #everUp = false;
  /**
   * Whether the link may retry at once if the server accepts a new connection but closes it without an answer. The link
   * gets one such retry each time it comes up.
   */
  #mayTryAgain = false;
  readonly #passwords = new PasswordChoice(() => this.options.passwords?.() ?? []);
  /** the TLS connector of the newest connection; undefined: without TLS, or not known yet */
  #tls: TlsConnector | undefined;
  /** whether the newest connection counts toward the backoff for failed TLS handshakes */
  #countsAsHandshake = false;

  constructor(options: LinkOptions) {
    this.options = { ...options, memory: options.memory ?? options.replies?.() };
    this.#connect();
  }

  get state(): LinkState {
    return this.#silentSince === undefined ? this.#state : "timeout";
  }

  /** How long the link has been in this state, in ms. */
  get forMs(): number {
    return steadyNow() - (this.#silentSince ?? this.#since);
  }

  get #silentSince(): number | undefined {
    return this.#state === "up" ? this.#silence?.since : undefined;
  }

  /** What was invalid in the server's reply, for messages; undefined unless the state is "invalid". */
  get invalidReply(): string | undefined {
    return this.#state === "invalid" ? this.#invalidReply : undefined;
  }

  /** Whether `close` was called. A closed link never connects again. */
  get isClosed(): boolean {
    return this.#closed;
  }

  /** Whether the link was ever up. If so, the server has accepted the login. */
  get everUp(): boolean {
    return this.#everUp;
  }

  /**
   * Sends one command. Rejects with LinkError if the link is down or no answer comes within `withinMs`, and with
   * an error named ReplyError if the server returns an error.
   */
  async call(command: readonly string[], withinMs: number = CONNECTION.answerMs): Promise<unknown> {
    const [answer] = await this.all([command], withinMs);
    if (answer instanceof Error) throw answer;
    return answer;
  }

  /** Sends several commands in one write. The result has an answer or an error for each. */
  async all(commands: readonly (readonly string[])[], withinMs: number = CONNECTION.answerMs): Promise<(unknown | Error)[]> {
    const redis = this.#redis;
    if (redis === undefined || this.#state !== "up")
      return commands.map(() => new LinkError(`${this.#label()}: not connected (${this.#state})`));
    if (!maySend(redis, this.options.owner, commands))
      return commands.map(() => new LinkError(`${this.#label()}: the server may belong to another pod`));
    if (commands.length === 0) return [];
    return callAll(redis, { commands, withinMs, server: this.#label(), onLate: (answer) => this.#silence?.noteLate(answer) });
  }

  /** Reserves memory for the facts about this server. If that fails, closes the connection and returns false. */
  reserveFacts(kind: ServerKind, bytes: number): boolean {
    if (this.options.memory?.reserveFacts(kind, bytes) !== false) return true;
    this.#invalidReply = NO_MEMORY;
    if (this.#redis !== undefined) this.#giveUp(this.#redis, "invalid");
    return false;
  }

  close(): void {
    this.#closed = true;
    this.options.memory?.close();
    clearTimeout(this.#timer);
    this.#drop();
  }

  #drop(): void {
    this.#silence?.stop();
    this.#silence = undefined;
    this.#redis?.disconnect();
    this.#redis = undefined;
  }

  /** Makes `redis` the current connection, and watches whether the server answers on it. */
  #use(redis: Redis): void {
    this.#silence?.stop();
    this.#redis = redis;
    this.#silence = new SilenceWatch({
      endpoint: this.options,
      password: this.#passwords.last,
      onChange: () => this.#changed(),
      onGiveUp: () => this.#giveUp(redis, "timeout"),
      onReplace: (second) => this.#replace(redis, second),
    });
  }

  #replace(silent: Redis, second: Redis): void {
    this.#use(second);
    silent.disconnect();
    this.#watch(second);
    this.options.onUp?.(second);
    this.#changed();
  }

  /** Reconnects as soon as the namespace's rate limit allows. */
  #reconnect(): void {
    const kind = !this.#everUp ? "new" : this.#state === "connecting" ? "lost" : "down";
    const waitMs = this.options.cpu?.attempts.waitMs(kind) ?? 0;
    if (waitMs === 0) this.#connect();
    else this.#timer = setTimeout(() => this.#connect(), waitMs);
  }

  /**
   * Opens a connection. A TLS connection first waits in the connector's queue; the time limits begin after that wait.
   */
  #connect(): void {
    const tls = this.#closed ? undefined : this.options.tls?.();
    // The queue gets a weak reference, so that it does not keep a closed link and its group in memory.
    const reference = new WeakRef(this);
    const open = (): void => {
      const link = reference.deref();
      if (link !== undefined) link.#open();
    };
    if (tls === undefined) open();
    else tls.inTurn(open);
  }

  #open(): void {
    if (this.#closed) return;
    const password = this.#passwords.next();
    const tls = this.options.tls?.();
    if (tls !== this.#tls) this.#pause.renewed();
    this.#tls = tls;
    this.#countsAsHandshake = false;
    const lostForMs = this.#everUp && this.#state === "connecting" ? this.forMs : undefined;
    const isAllowed = mayConnect(this.options, password !== undefined, lostForMs);
    const redis = isAllowed ? newClient(this.options, CONNECT_TIMEOUT_MS, password) : undefined;
    if (redis === undefined) {
      // The link cannot connect now, so the server's state is unknown ("timeout"). An earlier "refused" stays for
      // ADDRESS.doubtMs, so that a round can see it. It then expires, because the server may have restarted. It never
      // expires if the pod has lost this address.
      const isStillTrue = this.forMs < ADDRESS.doubtMs || this.options.owner?.state() === "left";
      this.#lost(this.#state === "refused" && isStillTrue ? "refused" : "timeout");
      return;
    }
    this.#use(redis);
    const handshake = setTimeout(() => this.#giveUp(redis, "timeout"), timeLimitMs(this.options, CONNECTION.handshakeMs));
    this.#watch(redis, handshake);
    redis.on("connect", () => {
      this.#countsAsHandshake = tls !== undefined;
    });
    redis.on("ready", () => {
      // ioredis reports a wrong password as an "error" event, and never emits "ready" then. The first PING detects a
      // missing password (NOAUTH) or a missing permission (NOPERM).
      const answered = (error?: Error): void => {
        clearTimeout(handshake);
        if (error === undefined || replyMeansUp(error)) this.#up(redis);
        else if (faultOf(error) === "denied") this.#giveUp(redis, "denied");
        else redis.disconnect(); // the connection is lost; the "end" listener reports it
      };
      greet(redis, this.options.owner).then(() => answered(), answered);
    });
    redis.connect().catch(() => {
      // The listeners in `#watch` handle the failure.
    });
  }

  /** Adds listeners that detect when and why the connection ends, and then reconnect. */
  #watch(redis: Redis, handshake?: NodeJS.Timeout): void {
    let outcome: ConnectionFault = "refused";
    let wasAccepted = true;
    redis.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ECONNREFUSED") wasAccepted = false;
      // Decide whether this attempt counts toward the backoff for failed handshakes (retry-pause.ts). A failure of the
      // TLS child process does not count, because another namespace may have caused it. The attempt counts if this
      // namespace has run out of memory.
      if (error.code === TLS_ERROR.process) this.#countsAsHandshake = false;
      if (error.code === TLS_ERROR.memory) this.#countsAsHandshake = true;
      // Keep "invalid" as the cause. Later errors only say that the connection is closed.
      if (outcome === "invalid") return;
      outcome = faultOf(error);
      if (outcome === "invalid") this.#invalidReply = error.message;
    });
    redis.on("end", () => {
      clearTimeout(handshake);
      if (this.#redis !== redis) return;
      // Retry once if the server accepted the new connection and then closed it. A running server does that too, on a
      // repeated CLIENT KILL. If the server's process has really ended, the retry is refused.
      if (outcome === "refused" && wasAccepted && this.#state === "connecting" && this.#mayTryAgain) this.#tryAgain();
      else this.#lost(outcome);
    });
  }

  #tryAgain(): void {
    this.#mayTryAgain = false;
    this.#drop();
    this.#reconnect();
  }

  #up(redis: Redis): void {
    if (this.#redis !== redis || this.#closed) return;
    this.#pause.answered();
    this.#everUp = true;
    this.#mayTryAgain = true;
    this.#passwords.accepted();
    this.options.onUp?.(redis);
    this.#set("up");
  }

  /** Treats the connection as lost at once. Does not wait for the server to close it: a silent server never does. */
  #giveUp(redis: Redis, outcome: ConnectionFault): void {
    if (this.#redis !== redis) return;
    this.#redis = undefined;
    redis.disconnect();
    this.#lost(outcome);
  }

  /**
   * Handles a lost connection. The first retry is usually immediate, to find the cause quickly: a refusal means that
   * the server's process has ended, and an answer means that only the connection was lost.
   */
  #lost(outcome: ConnectionFault): void {
    if (this.#closed) return;
    const upForMs = this.#state === "up" ? steadyNow() - this.#since : undefined;
    this.#drop();
    // A server counts as denied only if it refuses every password of the group.
    if (outcome === "denied" && this.#passwords.refused()) {
      this.#reconnect();
      return;
    }
    this.#set(upForMs === undefined || outcome === "invalid" ? outcome : "connecting");
    const handshake = this.#countsAsHandshake || (outcome === "denied" && this.#tls !== undefined);
    this.#timer = setTimeout(() => this.#reconnect(), this.#pause.next(outcome === "invalid", upForMs, handshake));
  }

  #set(state: LinkState): void {
    if (this.#state === state) return;
    this.#state = state;
    this.#since = steadyNow();
    this.#changed();
  }

  #changed(): void {
    if (!this.#closed) this.options.onChange();
  }

  #label(): string {
    return `${this.options.host}:${this.options.port}`;
  }
}

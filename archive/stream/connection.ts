/** A connection to Redis that reads only when asked, so a slow reader slows the sender and needs no memory. */
import { isIP, connect as tcp } from "node:net";
import type { Duplex } from "node:stream";
import { type ConnectionOptions, connect as tls } from "node:tls";
import { LINK } from "./limits.ts";

/** How to reach a Redis and log in. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** present: it leads to the server already, so `host` and `port` are only for messages */
  readonly stream?: Duplex | undefined;
  readonly username?: string | undefined;
  /** tried in this order, because a server may have the old or the new password during a change */
  readonly passwords?: readonly string[] | undefined;
  /** present: use TLS, with these options (`ca`, `servername`, `cert`, `key`) */
  readonly tls?: ConnectionOptions | undefined;
}

export type LinkProblem =
  /** no connection, a closed one, or silence; another try may work */
  | "unreachable"
  /** the server accepts none of the passwords, or wants one */
  | "login"
  /** the server does not allow a command, as many hosted services do with PSYNC */
  | "forbidden"
  /** the server loads its data or has no link to its master; another try may work */
  | "not-ready"
  /** the answer is not that of a Redis */
  | "protocol";

/** The message contains no password and no data. */
export class LinkError extends Error {
  readonly problem: LinkProblem;

  constructor(problem: LinkProblem, message: string) {
    super(message);
    this.problem = problem;
  }
}

const EMPTY: Buffer = Buffer.alloc(0);

export const encodeCommand = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join("")}`;

function socketTo({ host, port, stream, tls: secure }: Endpoint): Duplex {
  if (stream) {
    const socket = secure ? tls({ socket: stream, ...secure }) : stream;
    // A socket closes when its peer has ended, but another stream would stay half open.
    return socket.once("end", () => socket.destroy());
  }
  // With this mark Node reads one chunk ahead, and the kernel joins the small packets that arrive meanwhile.
  const options = { host, port, highWaterMark: 1 };
  return (secure ? tls({ ...options, ...(isIP(host) ? {} : { servername: host }), ...secure }) : tcp(options)).setNoDelay(true);
}

export class Connection {
  /** HOST:PORT, for messages */
  readonly address: string;
  readonly #socket: Duplex;
  readonly #silenceMs: number;
  #unread: Buffer = EMPTY;
  #failure: LinkError | undefined;
  #wake: (() => void) | undefined;

  /**
   * Connects and logs in; without a password, the first read reports a failure to connect. `signal` closes the connection at any later time too.
   * @param silenceMs how long a read waits for the next byte
   */
  static async open(endpoint: Endpoint, signal?: AbortSignal, silenceMs: number = LINK.silenceMs): Promise<Connection> {
    signal?.throwIfAborted();
    const connection = new Connection(endpoint, signal, silenceMs);
    try {
      await connection.#login(endpoint);
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  private constructor(endpoint: Endpoint, signal: AbortSignal | undefined, silenceMs: number) {
    const { host, port } = endpoint;
    this.address = `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
    this.#silenceMs = silenceMs;
    this.#socket = socketTo(endpoint);
    const close = (): void => this.close();
    signal?.addEventListener("abort", close);
    this.#socket
      .on("readable", () => this.#wake?.())
      .on("error", (error: NodeJS.ErrnoException) => this.#fail(`failed: ${error.message || error.code}`))
      .on("close", () => {
        signal?.removeEventListener("abort", close);
        this.#fail("was closed");
      });
  }

  close(): void {
    this.#unread = EMPTY;
    this.#fail("was closed");
  }

  send(...words: readonly string[]): void {
    this.sendAll([words]);
  }

  /** Sends the commands in one write. */
  sendAll(commands: readonly (readonly string[])[]): void {
    if (this.#failure === undefined) this.#socket.write(commands.map((words) => encodeCommand(...words)).join(""));
  }

  /** Sends empty lines until the connection ends, as a replica does that is busy with a snapshot. */
  keepAlive(): void {
    const timer = setInterval(() => (this.#failure ? clearInterval(timer) : this.#socket.write("\n")), LINK.idleAckMs).unref();
  }

  /** Sends a command and returns the first line of the answer, with its `+` or `-`. */
  ask(...words: readonly string[]): Promise<string> {
    this.send(...words);
    return this.line(LINK.answerMs);
  }

  /** Returns the fields of `INFO`. */
  async info(section: string): Promise<ReadonlyMap<string, string>> {
    const header = await this.ask("INFO", section);
    const length = Number(/^\$(\d+)$/.exec(header)?.[1]);
    if (!(length <= LINK.answerBytes)) throw this.refusal("INFO", header);
    let text = EMPTY;
    while (text.length < length + 2) text = Buffer.concat([text, await this.read(LINK.answerMs)]);
    this.unread(text.subarray(length + 2));
    const fields = text.toString("utf8", 0, length).matchAll(/^(\w+):(.*)$/gm);
    return new Map([...fields].map(([, name = "", value = ""]) => [name, value]));
  }

  /** Returns the value of a parameter that is never empty. */
  async parameter(name: string): Promise<string> {
    let line = await this.ask("CONFIG", "GET", name);
    if (line !== "*2") throw this.refusal("CONFIG", line);
    // The name and the value each follow their length.
    for (let count = 0; count < 4; count++) line = await this.line(LINK.answerMs);
    return line;
  }

  /** Returns the next bytes. Rejects when the connection has ended. */
  async read(withinMs: number = this.#silenceMs): Promise<Buffer> {
    for (;;) {
      const chunk: Buffer | null = this.#unread.length > 0 ? this.#unread : this.#failure ? null : this.#socket.read();
      this.#unread = EMPTY;
      if (chunk !== null) return chunk;
      if (this.#failure) throw this.#failure;
      const timer = setTimeout(() => this.#fail(`was silent for ${withinMs / 1000} s`), withinMs);
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      clearTimeout(timer);
    }
  }

  /** Gives back the end of what `read` returned last. */
  unread(bytes: Buffer): void {
    this.#unread = bytes;
  }

  /** Returns the next line that is not empty. A server sends empty lines while it prepares a snapshot. */
  async line(withinMs: number = this.#silenceMs): Promise<string> {
    let line = "";
    while (line.length <= LINK.answerBytes) {
      const chunk = await this.read(withinMs);
      const end = chunk.indexOf("\n");
      line += chunk.toString("latin1", 0, end < 0 ? chunk.length : end);
      if (end < 0) continue;
      this.unread(chunk.subarray(end + 1));
      line = line.trim();
      if (line !== "") return line;
    }
    throw new LinkError("protocol", `${this.address} does not answer like a Redis`);
  }

  /** Explains an unwanted answer to a command. */
  refusal(command: string, answer: string): LinkError {
    if (!answer.startsWith("-")) return new LinkError("protocol", `${this.address} does not answer ${command} like a Redis`);
    // The error for an unknown command repeats the arguments.
    const said = answer.slice(1, 200).replace(/,? with args.*/, "");
    if (/^(NOAUTH|WRONGPASS)/.test(said)) return new LinkError("login", `${this.address} refuses the login: ${said}`);
    if (/^(LOADING|MASTERDOWN|NOMASTERLINK|BUSY|TRYAGAIN|ERR max number|ERR BGSAVE)/.test(said))
      return new LinkError("not-ready", `${this.address} is not ready: ${said}`);
    return new LinkError("forbidden", `${this.address} does not allow ${command}: ${said}`);
  }

  async #login({ username, passwords = [] }: Endpoint): Promise<void> {
    let answer = "+OK";
    for (const password of passwords) {
      answer = await this.ask("AUTH", ...(username ? [username] : []), password);
      // The second answer comes from a server that needs no password.
      if (answer === "+OK" || /without any password configured|no password is set/.test(answer)) return;
    }
    if (answer !== "+OK") throw this.refusal("AUTH", answer);
  }

  #fail(what: string): void {
    this.#failure ??= new LinkError("unreachable", `the connection to ${this.address} ${what}`);
    this.#socket.destroy();
    this.#wake?.();
  }
}

/** Returns the fields of `INFO`, over a connection of its own. */
export async function infoOf(endpoint: Endpoint, section: string, signal?: AbortSignal): Promise<ReadonlyMap<string, string>> {
  const connection = await Connection.open(endpoint, signal);
  try {
    return await connection.info(section);
  } finally {
    connection.close();
  }
}

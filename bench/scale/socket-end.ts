/** Connects a real socket to a simulated Redis or sentinel. Commands and replies use RESP2. */
import { createServer, type Socket } from "node:net";
import { ReplyReader } from "../../handlers/redis/reply-reader.ts";
import { type Answers, type Commands, ReplyError } from "../../test/simulation/servers/protocol.ts";
import type { Server } from "../../test/simulation/servers/server.ts";
import { End } from "../../test/simulation/world/network.ts";

/** Pads a simulated reply with the other fields that a real server returns. */
export type Complete = (command: readonly string[], reply: unknown) => unknown;

/** Listens on the pod IP and port of a simulated server. When the server is killed, connections are refused. */
export function listen(server: Server, complete: Complete): Promise<void> {
  const { site, port, proc } = server;
  const listener = createServer((socket) => site.listeners.get(port)?.accept(new SocketEnd(server, socket, complete)));
  proc.onKill(() => listener.close());
  return new Promise((resolve, reject) => {
    listener.once("error", reject);
    listener.listen(port, site.ip, () => resolve());
  });
}

class SocketEnd extends End {
  readonly #socket: Socket;
  readonly #complete: Complete;
  /** commands that wait for their reply */
  readonly #asked: (readonly string[])[] = [];

  constructor(server: Server, socket: Socket, complete: Complete) {
    super(server.network, server.proc);
    this.#socket = socket;
    this.#complete = complete;
    const reader = new ReplyReader();
    let password: string | undefined;
    socket.setNoDelay(true);
    socket.on("error", () => undefined);
    socket.on("close", () => this.ended());
    socket.on("data", (chunk) => {
      if (server.proc.frozen) return;
      const commands: (readonly string[])[] = [];
      // The reply parser can also read commands, because a RESP command is an array of strings.
      for (const { bytes } of reader.read(chunk)) {
        const words = wordsOf(bytes);
        const [name = "", second = ""] = words.map((word) => word.toUpperCase());
        const login = name === "AUTH";
        if (login) password = words.at(-1);
        if (login || (name === "CLIENT" && second === "SETNAME")) {
          this.onMessage({ hello: { password, name: login ? "" : (words[2] ?? "") } } satisfies Commands);
          socket.write(encode(login && !server.accepts(password) ? new ReplyError("WRONGPASS invalid password") : "OK"));
        } else {
          this.#asked.push(words);
          commands.push(words);
        }
      }
      if (commands.length > 0) this.onMessage({ commands } satisfies Commands);
    });
  }

  override send(message: unknown): void {
    const { replies = [], push } = message as Answers;
    const parts = replies.map((reply) => {
      const command = this.#asked.shift() ?? [];
      const subscribed = command[0]?.toUpperCase() === "PSUBSCRIBE" && !(reply instanceof Error);
      return encode(subscribed ? ["psubscribe", reply, 1] : this.#complete(command, reply));
    });
    if (push !== undefined) parts.push(encode(["pmessage", "*", push.channel, push.text]));
    if (!this.closed) this.#socket.write(parts.join(""));
  }

  override close(): void {
    if (this.closed) return;
    this.closed = true;
    this.#socket.destroySoon();
  }
}

function wordsOf(bytes: Buffer): string[] {
  const words: string[] = [];
  for (let at = bytes.indexOf("\r\n") + 2; at < bytes.length; ) {
    const begin = bytes.indexOf("\r\n", at) + 2;
    const end = begin + Number(bytes.toString("latin1", at + 1, begin));
    words.push(bytes.toString("utf8", begin, end));
    at = end + 2;
  }
  return words;
}

/** A reply that is encoded once and sent often. */
export class Encoded {
  readonly text: string;

  constructor(reply: unknown) {
    this.text = encode(reply);
  }
}

function encode(reply: unknown): string {
  if (reply instanceof Encoded) return reply.text;
  if (reply === null) return "$-1\r\n";
  if (reply instanceof Error) return `-${reply.message}\r\n`;
  if (typeof reply === "number") return `:${reply}\r\n`;
  if (Array.isArray(reply)) return `*${reply.length}\r\n${reply.map(encode).join("")}`;
  const text = String(reply);
  return `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
}

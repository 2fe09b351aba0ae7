/**
 * Fake Redis servers and sentinels that misbehave on purpose. They run in their own process, so that their load does
 * not count as load of redis-ha. Arguments: the kind (see KINDS), a seed, and the addresses as HOST:PORT.
 */
import { createServer, type Socket } from "node:net";
import { Random } from "../simulation/world/random.ts";
import { publications, wrongContent, wrongForm } from "./replies.ts";

const [kind = "", seed = "1", ...addresses] = process.argv.slice(2);
const random = new Random(Number(seed));
let sent = 0;

/**
 * Returns the names of the commands in a chunk of socket data. It may miss a command that spans two chunks. That
 * command gets no reply, which is acceptable for a hostile server.
 */
const commandsIn = (data: Buffer): string[] =>
  [...data.toString("latin1").matchAll(/\*\d+\r\n\$\d+\r\n([^\r]*)/g)].map(([, name = ""]) => name.toLowerCase());

const FLOOD = "*4\r\n$8\r\npmessage\r\n$1\r\n*\r\n$5\r\n+sdow\r\n$1\r\na\r\n".repeat(1000);
const CONFIRMED = "*3\r\n$10\r\npsubscribe\r\n$1\r\n*\r\n:1\r\n";

/** Sends `text` again and again, as fast as the other side reads. */
function forever(socket: Socket, text: string): void {
  while (!socket.destroyed && socket.write(text));
  if (!socket.destroyed) socket.once("drain", () => forever(socket, text));
}

/** Returns +OK for the commands with which a client begins a connection, and undefined for all other commands. */
const answerHandshake = (name: string): string | undefined => (["auth", "client", "ping"].includes(name) ? "+OK\r\n" : undefined);

/** The kinds of hostile server. Each function returns the reply to one command. */
const KINDS: Readonly<Record<string, (socket: Socket, name: string) => string>> = {
  random: (_, name) => {
    sent += 1;
    const friendly = answerHandshake(name);
    if (friendly !== undefined && random.chance(0.97)) return friendly;
    if (name === "psubscribe") return publications(random);
    return random.chance(0.05) ? wrongForm(random) : wrongContent(random);
  },
  /** a sentinel that publishes without end */
  publisher: (socket, name) => {
    if (name === "psubscribe") setImmediate(() => forever(socket, FLOOD));
    return name === "psubscribe" ? CONFIRMED : (answerHandshake(name) ?? "-ERR No such master with that name\r\n");
  },
  /** answers each command with a string of almost the largest permitted size */
  large: (_, name) => answerHandshake(name) ?? `$1000000\r\n${"slave1:,\r\n".repeat(100_000)}\r\n`,
  /** closes each connection after the client's first PING */
  closer: (socket, name) => {
    if (name === "ping") setImmediate(() => socket.end());
    return "+PONG\r\n";
  },
  /** alternates between the roles master and replica in its replies to INFO */
  changing: (_, name) => {
    sent += 1;
    const text = `role:${sent % 2 === 0 ? "master" : "slave"}\r\nmaster_replid:${random.hex(40)}\r\ndb0:keys=${sent}\r\n`;
    return answerHandshake(name) ?? (name === "info" ? `$${text.length}\r\n${text}\r\n` : "*0\r\n");
  },
};

const answer = KINDS[kind];
if (answer === undefined) throw new Error(`no such kind: ${kind}`);
const listening = addresses.map((address) => {
  const [host, port] = address.split(":");
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.on("data", (data) => {
      for (const name of commandsIn(data)) if (socket.writable) socket.write(answer(socket, name), "latin1");
    });
  });
  return new Promise<void>((resolve) => server.listen(Number(port), host, resolve));
});
await Promise.all(listening);
process.on("message", () => process.send?.(sent));
process.on("disconnect", () => process.exit());
process.send?.("ready");

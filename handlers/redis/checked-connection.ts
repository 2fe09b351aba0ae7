/**
 * Checks the data from a server before ioredis reads it. ioredis receives only complete, valid replies that it expects.
 * Any other data closes the connection, because it could make ioredis throw an uncaught error (reply-reader.ts).
 */

import type { Socket } from "node:net";
import { AbstractConnector, type Redis } from "ioredis";
import { TokenBucket } from "../../model/limits/token-bucket.ts";
import { InvalidReply } from "../limits/invalid-reply.ts";
import { REPLY_BYTES, type ReplyMemory } from "../limits/reply-memory.ts";
import { connectCharged, type Peer, type TlsConnector } from "./charged-socket.ts";
import { type Reply, ReplyReader } from "./reply-reader.ts";
import { stringLists } from "./string-lists.ts";

export interface Target extends Peer {
  readonly memory?: ReplyMemory | undefined;
  /** absent: no TLS */
  readonly tls?: TlsConnector;
  /** the socket is destroyed if the server does not close its side within this time */
  readonly disconnectMs: number;
}

/**
 * redis-ha subscribes only with `PSUBSCRIBE *`. SUBSCRIBED is the only valid answer to that command. Each published
 * message begins with MESSAGE.
 */
const SUBSCRIBED = Buffer.from("*3\r\n$10\r\npsubscribe\r\n$1\r\n*\r\n:1\r\n");
const MESSAGE = Buffer.from("*4\r\n$8\r\npmessage\r\n$1\r\n*\r\n");
const ERROR = "-".charCodeAt(0);

/**
 * A token bucket for each connection, in µs of CPU time: `atOnce` is its size and `perSecond` its refill rate.
 * Reading has a cost per `reply`, per array `element` and per `byte` (measured with ioredis 6.0.0). Reading pauses
 * while the bucket is empty, so that one connection cannot delay other groups.
 */
const COST = { reply: 5, element: 1, byte: 0.02, atOnce: 100_000, perSecond: 20_000 } as const;

interface Checked {
  readonly target: Target;
  /** returns the client of this connector; called when data arrives */
  readonly client: () => Redis;
}

/** The options of ioredis for a checked connection. ioredis passes all its options to the connector. */
export const checkedConnector = (checked: Checked) => ({ Connector: CheckedConnector, checked });

class CheckedConnector extends AbstractConnector {
  readonly #checked: Checked;

  constructor(options: unknown) {
    const { checked } = options as { checked: Checked };
    super(checked.target.disconnectMs);
    this.#checked = checked;
  }

  /** Resolves before the socket is connected. ioredis learns of success or failure from the socket's events. */
  connect(): Promise<Socket> {
    const socket = open(this.#checked.target, this.#checked.client);
    this.stream = socket;
    // Store the error in `firstError`, where ioredis looks for it. The socket can fail before ioredis adds its own
    // listener, for example if there is no route or no free file descriptor.
    socket.once("error", (error) => {
      this.firstError = error;
    });
    return Promise.resolve(socket);
  }
}

function open(target: Target, client: () => Redis): Socket {
  const reader = new ReplyReader();
  const bucket = new TokenBucket({ atOnce: COST.atOnce, everyMs: 1000 / COST.perSecond });
  const countWaiting = target.memory?.countWaiting();
  /** the estimated size of the current batch: all replies since the client's command queue was last empty */
  let batchBytes = 0;
  const count = (bytes: number): void => {
    batchBytes += bytes;
    target.memory?.need(batchBytes);
  };
  const read = (bytes: Buffer): number => {
    let waitMs = 0;
    try {
      count(bytes.length);
      for (const reply of reader.read(bytes)) {
        // Drop replies that arrive after ioredis has ended the connection, for example after a wrong password. ioredis
        // has already discarded their commands.
        if (socket.destroyed || socket.writableEnded) break;
        const problem = problemOf(reply, client());
        if (problem !== undefined) throw new InvalidReply(problem);
        count(REPLY_BYTES.array * reply.arrays + REPLY_BYTES.element * reply.elements + REPLY_BYTES.error * reply.errors);
        // ioredis reads replies from "data" events. `read` intercepts the bytes of the socket, so emit the event here.
        socket.emit("data", forClient(reply, client()));
        if (client().commandQueue.length === 0) batchBytes = 0;
        waitMs = bucket.take(performance.now(), COST.reply + COST.element * reply.elements + COST.byte * reply.bytes.length);
      }
      // Until all pending commands are answered, count the memory of the decoded replies (about 2 * `batchBytes`) and
      // of a partial reply. The cap avoids double counting: `count` already reserves memory for large batches.
      if (!socket.destroyed) countWaiting?.(Math.min(2 * batchBytes + reader.heldBytes, 3 * REPLY_BYTES.usual));
    } catch (error) {
      // An error other than InvalidReply is a bug of redis-ha that this server can trigger. Treat it as an invalid
      // reply, so that only this connection is closed.
      socket.destroy(
        error instanceof InvalidReply ? error : new InvalidReply(`a reply that redis-ha cannot read: ${String(error)}`),
      );
    }
    return waitMs;
  };
  const socket: Socket = target.tls === undefined ? connectCharged(target, read) : target.tls.connect(target, read);
  socket.once("close", () => {
    reader.clear();
    countWaiting?.(0);
  });
  return socket;
}

const EMPTY_LIST = Buffer.from("*0\r\n");

/**
 * Returns the bytes to pass to ioredis. If the reply is a list of strings, this function decodes it (faster than
 * ioredis) and resolves the command. It then returns an empty list, so that ioredis removes the command from its queue.
 */
function forClient({ bytes }: Reply, client: Redis): Buffer {
  const command = client.mode === "subscriber" ? undefined : client.commandQueue.peekFront()?.command;
  const value = command && stringLists(bytes);
  if (value === undefined) return bytes;
  command?.resolve(value);
  return EMPTY_LIST;
}

/**
 * Returns the reason why a well-formed reply is unexpected, or undefined if it is expected. Some unexpected replies
 * would make ioredis 6.0.0 throw an error that no caller can catch (DataHandler.js).
 */
function problemOf({ bytes, onlyStrings }: Reply, client: Redis): string | undefined {
  if (client.mode === "subscriber")
    return onlyStrings && bytes.subarray(0, MESSAGE.length).equals(MESSAGE)
      ? undefined
      : "a reply that is not a message of a subscription";
  const asked = client.commandQueue.peekFront()?.command.name;
  if (asked === undefined) return "a reply that belongs to no command";
  if (asked === "psubscribe" && bytes[0] !== ERROR && !bytes.equals(SUBSCRIBED)) return "an invalid reply to PSUBSCRIBE";
  return undefined;
}

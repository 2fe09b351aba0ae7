/**
 * Decides which bytes of a connection reach Node's HTTP parser (docs/design/security.md). This limits memory: the parser allocates
 * objects for every request and chunk in its input, even after the connection was destroyed.
 */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { Server as TlsServer } from "node:tls";

/**
 * A token bucket limits the pieces (socket reads) of a request, because each piece needs about 200 bytes of memory. The
 * bucket holds 64 tokens. A piece costs one token, and every 1024 received bytes add one token. Requests of the API
 * server never empty the bucket, because Go splits a body into TLS records of more than 1,100 bytes.
 */
const PIECES = { free: 64, bytes: 1024 } as const;
const END_OF_HEAD = "\n\r\n";
/**
 * The maximum number of unsent responses when the next request begins. A client with more is not reading its responses,
 * so the gate disconnects it. The limit is not 0, because Node can be late in reporting a response as sent.
 */
const MAX_UNSENT = 1;

/**
 * Lets each connection send one request at a time, with a body of an announced length. Closes a connection that sends
 * anything else. Call this function before the server listens.
 * @param bodies whether a request may have a body
 */
export function gateRequests(server: Server, { bodies }: { readonly bodies: boolean }): void {
  const gates = new WeakMap<Socket, Gate>();
  server.on(server instanceof TlsServer ? "secureConnection" : "connection", (socket: Socket) => {
    gates.set(socket, new Gate(socket, bodies, server.maxRequestsPerSocket || Number.MAX_SAFE_INTEGER));
  });
  server.prependListener("request", (request, response) => gates.get(request.socket)?.begin(request, response));
}

class Gate {
  readonly #socket: Socket;
  readonly #bodies: boolean;
  readonly #parse: (bytes: Buffer) => void;
  #requestsLeft: number;
  #piecesLeft: number = PIECES.free;
  #bodyLeft = 0;
  #unsent = 0;
  /**
   * the last two characters of an incomplete head (request line and headers), because END_OF_HEAD can span two pieces
   */
  #tail = "";
  /** the answer to the last request, until it is sent */
  #response: ServerResponse | undefined;

  constructor(socket: Socket, bodies: boolean, mostRequests: number) {
    this.#socket = socket;
    this.#bodies = bodies;
    this.#requestsLeft = mostRequests;
    // Put this class between the socket and the parser, by replacing Node's `data` listener. The parser normally reads
    // the socket directly, but Node turns that off when a `data` listener is added.
    const [parse] = socket.listeners("data");
    this.#parse = (bytes) => parse?.(bytes);
    socket.removeAllListeners("data").on("data", (bytes: Buffer) => this.#read(bytes));
    // Count the pieces in `push`, because a paused socket buffers them without a `data` event.
    const push = socket.push.bind(socket);
    socket.push = (piece: Buffer | null) => {
      this.#piecesLeft = Math.min(PIECES.free, this.#piecesLeft - 1 + (piece?.length ?? 0) / PIECES.bytes);
      if (this.#piecesLeft >= 0) return push(piece);
      socket.destroy();
      return false;
    };
  }

  /**
   * Call this when the parser has read the head of a request. The gate takes the length of the body from the parsed
   * headers, so that the gate and the parser agree on where the request ends.
   */
  begin({ headers }: IncomingMessage, response: ServerResponse): void {
    this.#requestsLeft -= 1;
    this.#piecesLeft = PIECES.free;
    this.#bodyLeft = Number(headers["content-length"] ?? 0);
    this.#response = response;
    this.#unsent += 1;
    response.once("close", () => {
      this.#unsent -= 1;
      // An idle connection must not keep its last request in memory.
      if (this.#response === response) this.#response = undefined;
    });
    if (headers["transfer-encoding"] !== undefined) this.#refuse("411 Length Required");
    else if (this.#bodyLeft > 0 && !this.#bodies) this.#refuse("413 Content Too Large");
  }

  #read(bytes: Buffer): void {
    const socket = this.#socket;
    let rest = bytes;
    while (rest.length > 0 && socket.writable) {
      if (socket.isPaused()) {
        socket.unshift(rest);
        return;
      }
      if (this.#bodyLeft > 0) rest = rest.subarray(this.#passBody(rest));
      else if (this.#requestsLeft <= 0 || this.#unsent > MAX_UNSENT) socket.destroy();
      else if (this.#response?.writableEnded === false) {
        // The client sent another request before it got its answer (pipelining). Drop that request, and close the
        // connection after the pending answer.
        this.#requestsLeft = 0;
        this.#response.shouldKeepAlive = false;
        return;
      } else rest = rest.subarray(this.#passHead(rest));
    }
  }

  /** Passes the bytes that belong to the body to the parser, and returns their number. */
  #passBody(bytes: Buffer): number {
    const count = Math.min(bytes.length, this.#bodyLeft);
    this.#bodyLeft -= count;
    this.#parse(bytes.subarray(0, count));
    return count;
  }

  /** Passes the bytes that belong to the head to the parser, and returns their number. */
  #passHead(bytes: Buffer): number {
    const text = this.#tail + bytes.toString("latin1");
    const end = text.indexOf(END_OF_HEAD);
    const count = end < 0 ? bytes.length : end + END_OF_HEAD.length - this.#tail.length;
    this.#tail = end < 0 ? text.slice(1 - END_OF_HEAD.length) : "";
    const before = this.#requestsLeft;
    this.#parse(bytes.subarray(0, count));
    // The head is complete, but begin() was not called: Node has refused the request. The length of its body is
    // unknown, so close the connection.
    if (end >= 0 && this.#requestsLeft === before) this.#socket.destroySoon();
    return count;
  }

  #refuse(status: string): void {
    this.#socket.write(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`);
    this.#socket.destroySoon();
  }
}

/** A connection to a tenant's server. The CPU time for each byte that it receives counts against a budget. */
import { connect, type Socket } from "node:net";
import { Duplex } from "node:stream";
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from "node:tls";
import { CpuBudget } from "./cpu-budget.ts";
import { HandshakeCheck } from "./handshake-check.ts";

export interface Peer {
  readonly host: string;
  readonly port: number;
  /** the budget of the server's namespace; default: one for this connection alone */
  readonly cpu?: CpuBudget | undefined;
}

/** Receives bytes, which are valid only during the call. Returns how many ms to wait before the next read. */
export type Receiver = (bytes: Buffer) => number;

/**
 * The read buffer that all connections share. Sharing is safe, because Node passes the bytes to the callback before it
 * reads another connection. libuv fills the buffer up to 32 times in a row from one connection, so a larger buffer
 * would delay the other connections.
 */
const received = Buffer.allocUnsafeSlow(16 * 1024);
/** The shortest wait for CPU budget. Many connections may wait for one budget, and each check costs CPU time too. */
const SHORTEST_WAIT_MS = 50;

/** Connects without TLS. The socket emits no `data`. */
export function connectCharged({ host, port, cpu = new CpuBudget() }: Peer, receive: Receiver): Socket {
  let held: Buffer | undefined;
  let timer: NodeJS.Timeout | undefined;
  /** Returns whether reading from the connection may continue. */
  const take = (more: Buffer): boolean => {
    const bytes = held === undefined ? more : Buffer.concat([held, more]);
    // Check the budget before processing the bytes. Otherwise each of many connections could exceed the budget once.
    const overMs = cpu.waitMs();
    held = overMs > 0 ? Buffer.from(bytes) : undefined;
    const waitMs = overMs > 0 ? Math.max(overMs, SHORTEST_WAIT_MS) : cpu.charge(() => receive(bytes));
    if (waitMs === 0) return true;
    clearTimeout(timer);
    timer = setTimeout(() => (held === undefined || take(Buffer.alloc(0))) && socket.resume(), waitMs);
    return false;
  };
  const socket = connect({ host, port, onread: { buffer: received, callback: (count) => take(received.subarray(0, count)) } });
  cpu.connections += 1;
  return socket.once("close", () => {
    cpu.connections -= 1;
    clearTimeout(timer);
  });
}

/**
 * Connects with TLS. OpenSSL gets the server's bytes through a stream. So its CPU time can be measured, and costly
 * certificates can be refused before it reads them. The socket then fails with the code ERR_TLS_CERT_REFUSED.
 */
export function connectChargedTls(peer: Peer, tls: ConnectionOptions, receive: Receiver): TLSSocket {
  let waitMs = 0;
  const check = new HandshakeCheck();
  const refuse = (why: string): void => {
    socket.destroy(Object.assign(new Error(`the TLS handshake is refused: ${why}`), { code: "ERR_TLS_CERT_REFUSED" }));
  };
  const toOpenSsl = (bytes: Buffer): void => {
    // After `end`, an answer of OpenSSL would fail an assertion in Node (js_stream_socket.js) and end the process.
    if (socket.destroyed || socket.writableEnded) return;
    // Emit the bytes directly. `push` could defer the decryption until after the CPU time has been measured.
    encrypted.emit("data", bytes);
  };
  const tcp = connectCharged(peer, (bytes) => {
    waitMs = 0;
    try {
      check.receive(bytes, toOpenSsl);
    } catch (error) {
      refuse(error instanceof Error ? error.message : String(error));
    }
    return waitMs;
  });
  const encrypted = new Duplex({
    read: () => undefined,
    write: (bytes: Buffer, _, done) => tcp.write(bytes, () => done()),
    final: (done) => tcp.end(() => done()),
  });
  const socket: TLSSocket = connectTls({ ...tls, host: peer.host, socket: encrypted });
  socket.on("keylog", (line) => check.keys.readKeyLog(line));
  // Node would also collect the issuers of the server's certificate. That never ends if two CAs have issued each other.
  const peerCertificate = socket.getPeerCertificate.bind(socket);
  Object.assign(socket, { getPeerCertificate: () => peerCertificate(false) });
  // OpenSSL declines a HelloRequest, but Node then checks the certificate again. One record can hold 4,000 of them.
  socket.once("secure", () => socket.once("secure", () => refuse("the server has asked for another handshake")));
  // Node ignores `onread` for TLS over a stream, so intercept the decrypted bytes in `push`.
  const push = socket.push.bind(socket);
  socket.push = (bytes: Buffer | null) => {
    if (bytes === null) return push(null);
    waitMs = Math.max(waitMs, receive(bytes));
    return true;
  };
  // Node leaves the socket open after an error of TLS, and ioredis listens for only one error.
  socket.on("error", () => socket.destroy());
  // Without `connecting`, ioredis would write the password before the server's certificate is checked.
  Object.assign(socket, { connecting: true, setKeepAlive: tcp.setKeepAlive.bind(tcp) });
  tcp.setNoDelay();
  tcp.once("connect", () => Object.assign(socket, { connecting: false }).emit("connect"));
  tcp.once("end", () => encrypted.push(null));
  tcp.on("error", (error) => socket.destroy(error));
  tcp.once("close", () => socket.destroy());
  return socket.once("close", () => tcp.destroy());
}

/** A connection to a tenant's server. The CPU time for each byte that it receives counts against a budget. */
import { connect, type Socket } from "node:net";
import { CpuBudget } from "../limits/cpu-budget.ts";

export interface Peer {
  readonly host: string;
  readonly port: number;
  /** the budget of the server's namespace; default: one for this connection alone */
  readonly cpu?: CpuBudget | undefined;
}

/**
 * Receives bytes, which are valid only during the call. Returns the delay in ms before the next read. If it returns
 * Infinity, reading stops until the socket is resumed.
 */
export type Receiver = (bytes: Buffer) => number;

/** Opens connections with TLS (handlers/redis/tls/). A socket emits `connect` after the server's certificate is verified. */
export interface TlsConnector {
  /** Calls `start` when the next connection may be opened, usually at once. */
  inTurn(start: () => void): void;
  connect(peer: Peer, receive: Receiver): Socket;
}

/** After this time without traffic, TCP checks whether the server still exists. */
export const KEEP_ALIVE_MS = 5000;

/**
 * All connections share this read buffer. Sharing is safe, because Node calls the callback before it reads another
 * connection. The buffer is small so that one connection cannot delay the others: libuv reads up to 32 full buffers
 * from a connection before it moves on.
 */
const received = Buffer.allocUnsafeSlow(16 * 1024);
/** The shortest pause before a connection checks an exhausted budget again. The checks themselves cost CPU time. */
export const MIN_WAIT_MS = 50;

/** Connects without TLS. Passes the received bytes to `receive`, so the socket emits no `data` events. */
export function connectCharged({ host, port, cpu = new CpuBudget() }: Peer, receive: Receiver): Socket {
  let held: Buffer | undefined;
  let timer: NodeJS.Timeout | undefined;
  /** Returns whether reading from the connection may continue. */
  const take = (more: Buffer): boolean => {
    const bytes = held === undefined ? more : Buffer.concat([held, more]);
    // Check the budget before processing the bytes. Otherwise each of many connections could exceed the budget once.
    const overMs = cpu.waitMs();
    held = overMs > 0 ? Buffer.from(bytes) : undefined;
    const waitMs = overMs > 0 ? Math.max(overMs, MIN_WAIT_MS) : cpu.charge(() => receive(bytes));
    if (waitMs === 0) return true;
    clearTimeout(timer);
    if (waitMs === Number.POSITIVE_INFINITY) return false;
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

/**
 * Limits the open connections of the webhook. Each needs about 50 KiB for TLS, and any pod may connect. At the limit,
 * the webhook closes the oldest connection of the address with the most connections. So a pod that opens many
 * connections loses its own, and the API servers keep theirs.
 */
import type { Server, Socket } from "node:net";

/** The default limit of connections. An API server needs fewer: it sends at most a few hundred admissions at a time. */
const MOST = 1000;

/** @param most the largest number of connections */
export function limitConnections(server: Server, most = MOST): void {
  const count = connectionLimit(most);
  server.on("connection", (socket: Socket) => socket.once("close", count(socket)));
}

interface Caller {
  weight: number;
  /** for each connection, oldest first: the function that closes it */
  readonly open: Set<() => void>;
}

/**
 * Returns a function that counts a connection with a weight (default 1). Each call returns a callback that stops
 * counting the connection. While the total weight is above `most`, the oldest connection of the address with the
 * highest weight is closed.
 */
export function connectionLimit(most: number): (socket: Socket, weight?: number) => () => void {
  const callers = new Map<string, Caller>();
  let sum = 0;
  return (socket, weight = 1) => {
    const address = socket.remoteAddress ?? "";
    const caller = callers.get(address) ?? { weight: 0, open: new Set() };
    const release = (): void => {
      if (!caller.open.delete(close)) return;
      sum -= weight;
      caller.weight -= weight;
      if (caller.open.size === 0) callers.delete(address);
    };
    const close = (): void => {
      release();
      socket.destroy();
    };
    callers.set(address, caller);
    caller.open.add(close);
    caller.weight += weight;
    sum += weight;
    while (sum > most) {
      const [closeOldest] = [...callers.values()].reduce((one, other) => (other.weight > one.weight ? other : one)).open;
      closeOldest?.();
    }
    return release;
  };
}

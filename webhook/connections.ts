/**
 * Limits the open connections of the webhook. Each needs about 50 KiB for TLS, and any pod may connect. If there are
 * too many, the address with the most connections loses its oldest one, so that the API servers keep theirs.
 */
import type { Server, Socket } from "node:net";

/** More than an API server opens: it sends at most some hundred admissions at a time. */
const MOST = 1000;

/** @param most the largest number of connections */
export function limitConnections(server: Server, most = MOST): void {
  const count = connectionLimit(most);
  server.on("connection", (socket: Socket) => socket.once("close", count(socket)));
}

/** Returns a function that counts a connection until its result is called, and closes one if there are too many. */
export function connectionLimit(most: number): (socket: Socket) => () => void {
  const open = new Map<string, Set<Socket>>();
  let count = 0;
  return (socket) => {
    const address = socket.remoteAddress ?? "";
    const own = open.get(address) ?? new Set();
    open.set(address, own.add(socket));
    count += 1;
    if (count > most) oldestOfBusiest(open)?.destroy();
    return () => {
      count -= 1;
      own.delete(socket);
      if (own.size === 0 && open.get(address) === own) open.delete(address);
    };
  };
}

function oldestOfBusiest(open: ReadonlyMap<string, ReadonlySet<Socket>>): Socket | undefined {
  let largest: ReadonlySet<Socket> | undefined;
  for (const own of open.values()) if (own.size > (largest?.size ?? 0)) largest = own;
  return largest === undefined ? undefined : [...largest].find(({ destroyed }) => !destroyed);
}

/**
 * Limits the open connections of the webhook. Each needs about 50 KiB for TLS, and any pod may connect. At the limit,
 * the webhook closes the oldest connection of the address with the most connections. So a pod that opens many
 * connections loses its own, and the API servers keep theirs.
 */
import type { Server, Socket } from "node:net";

/** The default limit of connections. An API server needs fewer: it sends at most a few hundred admissions at a time. */
const MAX_CONNECTIONS = 1000;

/** @param most the maximum number of open connections */
export function limitConnections(server: Server, most = MAX_CONNECTIONS): void {
  const count = connectionLimit(most);
  server.on("connection", (socket: Socket) => socket.once("close", count(socket)));
}

/** The AdmissionReview that is in progress on a connection. */
export interface OpenReview {
  readonly namespace: string;
  /** runs just before the limit closes the connection */
  readonly refuse: () => void;
}

interface Counted {
  readonly namespace: string;
  readonly weight: number;
  readonly close: () => void;
}

/** The connections of one address, or of one namespace at that address. */
interface Share {
  weight: number;
  /** oldest first */
  readonly open: Set<Counted>;
}

/**
 * Limits the total weight of connections (1 each, or a number of bytes) to `most`. Above the limit, picks the heaviest
 * client address, then the heaviest namespace among its reviews, and closes the oldest of those connections.
 * @returns a function that registers a connection and returns a callback to unregister it
 */
export function connectionLimit(most: number): (socket: Socket, weight?: number, review?: OpenReview) => () => void {
  const callers = new Map<string, Share>();
  let sum = 0;
  return (socket, weight = 1, review = undefined) => {
    const address = socket.remoteAddress ?? "";
    const caller = callers.get(address) ?? { weight: 0, open: new Set() };
    const release = (): void => {
      if (!caller.open.delete(counted)) return;
      sum -= weight;
      caller.weight -= weight;
      if (caller.open.size === 0) callers.delete(address);
    };
    const close = (): void => {
      release();
      review?.refuse();
      socket.destroy();
    };
    const counted: Counted = { namespace: review?.namespace ?? "", weight, close };
    callers.set(address, caller);
    caller.open.add(counted);
    caller.weight += weight;
    sum += weight;
    while (sum > most) {
      const [oldest] = heaviest(byNamespace(heaviest([...callers.values()]).open)).open;
      oldest?.close();
    }
    return release;
  };
}

const heaviest = (shares: readonly Share[]): Share => shares.reduce((one, other) => (other.weight > one.weight ? other : one));

const byNamespace = (all: ReadonlySet<Counted>): Share[] =>
  [...Map.groupBy(all, ({ namespace }) => namespace).values()].map((open) => ({
    weight: open.reduce((sum, { weight }) => sum + weight, 0),
    open: new Set(open),
  }));

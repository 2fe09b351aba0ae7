/**
 * Closes the port of the webhook without failing an admission. An API server can learn late that a webhook pod is
 * terminating, and keeps connecting to that pod until then.
 */
import type { Server } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import type { TLSSocket } from "node:tls";

/**
 * New connections extend the wait of `untilQuiet` by at most MAX_WAITS × `quietMs`. Without this limit, any pod could
 * delay the shutdown by connecting again and again.
 */
const MAX_WAITS = 4;

export interface Closing {
  /** Resolves when no new connection has arrived for `quietMs`, or at the latest after 5 × `quietMs`. */
  readonly untilQuiet: (quietMs: number) => Promise<void>;
  /**
   * Closes the connections that never had a request. API servers keep some of these connections open. Node's
   * closeIdleConnections() skips them, so they would delay the shutdown.
   */
  readonly closeUnused: () => void;
}

/** Tracks the connections of the server. Call this function before the server listens. */
export function prepareClosing(server: Server): Closing {
  const unused = new Set<TLSSocket>();
  let connectedAt = performance.now();
  server.on("connection", () => {
    connectedAt = performance.now();
  });
  server.on("secureConnection", (socket: TLSSocket) => {
    unused.add(socket);
    socket.once("close", () => unused.delete(socket));
  });
  server.on("request", ({ socket }) => unused.delete(socket as TLSSocket));
  return {
    untilQuiet: async (quietMs) => {
      const startedAt = performance.now();
      const quietAt = (): number => quietMs + Math.min(startedAt + MAX_WAITS * quietMs, Math.max(startedAt, connectedAt));
      for (let remainingMs = quietMs; remainingMs > 0; remainingMs = quietAt() - performance.now()) await sleep(remainingMs);
    },
    closeUnused: () => {
      for (const socket of unused) socket.destroy();
    },
  };
}

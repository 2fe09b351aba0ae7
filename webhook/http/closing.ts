/**
 * Closes the port of the webhook without failing an admission. An API server can learn late that a webhook pod is
 * terminating, and keeps connecting to that pod until then.
 */
import type { Server } from "node:https";
import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

/**
 * New connections extend the wait of `untilQuiet` by at most MAX_WAITS × `quietMs`. Without this limit, any pod could
 * delay the shutdown by connecting again and again.
 */
const MAX_WAITS = 4;
/**
 * A busy API server can send a request on an idle connection before it has noticed that the connection is closed. It
 * repeats no admission after a network error, but it does after this answer.
 */
const TRY_AGAIN = "HTTP/1.1 429 Too Many Requests\r\nretry-after: 0\r\nconnection: close\r\ncontent-length: 0\r\n\r\n";
/** How long `endIdle` waits for the callers, in ms. The API server waits no longer for an answer (timeoutSeconds). */
const LINGER_MS = 5000;

export interface Closing {
  /** Resolves when no new connection has arrived for `quietMs`, or at the latest after 5 × `quietMs`. */
  readonly untilQuiet: (quietMs: number) => Promise<void>;
  /**
   * Ends each idle connection with TRY_AGAIN. Resolves when the callers have closed them, or after LINGER_MS. Until
   * then the connections still read, because a reset would fail a request that is on its way.
   */
  readonly endIdle: () => Promise<void>;
  /**
   * Closes the connections that never had a request. API servers keep some of these connections open. Node's
   * closeIdleConnections() skips them, so they would delay the shutdown.
   */
  readonly closeUnused: () => void;
}

/** Tracks the connections of the server. Call this function before the server listens. */
export function prepareClosing(server: Server): Closing {
  const open = new Map<Socket, "unused" | "busy" | "idle">();
  let connectedAt = performance.now();
  server.on("connection", () => {
    connectedAt = performance.now();
  });
  server.on("secureConnection", (socket) => {
    open.set(socket, "unused");
    socket.once("close", () => open.delete(socket));
  });
  server.on("request", ({ socket }, response) => {
    const mark = (state: "busy" | "idle"): unknown => open.has(socket) && open.set(socket, state);
    mark("busy");
    response.once("finish", () => mark("idle"));
  });
  return {
    untilQuiet: async (quietMs) => {
      const startedAt = performance.now();
      const quietAt = (): number => quietMs + Math.min(startedAt + MAX_WAITS * quietMs, Math.max(startedAt, connectedAt));
      for (let remainingMs = quietMs; remainingMs > 0; remainingMs = quietAt() - performance.now()) await sleep(remainingMs);
    },
    endIdle: async () => {
      const idle = [...open].filter(([socket, state]) => state !== "busy" && socket.writable);
      const closed = idle.map(([socket]) => new Promise((resolve) => socket.end(TRY_AGAIN).once("close", resolve)));
      await Promise.race([Promise.all(closed), sleep(LINGER_MS, undefined, { ref: false })]);
    },
    closeUnused: () => {
      for (const [socket, state] of open) if (state === "unused") socket.destroy();
    },
  };
}

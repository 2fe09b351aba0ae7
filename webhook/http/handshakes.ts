/**
 * Starts TLS handshakes round-robin by client address. So a pod that opens many connections does not delay the API
 * server (docs/design/security.md).
 */
import type { Socket } from "node:net";
import type { Server } from "node:tls";
import { FairQueue } from "../../model/limits/fair-queue.ts";

/**
 * The number of connections that the server accepts per started handshake, while connections keep arriving. Accepting
 * has priority because it is much cheaper. Node accepts only one connection in each iteration of its event loop.
 */
const ACCEPTS_FIRST = 16;

/** Makes the server alternate between addresses. Call this function before adding other listeners for `connection`. */
export function handshakesInTurns(server: Server): void {
  const [startTls] = server.listeners("connection");
  const waiting = new FairQueue<Socket>();
  let next: NodeJS.Immediate | undefined;
  let [accepted, seen] = [0, 0];
  // With pauseOnConnect, the bytes of a waiting connection stay in the kernel. The TLS socket would inherit the option
  // and never read, so the option is off while a handshake starts.
  const pause = (pauseOnConnect: boolean): Server => Object.assign(server, { pauseOnConnect });

  const startNext = (): void => {
    const [, socket] = waiting.shift() ?? [];
    if (socket === undefined || socket.destroyed) return;
    pause(false);
    startTls?.call(server, socket);
    pause(true);
  };
  const turn = (): void => {
    if (accepted === seen || accepted % ACCEPTS_FIRST === 0) startNext();
    seen = accepted;
    next = waiting.size === 0 ? undefined : setImmediate(turn);
  };

  pause(true);
  server.removeAllListeners("connection").on("connection", (socket: Socket) => {
    const address = socket.remoteAddress ?? "";
    waiting.add(address, socket);
    socket.on("error", () => socket.destroy());
    socket.once("close", () => waiting.delete(address, socket));
    accepted += 1;
    if (next === undefined) next = setImmediate(turn);
  });
}

/** Starts the TLS handshakes of different addresses in turn, so that an API server does not wait behind a pod (ADR 0092). */
import type { Socket } from "node:net";
import type { Server } from "node:tls";

/**
 * Node accepts one connection in each turn of its event loop, in the order of arrival. To accept is cheap, so this many
 * connections may be accepted between two handshakes.
 */
const ACCEPTS_FIRST = 16;

/** Call it before other listeners for `connection` are added. */
export function handshakesInTurns(server: Server): void {
  const [startTls] = server.listeners("connection");
  const waiting = new Map<string, Set<Socket>>();
  let next: NodeJS.Immediate | undefined;
  let [accepted, seen] = [0, 0];
  // The bytes of a waiting connection stay in the kernel. TLS reads this option too, and must not begin paused.
  const pause = (pauseOnConnect: boolean): Server => Object.assign(server, { pauseOnConnect });

  const startNext = (): void => {
    const [[address, own] = ["", new Set<Socket>()]] = waiting;
    const [socket] = own;
    waiting.delete(address);
    if (socket === undefined) return;
    own.delete(socket);
    if (own.size > 0) waiting.set(address, own);
    if (socket.destroyed) return;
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
    const own = waiting.get(address) ?? new Set();
    waiting.set(address, own.add(socket));
    socket.on("error", () => socket.destroy());
    socket.once("close", () => {
      if (own.delete(socket) && own.size === 0) waiting.delete(address);
    });
    accepted += 1;
    if (next === undefined) next = setImmediate(turn);
  });
}

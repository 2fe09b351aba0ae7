/** Writes for the benchmark. The values are random hex digits, which zstd compresses to about half. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { encodeCommand } from "../../archive/stream/connection.ts";
import type { Server } from "../../test/archive/lib/redis.ts";

const BATCH = 250;
export const VALUE_BYTES = 100;
export const KEYS = 100_000;

/** Adds keys with values of 1,000 bytes. */
export async function fill(server: Server, megabytes: number): Promise<void> {
  for (let megabyte = 0; megabyte < megabytes; megabyte++) {
    const text = randomBytes(500_000).toString("hex");
    const pairs = Array.from({ length: 1000 }, (_, n) => [`data:${megabyte}:${n}`, text.slice(n * 1000, (n + 1) * 1000)]);
    await server.call("MSET", ...pairs.flat());
  }
}

/** Sends `count` times SET, at most `perSecond`. */
export async function write(server: Server, count: number, perSecond: number): Promise<void> {
  const socket = connect(server.port, server.host).setNoDelay(true);
  const start = performance.now();
  socket.write(encodeCommand("CLIENT", "REPLY", "OFF"));
  for (let sent = 0; sent < count; sent += BATCH) {
    const text = randomBytes((BATCH * VALUE_BYTES) / 2).toString("hex");
    const set = (_: unknown, n: number): string =>
      encodeCommand("SET", `key:${(sent + n) % KEYS}`, text.slice(n * VALUE_BYTES, (n + 1) * VALUE_BYTES));
    if (!socket.write(Array.from({ length: BATCH }, set).join(""))) await once(socket, "drain");
    const aheadMs = start + (1000 * sent) / perSecond - performance.now();
    if (aheadMs > 0) await sleep(aheadMs);
  }
  socket.write(encodeCommand("CLIENT", "REPLY", "ON"));
  await once(socket, "data");
  socket.destroy();
}

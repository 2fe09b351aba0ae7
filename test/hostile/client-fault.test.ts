/**
 * Tests that `isClientFault` recognises an uncaught exception from ioredis. ioredis throws one if a null reply arrives
 * while no command is pending. For this reason, redis-ha checks each reply before ioredis reads it (docs/design/security.md).
 */
import { createServer } from "node:net";
import { Redis } from "ioredis";
import { expect, test } from "vitest";
import { isClientFault } from "../../handlers/redis/client-fault.ts";

/** Returns the next uncaught exception, and hides it from Vitest. */
function nextUncaught(): Promise<unknown> {
  const before = process.listeners("uncaughtException");
  process.removeAllListeners("uncaughtException");
  return new Promise((resolve) => {
    process.once("uncaughtException", (error) => {
      for (const listener of before) process.on("uncaughtException", listener);
      resolve(error);
    });
  });
}

test("ioredis throws an uncaught exception, and isClientFault recognises it", async () => {
  const server = createServer((socket) => socket.on("error", () => undefined).write("$-1\r\n"));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  const port = address !== null && typeof address === "object" ? address.port : 0;
  const uncaught = nextUncaught();
  const client = new Redis({ port, protocol: 2, enableReadyCheck: false, disableClientInfo: true, retryStrategy: () => null });
  client.on("error", () => undefined);
  expect(isClientFault(await uncaught)).toBe(true);
  client.disconnect();
  server.close();
});

test("errors of redis-ha are not taken for errors of ioredis", () => {
  expect(isClientFault(new Error("a bug"))).toBe(false);
  expect(isClientFault("a text")).toBe(false);
});

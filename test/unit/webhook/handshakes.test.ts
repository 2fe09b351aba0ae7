import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { handshakesInTurns } from "../../../webhook/http/handshakes.ts";
import { createAuthority } from "./certificate.ts";

test("a handshake does not wait for the earlier connections of another address", async () => {
  const authority = await createAuthority();
  const order: unknown[] = [];
  const server = createServer(await authority.issue("first"), (socket) => order.push(socket.on("error", vi.fn()).remoteAddress));
  handshakesInTurns(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const target = { host: "127.0.0.1", port: (server.address() as AddressInfo).port, servername: "localhost", ca: authority.ca };
  for (const localAddress of [...Array(100).fill("127.0.0.3"), "127.0.0.2"]) {
    const options = { ...target, localAddress };
    const socket = connect(options);
    onTestFinished(() => void socket.destroy());
  }
  await expect.poll(() => order.length, { timeout: 30_000 }).toBe(101);
  expect(order.indexOf("127.0.0.2")).toBeLessThan(25);
});

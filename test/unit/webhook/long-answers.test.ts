/** A connection keeps the buffers of its longest answer, so the webhook closes the connection after a long answer. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { review } from "./review.ts";
import { startServed } from "./served.ts";
import { redisPod } from "./support.ts";

test.each([
  [10, "keep-alive"],
  [100_000, "close"],
])("the answer for a command of %i characters has the header `connection: %s`", async (length, connection) => {
  const served = await startServed();
  const agent = new Agent({ keepAlive: true, ca: served.authority.ca });
  onTestFinished(async () => {
    agent.destroy();
    await served.close();
  });
  const { address: host, port } = served.webhook.app.server.address() as AddressInfo;
  // The webhook's patch contains the command, so a long command makes a long answer.
  const containers = [{ name: "redis", image: "redis:7", command: ["a".repeat(length)] }];
  const headers = { "content-type": "application/json" };
  const call = request({ agent, host, port, servername: "localhost", method: "POST", path: "/mutate/pods", headers });
  const [answer] = (await once(call.end(JSON.stringify(review(redisPod(undefined, { containers })))), "response")) as [
    IncomingMessage,
  ];
  expect(JSON.parse(await text(answer))).toHaveProperty("response.allowed", true);
  expect(answer.headers.connection).toBe(connection);
});

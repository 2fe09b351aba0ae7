/** Tests with real servers which passwords a plain Redis is found to accept. */
import { expect, onTestFinished, test } from "vitest";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { askPlainServer } from "../../../handlers/secrets/ask-plain-server.ts";
import { steadyNow } from "../../../model/clock.ts";
import { freePort, redisServer, startServer } from "./server.ts";

const PASSWORDS = ["", "wrong", "right"];

/** Returns the passwords that work; undefined if no server answers. The first port is that of the oldest pod. */
async function acceptedAt(...ports: readonly number[]): Promise<string[] | undefined> {
  const pods = ports.map((port, createdAt) => ({ uid: `uid-${port}`, createdAt, address: { ip: "127.0.0.1", port } }));
  const source = { outsiders: async () => ({ pods, listedAt: steadyNow() }) };
  const accepts = await askPlainServer({ source } as unknown as GroupOptions);
  if (accepts === undefined) return undefined;
  const answers = await Promise.all(PASSWORDS.map(accepts));
  return PASSWORDS.filter((_, index) => answers[index]);
}

async function start(...options: readonly string[]): Promise<number> {
  const server = await startServer(await redisServer(), await freePort(), options);
  onTestFinished(() => server.stop());
  return server.port;
}

test("a server without a password fits only the reading without one", async () => {
  expect(await acceptedAt(await start())).toEqual([""]);
});

test("a server with a password fits only that, also behind a pod that runs no server", async () => {
  expect(await acceptedAt(await freePort(), await start("--requirepass", "right"))).toEqual(["right"]);
});

test("without an answer nothing is concluded", async () => {
  expect(await acceptedAt(await freePort())).toBeUndefined();
});

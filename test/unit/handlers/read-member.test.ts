/** Tests what the handlers record about a real Redis that temporarily stops answering. */
import { expect, onTestFinished, test, vi } from "vitest";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import type { PodFact } from "../../../model/facts.ts";
import { missedAnswer } from "../../../model/members.ts";
import { expand } from "../../scenarios/expand.ts";
import { freePort, redisServer, startServer } from "./server.ts";

const binary = await redisServer();

test("the time without an answer begins with the first failed read, and again after each answer", async () => {
  const server = await startServer(binary, await freePort(), []);
  const links = new GroupLinks({ masterName: "shop.cache", wake: () => undefined, onEvent: () => undefined });
  onTestFinished(() => {
    links.close();
    server.stop();
  });
  const [member] = expand({ redis: { a: "master 1000" } }).members;
  const pod = { ...member?.pod, ip: "127.0.0.1", port: server.port, hasSentinel: false } as PodFact;
  const read = async () => (await links.read([pod]))[0]?.redis;
  links.sync([pod], undefined);
  for (let stops = 0; stops < 2; stops++) {
    await vi.waitFor(async () => expect((await read())?.state).toBe("up"), 10_000);
    server.signal("SIGSTOP");
    const first = await vi.waitUntil(async () => await read().then((fact) => fact?.state !== "up" && fact), 10_000);
    expect(missedAnswer(first)).toBe(true);
    await vi.waitFor(async () => expect(missedAnswer(await read())).toBe(false), 10_000);
    server.signal("SIGCONT");
  }
});

/**
 * The handlers send no password to the IP address of a terminated pod. Another tenant's pod may already have that
 * address.
 */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import type { PodFact } from "../../../model/facts.ts";
import { expand } from "../../scenarios/expand.ts";

const PASSWORD = "the-password-of-the-group";

test("a server at the address of an ended pod gets no password", async () => {
  const heard: string[] = [];
  let last: Socket | undefined;
  const server = createServer((socket) => {
    last = socket;
    const at = heard.push("") - 1;
    socket.on("data", (data) => {
      heard[at] += data.toString();
    });
    socket.on("error", () => undefined);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const [member] = expand({ redis: { a: "master 1000" } }).members;
  const pod = { ...member?.pod, ip: "127.0.0.1", port, hasSentinel: false } as PodFact;
  const links = new GroupLinks({ masterName: "shop.cache", wake: () => undefined, onEvent: () => undefined });
  try {
    links.sync([pod], PASSWORD);
    await vi.waitFor(() => expect(heard[0]).toContain(PASSWORD));
    links.sync([{ ...pod, ended: true }], PASSWORD);
    const before = heard.length;
    last?.destroy();
    await vi.waitFor(() => expect(heard.slice(before).some((text) => text.includes("setname"))).toBe(true));
    expect(heard.slice(before).join("")).not.toContain(PASSWORD);
  } finally {
    links.close();
    server.close();
  }
});

test("the connections to an ended pod are closed after a minute, although its object stays", () => {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  const links = new GroupLinks({ masterName: "shop.cache", wake: () => undefined, onEvent: () => undefined });
  onTestFinished(() => {
    links.close();
    vi.useRealTimers();
  });
  const [member] = expand({ redis: { a: "master 1000" } }).members;
  const pod = { ...member?.pod, ip: "127.0.0.1", port: 1, hasSentinel: false } as PodFact;
  links.sync([pod], PASSWORD);
  const link = links.redisLink(pod.uid);
  const closed = [0, 59_000, 2000].map((ms) => {
    vi.advanceTimersByTime(ms);
    links.sync([{ ...pod, ended: true }], PASSWORD);
    return link?.isClosed;
  });
  expect(closed).toEqual([false, false, true]);
  expect(links.redisLink(pod.uid)).toBeUndefined();
});

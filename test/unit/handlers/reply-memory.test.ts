/** Large replies of a server count against the memory that the handlers allow for the server's namespace. */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { ReplyMemory } from "../../../handlers/limits/reply-memory.ts";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import { Link } from "../../../handlers/redis/link.ts";
import { type Holding, MemoryRoom } from "../../../model/limits/memory-room.ts";

const LARGE = "x".repeat(900_000);
const SOON = { timeout: 30_000 };

test("a namespace without room loses a connection, until it frees memory; another namespace does not", async () => {
  const server = createServer((socket) => {
    socket.on("error", vi.fn()).on("data", (bytes) => {
      for (const command of String(bytes).split("*").slice(1))
        socket.write(/echo/i.test(command) ? `$${LARGE.length}\r\n${LARGE}\r\n` : "+OK\r\n");
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const [room, { port }] = [new MemoryRoom(0), server.address() as AddressInfo];
  const open = async (namespace: string): Promise<Link> => {
    const link = new Link({
      host: "127.0.0.1",
      port,
      name: "test",
      onChange: vi.fn(),
      replies: () => new ReplyMemory(room, namespace),
    });
    onTestFinished(() => link.close());
    await expect.poll(() => link.state, SOON).toBe("up");
    return link;
  };
  const reads = async (link: Link): Promise<boolean> => (await link.all([["ECHO"]], SOON.timeout))[0] === LARGE;
  const [first, second] = [await open("a"), await open("a")];
  expect([await reads(first), await reads(first), await reads(second)]).toEqual([true, true, false]);
  await expect.poll(() => second.invalidReply, SOON).toContain("no more memory");
  expect(await reads(await open("b"))).toBe(true);
  for (const link of [first, second]) link.close();
  expect(await reads(await open("a"))).toBe(true);
});

test.each([
  ["an incomplete reply", `$48000\r\n${"a".repeat(47_000)}`],
  ["many empty lists before a missing reply", `*250\r\n${"*0\r\n".repeat(250)}`],
  ["small errors before a missing reply", `*40\r\n${"-\r\n".repeat(40)}`],
])("many connections of a namespace cannot keep %s in memory", async (_, answer) => {
  const server = createServer((socket) => {
    socket.on("error", vi.fn()).on("data", (bytes) => {
      const commands = String(bytes).split("*").slice(1);
      socket.write(/echo/i.test(String(bytes)) ? answer : "+OK\r\n".repeat(commands.length));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const [room, { port }] = [new MemoryRoom(0), server.address() as AddressInfo];
  const options = { host: "127.0.0.1", port, name: "test", onChange: vi.fn(), replies: () => new ReplyMemory(room, "a") };
  const links = Array.from({ length: 20 }, () => new Link(options));
  for (const link of links) onTestFinished(() => link.close());
  await expect.poll(() => links.every(({ state }) => state === "up"), SOON).toBe(true);
  for (const link of links) void link.all([["ECHO"], ["ECHO"]], SOON.timeout);
  await expect.poll(() => links.some(({ invalidReply }) => invalidReply?.includes("no more memory")), SOON).toBe(true);
});

test("a running group keeps the memory of its highest use, so other groups cannot use that memory again", () => {
  const room = new MemoryRoom(0);
  const [first, second] = [0, 1].map(() => ({ namespace: "a", used: 0, reserved: 0 })) as [Holding, Holding];
  expect([room.resize(first, 900_000, true), room.resize(first, 1, true)]).toEqual([true, true]);
  expect([room.resize(second, 900_000, true), room.resize(first, 900_000, true)]).toEqual([false, true]);
  room.resize(first, 0);
  expect(room.resize(second, 900_000, true)).toBe(true);
});

test("the groups of a namespace cannot open any number of connections to outsiders", async () => {
  const room = new MemoryRoom(0);
  const address = { ip: "127.0.0.1", port: 1 };
  const pods = [..."abcdefghijklmno"].map((uid) => ({ pod: uid, uid, address, createdAt: 0, terminating: false }));
  const read = (): Promise<unknown> => {
    const links = new GroupLinks({ masterName: "a", wake: vi.fn(), onEvent: vi.fn(), replies: () => new ReplyMemory(room, "a") });
    onTestFinished(() => links.close());
    return links.readOutsiders(pods);
  };
  expect(await read()).toHaveLength(pods.length);
  await expect(read()).rejects.toThrow("no memory");
});

test("a stopped group opens no connection to an outsider", async () => {
  const links = new GroupLinks({ masterName: "a", wake: vi.fn(), onEvent: vi.fn() });
  const address = { ip: "127.0.0.1", port: 1 };
  links.close();
  await links.readOutsiders([{ pod: "a", uid: "a", address, createdAt: 0, terminating: false }]);
  expect(links.outsiderLinkAt(address)).toBeUndefined();
});

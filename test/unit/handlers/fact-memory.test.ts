/**
 * The data that the handlers keep about a server counts against the memory budget of the server's namespace. Small
 * replies count too.
 */
import { expect, onTestFinished, test, vi } from "vitest";
import { ReplyMemory } from "../../../handlers/limits/reply-memory.ts";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import { sentinelFact } from "../../../handlers/observe/servers/replies.ts";
import { Link } from "../../../handlers/redis/link.ts";
import type { PodFact } from "../../../model/facts.ts";
import { MemoryRoom } from "../../../model/limits/memory-room.ts";
import { expand } from "../../scenarios/expand.ts";

const USUAL = { settings: 150, peers: 9 };

/**
 * Reads a pod's Redis and Sentinel while the namespace's memory budget is used up. Reads twice, because only the second
 * read fetches the Redis settings.
 */
async function read(counts: typeof USUAL) {
  const peer = ["runid", "a".repeat(40), "ip", "10.100.100.100", "flags", "sentinel"];
  const replies: Record<string, unknown> = {
    INFO: "role:master\r\nrun_id:a",
    "CONFIG GET syslog-ident": ["syslog-ident", "redis-ha uid=a conf=1"],
    "CONFIG GET *": Array.from({ length: counts.settings }, (_, at) => [`a-usual-setting-${at}`, "1000"]).flat(),
    "SENTINEL MASTER m": ["ip", "10.0.0.1"],
    "SENTINEL SENTINELS m": Array(counts.peers).fill(peer),
    "SENTINEL REPLICAS m": Array(counts.peers).fill(peer),
  };
  vi.spyOn(Link.prototype, "state", "get").mockReturnValue("up");
  vi.spyOn(Link.prototype, "all").mockImplementation(async (all) => all.map((one) => replies[one.slice(0, 3).join(" ")]));
  const [room, onFull] = [new MemoryRoom(0), vi.fn()];
  vi.spyOn(room, "resize").mockReturnValue(false);
  const links = new GroupLinks({
    masterName: "m",
    wake: vi.fn(),
    onEvent: vi.fn(),
    replies: () => new ReplyMemory(room, "a", onFull),
  });
  onTestFinished(() => {
    links.close();
    vi.restoreAllMocks();
  });
  const pod = {
    ...expand({ redis: { a: "master 1000" } }).members[0]?.pod,
    ip: "127.0.0.1",
    port: 1,
    hasSentinel: true,
  } as PodFact;
  links.sync([pod], undefined);
  await links.read([pod]);
  const [member] = await links.read([pod]);
  return {
    redis: member?.redis?.state === "up",
    sentinel: member?.sentinel?.state === "up",
    isReported: onFull.mock.calls.length > 0,
  };
}

test("the facts about a pod in a group of ten pods need no room", async () => {
  expect(await read(USUAL)).toEqual({ redis: true, sentinel: true, isReported: false });
});

test("without room, many small settings are not kept", async () => {
  expect(await read({ ...USUAL, settings: 1000 })).toEqual({ redis: false, sentinel: true, isReported: true });
});

test("without room, many peers are not kept", async () => {
  expect(await read({ ...USUAL, peers: 128 })).toEqual({ redis: true, sentinel: false, isReported: true });
});

test("only the flags that Sentinel has are kept", () => {
  const { master } = sentinelFact("", "", ["ip", "10.0.0.1", "flags", "x,s_down,s_down,master_down"], [], []);
  expect(master?.flags).toEqual(["s_down", "master_down"]);
});

test("the facts about an outsider count too", async () => {
  const replicas = Array.from({ length: 128 }, (_, at) => `slave${at}:ip=${"a".repeat(64)}`);
  vi.spyOn(Link.prototype, "all").mockResolvedValue([["role:master", ...replicas].join("\r\n"), []]);
  const reserveFacts = vi.spyOn(Link.prototype, "reserveFacts").mockReturnValue(false);
  onTestFinished(() => void vi.restoreAllMocks());
  const links = new GroupLinks({ masterName: "m", wake: vi.fn(), onEvent: vi.fn() });
  onTestFinished(() => links.close());
  const address = { ip: "127.0.0.1", port: 1 };
  const [outsider] = await links.readOutsiders([{ pod: "a", uid: "a", address, createdAt: 0, terminating: false }]);
  expect(reserveFacts.mock.lastCall?.[1]).toBeGreaterThan(128 * 64);
  expect(outsider?.redis).not.toHaveProperty("replicas");
});

/** Tests how often and how much the handlers read of a server's users. The link is a stand-in that records the commands. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { parseUsers } from "../../../handlers/observe/servers/acl-list.ts";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";
import { UsersReader } from "../../../handlers/observe/servers/users-reader.ts";
import type { Link } from "../../../handlers/redis/link.ts";
import type { RedisUp } from "../../../model/facts.ts";
import { MAX_USERS, type UsersFact } from "../../../model/users/acl-users.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const MASTER = redisFact("run_id:one\r\nrole:master", ["syslog-ident", "redis-ha uid=u1 conf=12ab"]) as RedisUp;
const DEFAULT = "user default on sanitize-payload #abc ~* &* +@all";

async function readerOf(replies: Record<string, unknown>): Promise<{ reader: UsersReader; link: Link; sent: string[] }> {
  const sent: string[] = [];
  const all = async (commands: string[][]): Promise<unknown[]> =>
    commands.map((words) => {
      sent.push(words.join(" "));
      return { "ACL USERS": ["default"], "INFO commandstats": "cmdstat_ping:calls=1", ...replies }[words.join(" ")];
    });
  const link = { all, state: "up", options: {} } as unknown as Link;
  const reader = new UsersReader();
  await reader.read(link, "one");
  return { reader, link, sent };
}

test("the users of redis-ha and the password of default are left out", () => {
  const users = parseUsers([DEFAULT, "user redis-ha on", "user redis-ha-replica on", "user __proto__ on #1", 5, "nonsense"]);
  expect(users).toEqual(
    new Map([
      ["default", "~* &* +@all"],
      ["__proto__", "on #1"],
    ]),
  );
});

test("a calm server needs no command besides the list, and keeps its fact", async () => {
  const { reader, link } = await readerOf({ "ACL LIST": [DEFAULT] });
  const fact = reader.of("one");
  vi.advanceTimersByTime(3_600_000);
  reader.take(link, [DEFAULT], "one");
  expect(reader.needsReading(MASTER)).toBe(false);
  expect(reader.of("one")).toBe(fact);
  expect(fact).toMatchObject({ isChanged: false });
  expect(reader.of("restarted")).toBeUndefined();
});

test("the list of very many users is never asked for, and very long rules are not kept", async () => {
  const many = await readerOf({ "ACL USERS": Array.from({ length: MAX_USERS.count + 1 }, String) });
  expect([many.reader.of("one"), many.sent.includes("ACL LIST")]).toEqual(["too-many", false]);
  const long = await readerOf({ "ACL LIST": [`user a ~${"x".repeat(MAX_USERS.characters)}`] });
  expect([long.reader.of("one"), long.reader.bytes, long.reader.isShort]).toEqual(["too-many", 0, false]);
});

test("a server that refuses the list is asked again only after a minute", async () => {
  const { reader } = await readerOf({ "ACL USERS": Object.assign(new Error("NOPERM"), { name: "ReplyError" }) });
  expect([reader.of("one"), reader.needsReading(MASTER)]).toEqual(["denied", false]);
  vi.advanceTimersByTime(60_000);
  expect(reader.needsReading(MASTER)).toBe(true);
});

test("rules that the server prints in other words count as settled, until that user changes there", async () => {
  const { reader, link } = await readerOf({ "ACL LIST": [DEFAULT] });
  const settled = (): unknown => [...(reader.of("one") as UsersFact).settled];
  reader.readAgain([{ name: "a", rules: "on +get" }]);
  expect(reader.of("one")).toBeUndefined();
  reader.take(link, [DEFAULT, "user a on -@all +get"], "one");
  expect(settled()).toEqual([["a", "on +get"]]);
  reader.take(link, [DEFAULT], "one");
  expect(settled()).toEqual([]);
});

test.each([
  ["has been carried out", ["user a on #new -@all +get"], [["a", "on #new +get"]]],
  ["has not arrived, so it must be sent again", ["user a on #old"], []],
  ["was followed by a client's", ["user a on #third -@all +get"], []],
  ["has not arrived, and a client sets that password later", ["user a on #old", "user a on #new"], []],
])("a change whose answer is late is told from a client's: it %s", async (_, readings, settled) => {
  const { reader, link } = await readerOf({ "ACL LIST": [DEFAULT, "user a on #old"] });
  reader.readAgain([], false, [{ name: "a", rules: "on #new +get" }]);
  reader.take(link, new Error("Command timed out"), "one");
  for (const user of readings) reader.take(link, [DEFAULT, user], "one");
  expect([...(reader.of("one") as UsersFact).settled]).toEqual(settled);
});

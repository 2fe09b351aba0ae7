import { expect, test } from "vitest";
import { lostBytes, lostText, masterSince } from "../../../handlers/act/fence.ts";
import { withLastWrite } from "../../../handlers/observe/servers/last-write.ts";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";
import type { RedisUp } from "../../../model/facts.ts";

const UNTIL = new Date("2026-01-01T00:00:30Z");

test.each([
  [
    132_000,
    "2026-01-01T00:00:20.000Z",
    "lost up to 132 kB of writes taken by cache-a until 2026-01-01T00:00:30.000Z. The loss began when the new master last heard from that pod, before 2026-01-01T00:00:20.000Z",
  ],
  [
    900,
    undefined,
    "lost up to 900 bytes of writes taken by cache-a until 2026-01-01T00:00:30.000Z. The loss began when the new master last heard from that pod",
  ],
])("the bytes that a returning master took are reported: %i", (bytes, since, text) => {
  expect(lostText("cache-a", bytes, since, UNTIL)).toBe(text);
});

const replication = (fields: Readonly<Record<string, string>>) => new Map(Object.entries(fields));
const OLD = replication({ master_replid: "h1", master_repl_offset: "1500" });

test.each([
  ["all after the last common byte", { master_replid2: "h1", second_repl_offset: "1001" }, 500],
  ["nothing, because the old master wrote nothing after that byte", { master_replid2: "h1", second_repl_offset: "1501" }, 0],
  ["nothing, because the old master had not received all common bytes", { master_replid2: "h1", second_repl_offset: "1601" }, 0],
  ["unknown (counts as 0), because of another history", { master_replid2: "h9", second_repl_offset: "1001" }, 0],
  ["unknown (counts as 0), because the new master does not answer", {}, 0],
])("what is lost: %s", (_, after, bytes) => {
  expect(lostBytes(OLD, replication(after))).toBe(bytes);
});

test("what is lost: unknown (counts as 0), because the old master does not answer", () => {
  expect(lostBytes(new Map(), replication({ master_replid2: "h1", second_repl_offset: "1001" }))).toBe(0);
  expect(lostBytes(new Map(), new Map())).toBe(0);
});

test("the old master's own promotion is not the start of the loss", () => {
  const record = { ip: "10.0.0.1", since: "2026-01-01T00:00:01.000Z" };
  expect(masterSince(record, { ip: "10.0.0.2", port: 6379 })).toBeUndefined();
  expect(masterSince(record, { ip: "10.0.0.1", port: 6379 })).toBe(record.since);
});

type Answer = readonly [offset: number, changes: number, savedAt?: number, replid?: string];

function answerOf([offset, changes, savedAt = 1, replid = "h1"]: Answer): RedisUp {
  const counts = `rdb_changes_since_last_save:${changes}\nrdb_last_save_time:${savedAt}`;
  const fact = redisFact(`role:master\nmaster_replid:${replid}\nmaster_repl_offset:${offset}\n${counts}`, []);
  if (fact === undefined) throw new Error("no fact");
  return fact;
}

test.each<[string, number, Answer, Answer]>([
  ["only Sentinel has sent messages", 0, [1200, 5], [1500, 5]],
  ["a client has written until the end", 500, [1200, 6], [1500, 7]],
  ["a client has written, and then only Sentinel", 200, [1200, 6], [1500, 6]],
  ["a save has brought the count of changes back to its former value", 500, [1200, 5], [1500, 5, 2]],
  ["the server was a replica in between", 500, [1200, 5, 1, "h0"], [1500, 5]],
])("what is lost if %s", (_, bytes, second, third) => {
  const last = withLastWrite(answerOf(third), withLastWrite(answerOf(second), answerOf([900, 5])));
  const newMaster = replication({ master_replid2: "h1", second_repl_offset: "1001" });
  expect(lostBytes(OLD, newMaster, last.lastWrite?.offset)).toBe(bytes);
});

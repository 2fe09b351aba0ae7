/** Tests which settings the handlers read from a Redis server, and when they read them. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";
import { SettingsReader } from "../../../handlers/observe/servers/settings-reader.ts";
import type { RedisUp } from "../../../model/facts.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const factOf = (info: string, report = "redis-ha uid=u1 conf=12ab"): RedisUp =>
  redisFact(`run_id:one\r\n${info}`, ["syslog-ident", report]) as RedisUp;
const MASTER = factOf("role:master");

test("settings that belong to one server, its role or its files are left out", () => {
  const reader = new SettingsReader();
  const own = ["port", "dir", "requirepass", "replica-priority", "min-replicas-to-write", "tls-cert-file", "syslog-ident"];
  reader.take([...own.flatMap((name) => [name, "x"]), "timeout", "30", "save", ""], "one");
  expect(reader.of("one")).toEqual({ timeout: "30", save: "" });
});

test("only names that a server or a module can have are kept", () => {
  const reader = new SettingsReader();
  const real = ["lua-time-limit", "ts-num-threads", "search-_numeric-compress", "server_cpulist", "bf.bloom-fp-rate", "My.Limit"];
  const others = ["Requirepass", "DIR", "", "a b", "__proto__", "x".repeat(65)];
  reader.take(
    [...others, ...real].flatMap((name) => [name, "1"]),
    "one",
  );
  expect(Object.keys(reader.of("one") ?? {})).toEqual(real);
});

test("a value that is too long is left out", () => {
  const reader = new SettingsReader();
  reader.take(["save", "1 1 ".repeat(1000), "timeout", "30"], "one");
  expect(reader.of("one")).toEqual({ timeout: "30" });
});

test("a restarted server has no settings until they are read again", () => {
  const reader = new SettingsReader();
  reader.take(["timeout", "30"], "one");
  expect(reader.of("two")).toBeUndefined();
});

test("the settings of a master are read every second, those of a replica less often", () => {
  const reader = new SettingsReader();
  expect(reader.isDue(MASTER)).toBe(true);
  reader.take([], "one");
  expect(reader.isDue(MASTER)).toBe(false);
  vi.advanceTimersByTime(1000);
  expect(reader.isDue(MASTER)).toBe(true);
  expect(reader.isDue(factOf("role:slave"))).toBe(false);
  reader.readAgain();
  expect(reader.isDue(factOf("role:slave"))).toBe(true);
});

test("the settings are not read if the boot script reports no configuration", () => {
  expect(new SettingsReader().isDue(factOf("role:master", "redis-ha uid=u1"))).toBe(false);
  expect(new SettingsReader().isDue(undefined)).toBe(false);
});

test("a setting that the server refuses is left out from then on", () => {
  const reader = new SettingsReader();
  reader.ignore("maxclients");
  reader.take(["maxclients", "100", "timeout", "30"], "one");
  expect(reader.of("one")).toEqual({ timeout: "30" });
});

test("a server that refuses hundreds of settings is not compared any more", () => {
  const reader = new SettingsReader();
  reader.take(["timeout", "30"], "one");
  for (let at = 0; at < 200; at += 1) reader.ignore(`made-up-${at}`);
  expect(reader.of("one")).toBeUndefined();
  vi.advanceTimersByTime(60_000);
  expect(reader.isDue(MASTER)).toBe(false);
});

test("if rounds are rare, the settings of a replica are read in every tenth round", () => {
  const reader = new SettingsReader();
  reader.take([], "one");
  vi.advanceTimersByTime(25_000);
  expect(Array.from({ length: 10 }, () => reader.isDue(factOf("role:slave"))).indexOf(true)).toBe(9);
});

import { expect, test } from "vitest";
import { PREFIX } from "../../../model/names.ts";
import {
  ARCHIVER,
  envOfSettings,
  formatLocation,
  parseSource,
  settingsFromEnv,
} from "../../../model/settings/archive-settings.ts";
import { type ParsedSettings, parseSettings } from "../../../model/settings/settings.ts";

const parse = (given: Record<string, string>): ParsedSettings =>
  parseSettings(Object.fromEntries(Object.entries({ cluster: "cache", ...given }).map(([key, text]) => [PREFIX + key, text])));

test.each<[string, object]>([
  ["s3://backups", { bucket: "backups", path: "", pathStyle: false }],
  ["s3://backups/a/b=1/", { path: "a/b=1" }],
  ["s3://backups/a?endpoint=http://[::1]:9000/", { endpoint: "http://[::1]:9000", pathStyle: true }],
  [
    "s3://backups/a?endpoint=https%3A%2F%2Fs3.example.com&path-style=false",
    { endpoint: "https://s3.example.com", pathStyle: false },
  ],
  ["s3://backups?region=eu-west-1&kms-key=alias/redis&history=a1", { region: "eu-west-1", sse: "aws:kms", history: "a1" }],
  ["redis://old.shop.svc", { host: "old.shop.svc", port: 6379, tls: false }],
  ["rediss://[fd00::1]:6380/", { host: "fd00::1", port: 6380, tls: true }],
  ["s3://backups/a?interval=1.5s\n", { path: "a", intervalMs: 1500 }],
  ["redis://old\r\n", { host: "old" }],
])("%s is read, and written so that it reads the same", (url, expected) => {
  const location = parseSource(url);
  expect(location).toMatchObject(expected);
  expect(location && parseSource(formatLocation(location))).toEqual(location);
});

test.each([
  ["s3://", "a bucket's name"],
  ["s3://minio:9000/backups", "?endpoint="],
  ["s3://backups/a//b", "single slashes"],
  ["s3://backups/../b", "the path"],
  ["s3://backups/$(REDIS_HA_PASSWORD)", "the path"],
  ["s3://backups?endpoint=minio:9000", "endpoint must be a URL"],
  ["s3://backups?regoin=x", '"regoin" is not an option'],
  ["s3://backups?region=a&region=b", "twice"],
  ["s3://backups?sse=AES256&kms-key=a", "needs sse=aws:kms"],
  ["s3://backups?interval=10", "from 100ms to 1m"],
  ["s3://backups?interval=2m", "from 100ms to 1m"],
  ["redis://old:0", "a port from 1"],
  ["redis://old/2", "no database"],
  ["s3://key:hunter2@backups", "put it in a Secret"],
  ["s3://backups?endpoint=https://key:hunter2@host", "put it in a Secret"],
  ["redis://:hunter2@old", "put it in a Secret"],
  ["redis://old?password=hunter2", "no options"],
])("%s is refused, and the message repeats no password", (from, words) => {
  const { errors } = parse({ from });
  expect(errors).toEqual([expect.stringContaining(words)]);
  expect(errors[0]).not.toContain("hunter2");
});

const TIME = "2026-03-01T12:00:00Z";

test.each<[Record<string, string>, string]>([
  [{ "archive-secret": "store" }, "means nothing without redis-ha.io/archive"],
  [{ "archive-retention": "1d", from: "s3://old" }, "means nothing without redis-ha.io/archive"],
  [{ "from-time": TIME, archive: "s3://new" }, "means nothing without redis-ha.io/from"],
  [{ from: "s3://old", "from-time": TIME, "from-follow": "true" }, "does not go with redis-ha.io/from-follow"],
  [{ from: "redis://old", "from-time": TIME }, "only its present data"],
  [{ from: "redis://old", "from-follow": "false" }, "until redis-ha promote"],
  [{ from: "redis://old", "archive-secret": "old" }, "use redis-ha.io/from-secret"],
  [{ from: "s3://old/a", archive: "s3://old/a/" }, "the same folder"],
  [{ archive: "s3://new", port: "26380" }, "the port of the archiver"],
])("%j is refused", (given, words) => {
  expect(parse(given).errors).toEqual([expect.stringContaining(words)]);
});

test("the archiver reads what the webhook writes", () => {
  const { settings } = parse({ archive: "s3://new", "archive-secret": "store", from: "s3://old", "from-time": TIME });
  expect(settingsFromEnv(envOfSettings(settings))).toMatchObject({
    archive: { location: settings.archive, secretFolder: ARCHIVER.archiveSecretPath, retentionMs: 7 * 86_400_000 },
    from: { location: settings.from, secretFolder: ARCHIVER.fromSecretPath, timeMs: Date.parse(TIME), follow: false },
    problems: [],
  });
});

test("a Redis never gets the Secret of the store", () => {
  const { settings } = parse({ archive: "s3://new", "archive-secret": "store", from: "redis://old" });
  expect(settingsFromEnv(envOfSettings(settings)).from).toEqual({ location: settings.from, follow: true });
});

test("an invalid variable switches its part off, and is reported", () => {
  const read = settingsFromEnv({ REDIS_HA_FROM_URL: "s3://old", REDIS_HA_FROM_TIME: "noon" });
  expect([read.from, read.problems]).toEqual([undefined, ["the variable REDIS_HA_FROM_TIME is invalid"]]);
});

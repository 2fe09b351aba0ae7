/** Tests the stored form of the record of users. test/scenarios/copy-users.test.ts uses it across restarts of the handlers. */
import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { MAX_TEXT, plainText, recordIn, storedText } from "../../../handlers/secrets/user-record-text.ts";
import { MAX_USERS } from "../../../model/users/acl-users.ts";
import type { UserEntry, UserRecord } from "../../../model/users/user-record.ts";

const KEY = randomBytes(32);
const origin = { createdAt: 1000, bootedAt: 2000, revision: "1a", configuration: "12ab" };

/** Format 1, as the first release with this annotation wrote it. Every later release must read it. */
const FORMAT_1 = JSON.stringify({
  format: 1,
  master: "run",
  isSaved: true,
  users: [
    {
      name: "shop",
      declared: { line: "0123abcd", rules: "on #old", version: "redis 8.0.2", origin, isCertain: true },
      former: [""],
      change: { version: "redis 8.0.2", isLoginOnly: false, after: 1000 },
    },
  ],
  servers: [{ uid: "a", runId: "run", isStartCertain: true, rules: [["shop", "on #stray"]], atStart: [["shop"]] }],
});

test("format 1 is read whole", () => {
  const record = recordIn(storedText(FORMAT_1, KEY), KEY);
  expect(record && plainText(record)).toBe(FORMAT_1);
});

test.each([
  ["another key", storedText(FORMAT_1, randomBytes(32))],
  ["no base64", "?"],
  ["a later format", storedText(FORMAT_1.replace('"format":1', '"format":2'), KEY)],
  ["a wrong type", storedText(FORMAT_1.replace('"on #old"', "5"), KEY)],
  ["a text that is too long when unpacked", storedText(FORMAT_1 + " ".repeat(MAX_TEXT.plain), KEY)],
])("%s gives no record", (_, text) => {
  expect(recordIn(text, KEY)).toBeUndefined();
});

test("the most users that are copied fit into the annotation", () => {
  const version = "redis 8.0.2";
  const rules = new Map(
    Array.from({ length: MAX_USERS.count }, (_, at) => [
      `tenant-${at}`,
      `on #${randomBytes(32).toString("hex")} ~tenant-${at}:* -@all +@read`,
    ]),
  );
  const entryOf = (text: string): UserEntry => ({
    declared: { line: "", rules: undefined, version, origin, isCertain: true },
    former: [],
    change: { rules: text, version, isLoginOnly: false, after: 1000 },
  });
  const server = {
    runId: "run",
    rules,
    atStart: new Map([...rules.keys()].map((name) => [name, undefined])),
    isStartCertain: true,
  };
  const record: UserRecord = {
    users: new Map([...rules].map(([name, text]) => [name, entryOf(text)])),
    servers: new Map(["a", "b", "c"].map((uid) => [uid, server])),
    master: "run",
    isSaved: false,
  };
  const text = storedText(plainText(record), KEY);
  expect(text.length).toBeLessThan(MAX_TEXT.stored);
  expect(recordIn(text, KEY)?.servers.get("c")?.rules).toEqual(rules);
});

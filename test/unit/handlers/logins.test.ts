/** Tests how the handlers find out which passwords a Redis server accepts and uses. */
import { expect, test } from "vitest";
import type { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import { readLogins } from "../../../handlers/observe/servers/logins.ts";
import type { MemberFact } from "../../../model/facts.ts";
import { hashOf } from "../../../model/users/password-hash.ts";
import { expand } from "../../scenarios/expand.ts";

const USER = ["flags", ["on"], "passwords", [hashOf("secret")]];
const CONFIG = ["masterauth", "secret", "requirepass", "secret", "aclfile", ""];

test.each([
  ["config", true],
  ["requirepass", false],
])("after a missed answer the last boot report tells who sets the user default: %s", async (defaultUser, userDecides) => {
  const [member] = expand({ redis: { a: "master 1000" } }).members;
  const redis = { state: "timeout", forMs: 0, last: { ...member?.redis, report: { defaultUser } } };
  const links = { redisLink: () => ({ all: async () => [USER, CONFIG] }), sentinelLink: () => undefined };
  const [login] = await readLogins({ ...member, redis } as MemberFact, links as unknown as GroupLinks, []);
  expect(login?.userDecides).toBe(userDecides);
});

/** Tests that a hidden password is named, and neither copied nor shown. The replies are stand-ins for those of valkey-ldap. */
import { expect, test } from "vitest";
import { compareServers } from "../../../handlers/decide/adoption/compare-servers.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { allSettings, settingsIn } from "../../../handlers/observe/servers/settings-reader.ts";
import type { ServerProfile } from "../../../model/adoption/comparison.ts";
import type { RedisUp } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import { expand } from "../../scenarios/expand.ts";

const NAME = "ldap.search_bind_passwd";
const withPassword = (password: string): [string, string][] => settingsIn([NAME, password]);

test("the password is asked for by its name, and only its checksum is kept", () => {
  expect(allSettings("valkey 9.1.0")).toContain(NAME);
  expect(allSettings("redis 6.2.6")).toEqual(["CONFIG", "GET", "*"]);
  expect(JSON.stringify(withPassword("planted"))).not.toContain("planted");
});

test.each([
  ["planted", "", ["report hidden setting"]],
  ["planted", "planted", []],
  ["", "planted", []],
])("an adoption from %j to %j", (old, next, expected) => {
  const profile = (password: string): ServerProfile =>
    ({ version: "", settings: new Map(withPassword(password)), users: new Map(), changed: { settings: true } }) as ServerProfile;
  const pair = {
    old: profile(old),
    next: profile(next),
    isRelease: false,
    isManagedUser: () => false,
    attemptOf: () => undefined,
  };
  expect(compareServers(pair).differences.map(({ verdict, kind }) => `${verdict} ${kind}`)).toEqual(expected);
});

test("a replica with another password causes a warning, and no copy", () => {
  const facts = expand({
    redis: { a: "master 1000", b: "replica a 1000" },
    sentinels: { a: "a 7", b: "a 7" },
    service: { selects: "a", record: "a epoch 7" },
  });
  const members = facts.members.map((member) => {
    const redis = member.redis as RedisUp;
    const settings = Object.fromEntries(withPassword(redis.role === "master" ? "planted" : ""));
    return { ...member, redis: { ...redis, settings, report: redis.report && { ...redis.report, configuration: "same" } } };
  });
  const { actions, notices } = decide({ ...facts, members }, freshMemory(facts.at));
  expect(actions.filter(({ kind }) => kind === "copy-settings")).toEqual([]);
  expect(notices).toContainEqual({ reason: "SettingRefused", message: expect.stringContaining(`hidden setting ${NAME}.`) });
});

/** Tests the commands that give a sentinel the group's master and password. */
import { expect, test } from "vitest";
import type { ActContext } from "../../../handlers/act/context.ts";
import { use } from "../../../handlers/act/passwords.ts";
import { monitor } from "../../../handlers/act/sentinel-commands.ts";
import { wantedSettings } from "../../../handlers/decide/rules/sentinel-settings.ts";
import type { Link } from "../../../handlers/redis/link.ts";
import type { MemberFact } from "../../../model/facts.ts";
import { expand } from "../../scenarios/expand.ts";

/** Creates a fake connection to a sentinel. Each entry of `writes` lists the commands that were sent together. */
function recordingLink(): { link: object; writes: string[][] } {
  const writes: string[][] = [];
  const all = async (commands: readonly (readonly string[])[]): Promise<string[]> => {
    writes.push(commands.map((command) => command.join(" ")));
    return commands.map(() => "OK");
  };
  return { link: { all, call: async (command: readonly string[]) => (await all([command]))[0] }, writes };
}

test("a sentinel gets MONITOR and the password in one write, because redis-ha may end between two writes", async () => {
  const facts = expand({ redis: { a: "master 500" }, sentinels: { a: "idle" } });
  const { link, writes } = recordingLink();
  const links = { masterName: "cache", password: "secret", sentinelLink: () => link };
  await monitor({ facts, links, log: () => undefined } as unknown as ActContext, {
    kind: "monitor",
    member: facts.members[0] as MemberFact,
    master: { ip: "10.0.0.1", port: 6379 },
    settings: wantedSettings(facts),
    replace: false,
  });
  expect(writes).toEqual([[expect.stringContaining("SENTINEL MONITOR"), expect.stringContaining("auth-pass secret")]]);
});

test.for([
  ["direct", 2],
  ["sentinel", 0],
] as const)("with promotion %s, a sentinel gets %i hellos after MONITOR", async ([promotion, hellos]) => {
  const given = expand({
    redis: { a: "master 500", b: "replica a 500", c: "replica a 500" },
    sentinels: { a: "idle", b: "a 7", c: "a 7" },
  });
  const facts = { ...given, settings: { ...given.settings, promotion } };
  const member = facts.members[0] as MemberFact;
  const { link, writes } = recordingLink();
  const links = { masterName: "cache", sentinelLink: () => link };
  await monitor({ facts, links, log: () => undefined } as unknown as ActContext, {
    kind: "monitor",
    member,
    master: { ip: member.pod.ip ?? "", port: 6379 },
    settings: wantedSettings(facts),
    replace: false,
  });
  expect(writes.flat().filter((command) => command.startsWith("PUBLISH"))).toHaveLength(hellos);
});

test("with another password a sentinel also logs in to the other sentinels again", async () => {
  const { link, writes } = recordingLink();
  await use(link as Link, "sentinel", "new", "cache");
  expect(writes.flat()).toEqual(["SENTINEL CONFIG SET sentinel-pass new", "SENTINEL SET cache auth-pass new"]);
});

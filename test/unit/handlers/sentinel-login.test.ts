/** The commands that give a sentinel the group's password. */
import { expect, test } from "vitest";
import type { ActContext } from "../../../handlers/act/context.ts";
import { type LinkedLogin, use } from "../../../handlers/act/logins.ts";
import { monitor } from "../../../handlers/act/sentinel-commands.ts";
import type { MemberFact } from "../../../model/facts.ts";
import { wantedSettings } from "../../../model/sentinel-settings.ts";
import { silentLog } from "../../../report/log.ts";
import { expand } from "../../scenarios/expand.ts";

/** A link to a sentinel. `writes` has the commands of each write to the connection. */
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
  await monitor({ facts, links, log: silentLog() } as unknown as ActContext, {
    kind: "monitor",
    member: facts.members[0] as MemberFact,
    master: { ip: "10.0.0.1", port: 6379 },
    settings: wantedSettings(facts),
    replace: false,
  });
  expect(writes).toEqual([[expect.stringContaining("SENTINEL MONITOR"), expect.stringContaining("auth-pass secret")]]);
});

test("with another password a sentinel also logs in to the other sentinels again", async () => {
  const { link, writes } = recordingLink();
  await use({ link, part: "sentinel" } as LinkedLogin, "new", "cache");
  expect(writes.flat()).toEqual(["SENTINEL CONFIG SET sentinel-pass new", "SENTINEL SET cache auth-pass new"]);
});

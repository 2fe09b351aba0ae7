/**
 * Tests roles, and lines of unknown kinds. No registry has Valkey 9.2, so the replies are written from its documentation,
 * and the server is a stand-in with the documented rules.
 */
import { expect, test } from "vitest";
import { sendUsers } from "../../../handlers/act/copy-users.ts";
import { parseUsers, unknownKinds } from "../../../handlers/observe/servers/acl-list.ts";
import { runTimeChanges } from "../../../handlers/observe/servers/command-counts.ts";
import type { Link } from "../../../handlers/redis/link.ts";
import { type UserRules, userChanges } from "../../../model/users/acl-users.ts";

const MASTER = [
  "role reader ~app:* resetchannels -@all +@read (~own:* resetchannels -@all +set)",
  "user reader on #1 resetchannels -@all role=reader",
];
const REPLICA = ["role former ~* &* +@all", "user reader on #1 resetchannels -@all role=former"];

const refusal = (message: string): Error => Object.assign(new Error(message), { name: "ReplyError" });

/** Refuses a role that does not exist, the deletion of a role with users, and a role with rules for users. */
function standIn(): { link: Link; sent: string[] } {
  const [roles, sent] = [new Set(["former"]), [] as string[]];
  let held = "former";
  const answer = ([, command, name = "", ...rules]: string[]): unknown => {
    sent.push([command, name, ...rules].join(" "));
    const role = rules.find((rule) => rule.startsWith("role="))?.slice("role=".length) ?? "";
    if (command === "DELROLE") return held === name ? refusal("ERR the role has users") : Number(roles.delete(name));
    if (command === "SETROLE") return rules.includes("reset") ? refusal("ERR syntax") : roles.add(name) && "OK";
    if (!roles.has(role)) return refusal("ERR no such role");
    held = role;
    return "OK";
  };
  return { link: { all: async (commands: string[][]) => commands.map(answer) } as unknown as Link, sent };
}

test("a role is made before its users, and deleted after them", async () => {
  const { link, sent } = standIn();
  const answered = await sendUsers(
    undefined,
    link,
    userChanges(parseUsers(MASTER) as UserRules, parseUsers(REPLICA) as UserRules),
  );
  expect(answered.map((change) => change.refusal)).toEqual([undefined, undefined, undefined]);
  expect(sent).toEqual([
    "SETROLE reader resetkeys resetchannels clearselectors -@all alldbs ~app:* resetchannels -@all +@read (~own:* resetchannels -@all +set)",
    "SETUSER reader reset resetchannels on #1 resetchannels -@all role=reader",
    "DELROLE former",
  ]);
});

test.each(["setrole", "delrole"])("ACL %s counts as a change of users", (command) => {
  expect(runTimeChanges(`cmdstat_acl|${command}:calls=1,failed_calls=0`).users).toBe(true);
});

test("an unknown kind of line is named without its values", () => {
  expect(unknownKinds([...MASTER, "policy strict #abc", "policy lax", "#abc on", 5])).toEqual(["policy", "?"]);
});

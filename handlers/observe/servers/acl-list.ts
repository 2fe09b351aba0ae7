/** Converts the reply of ACL LIST into facts. Pure. */

import { copyOf } from "../../../model/text/short.ts";
import { DEFAULT_USER, MAX_USERS, ROLE, type UserRules } from "../../../model/users/acl-users.ts";
import { USER } from "../../../model/users/separate-users.ts";

/** Some versions print this flag for every user, and others for none. */
const USUAL_FLAG = "sanitize-payload";
/** The rules that decide who can log in. For the user `default` they belong to redis-ha. */
const OF_LOGIN = /^(on|off|nopass|skip-sanitize-payload|#.*)$/;

/** Leaves out the users of redis-ha, and of `default` all but its permissions. */
export function parseUsers(lines: readonly unknown[]): UserRules | "too-many" {
  const texts = lines.filter((line) => typeof line === "string");
  const characters = texts.reduce((sum, line) => sum + line.length, 0);
  if (lines.length > MAX_USERS.count || characters > MAX_USERS.characters) return "too-many";
  const users = new Map<string, string>();
  for (const line of texts) {
    const [first, name = "", ...words] = line.split(" ");
    if (first === "role" && name !== "") users.set(copyOf(ROLE + name), copyOf(words.join(" ")));
    if (first !== "user" || name === "" || name === USER.system || name === USER.replica) continue;
    const rules = words.filter((word) => word !== USUAL_FLAG && !(name === DEFAULT_USER && OF_LOGIN.test(word)));
    users.set(copyOf(name), copyOf(rules.join(" ")));
  }
  return users;
}

const MAX_KINDS = 5;

/** The first words of the lines that `parseUsers` does not understand. A word that could be a value is not shown. */
export function unknownKinds(lines: readonly unknown[]): string[] {
  const kinds = new Set<string>();
  for (const line of lines.slice(0, MAX_USERS.count)) {
    if (kinds.size >= MAX_KINDS || (typeof line === "string" && /^(user|role) /.test(line))) continue;
    const [, kind = "?"] = (typeof line === "string" && /^([a-z-]{1,24}) /.exec(line)) || [];
    kinds.add(copyOf(kind));
  }
  return [...kinds];
}

/** Whether a client can use the server without a login. */
export function isOpenToAll(lines: readonly unknown[]): boolean {
  const rules = String(lines.find((line) => typeof line === "string" && line.startsWith(`user ${DEFAULT_USER} `))).split(" ");
  return rules.includes("on") && rules.includes("nopass");
}

/** Finds the settings and users that the master has, and its manifest lacks. Pure. */

import { configurationLine, MAX_CARRIED } from "../../model/adoption/carried.ts";
import type { GroupFacts, RedisUp } from "../../model/facts.ts";
import { declarationOf } from "../../model/servers/start-checksums.ts";
import type { RunTimeStatus } from "../../model/status/status.ts";
import { DEFAULT_USER, isRole, printableName } from "../../model/users/acl-users.ts";
import { isManagedUser } from "../decide/rules/managed-users.ts";

const MAX_USERS_SHOWN = 100;

export function runTimeStatus(facts: GroupFacts, master: RedisUp): RunTimeStatus | undefined {
  const status = { settings: carriedLines(facts, master), users: runTimeUsers(facts, master) };
  return status.settings.length + status.users.length === 0 ? undefined : status;
}

function carriedLines({ masterService }: GroupFacts, { report, settings = {} }: RedisUp): string[] {
  const carried = masterService?.carried;
  if (carried === undefined || carried.configuration !== report?.configuration) return [];
  return Object.entries(carried.started).flatMap(([name, started]) => {
    const value = Object.hasOwn(settings, name) ? settings[name]?.slice(0, MAX_CARRIED.value) : undefined;
    return value === undefined || value === started ? [] : [configurationLine(name, value.replace(/[^\x20-\x7e]/g, "?"))];
  });
}

function runTimeUsers(facts: GroupFacts, { report, users }: RedisUp): string[] {
  const declared = report?.declaredUsers;
  const isSecretKnown = (facts.secretUsers?.state ?? "current") === "current";
  if (typeof users !== "object" || users.isSaved || declared === undefined || !isSecretKnown) return [];
  return [...users.rules.keys()]
    .filter(
      (name) =>
        name !== DEFAULT_USER && !isRole(name) && !isManagedUser(facts, name) && declarationOf(declared, name) === undefined,
    )
    .slice(0, MAX_USERS_SHOWN)
    .map(printableName);
}

/**
 * Decides which users each Redis and Sentinel of a group must know (ADR 0076). Pure. During a roll-out, pods with and
 * without separate users run together. Every server then accepts the logins of both kinds of pods, with all rights.
 */
import type { PodFact } from "../../model/facts.ts";
import type { Users } from "../../model/users.ts";

export interface UsersFacts {
  /** every pod that runs or is being created */
  readonly pods: readonly Pick<PodFact, "settings">[];
  /**
   * whether outsiders of the workload exchange data with the group (adoption, release): they can log in only as
   * `default`
   */
  readonly outsiders: boolean;
}

const isSeparate = ({ settings }: Pick<PodFact, "settings">): boolean => settings.users !== undefined;

/** The users that all servers of the group need now. */
export function usersOf({ pods, outsiders }: UsersFacts): Users {
  if (!pods.some(isSeparate)) return "shared";
  return outsiders || !pods.every(isSeparate) ? "both" : "separate";
}

/**
 * Decides which ACL users each Redis and Sentinel of a group needs (docs/design/security.md). A roll-out can mix pods that have
 * separate users (`redis-ha.io/users`) with pods that share the user `default`. Every server then accepts both kinds of
 * login, with all rights. The code is pure.
 */
import type { PodFact } from "../../../model/facts.ts";
import type { Users } from "../../../model/users/separate-users.ts";

export interface UsersFacts {
  /** every pod that runs or is being created */
  readonly pods: readonly Pick<PodFact, "settings">[];
  /** whether the group replicates from or to an outsider (a plain Redis). An outsider can log in only as `default` */
  readonly outsiders: boolean;
}

const isSeparate = ({ settings }: Pick<PodFact, "settings">): boolean => settings.users !== undefined;

/** The users that all servers of the group need now. */
export function usersOf({ pods, outsiders }: UsersFacts): Users {
  if (!pods.some(isSeparate)) return "shared";
  return outsiders || !pods.every(isSeparate) ? "both" : "separate";
}

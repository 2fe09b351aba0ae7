/**
 * The users of a group with `redis-ha.io/users: separate`, and what each may do. `npm run manifests` copies the
 * names and rules into docker/boot/users.sh.
 */

export const USER = {
  /** The user with which sentinels and redis-ha log in. */
  system: "redis-ha",
  /**
   * The user with which replicas log in to the master. Applications can read its password with `CONFIG GET masterauth`,
   * because ACL rules cannot hide a single setting. So this user may only replicate.
   */
  replica: "redis-ha-replica",
} as const;

/** Which users the servers and sentinels of a group have. */
export type Users =
  /** the users in USER, and `default` with the rights of an application */
  | "separate"
  /** the users in USER, and `default` with all rights */
  | "both"
  /** only `default`, with all rights */
  | "shared";

/** ACL rules, without passwords. Applying a rule twice changes nothing. */
export const RULES = {
  system: "~* &* +@all",
  replica: "-@all +ping +replconf +psync +sync",
  /**
   * The rules for `default` in Redis. Sentinels trust every message in the channel `__sentinel__:hello`, so this user
   * may not publish there. The ACL selector in parentheses allows PUBLISH to all channels that do not begin with `__s`.
   */
  application:
    "clearselectors ~* &* +@all -replicaof -slaveof -failover -psync -sync -replconf -shutdown -acl -module -debug -publish -spublish " +
    "(~* resetchannels &[^_]* &_ &_[^_]* &__ &__[^s]* +publish +spublish)",
  /** The rules for `default` in Sentinel. They allow the commands that clients need to find the master. */
  discovery:
    "resetkeys &* -@all +ping +info +role +client -client|kill -client|pause -client|unpause +hello +command +subscribe +psubscribe +unsubscribe +punsubscribe " +
    "+sentinel|get-master-addr-by-name +sentinel|master +sentinel|masters +sentinel|replicas +sentinel|slaves +sentinel|sentinels " +
    "+sentinel|myid +sentinel|ckquorum",
  /** All rights for the user `default`. Used while some pods of the group can log in only as `default`. */
  everything: "clearselectors ~* &* +@all",
} as const;

/** One Redis or sentinel, and the users that the handlers have last given to it. */
export interface GivenUsers {
  readonly pod: string;
  readonly uid: string;
  readonly part: "redis" | "sentinel";
  /** the container was started with `redis-ha.io/users: separate`, so its configuration defines these ACL users */
  readonly startedSeparate: boolean;
  readonly isConnected: boolean;
  /** `users` is undefined if the try failed. `isOlderThanLink`: the server may have restarted since, and lost its users */
  readonly lastTry: { readonly users: Users | undefined; readonly at: number; readonly isOlderThanLink: boolean } | undefined;
  /** a sentinel that a server may have refused, because that server did not have redis-ha's user yet */
  readonly mustLogInAgain: boolean;
}

/** Gives servers and sentinels the users that the group needs, and then lets the sentinels log in again where that is needed. */
export interface SetUsersAction {
  readonly kind: "set-users";
  readonly users: Users;
  /** `lacksUsers`: until now the server may have refused the sentinels that log in as redis-ha's user */
  readonly servers: readonly (GivenUsers & { readonly lacksUsers: boolean })[];
  /** the UIDs of the pods whose sentinels log in as redis-ha's user */
  readonly separate: readonly string[];
  /** whether a Redis is to log in to its master as `USER.replica`; false during an adoption or a release */
  readonly setsMasterUser: boolean;
}

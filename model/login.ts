/**
 * The passwords that one Redis or Sentinel accepts, and the password with which it logs in to the others. All passwords
 * are given as SHA-256 hashes, as `ACL GETUSER` shows them.
 */
export interface Login {
  readonly pod: string;
  readonly part: "redis" | "sentinel";
  /**
   * the password in the container's environment; the preStop hook, the probes and `kubectl exec … redis-cli` use it
   * while the container runs
   */
  readonly startedWith: string | undefined;
  /** the passwords of the user `default` */
  readonly accepts: readonly string[];
  /**
   * the password with which this server or sentinel logs in to Redis. A sentinel does not report it, so it is undefined
   * unless this process has set it over the current connection
   */
  readonly uses: string | undefined;
  /** this server logs in to other servers as a user of redis-ha (`redis-ha.io/users`), not with the group's password */
  readonly hasOwnUser: boolean;
  /**
   * true: redis-ha does not change the password of the user `default`. That user has no password, or an ACL file or the
   * Redis configuration defines it.
   */
  readonly userDecides: boolean;
}

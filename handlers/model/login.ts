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
   * The password with which this server or sentinel logs in to Redis. Sentinel does not report this password. So for a
   * sentinel, the value is known only if the handlers have set it over their current connection.
   */
  readonly uses: string | undefined;
  /** this server logs in to other servers as a user of redis-ha (`redis-ha.io/users`), not with the group's password */
  readonly hasOwnUser: boolean;
  /**
   * true: the Redis user `default` has no password, or is defined in an ACL file or in the Redis configuration. In
   * these cases redis-ha does not change its password.
   */
  readonly userDecides: boolean;
}

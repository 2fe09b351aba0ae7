/** Defines the intervals and time limits, in ms, for reading Secrets and for rotating certificates. */

/** The intervals for reading a Secret again after a failure. `ROUTINE.secretMs` sets the normal interval. */
export const SECRETS = {
  /**
   * How often to reread the Secret while logins to a server fail, because the Secret may have changed. This is also the
   * retry delay after a failed read, as long as pods run with the cached password.
   */
  deniedMs: 5000,
  /** The retry interval for the first read of a TLS Secret. redis-ha needs the Secret to connect to the servers. */
  unknownTlsMs: 2000,
  /** The delay before the separate users of a server are set again: after a failure, and while the group is not `ok`. */
  usersAgainMs: 5000,
} as const;

/** The certificates of a group with TLS. */
export const CERTIFICATES = {
  /** The handlers report a server that still presents the former certificate after this time. */
  reportMs: 900_000,
  /**
   * How long the former CA stays trusted after a change. The kubelets deliver the new files within two minutes, and the
   * sentinels restart one by one. docker/boot/tls.sh uses the same time.
   */
  formerMs: 1_800_000,
} as const;

/** Refused logins after a group has begun to demand its password. */
export const LOGINS = {
  /** They count for this long after the password was optional, or after the last one. So a nightly job shows too. */
  watchedMs: 25 * 3_600_000,
  /** The Warning stands this long after one. That is longer than the pause of a client in CrashLoopBackOff. */
  reportedMs: 6 * 60_000,
} as const;

/** Reads of Secrets, and changes of certificates. */

/** Reads of the Secrets with passwords and certificates. `ROUTINE.secretMs` has the usual period. */
export const SECRETS = {
  /**
   * How often to reread the Secret while logins to a server fail, because the Secret may have changed. This is also the
   * retry delay after a failed read, as long as pods run with the cached password.
   */
  deniedMs: 5000,
  /** The retry interval for the first read of a TLS Secret. redis-ha needs the Secret to connect to the servers. */
  unknownTlsMs: 2000,
} as const;

/** The certificates of a group with TLS. */
export const CERTIFICATES = {
  /** A server that still shows the former certificate is reported after this time. */
  reportMs: 900_000,
  /**
   * How long the former CA stays trusted after a change. The kubelets deliver the new files within two minutes, and the
   * sentinels restart one by one. docker/boot/tls.sh uses the same time.
   */
  formerMs: 1_800_000,
} as const;

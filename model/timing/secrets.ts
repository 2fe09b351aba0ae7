/** Reads of Secrets, and changes of certificates. */

/** Reads of the Secrets with passwords and certificates. `ROUTINE.secretMs` has the usual period. */
export const SECRETS = {
  /**
   * The shortest time between two reads while a login to a server fails: the Secret may have changed. It also applies
   * after a failed read while pods run with the known password.
   */
  deniedMs: 5000,
  /** How often to read a TLS Secret that is not known yet. Without it, redis-ha cannot connect to the servers. */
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

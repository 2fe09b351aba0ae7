/** What the policies remember of the clients of each server. */

/** The rises of an error counter since its last quiet time. */
export interface ErrorSeries {
  readonly first: number;
  readonly last: number;
  readonly rises: number;
}

export interface ErrorCounts {
  readonly readOnly: number;
  readonly noScript: number;
  readonly loadedScripts: number;
  /** when it last refused a write as a replica */
  readonly refusedAt?: number | undefined;
}

export interface ClientErrors {
  /** by pod UID */
  readonly counts: ReadonlyMap<string, ErrorCounts>;
  /** of all replicas together, because clients move between them */
  readonly readOnly?: ErrorSeries | undefined;
  readonly noScript?: ErrorSeries | undefined;
}

/** The refused logins of a group that has just begun to demand its password. */
export interface SinceOpen {
  /** when a pod's password was last optional */
  readonly openAt: number;
  /** `Usage.loginErrors` by pod UID */
  readonly counts: ReadonlyMap<string, number>;
  /** when they were read, and how many replicas had no link to a master then */
  readonly readAt: number;
  readonly connecting: number;
  readonly refusedAt?: number | undefined;
}

/** When the master Service last led to a server, and when its clients were last disconnected. */
export interface Disconnections {
  readonly routedAt: number;
  readonly allAt: number;
  readonly writersAt: number;
}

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

/** An entry of a server's ACL LOG. */
export interface RefusedLogin {
  readonly address: string;
  readonly count: number;
  /** wall time */
  readonly last: number;
}

/** The refused logins of a group. */
export interface LoginRefusals {
  /** when a pod's password was last optional */
  readonly openAt: number | undefined;
  /** `Usage.loginErrors` by pod UID */
  readonly counts: ReadonlyMap<string, number>;
  /** when they were read, and how many replicas had no link to a master then */
  readonly readAt: number;
  readonly connecting: number;
  readonly series?: ErrorSeries | undefined;
}

/** When the master Service last led to a server, and when its clients were last disconnected. */
export interface Disconnections {
  readonly routedAt: number;
  readonly allAt: number;
  readonly writersAt: number;
}

/** The writes to the API server that go on failing, and the answer to the rehearsal of a failover's patch. */

/**
 * What a write is for. Each purpose has its own consequence (handlers/group/failed-write-notices.ts).
 * - "route": the selector of a Service that leads to the master.
 * - "record": annotations and labels of a Service, such as the master record.
 * - "service": a new Service, or the repair of one.
 * - "exposure": the type of the master Service.
 * - "binding": the RoleBinding that lets the handlers read a Secret. The write has the name of that Secret.
 */
export type WritePurpose =
  | "route"
  | "record"
  | "condition"
  | "service"
  | "exposure"
  | "pod"
  | "eviction"
  | "secret"
  | "binding"
  | "budget"
  | "network-policy"
  | "workload"
  | "other";

export interface FailedWrite {
  readonly purpose: WritePurpose;
  /** the name of the object */
  readonly name: string;
  /** what the API server has answered */
  readonly answer: string;
  /** only a dry run has failed */
  readonly isRehearsal: boolean;
  /** the API server is overloaded, starting or away, and has refused nothing */
  readonly isPassing?: boolean;
  /** the first failure, by the clock of `GroupFacts.at` */
  readonly since: number;
}

/** A server-side dry run of the patches with which a change of master moves the Services. */
export interface Rehearsal {
  readonly askedAt: number;
  readonly answeredAt: number;
  /** If not, `GroupFacts.failedWrites` has the answer once the failure lasts. */
  readonly hasPassed: boolean;
}

/** A failing write, or dry run, that would move a Service to another master. */
export const failingRoute = (writes: readonly FailedWrite[] = []): FailedWrite | undefined =>
  writes.find(({ purpose }) => purpose === "route");

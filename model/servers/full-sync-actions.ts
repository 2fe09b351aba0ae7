/** The actions on a server that sends full copies. */

import type { Address } from "../facts.ts";
import type { Settings, Tuned, Tuning } from "./full-syncs.ts";

/** A server of the group, or a plain Redis. `name` and `uid` are those of its pod. */
export interface CopyServer {
  readonly name: string;
  readonly uid: string;
  readonly address: Address;
}

/** Changes the settings of handlers/decide/rules/sync-tuning.ts. */
export interface TuneCopiesAction {
  readonly kind: "tune-copies";
  readonly server: CopyServer;
  readonly settings: Settings;
  /** what to add to the record; absent: the action puts the user's values back */
  readonly changes?: readonly Omit<Tuned, "sets">[];
  /** what to report as BufferResized */
  readonly message?: string;
}

/** Writes the annotation MARK.tuning. */
export interface RecordTuningAction {
  readonly kind: "record-tuning";
  readonly tuning: Tuning;
}

/** Closes the connections of the replicas at these addresses. A server ends its fork with the last of them. */
export interface BreakCopyAction {
  readonly kind: "break-copy";
  readonly server: CopyServer;
  readonly ips: readonly string[];
  readonly message: string;
}

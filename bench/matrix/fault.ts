/** The definition of a fault of the fault matrix (docs/faults.md). */
import type { ClientPod } from "../../test/e2e/lib/client-pod.ts";
import type { RedisHaStack } from "../failover/redis-ha-stack.ts";

/** The group, its master and the client before the fault of a run. */
export interface Scene {
  readonly stack: RedisHaStack;
  readonly client: ClientPod;
  readonly pod: string;
  readonly node: string;
  readonly ip: string;
  /** the number of the run, from 0, for faults that differ between runs */
  readonly run: number;
  /** adds a remark to this run */
  note(text: string): void;
}

/**
 * Which writes a fault may lose. death: writes that a dying master had not sent.
 * isolated: writes of a master without replicas, until min-replicas-max-lag stops them.
 * mute: writes of a master that can receive from its replicas but cannot send to them, until it is demoted.
 */
export type Allowed = "none" | "death" | "isolated" | "mute";

export interface MatrixFault {
  readonly what: string;
  readonly allowed: Allowed;
  /** the client runs on the master's node; absent: on a node without members of the group */
  readonly clientWithMaster?: boolean;
  /** the data folder is on a small separate disk */
  readonly smallDisk?: boolean;
  /** the target of the fault differs between runs. `act` reports it with `note`, and the report lists these notes */
  readonly varies?: boolean;
  /** Causes the fault and undoes it. Does not have to wait until the group has recovered. */
  act(scene: Scene): Promise<void>;
}

export type Faults = Readonly<Record<string, MatrixFault>>;

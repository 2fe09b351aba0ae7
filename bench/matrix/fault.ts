/** The definition of a fault of the fault matrix (bench/README.md). */
import type { ClientPod } from "../../scripts/driver/client-pod.ts";
import type { RedisHaStack } from "../failover/redis-ha-stack.ts";

/** The group and the client that a fault acts on. `pod`, `node` and `ip` describe the master before the fault. */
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
 * The kind of writes that a fault may lose.
 * - "none": no writes.
 * - "death": writes that the master had not replicated when it died.
 * - "isolated": writes that a master accepts while cut off from its replicas, until min-replicas-max-lag applies.
 * - "mute": writes that a master accepts while its packets to the replicas are dropped, until it is demoted.
 */
export type Allowed = "none" | "death" | "isolated" | "mute";

export interface MatrixFault {
  readonly what: string;
  readonly allowed: Allowed;
  /** If true, the client runs on the master's node. Otherwise it runs on a node without members of the group. */
  readonly clientWithMaster?: boolean;
  /** the data folder is on a small separate disk */
  readonly smallDisk?: boolean;
  /** the fault picks a different target in each run. The report lists the targets that were passed to `Scene.note` */
  readonly varies?: boolean;
  /** Brings the group into the state in which the fault finds it. `act` must undo that too. */
  prepare?(stack: RedisHaStack): Promise<void>;
  /** Causes the fault and undoes it. Does not have to wait until the group has recovered. */
  act(scene: Scene): Promise<void>;
}

export type Faults = Readonly<Record<string, MatrixFault>>;

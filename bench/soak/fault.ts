/** The definition of a fault of the soak test. */
import type { Pod } from "../../kube/types.ts";
import type { Random } from "../../test/simulation/world/random.ts";
import type { SoakGroup } from "./groups.ts";

/** The targets from which a fault can choose when it begins. */
export interface Scene {
  readonly cluster: string;
  readonly random: Random;
  readonly group: SoakGroup;
  /** the redis pods of the group, the master first */
  readonly pods: readonly Pod[];
  /** the nodes of the groups */
  readonly nodes: readonly string[];
  /** nodes on which no handler runs */
  readonly nodesWithoutHandlers: readonly string[];
  /** whether faults may kill the handlers. It is false while the test checks the handlers for memory leaks */
  readonly handlersMayDie: boolean;
}

/**
 * The writes that may be lost because of a fault.
 * - "death": writes that the master had not replicated when it died.
 * - "isolated": writes that a master accepts while cut off from its replicas, until min-replicas-max-lag applies.
 * - "late": none directly. The fault delays replication, so a master that dies meanwhile loses more writes.
 */
export type Cost = "none" | "death" | "isolated" | "late";

export interface SoakFault {
  readonly what: string;
  /** which writes may be lost. A fault with the scope `group` affects one group; other faults affect all groups */
  readonly cost: Cost;
  /**
   * Whether the fault destroys a copy of the data. Such a fault begins only while all replicas are in sync and no
   * network fault runs.
   */
  readonly deadly: boolean;
  /**
   * The target of the fault. Two "network" faults never run at the same time, nor do two "system" faults.
   * - "group": processes or pods of one group.
   * - "network": a node or its packets.
   * - "system": the handlers or the API server.
   */
  readonly scope: "group" | "network" | "system";
  readonly weight: number;
  /** Causes the fault and undoes it. */
  act(scene: Scene): Promise<void>;
}

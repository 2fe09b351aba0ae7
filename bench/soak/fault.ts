/** The definition of a fault of the soak test. */
import type { Pod } from "../../kube/types.ts";
import type { Random } from "../../test/simulation/world/random.ts";
import type { SoakGroup } from "./groups.ts";

/** The possible targets at this moment. */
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
  /** false in the part of the test that checks the memory of the handlers: no fault may kill them then */
  readonly handlersMayDie: boolean;
}

/**
 * Which writes a fault may lose. death: writes that a dying master had not sent.
 * isolated: writes of a master without replicas, until min-replicas-max-lag stops them.
 * late: the fault itself loses nothing. It delays replication, so a master that dies meanwhile loses more writes.
 */
export type Cost = "none" | "death" | "isolated" | "late";

export interface SoakFault {
  readonly what: string;
  /** what each affected group may lose. With the scope `group` this is one group, otherwise all groups */
  readonly cost: Cost;
  /**
   * the fault destroys a copy of the data, so it begins only while all replicas are in sync and no network fault runs
   */
  readonly deadly: boolean;
  /**
   * group: processes or pods of one group. network: a node or its packets. system: the handlers or the API server. At
   * most one fault of `network` runs at a time, and at most one of `system`.
   */
  readonly scope: "group" | "network" | "system";
  readonly weight: number;
  /** Causes the fault and undoes it. */
  act(scene: Scene): Promise<void>;
}

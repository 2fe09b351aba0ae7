/** Defines the interfaces between a simulated pod and the rest of the simulation. */
import type { SimStore } from "../servers/archiver.ts";
import type { Disk } from "../servers/data.ts";
import type { RedisServer } from "../servers/redis.ts";
import type { Size } from "../servers/size.ts";
import type { Network, Site } from "../world/network.ts";
import type { Host, World } from "../world/world.ts";
import type { ApiServer, Thing } from "./api.ts";
import type { Part, PodSettings } from "./pod-object.ts";

/** the first password of the group */
export const PASSWORD = "the-password-of-the-group";

/** The state of a pod (pod.ts) that other parts of the simulation can read. */
export interface PodState {
  readonly name: string;
  readonly uid: string;
  readonly host: Host;
  readonly disk: Disk;
  readonly hasClaim: boolean;
  readonly part: Part;
  /** true: a roll-out deletes this pod because another pod has taken over */
  readonly replaced: boolean;
  readonly site: Site | undefined;
  readonly ending: boolean;
  /** when the kubelet began to end the pod or its Redis container, in simulated time */
  readonly terminatedAt: number | undefined;
  readonly gone: boolean;
  readonly object: Thing | undefined;
}

/** The environment that all pods of a simulation run share. */
export interface PodWorld {
  readonly world: World;
  readonly network: Network;
  readonly api: ApiServer;
  readonly store: SimStore;
  readonly settings: PodSettings;
  /** the password in the Secret now; a container gets it when it starts. undefined: the group has none */
  password(): string | undefined;
  /** the size of the dataset now; undefined: it is too small to take time or memory */
  size(): Size | undefined;
  newAddress(): string;
  leaveAddress(ip: string, host: Host): void;
  /** called for every Redis process that starts, so that ledger.ts can record its writes */
  started(server: RedisServer, pod: PodState): void;
  /** called when a sentinel votes for a candidate */
  voted(sentinel: string, candidate: string): void;
  /**
   * called when a sentinel starts an election by mistake: it reached the quorum only by counting stale "master is down"
   * replies about the previous master
   */
  falseElection(): void;
  /** called when Redis shuts down during the graceful deletion of its pod */
  ending(server: RedisServer, pod: PodState): void;
  /** called when the kernel kills a server, because it and its child exceed the memory limit */
  outOfMemory(server: RedisServer, pod: PodState): void;
}

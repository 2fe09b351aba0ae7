/** A server's own check of its replicas before each write. */
import type { RedisUp, ReplicaSeen } from "../../../model/facts.ts";

export const MIN_REPLICAS = "min-replicas-to-write";

export const minReplicasOf = ({ parameters }: RedisUp, ifUnknown: number = 0): number =>
  Number(parameters[MIN_REPLICAS] ?? ifUnknown);

/** The replicas that a master counts with this value of min-replicas-max-lag. */
export const reportedWithin = ({ replicas }: RedisUp, maxLagS: number): ReplicaSeen[] =>
  replicas.filter(({ online, lagS }) => online && lagS <= maxLagS);

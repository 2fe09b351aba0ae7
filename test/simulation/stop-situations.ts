/** Draws how a group is stopped at the end of its run, and which data is put back. put-back.ts carries that out. */
import type { Shape } from "./shape.ts";
import { Random } from "./world/random.ts";

export interface Stop {
  /** a new PVC stands for a retained volume or a snapshot */
  readonly way: "nothing is put back" | "copied files" | "new PVC";
  readonly backup: "its own" | "another server's";
  /** the pod whose volume gets the data */
  readonly ordinal: number;
  /** the clients delete all keys before the stop */
  readonly isEmptied: boolean;
  readonly deletesService: boolean;
  /** which pods the user deletes before answering */
  readonly restarts: "none" | "that pod" | "all";
}

export function drawStop(seed: number, shape: Shape): Stop | undefined {
  const random = new Random(seed, 47);
  const hasLastingFiles = shape.stateful && shape.volume && shape.persistence !== "none";
  // A large dataset may not fit into the memory or the grace period.
  if (!hasLastingFiles || shape.size !== undefined || !random.chance(2 / 3)) return undefined;
  // The model of the archive needs keys that only accumulate, and separate sentinels would outlast an uninstall.
  const isPlainShape = shape.archive !== true && shape.apart !== true;
  return {
    way: random.pick(["nothing is put back", "copied files", "copied files", "new PVC"] as const),
    backup: random.pick(["its own", "another server's"] as const),
    ordinal: random.integer(0, shape.replicas - 1),
    isEmptied: isPlainShape && random.chance(0.5),
    deletesService: isPlainShape && random.chance(0.4),
    restarts: random.pick(["none", "that pod", "all"] as const),
  };
}

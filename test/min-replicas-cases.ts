/**
 * How far a master's min-replicas-to-write rises when all its replicas have their copy. The handlers, the watcher, the
 * guard and their models pass the same cases (boot/contract.test.ts).
 */
import type { GroupSettings } from "../model/settings/settings.ts";

export interface MinReplicasCase {
  readonly replicas: number;
  readonly settings?: Pick<GroupSettings, "minReplicasToWrite" | "minReplicasIsMinimum">;
  readonly before: number;
  readonly after: number;
  /** how many pods the master's guard must reach; 0: it does not arm */
  readonly needed: number;
}

export const MIN_REPLICAS_CASES: readonly MinReplicasCase[] = [
  { replicas: 1, before: 0, after: 0, needed: 0 },
  { replicas: 2, before: 0, after: 1, needed: 1 },
  { replicas: 3, before: 0, after: 1, needed: 1 },
  { replicas: 4, before: 1, after: 2, needed: 2 },
  { replicas: 2, before: 2, after: 2, needed: 2 },
  { replicas: 2, settings: { minReplicasToWrite: 0 }, before: 0, after: 0, needed: 0 },
  { replicas: 4, settings: { minReplicasToWrite: 1 }, before: 1, after: 1, needed: 0 },
  { replicas: 4, settings: { minReplicasToWrite: 3 }, before: 3, after: 3, needed: 3 },
  { replicas: 4, settings: { minReplicasToWrite: 1, minReplicasIsMinimum: true }, before: 1, after: 2, needed: 2 },
];

/** When a pause may end. The handlers (unit/handlers/pause.test.ts) and the pod (boot/hold.test.ts) pass the same cases. */
export interface PauseCase {
  /** what each sentinel says, as in a scenario. The paused server is `a` */
  readonly sentinels: readonly string[];
  readonly isOwner?: false;
  readonly isReplica?: true;
  readonly mayHaveSuccessor?: true;
  /** why the pause stays; absent: it ends */
  readonly stays?: string;
}

const ALL: readonly string[] = ["a 7", "a 7", "a 7"];
const NOT_OWN = "another process or a later change may need it";
const REPLACED = "the sentinels name another master";
const SILENT = "most sentinels do not answer";

export const PAUSE_CASES: readonly PauseCase[] = [
  { sentinels: ALL },
  { sentinels: ALL, isOwner: false, stays: NOT_OWN },
  { sentinels: ALL, isOwner: false, isReplica: true, stays: NOT_OWN },
  { sentinels: ["b 8 electing", "timeout", "timeout"], isReplica: true },
  { sentinels: ["a 7", "a 7 electing", "a 7"], stays: "a sentinel runs a failover" },
  { sentinels: ["a 7", "a 7", "b 8"], stays: REPLACED },
  { sentinels: ["a 7", "a 7", "b 7"], stays: REPLACED },
  { sentinels: ["a 10", "a 10", "b 9"] },
  { sentinels: ["a 7", "a 7", "timeout"] },
  { sentinels: ["a 7", "idle", "timeout"] },
  { sentinels: ["a 7", "timeout"] },
  { sentinels: ["b 8", "timeout"], stays: REPLACED },
  { sentinels: ["a 7", "a 7", "timeout", "timeout"] },
  { sentinels: ["a 7", "a 7", "timeout", "timeout", "timeout"], stays: SILENT },
  { sentinels: ["a 7", "refused", "refused"], stays: SILENT },
  { sentinels: ["timeout", "timeout", "timeout"], stays: SILENT },
  { sentinels: ALL, mayHaveSuccessor: true, stays: "another server may have been promoted" },
];

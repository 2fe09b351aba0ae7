/**
 * Whether a replica in its master's INFO has the data: `listedHasCopy` in model/servers/data-state.ts, `listed_replicas` in
 * docker/boot/final-save.sh, and the simulator's model of that. test/boot/handover-rules.test.ts runs all three.
 */
export interface ListedReplicaCase {
  readonly line: string;
  /** undefined: it is no replica */
  readonly hasCopy: boolean | undefined;
  /** The hook also learns from this list whether the replica still lives. The handlers ask the replica itself. */
  readonly isLostForHook?: true;
}

export const LISTED_REPLICA_CASES: readonly ListedReplicaCase[] = [
  { line: "ip=10.0.0.2,port=6379,state=online,offset=1,lag=0", hasCopy: true },
  { line: "ip=fd00::2,port=6379,state=online,offset=21474836480,lag=1,type=replica", hasCopy: true },
  { line: "ip=10.0.0.2,port=6379,state=online,offset=500,lag=6", hasCopy: true },
  { line: "ip=10.0.0.2,port=6379,state=online,offset=500,lag=7", hasCopy: true, isLostForHook: true },
  // It has received its copy, and still loads it.
  { line: "ip=10.0.0.2,port=6379,state=online,offset=0,lag=0", hasCopy: false },
  { line: "ip=10.0.0.2,port=6379,state=wait_bgsave,offset=0,lag=0", hasCopy: false },
  { line: "ip=10.0.0.2,port=6379,state=send_bulk,offset=500,lag=0", hasCopy: false },
  // The archiver.
  { line: "ip=10.0.0.2,port=-1,state=online,offset=500,lag=0", hasCopy: undefined },
];

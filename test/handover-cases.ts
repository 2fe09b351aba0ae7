/**
 * A hand-over through SENTINEL FAILOVER exists in the handlers (act/transfer.ts), in the preStop hook, and in the
 * simulator's model of the hook. test/boot/handover-rules.test.ts runs these cases on all three.
 */

/** The old master's history and offset. */
export const OLD_MASTER = { replid: "ours", offset: 500 } as const;

export interface HandoverCase {
  readonly title: string;
  /** what differs in the second replica from the old master. The first replica has every write */
  readonly replica?: { readonly replid?: string; readonly offset?: number; readonly isSilent?: true };
  /** the sentinel's reply to the command; "" stands for none. Absent: it must not be asked */
  readonly reply?: "OK" | "NOGOODSLAVE" | "";
  /** what that sentinel does afterwards; default: nothing */
  readonly sentinel?: "promotes" | "stalls";
  readonly oldMaster: "takes writes" | "stays held" | "follows";
}

export const HANDOVER_CASES: readonly HandoverCase[] = [
  { title: "all replicas have every write", reply: "OK", sentinel: "promotes", oldMaster: "follows" },
  { title: "one replica lacks a byte", replica: { offset: 499 }, oldMaster: "takes writes" },
  { title: "one replica has more of another history", replica: { replid: "other", offset: 900 }, oldMaster: "takes writes" },
  { title: "one replica is silent", replica: { isSilent: true }, oldMaster: "takes writes" },
  { title: "the sentinel refuses", reply: "NOGOODSLAVE", oldMaster: "takes writes" },
  { title: "the sentinel gives up", reply: "OK", oldMaster: "takes writes" },
  { title: "the request is lost", reply: "", oldMaster: "takes writes" },
  { title: "the sentinel promotes, but its reply is late", reply: "", sentinel: "promotes", oldMaster: "follows" },
  { title: "the sentinel stalls before its reply", reply: "", sentinel: "stalls", oldMaster: "stays held" },
  { title: "the sentinel stalls after its reply", reply: "OK", sentinel: "stalls", oldMaster: "stays held" },
];

/** The steps up to the request, in their order. The marker is `min-replicas-max-lag 0`. */
export const STEPS_TO_REQUEST: readonly string[] = ["short pause", "marker", "long pause", "request"];

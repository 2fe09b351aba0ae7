/**
 * Which master the sentinels name, whether they reach it, and whether it takes its role back. The handlers, the boot
 * scripts and the simulator's model pass the same cases (boot/contract.test.ts).
 */
export interface NamedMasterCase {
  /** what the sentinels of the pods a, b, … say, as in a scenario */
  readonly sentinels: readonly string[];
  /** the pod that counts as named */
  readonly named: string | undefined;
  /** whether the last pod may follow `a`, which it reaches itself; absent: `a` is not named */
  readonly isReached?: boolean;
  /** whether `a`, which has stepped down, becomes the master again */
  readonly resumes: boolean;
  /** where the handlers know more than a pod, and so decide otherwise (docs/design/pod-contract.md) */
  readonly handlers?: Pick<NamedMasterCase, "isReached" | "resumes">;
}

const CUT = "a 7 unanswered=1000ms";

export const NAMED_MASTER_CASES: readonly NamedMasterCase[] = [
  { sentinels: ["a 7", "a 7", "a 7"], named: "a", isReached: true, resumes: true },
  { sentinels: ["a 7", "timeout", "a 7"], named: "a", isReached: true, resumes: true },
  { sentinels: ["a 7", CUT, "a 7"], named: "a", isReached: true, resumes: true },
  { sentinels: [CUT, "a 7 unanswered=999ms", "a 7"], named: "a", isReached: true, resumes: true },
  { sentinels: [CUT, CUT, "a 7"], named: "a", isReached: false, resumes: false },
  { sentinels: ["a 7", "a 7 electing", "a 7"], named: "a", isReached: true, resumes: false },
  { sentinels: ["a 7", CUT, CUT, "a 7"], named: "a", isReached: false, resumes: false },
  { sentinels: ["a 7", "a 7", CUT, "timeout", "a 7"], named: "a", isReached: true, resumes: true },
  { sentinels: ["a 7", "timeout", "timeout", "timeout", "a 7"], named: "a", isReached: false, resumes: false },
  { sentinels: ["a 10", "b 9", "a 10"], named: "a", isReached: true, resumes: true },
  { sentinels: ["a 7", "a 7", "b 8"], named: "b", resumes: false },
  { sentinels: ["a 7", "b 8", "b 8"], named: "b", resumes: false },
  { sentinels: ["a 7", "b 7", "b 7"], named: "b", resumes: false },
  { sentinels: ["idle", "timeout", "timeout"], named: undefined, resumes: false },
  // The handlers tell a sentinel without a master which one to watch, so it cannot elect another one unseen.
  {
    sentinels: ["a 7", "idle", "idle", "idle", "a 7"],
    named: "a",
    isReached: false,
    resumes: false,
    handlers: { isReached: true, resumes: true },
  },
  // The handlers also read b, and see that it has not been promoted.
  { sentinels: ["a 7", "b 7", "a 7"], named: "a", isReached: true, resumes: false, handlers: { isReached: true, resumes: true } },
];

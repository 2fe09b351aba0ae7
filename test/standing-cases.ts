/**
 * When a server steps down and returns (docs/design/failover.md). The guard with its script, and the simulator's model of
 * both, pass the same cases (boot/contract.test.ts). The server is that of pod a.
 */
import type { Situation } from "./boot/contract/stand-in-group.ts";

export interface StandingStep {
  /** what differs from the step before; it then lasts until the guard has asked the sentinels again */
  readonly when: Partial<Situation>;
  readonly expected: Partial<Situation>;
}

const all = (line: string): string[] => [line, line, line];

const MASTER: StandingStep = { when: {}, expected: { follows: "nobody", standing: "good" } };
const REPLICA: StandingStep = { when: { follows: "b", priority: 7, sentinels: all("b 7") }, expected: { priority: 7 } };
const RESIGNED: Partial<Situation> = { follows: "placeholder", priority: 0, standing: "resigned" };
const CUT_OFF: Partial<Situation> = { priority: 0, standing: "cut-off" };
const COPYING: Partial<Situation> = { priority: 0, standing: "copying" };
const ELECTABLE: Partial<Situation> = { priority: 7, standing: "good" };

export const STANDING_CASES: Readonly<Record<string, readonly StandingStep[]>> = {
  "a replica is not electable during a cut": [
    REPLICA,
    { when: { isApart: true }, expected: CUT_OFF },
    { when: { isApart: false }, expected: ELECTABLE },
  ],
  "a replica stays out until its master has resumed": [
    REPLICA,
    { when: { isApart: true }, expected: CUT_OFF },
    { when: { isApart: false, link: "connect", hasMasterResigned: true }, expected: CUT_OFF },
    { when: { hasMasterResigned: false }, expected: ELECTABLE },
  ],
  "a replica of a replaced master stays out until it has caught up": [
    REPLICA,
    { when: { isApart: true }, expected: CUT_OFF },
    { when: { isApart: false, sentinels: all("c 8") }, expected: CUT_OFF },
    { when: { follows: "c", masterOffset: 900 }, expected: CUT_OFF },
    { when: { offset: 900, masterOffset: 2000 }, expected: ELECTABLE },
  ],
  "the same master in a later epoch is another master": [
    REPLICA,
    { when: { isApart: true }, expected: CUT_OFF },
    { when: { isApart: false, sentinels: all("b 9"), masterOffset: 900 }, expected: CUT_OFF },
  ],
  "a replica stays out during a full copy and the writes after it": [
    REPLICA,
    { when: { link: "sync", masterOffset: 900 }, expected: COPYING },
    { when: { link: "connected" }, expected: COPYING },
    { when: { offset: 900 }, expected: ELECTABLE },
  ],
  "a replica that has only lost its link stays electable": [REPLICA, { when: { link: "connect" }, expected: ELECTABLE }],
  "a master steps down during a cut and then resumes": [
    MASTER,
    { when: { isApart: true }, expected: RESIGNED },
    { when: { isApart: false }, expected: { follows: "nobody", priority: 100, standing: "good" } },
  ],
  "a master that was replaced does not resume": [
    MASTER,
    { when: { isApart: true }, expected: RESIGNED },
    { when: { isApart: false, sentinels: all("b 8") }, expected: RESIGNED },
  ],
  "the minimum rises when a copy is sent, and again when it is acknowledged": [
    { when: { minReplicas: 0 }, expected: { minReplicas: 0 } },
    { when: { acknowledged: [0] }, expected: { minReplicas: 1 } },
    // The handlers lower it while the replica loads.
    { when: { minReplicas: 0 }, expected: { minReplicas: 0 } },
    { when: { acknowledged: [500] }, expected: { minReplicas: 1 } },
  ],
  "an archiver does not raise the minimum": [
    { when: { minReplicas: 0 }, expected: { minReplicas: 0 } },
    { when: { hasArchiver: true }, expected: { minReplicas: 0 } },
  ],
};

/** The shape of a policy: a pure function from the facts and the memory to actions and notices. */
import type { GroupFacts } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import type { Action, Notice, Plan } from "../../model/plan.ts";
import type { Reason } from "../../model/reasons.ts";
import type { FoundMaster } from "./find-master.ts";

export interface Context {
  readonly facts: GroupFacts;
  readonly found: FoundMaster;
  readonly memory: Memory;
  /** what the earlier policies of this round have reported */
  readonly notices?: readonly Notice[];
  /** the state that one of them has returned; undefined: the group is `ok` so far */
  readonly state?: Plan["state"] | undefined;
  /** what they have planned */
  readonly planned?: readonly Action[];
}

export interface Step {
  readonly actions: readonly Action[];
  readonly notices?: readonly Notice[];
  /** the state of the group; if several policies return a state, the plan uses the first */
  readonly state?: Plan["state"];
  /**
   * true: skip the remaining policies, except those marked `everyRound` in order.ts. Set it if the actions will change
   * the facts, or if the later policies must wait
   */
  readonly stop?: boolean;
  readonly memory?: Partial<Memory>;
}

export type Policy = (context: Context) => Step;

export const NOTHING: Step = { actions: [] };

/** The group cannot get a master yet, and will get one without help. Says why, and keeps later policies from choosing one. */
export function waiting(reason: Reason, message: string, actions: readonly Action[] = []): Step {
  return { actions, notices: [{ reason, message }], state: "waiting", stop: true };
}

/** Like `waiting`, for a group whose master has just been lost and whose failover is under way. */
export function waitingForFailover(reason: Reason, message: string): Step {
  return { ...waiting(reason, message), state: "masterless" };
}

/**
 * Like `waiting`, but only a person can make the choice. The reason is also written on the master Service, where every
 * replica of the handlers and the command line can read it.
 */
export function halted({ masterService }: GroupFacts, reason: Reason, message: string): Step {
  const text = `${reason}: ${message}`;
  const isRecorded = masterService?.halted === text;
  const actions: Action[] = isRecorded ? [] : [{ kind: "mark-service", halted: text, clearRequests: [] }];
  return { ...waiting(reason, message, actions), state: "halted" };
}

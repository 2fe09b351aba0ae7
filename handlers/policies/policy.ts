/** The shape of a policy: a pure function from the facts and the memory to actions and notices. */
import type { GroupFacts } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import type { Action, Notice, Plan } from "../../model/plan.ts";
import type { FoundMaster } from "./find-master.ts";

export interface Context {
  readonly facts: GroupFacts;
  readonly found: FoundMaster;
  readonly memory: Memory;
  /** what the earlier policies of this round have reported */
  readonly notices?: readonly Notice[];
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

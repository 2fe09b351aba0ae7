/** The first line of a group's status: its state, whether a write works, and what it survives. Pure. */

import { unreachedText } from "../../model/status/unreached.ts";
import { refusalOf, writesText } from "../../model/status/writes.ts";
import { isAtRisk, survivalText } from "../../model/workloads/survival.ts";
import type { Colors } from "../terminal.ts";
import type { PrintedGroup } from "./printed.ts";
import { shownWord } from "./shown-word.ts";

export function firstLine(group: PrintedGroup, colors: Colors): string {
  const head = `${colors.bold(`${group.namespace}/${group.cluster}`)}  ${stateText(group, colors)}`;
  const answers = answersOf(group, colors);
  return answers.length === 0 ? head : `${head}  ${answers.join("; ")}`;
}

function answersOf({ writes, survival, intended, stillServing, unreached }: PrintedGroup, colors: Colors): string[] {
  if (unreached !== undefined) return [colors.yellow(unreachedText(unreached))];
  if (stillServing !== undefined) return [`clients still use ${stillServing}, which runs without redis-ha`];
  const refusal = refusalOf(writes);
  // "Survives the loss of a node" would promise writes that fail already.
  if (refusal !== undefined) return [colors.red(writesText(refusal))];
  const answers = writes === undefined ? [] : [writesText(writes)];
  if (survival === undefined || intended !== undefined) return answers;
  return [...answers, (isAtRisk(survival) ? colors.yellow : colors.dim)(survivalText(survival))];
}

/** An intended condition takes the place of the state, because "masterless" or "degraded" would look like a fault. */
export function stateText({ state, intended }: PrintedGroup, colors: Colors): string {
  if (intended !== undefined) return intended.condition;
  if (state === "ok") return colors.green(state);
  return state === "halted" || state === "masterless" ? colors.red(state) : colors.yellow(shownWord(state));
}

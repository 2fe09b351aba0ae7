/** Turns the comparison of two servers (compare-servers.ts) into the steps of an adoption or a release. */

import { configurationLine } from "../../../model/adoption/carried.ts";
import type { ComparisonResult, Difference } from "../../../model/adoption/comparison.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { serverOf } from "../../../model/advice/servers.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import type { CarryOverAction, ComparedServer } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { printableName } from "../../../model/users/acl-users.ts";
import { type Step, waiting } from "../policy.ts";
import { IMMUTABLE, MAY_BE_REVOKED, READS_PASSWORD } from "./compare-servers.ts";

/** The action that carries over or reports what the comparison of these two servers has found; empty: there is nothing. */
export function carryOver({ comparison }: GroupFacts, from: ComparedServer, to: ComparedServer): CarryOverAction[] {
  const isOfPair = comparison?.from === from.uid && comparison.to === to.uid;
  const differences = (isOfPair && comparison.result?.differences.filter(({ verdict }) => verdict !== "block")) || [];
  return differences.length === 0 ? [] : [{ kind: "carry-over", from, to, differences }];
}

/**
 * Returns the step that must come before the hand-over of an adoption, or undefined if the new server is as good as the old.
 * @param isCopied whether the new server has the data, so that only the comparison is left
 */
export function beforeAdoption(facts: GroupFacts, from: ComparedServer, to: ComparedServer, isCopied: boolean): Step | undefined {
  const { comparison } = facts;
  if (comparison === undefined) return undefined;
  const result = comparison.from === from.uid && comparison.to === to.uid ? comparison.result : undefined;
  if (result === undefined)
    return isCopied ? waiting(REASON.Adopting, `redis-ha compares the settings of ${from.name} and ${to.name}`) : undefined;
  const obstacles = result.differences.filter(({ verdict }) => verdict === "block");
  const actions = carryOver(facts, from, to);
  // Carry over even while blocked, so that one message names all that the new server refuses.
  if (actions.length > 0) return { actions, state: isCopied && obstacles.length === 0 ? "handover" : "waiting", stop: true };
  if (obstacles.length === 0) return undefined;
  const message =
    `${from.name} keeps serving, because ${to.name} cannot take its place: ${listed(obstacles.map(inWords), 5)}. ` +
    mend(facts, { from, to, result }, obstacles);
  return waiting(REASON.AdoptionBlocked, message);
}

function inWords(difference: Difference): string {
  const name = printableName(difference.name);
  if (difference.kind === "module") return `it lacks the module ${name}`;
  if (difference.refusal === MAY_BE_REVOKED) return `it differs in the user ${name}, and ${MAY_BE_REVOKED}`;
  if (difference.kind !== "setting") return `it refuses the user ${name} (${difference.refusal})`;
  const [old, next] = [difference.old, difference.next].map((value) => printableName(value) || '""');
  return name === "dir"
    ? `it would save to ${next}, and not to the volume at ${old}`
    : `it has ${name} ${next} instead of ${old}`;
}

interface Compared {
  readonly from: ComparedServer;
  readonly to: ComparedServer;
  readonly result: ComparisonResult;
}

/** Says how to mend the obstacles that the manifest can mend, or else the first one. */
function mend(facts: GroupFacts, compared: Compared, obstacles: readonly Difference[]): string {
  const { from, to, result } = compared;
  const old = serverOf(facts, from.name);
  const ofStart = obstacles.filter((one) => one.kind === "module" || (one.kind === "setting" && !isRefusedValue(one)));
  const [first] = obstacles;
  if (ofStart.length === 0 && first?.kind === "setting")
    return `The new server says: ${first.refusal}. ${ADVICE.acceptNewValue(old, first.name, first.next).text}`;
  if (ofStart.length === 0 && first?.refusal === READS_PASSWORD) return `To go on, ${ADVICE.denyConfigGet(old, first.name).text}`;
  if (ofStart.length === 0 && first?.refusal === MAY_BE_REVOKED) return ADVICE.settleUser(old, first.name, to.name).text;
  if (ofStart.length === 0) return ADVICE.giveUpUser(old, first?.name ?? "").text;
  const options = ofStart.map((one): readonly string[] => {
    if (one.kind === "module") return ["loadmodule", one.load[0] ?? "PATH", ...(hasArguments(one) ? ["ARGUMENTS"] : [])];
    return [one.name, ...(one.kind === "setting" ? one.old.split(" ") : [])];
  });
  if (ofStart.some(({ name }) => name === "dir"))
    options.push(...result.saving.map(([name, value]) => [name, ...value.split(" ")]));
  const cause =
    result.start?.words === "command" ? "" : "redis-ha cannot run an image's own ENTRYPOINT and CMD, which may have set that. ";
  const lines = options.map(([name = "", ...values]) => configurationLine(name, values.join(" ")));
  const byHand = `${cause}Add to the server's configuration in your manifest: ${lines.join("; ")}`;
  if (ofStart.some(hasArguments)) return `${byHand}. To see the ARGUMENTS, run: ${ADVICE.listModules(old).text}`;
  const byPatch = adviceToPatch(facts.group.namespace, to.name, result, options);
  return byPatch === undefined ? byHand : `${cause}${byPatch}`;
}

/** Whether this is a module that was loaded with arguments. They may contain a password, so no message shows them. */
const hasArguments = (difference: Difference): boolean => difference.kind === "module" && difference.load.length > 1;

/** Whether the server can change this setting at run time, and has refused only its value. */
const isRefusedValue = ({ refusal }: Difference): boolean => refusal !== undefined && !IMMUTABLE.test(refusal);

/** Says how to add the options to the workload's `args`. Undefined if the user's `command` may not pass them on. */
function adviceToPatch(
  namespace: string,
  pod: string,
  { start, lostFile }: ComparisonResult,
  options: readonly (readonly string[])[],
): string | undefined {
  if (start?.workload === undefined || start.words === "command") return undefined;
  const { workload, container } = start;
  const words = options.flatMap(([name, ...values]) => [`--${name}`, ...values]);
  const path = `/spec/template/spec/containers/${container.index}`;
  // Append, and do not repeat the present arguments: they may contain a password.
  const appended = [
    { op: "test", path: `${path}/name`, value: container.name },
    ...words.map((value) => ({ op: "add", path: `${path}/args/-`, value })),
  ];
  const args = lostFile === undefined ? words : [lostFile, ...words];
  const replaced = { spec: { template: { spec: { containers: [{ name: container.name, args }] } } } };
  const { text } = ADVICE.addArguments({ ...workload, namespace }, start.words === "args" ? appended : replaced, pod);
  return text.includes("-p INVALID") ? undefined : text;
}

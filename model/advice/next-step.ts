/** Chooses the user's next step for a group. `status`, `doctor` and the page all show this step. Pure. */

import { REASON, type Reason } from "../reasons.ts";
import type { GroupSummary } from "../status/status.ts";
import { refusalOf } from "../status/writes.ts";
import type { Advice } from "./advice.ts";
import { ADVICE } from "./catalogue.ts";

type Known = "writes" | "intended" | "passing" | "unreached";

export type AdvisedGroup = Pick<GroupSummary, "namespace" | "cluster" | "state"> & {
  readonly [Field in Known]?: GroupSummary[Field] | undefined;
} & {
  /** as `REASON: message` */
  readonly halted?: string | undefined;
  readonly notices: readonly { readonly reason: string }[];
  readonly pods?: readonly unknown[];
  /** the running server with the freshest data */
  readonly freshest: string | undefined;
};

export interface NextStep {
  /** the row of the table; absent: the step follows from the group's state */
  readonly reason?: Reason;
  /** a string comes from the handlers. A tenant can forge it, so the page offers no command of it to copy */
  readonly advice: Advice | string;
}

const nameOf = ({ namespace, cluster }: AdvisedGroup): string => `${namespace}/${cluster}`;

/** The first row whose reason stands applies. A Warning that says itself what helps needs no row. */
const STEPS: readonly (readonly [Reason, (group: AdvisedGroup) => Advice])[] = [
  [REASON.HaltedSecretMissing, ({ namespace }) => ADVICE.readAboutMissingSecret(namespace)],
  [REASON.HaltedInvalidSettings, ADVICE.readAboutInvalidSettings],
  [REASON.HaltedServiceMissing, ADVICE.readAboutMissingService],
  [REASON.HaltedTlsSuspended, ADVICE.checkTlsSecrets],
  [REASON.HaltedFilesDamaged, ADVICE.readAboutDamagedFiles],
  [REASON.HaltedSourcesDiffer, ADVICE.readAboutSources],
  [REASON.HaltedSourceEmptied, ADVICE.readAboutSources],
  [REASON.HaltedArchiveRefused, (group) => ADVICE.verifyArchive(nameOf(group))],
  [REASON.QuorumLost, ({ namespace }) => ADVICE.seeSentinels(namespace)],
  [REASON.EndpointsLate, ADVICE.seeControllerManager],
  [REASON.WaitingForLastMaster, ADVICE.findMissingPods],
  [REASON.FailoverImpossible, ADVICE.findMissingPods],
];

function stands({ state, halted, notices, intended }: AdvisedGroup, reason: Reason): boolean {
  if (state === "halted") return halted?.startsWith(reason) === true;
  return intended === undefined && notices.some((notice) => notice.reason === reason);
}

/** Returns undefined if the user has nothing to do, or if a Warning says it. */
export function nextStep(group: AdvisedGroup): NextStep | undefined {
  const { unreached, namespace } = group;
  // The Warnings of such a group only follow from the missing answers.
  if (unreached !== undefined)
    return { advice: unreached.mesh ? ADVICE.admitHandlersToMesh(unreached.mesh) : ADVICE.findWhatKeepsOut(namespace) };
  const [reason, advise = ofState] = STEPS.find(([reason]) => stands(group, reason)) ?? [];
  const advice = advise(group);
  return advice === undefined ? undefined : { advice, ...(reason && { reason }) };
}

function ofState(group: AdvisedGroup): Advice | string | undefined {
  const { state, passing } = group;
  if (state === "halted") return ADVICE.promoteByHand(nameOf(group), group.freshest ?? "POD");
  const forWrites = refusalOf(group.writes)?.help;
  if (forWrites !== undefined || group.intended !== undefined || state === "unknown") return forWrites;
  if (group.pods?.length === 0) return ADVICE.findRefusals(group.namespace);
  const hasFix = group.notices.some(({ reason }) => reason === REASON.ServerKilled) && state === "degraded";
  if (passing !== undefined && state !== "ok" && !hasFix) return ADVICE.waitFor(passing.waitsFor);
  const hasNoMaster = state === "masterless" || state === "waiting";
  return hasNoMaster && !stands(group, REASON.Stalled) ? ADVICE.watchThenSeeWarnings(group) : undefined;
}

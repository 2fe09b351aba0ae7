/** Reports sentinels that answer, but do not reach the running master. Such a group cannot fail over by itself. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { majority, sameAddress, sentinelsThatRan, sentinelsUp } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { SENTINELS } from "../../../model/timing.ts";
import type { Policy, Step } from "../policy.ts";

const REACHED: Step = { actions: [], memory: { unreached: undefined } };

export const unreachedMaster: Policy = ({ facts, found, memory }) => {
  if (found.kind !== "confirmed") return REACHED;
  const answering = sentinelsUp(facts);
  const needed = Math.min(majority(facts), sentinelsThatRan(facts).length);
  const views = answering.map(({ sentinel: { master } }) =>
    sameAddress(master?.address, found.address) ? master?.flags : undefined,
  );
  const reaching = views.filter((flags) => flags !== undefined && !flags.includes("s_down") && !flags.includes("disconnected"));
  // If too few sentinels answer, the reason is QuorumLost.
  if (answering.length < needed || reaching.length >= needed) return REACHED;
  const { uid, name } = found.member.pod;
  const since = memory.unreached?.uid === uid ? memory.unreached.since : facts.at;
  // Sentinels need a moment to learn of a new master, and to connect again. They do not call it down meanwhile.
  const lasts = facts.at - since >= SENTINELS.startMs;
  const callDown = views.filter((flags) => flags?.includes("s_down")).length;
  const message = withHelp(
    `the master ${name} runs, but fewer than ${needed} sentinels reach it, so they cannot replace it when it fails`,
    ADVICE.letSentinelsReachMaster(facts.group.namespace, name).text,
  );
  return {
    actions: [],
    notices: lasts ? [{ reason: REASON.MasterUnreachable, message }] : [],
    ...(lasts || answering.length - callDown < needed ? { state: "degraded" } : {}),
    memory: { unreached: { uid, since } },
  };
};

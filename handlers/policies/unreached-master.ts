/** Reports sentinels that answer, but do not reach the running master. Such a group cannot fail over by itself. */
import { withHelp } from "../../model/causes.ts";
import { majority, sameAddress, sentinelMembers, sentinelsUp } from "../../model/members.ts";
import { REASON } from "../../model/reasons.ts";
import { shell } from "../../model/shell.ts";
import { SENTINELS } from "../../model/timing.ts";
import type { Policy, Step } from "./policy.ts";

const REACHED: Step = { actions: [], memory: { unreached: undefined } };

export const unreachedMaster: Policy = ({ facts, found, memory }) => {
  if (found.kind !== "confirmed") return REACHED;
  const answering = sentinelsUp(facts);
  const needed = Math.min(majority(facts), sentinelMembers(facts).length);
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
  const logs = shell`kubectl -n ${facts.group.namespace} logs ${name} --all-containers`;
  const message = withHelp(
    `the master ${name} runs, but fewer than ${needed} sentinels reach it, so they cannot replace it when it fails`,
    `let the pods reach each other (NetworkPolicies, maxclients), or correct what the sentinels' logs name: ${logs}`,
  );
  return {
    actions: [],
    notices: lasts ? [{ reason: REASON.MasterUnreachable, message }] : [],
    ...(lasts || answering.length - callDown < needed ? { state: "degraded" } : {}),
    memory: { unreached: { uid, since } },
  };
};

/**
 * If the master Service cannot move to the master, the role moves to the pod that the Service selects. After a crash that pod
 * is soon a replica in sync (docs/design/switchover.md). Pure.
 */
import type { RedisMember } from "../../../model/members.ts";
import { LABEL } from "../../../model/names.ts";
import { FAILED_WRITES } from "../../../model/timing.ts";
import type { Context } from "../policy.ts";
import { handoverCandidates } from "../promotion/successor.ts";

/** Returns the replica that should take over because the clients cannot leave it; undefined: there is none. */
export function replicaWithClients({ facts, found, memory }: Context): RedisMember | undefined {
  const service = facts.masterService;
  // Sentinel would choose the successor itself.
  if (found.kind !== "confirmed" || service === undefined || facts.settings.promotion === "sentinel") return undefined;
  // Each try pauses the writes of clients that find the master through Sentinel, so there is only one.
  if (memory.roleReturnedBy === found.redis.runId) return undefined;
  const failure = facts.failedWrites?.find(
    ({ purpose, name, isRehearsal }) => purpose === "route" && name === service.name && !isRehearsal,
  );
  const { unrouted } = memory;
  if (failure === undefined || unrouted?.uid !== found.member.pod.uid) return undefined;
  if (facts.at - Math.max(failure.since, unrouted.since) < FAILED_WRITES.returnRoleAfterMs) return undefined;
  return handoverCandidates(facts, found.address).find(
    ({ member, redis }) => member.pod.instance === service.selector[LABEL.instance] && !redis.cannotSave,
  );
}

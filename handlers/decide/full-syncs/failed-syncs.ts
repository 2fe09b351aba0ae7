/**
 * Reports replicas that cannot load the data that they copy from the master, for example after a change of the image.
 */

import type { Advice } from "../../../model/advice/advice.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { workloadIn } from "../../../model/advice/kubectl.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { type RedisMember, redisUp, sameAddress } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { canFollow } from "../../../model/servers/rdb-format.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { whyCopyFails } from "../diagnosis/stalls.ts";
import type { FoundMaster } from "../find-master.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { handoverCandidates } from "../promotion/successor.ts";

/**
 * The policy reports a replica only after this many failed full syncs. A replica retries every second. A few failures
 * are normal during a network problem or a change in the group.
 */
const MIN_FAILURES = 10;

export const failedCopies: Policy = ({ facts, found, memory }) => {
  if (found.kind !== "confirmed") return NOTHING;
  const { runId, fullSyncs, version } = found.redis;
  const waiting = redisUp(facts).filter(
    ({ redis }) => redis.role === "replica" && sameAddress(redis.master, found.address) && !redis.linkUp,
  );
  const before = memory.fullSyncCounts?.master === runId ? memory.fullSyncCounts.baseline : undefined;
  // A replica's baseline is the master's `sync_full` counter from the first round that saw the replica's link down.
  const baseline = new Map(waiting.map(({ member: { pod } }) => [pod.uid, before?.get(pod.uid) ?? fullSyncs]));
  // All replicas increase the same counter, so multiply the threshold by the number of waiting replicas.
  const enough = MIN_FAILURES * waiting.length;
  const failing = waiting.filter(
    ({ member, redis }) => !redis.syncing && !redis.loading && fullSyncs - (baseline.get(member.pod.uid) ?? fullSyncs) >= enough,
  );
  const notices = failing.slice(0, 1).map(({ member, redis }) => {
    const master = found.member.pod.name;
    const limit = redis.version === version ? whyCopyFails({ pod: master, redis: found.redis }, MIN_FAILURES) : undefined;
    const message =
      limit === undefined
        ? cannotLoad(facts, { member, redis }, found)
        : withHelp(`pod ${member.pod.name} gets no data: its full sync from the master ${master} ${limit.words}`, limit.help);
    return { reason: REASON.CopyFailed, message, pods: [member.pod.name] };
  });
  return { actions: [], notices, memory: { fullSyncCounts: waiting.length === 0 ? undefined : { master: runId, baseline } } };
};

type Master = FoundMaster & { readonly kind: "confirmed" };

function cannotLoad(facts: GroupFacts, replica: RedisMember, master: Master): string {
  const cause =
    `pod ${replica.member.pod.name} repeats its full sync from the master ${master.member.pod.name} again and again, and cannot load the data. ` +
    `The pod runs ${replica.redis.version}, which probably cannot read the data of ${master.redis.version} on the master. ` +
    "The group continues with its other pods";
  return withHelp(cause, versionAdvice(facts, replica, master).text);
}

/** An older replica stays in sync with a newer master as long as it needs no full copy. It is the only way back. */
function versionAdvice(facts: GroupFacts, { member: { pod }, redis }: RedisMember, master: Master): Advice {
  const { group, masterService } = facts;
  // By name, because the order of the candidates varies with their offsets, and each new text is another Event.
  const [older] = handoverCandidates(facts, master.address)
    .filter((one) => one.redis.version !== master.redis.version && canFollow(redis.version, one.redis.version))
    .map(({ member }) => member.pod.name)
    .sort();
  if (older !== undefined && masterService !== undefined) return ADVICE.handOverToOlderVersion(group, masterService.name, older);
  const workload = workloadIn(group.namespace, pod.workload);
  return ADVICE.useImageOfMaster(workload, pod.settings.container ?? "redis", master.member.pod.image ?? "IMAGE");
}

/** Chooses the first master of a new group: exactly one, in whatever order the pods start. */

import type { MemberFact, PodFact } from "../../../model/facts.ts";
import { firstMasterMessage, nameOf, type RedisMember, redisMembers, redisUp } from "../../../model/members.ts";
import { isClaim, REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { BOOTSTRAP } from "../../../model/timing.ts";
import { vitalNodes } from "../../../model/workloads/nodes.ts";
import { placeInStatefulSet } from "../../../model/workloads/stateful-set.ts";
import { CHECKS_OUTSIDERS } from "../adoption/adopt.ts";
import { hasUnloadedFiles, isLateWithData, unloadedFilesMessage } from "../data/files.ts";
import { hasData, rankForRecovery } from "../data/rank.ts";
import { type Context, NOTHING, type Policy, type Step, waiting } from "../policy.ts";
import { promotion } from "../promotion/plan.ts";
import { withFirstData } from "./first-data.ts";
import { startCandidateOf } from "./first-data-sources.ts";
import { awaitedClaim, newestClaim, withoutOldClaims } from "./newest-claim.ts";
import { bestPutBack } from "./put-back.ts";
import { readyWhileWaiting } from "./ready-while-waiting.ts";

/**
 * The bootstrap begins when the Service has no master record and no sentinel names a master. The first step records the
 * chosen pod with a conditional write (a claim). The second step promotes that pod. Both steps can be repeated, so a
 * new leader of the handlers that finds a claim continues with the promotion.
 */
export const bootstrap: Policy = (context): Step => {
  const { facts, found, memory } = context;
  const service = facts.masterService;
  if (service === undefined || !facts.leading) return NOTHING;
  const claim = service.record !== undefined && isClaim(service.record) ? service.record : undefined;
  if (service.record !== undefined && claim === undefined) return NOTHING;
  if (found.kind === "confirmed" || (found.kind === "named" && claim === undefined)) return NOTHING;

  const up = withoutOldClaims(facts, redisUp(facts)).filter(({ member }) => !member.pod.orphan);
  const claimed =
    claim === undefined ? undefined : up.find(({ member }) => member.pod.uid === claim.uid && !member.pod.terminating);
  const loading = up.filter(({ redis }) => redis.loading);
  if (loading.length > 0)
    return waiting(REASON.WaitingForPods, `${listed(loading.map(({ member }) => nameOf(member)))} is loading its data`);
  const late = redisMembers(facts).find(isLateWithData);
  if (late !== undefined) return waiting(REASON.WaitingForPods, `${nameOf(late)} has data, and does not answer at the moment`);
  const dataSomewhere = up.some(({ redis }) => redis.keys > 0);
  const unread = dataSomewhere ? undefined : up.find(hasUnloadedFiles);
  if (unread !== undefined) return waiting(REASON.WaitingForPods, unloadedFilesMessage(unread.member.pod.name));
  const mayStartEmpty = !dataSomewhere || up.some((one) => one.redis.keys === 0 && hasData(one, up, undefined));
  if (mayStartEmpty && facts.furtherOutsiders === "unread") return waiting(REASON.WaitingForPods, CHECKS_OUTSIDERS);
  // Choose again if the claimed pod is empty and another pod has started with data.
  const isClaimedEmpty = claimed !== undefined && !hasData(claimed, up, undefined) && dataSomewhere;
  if (claimed !== undefined && !isClaimedEmpty) return promoteFirst(context, claimed);
  const stillThere =
    claim !== undefined && facts.members.some(({ pod }) => pod.uid === claim.uid && !pod.terminating && !pod.ended);
  if (stillThere && !isClaimedEmpty && facts.wallTime - Date.parse(claim.since) < BOOTSTRAP.preferredMs) {
    return waiting(REASON.WaitingForPods, `the chosen first master ${claim.pod} does not answer yet`);
  }

  const masters = up.filter((one) => one.redis.role === "master" && (hasData(one, up, undefined) || !dataSomewhere));
  const waitedMs = facts.at - memory.firstSeenAt;
  const awaited = masters.length === 0 && redisUp(facts).length > 0 ? awaitedClaim(facts, up) : undefined;
  if (awaited !== undefined) return waiting(REASON.WaitingForPods, awaited);
  const newest = up.find(
    ({ member: { pod }, redis }) => pod.volume && pod.volume === newestClaim(facts) && redis.keys > 0 && !pod.terminating,
  );
  if (claim === undefined && masters.length === 0 && newest === undefined && nextMayCome(context, up)) {
    const message =
      "pods have data on volumes, and the master Service does not name the last master. redis-ha waits for pods that are not created yet";
    return waiting(REASON.WaitingForPods, message, up.flatMap(readyWhileWaiting));
  }
  const freshest = rankForRecovery(masters, undefined)[0] ?? newest ?? chooseFirst(context, up, waitedMs);
  if (freshest === undefined) return waiting(REASON.WaitingForPods, whyNot(redisMembers(facts)));
  const choice = bestPutBack(facts) ?? freshest;
  return withFirstData(context, startCandidateOf(facts, choice), {
    actions: [{ kind: "claim", pod: choice.member.pod }],
    state: "waiting",
    stop: true,
  });
};

/**
 * Chooses the pod with the best data, whatever its configured role. If all pods are empty, chooses by role and age.
 * Returns undefined if no pod qualifies yet, or while a better pod may still start.
 */
function chooseFirst({ facts }: Context, up: readonly RedisMember[], waitedMs: number): RedisMember | undefined {
  const members = redisMembers(facts);
  const withData = up.filter((one) => hasData(one, up, undefined) && !one.member.pod.terminating);
  if (withData.length > 0) {
    // Data without a master record means that the Service was deleted. Wait for the pods that are not up yet, because
    // they may have fresher data.
    if (up.length < members.length && waitedMs < facts.settings.recoveryWaitMs) return undefined;
    return rankForRecovery(withData, undefined)[0];
  }
  // If only terminating pods have data, choose no master. An empty master would discard that data.
  if (up.some(({ redis }) => redis.keys > 0)) return undefined;
  // All pods are empty. Prefer the role `master` to `auto`, then a node that does not run the only control plane, then the
  // oldest pod. Never choose the role `replica`.
  const vital = facts.nodes === undefined ? new Set<string>() : vitalNodes(facts.nodes);
  const mayBeBesideIt = ({ node }: PodFact): boolean => (node === undefined ? vital.size > 0 : vital.has(node));
  const order = ({ pod }: MemberFact): number => (pod.role === "master" ? 0 : 2) + Number(mayBeBesideIt(pod));
  const wanted = members
    .filter(({ pod }) => pod.role !== "replica" && !pod.terminating && !pod.orphan)
    .sort((a, b) => order(a) - order(b) || a.pod.createdAt - b.pod.createdAt || (a.pod.name < b.pod.name ? -1 : 1));
  const ready = wanted.flatMap((member) => up.filter((one) => one.member === member));
  const first = ready[0];
  if (first === undefined) return undefined;
  const waitsForPreferred = waitedMs < BOOTSTRAP.preferredMs && first.member !== wanted[0];
  return waitsForPreferred ? undefined : first;
}

/**
 * Whether to wait for a StatefulSet to create its next pod, which may have newer data than the running pods. This
 * matters if the Service was deleted while all pods were down: the volumes have data, but the master record is lost.
 */
function nextMayCome({ facts }: Context, up: readonly RedisMember[]): boolean {
  // Clients wait while an adopted Deployment restarts on its claim, and it has no other pod.
  const isOfStatefulSet = facts.members.some(({ pod }) => placeInStatefulSet(pod.name) !== undefined);
  if (facts.settings.adoption === "restart" && !isOfStatefulSet) return false;
  if (!up.some(({ redis, member }) => redis.keys > 0 && member.pod.volume !== undefined)) return false;
  return redisMembers(facts).some(({ pod }) => facts.wallTime - pod.createdAt < BOOTSTRAP.nextPodMs);
}

function promoteFirst(context: Context, chosen: RedisMember): Step {
  const message = firstMasterMessage(chosen.member.pod);
  return promotion(context, { cause: "bootstrap", candidates: [chosen], reason: REASON.Bootstrapped, message });
}

function whyNot(members: readonly MemberFact[]): string {
  if (members.length === 0) return "no Redis pod of the group runs";
  if (members.every(({ pod }) => pod.role === "replica")) {
    return "all redis pods have role replica; a pod with role master or auto is needed as first master";
  }
  // Leave out the pods' addresses: they change while the pods start, and each new text causes one more Event.
  return "redis-ha waits for redis pods of the group before it chooses the first master";
}

/**
 * Sends the patches of a failover as server-side dry runs, which pass authorization and all admission steps, and store nothing.
 * So a refusal is known before a master fails (docs/design/switchover.md).
 */
import { isNotFound, KubeError } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import { steadyNow } from "../../../model/clock.ts";
import type { GroupFacts, ServiceFact } from "../../../model/facts.ts";
import { lastMasterOf, redisMembers } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { LABEL } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import type { Rehearsal } from "../../../model/status/failed-writes.ts";
import { REHEARSAL, ROUTING } from "../../../model/timing.ts";
import { refusesDryRuns } from "../../decide/rules/api-answer.ts";
import { routePatch } from "../../decide/rules/route-patch.ts";
import { BackgroundTask } from "../../limits/background-task.ts";
import type { GroupOptions } from "../source.ts";

export function lookUpRehearsal(
  options: GroupOptions & { readonly wake: () => void },
): (facts: GroupFacts, memory: Memory) => GroupFacts["rehearsal"] {
  const { schedule, log, wake } = options;
  const task = new BackgroundTask();
  let last: Rehearsal | undefined;
  /** when this group has its turn among all groups; undefined: it has not asked for one */
  let turnAt: number | undefined;
  let failuresInRow = 0;

  function isRoutineDue({ at, masterService }: GroupFacts): boolean {
    const hasHadMaster = lastMasterOf({ masterService }) !== undefined;
    const intervalMs = failuresInRow === 0 ? REHEARSAL.everyMs : REHEARSAL.againMs;
    if (!hasHadMaster || (last !== undefined && at - last.askedAt < intervalMs)) return false;
    // One denial may have a passing cause, and would be reported until this group's next turn.
    if (failuresInRow === 1) return true;
    turnAt ??= at + (schedule?.rehearsals.take(at) ?? 0);
    return at >= turnAt;
  }

  return (facts, { handoverWanted }) => {
    if (!facts.leading) {
      last = undefined;
      return undefined;
    }
    const isAwaited = handoverWanted?.heldBackAt !== undefined && facts.at - handoverWanted.heldBackAt < REHEARSAL.againMs;
    const isAwaitedDue =
      isAwaited && (last === undefined || last.askedAt < handoverWanted.since || task.isDue(REHEARSAL.againMs));
    if (task.isFree && (isAwaitedDue || isRoutineDue(facts))) {
      const answer = rehearse(options, facts);
      turnAt = undefined;
      task.start(
        async () => {
          last = await answer;
          failuresInRow = last.hasPassed ? 0 : failuresInRow + 1;
          if (isAwaited) wake();
        },
        (err) => log.debug({ err }, "the patch of a failover could not be rehearsed"),
      );
    }
    return last ?? "unread";
  };
}

/** Keeps no facts while it waits, because no memory budget would count them. */
function rehearse({ kube, group, failedWrites }: GroupOptions, facts: GroupFacts): Promise<Rehearsal> {
  const askedAt = steadyNow();
  const services = [facts.masterService ?? [], facts.followers ?? []].flat();
  const names = services.map(({ name }) => name);
  failedWrites?.forget(({ isRehearsal, name }) => isRehearsal && !names.includes(name));
  // A slow answer is no refusal, so the dry run may take as long as the real patch.
  const dryRun = { query: { dryRun: "All" }, timeoutMs: ROUTING.patchMs };
  const answers = services.flatMap((service) => {
    const patch = patchToAnotherPod(facts, service);
    return patch === undefined ? [] : [kube.mergePatch(PATH.services(group.namespace, service.name), patch, dryRun)];
  });
  return Promise.allSettled(answers).then((all) => ({ askedAt, answeredAt: steadyNow(), hasPassed: !all.some(hasFailed) }));
}

function hasFailed(answer: PromiseSettledResult<unknown>): boolean {
  const error: unknown = answer.status === "rejected" ? answer.reason : undefined;
  return error instanceof KubeError && !isNotFound(error) && !refusesDryRuns(error);
}

/** A rule may refuse only a change of the selector, so the patch names a pod that the Service does not select, if there is one. */
function patchToAnotherPod(facts: GroupFacts, service: ServiceFact): object | undefined {
  const pods = redisMembers(facts).map(({ pod }) => pod);
  const pod = pods.find(({ instance }) => instance !== service.selector[LABEL.instance]) ?? pods[0];
  if (pod === undefined) return undefined;
  const epoch = (service.record?.epoch ?? 0) + 1;
  const since = new Date(facts.wallTime).toISOString();
  const { metadata, spec } = routePatch(facts, service, { pod, epoch, reason: REASON.FailedOver, replid: "", since }).patch;
  // Without the resourceVersion, another write of the Service causes no conflict.
  return { metadata: { annotations: metadata.annotations }, spec };
}

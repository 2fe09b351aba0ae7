/**
 * Recovers a group in which all servers were down and no election can choose a master. Promotes the server with the
 * freshest data, or waits and reports what is missing (law 5 in docs/principles.md).
 */
import type { GroupFacts, MasterRecord, MemberFact } from "../../model/facts.ts";
import {
  couldChooseForMs,
  highestEpoch,
  lastAnswer,
  livingMajority,
  livingSentinels,
  lostForMs,
  majority,
  majorityAnswers,
  monitoring,
  nameOf,
  type RedisMember,
  redisMembers,
  redisUp,
  sentinelElecting,
  sentinelsUp,
  silentSentinels,
  votingSentinels,
} from "../../model/members.ts";
import type { Action } from "../../model/plan.ts";
import { isClaim, REASON } from "../../model/reasons.ts";
import { shell } from "../../model/shell.ts";
import { listed } from "../../model/short.ts";
import { RECOVERY } from "../../model/timing.ts";
import { CHECKS_OUTSIDERS, mayBeOutside } from "./adopt.ts";
import { awaitVolumes, volumesBetweenPods } from "./awaited-volumes.ts";
import { type Context, NOTHING, type Policy, type Step } from "./policy.ts";
import { toChoose } from "./promote-on-request.ts";
import {
  fileTime,
  isFromBefore,
  isFurther,
  isLastMaster,
  isLateWithKeys,
  mayHoldKeys,
  missesItsFiles,
  missingFiles,
  rankForRecovery,
  unlessReplaced,
  whyChosen,
} from "./rank-for-recovery.ts";
import { watchAll } from "./sentinels.ts";
import { fitForFailover, hasMastersData } from "./successor.ts";

/**
 * Whether the server of a missing pod ran before. Its files may still exist: an emptyDir lasts as long as the pod. The
 * kubelet can report a restart late, so an earlier answer at the pod's address counts too.
 */
const mayHaveFiles = (member: MemberFact): boolean =>
  !member.pod.terminating && (member.pod.restarts > 0 || member.pod.containerEnded || lastAnswer(member) !== undefined);

/**
 * Acts only if the group had a master and has none now. Leaves the choice to `failover` when a sentinel can vote and a
 * replica stayed connected until the master was lost. Needs answers from a majority of the sentinels, so that a process
 * of redis-ha on the small side of a partition cannot act.
 */
export const recover: Policy = (context): Step => {
  const { facts, found, memory } = context;
  const record = facts.masterService?.record;
  if (!facts.leading || record === undefined || isClaim(record) || found.kind === "confirmed") return NOTHING;
  const up = redisUp(facts).filter(({ member }) => !member.pod.orphan);
  if (sentinelElecting(facts) || facts.hint !== undefined) return NOTHING;
  const silent = silentMaster(context, record);
  if (silent !== undefined) return waitForSilentMaster(context, silent);
  // If a replica stayed connected until the master was lost, leave the choice to `failover`. That policy needs a
  // sentinel that can vote.
  const replid = memory.master?.replid ?? record.replid ?? "";
  if (replid !== "" && fitForFailover(facts, replid, memory.lostAt).length > 0) {
    if (monitoring(facts).length > 0) return NOTHING;
    const voters = newVoters(context);
    if (voters.length > 0) return { actions: voters, state: "masterless", stop: true };
  }
  if (up.length === 0) return waitFor("no redis of the group answers");
  if (!majorityAnswers(facts))
    return waitFor(
      `fewer than ${livingMajority(facts)} of ${livingSentinels(facts).length} sentinels answer. redis-ha chooses a master when ${livingMajority(facts)} answer`,
    );
  return choose(context, up, record);
};

/**
 * Makes unconfigured sentinels monitor the last master, but only while another sentinel is silent. The silent sentinel
 * may be electing a master. The new voters let `failover` win a majority first, which prevents a second master.
 */
function newVoters({ facts, found }: Context): Action[] {
  if (silentSentinels(facts).length === 0 || found.kind !== "named" || found.member === undefined) return [];
  return watchAll(facts, found.address);
}

function choose({ facts, memory }: Context, up: readonly RedisMember[], record: MasterRecord): Step {
  const waitedMs = couldChooseForMs(facts, memory);
  const loading = up.filter(({ redis }) => redis.loading);
  if (loading.length > 0) return waitFor(`${listed(loading.map(({ member }) => nameOf(member)))} is loading its data`);
  const connecting = redisMembers(facts).filter((one) => one.redis?.state === "unknown" || isLateWithKeys(one));
  if (connecting.length > 0) return waitFor(`${listed(connecting.map(nameOf))} has not answered yet`);
  const missing = redisMembers(facts).filter((member) => !member.pod.orphan && !up.some((one) => one.member === member));
  const lasts = up.filter((one) => isLastMaster(one, record));
  const newest = unlessReplaced(facts, record);
  const last = lasts.find((one) => isLastMaster(one, newest) && one.redis.keys > 0 && !isFromBefore(one, record));
  const volumeAbsent = record.volume !== undefined && lasts.length === 0;
  const best = rankForRecovery([...up, ...orphansWithMoreData(facts, up, newest)], newest)[0];
  if (best === undefined) return NOTHING;

  if (facts.settings.recovery === "manual") {
    return halt(
      REASON.HaltedManualRecovery,
      `recovery is manual. ${nameOf(best.member)} is the best choice for the master (${whyChosen(best, newest)}). ` +
        `To promote this pod: ${toChoose(facts, best.member.pod.name)}`,
    );
  }
  const lacking = best.redis.keys === 0 ? lackingData(facts, { up, lasts, missing, record }) : undefined;
  if (last === undefined && waitedMs < facts.settings.recoveryWaitMs) {
    const withVolume = missing.filter(({ pod, redis }) => pod.volume !== undefined || redis?.state === "timeout");
    if (volumeAbsent || withVolume.length > 0 || lacking !== undefined) {
      const pods = withVolume.map(({ pod }) => `${pod.volume === undefined ? "" : `volume ${pod.volume} of `}pod ${pod.name}`);
      const what = volumeAbsent ? lastVolume(record) : listed(pods) || `a volume with data (${lacking})`;
      const remainingS = (facts.settings.recoveryWaitMs - waitedMs) / 1000;
      return {
        actions: up.flatMap(readyWhileWaiting),
        notices: [
          {
            reason: REASON.WaitingForLastMaster,
            message: `redis-ha waits up to ${Math.ceil(remainingS / 30) * 30} s for ${what}, which may have fresher data`,
          },
        ],
        state: "waiting",
        stop: true,
        memory: awaitVolumes(facts, memory, withVolume),
      };
    }
    const between = volumesBetweenPods(facts, memory);
    if (between.length > 0) return waitFor(`no pod has the volume ${listed(between)} yet`, up.flatMap(readyWhileWaiting));
    // Wait for a missing pod's files if the best server is empty, or if servers save their data. But do not wait if the
    // best server has keys and is terminating: its pod may end during the wait, and its data would be lost.
    const filesMatter = best.redis.keys === 0 || (best.redis.saves && !best.member.pod.terminating);
    const pending = missing.filter((one) => waitedMs < RECOVERY.pendingMs || (filesMatter && mayHaveFiles(one)));
    if (pending.length > 0) return waitFor(`not up yet: ${listed(pending.map(({ pod }) => pod.name))}`);
  }
  if (lacking !== undefined) {
    const halted = halt(
      REASON.HaltedDataMissing,
      `no pod has data, and ${lacking}. Bring the data back, or start with an empty master: ${toChoose(facts, best.member.pod.name)}`,
    );
    // A StatefulSet may create the pod with the data only after these pods are Ready.
    return { ...halted, actions: [...halted.actions, ...up.flatMap(readyWhileWaiting)] };
  }
  if (best.redis.keys === 0 && facts.outsidersUnread === true && mayBeOutside(redisMembers(facts), record))
    return waitFor(CHECKS_OUTSIDERS);
  const message = `${nameOf(best.member)} becomes master after a total outage: ${whyChosen(best, newest)}`;
  return {
    actions: [
      {
        kind: "promote",
        cause: "recovery",
        candidates: [best.member],
        old: undefined,
        votes: votesFor(facts, best, record),
        epoch: highestEpoch(facts) + 1,
        others: redisUp(facts).flatMap(({ member }) => (member === best.member ? [] : [member])),
        sentinels: sentinelsUp(facts).map(({ member }) => member),
        reason: REASON.Recovered,
        message,
      },
    ],
    state: "waiting",
    stop: true,
  };
}

/**
 * Returns how many votes the promotion needs: a majority if Sentinel could fail over at the same time, otherwise 0.
 * Sentinel could fail over if a majority of the sentinels can vote, and `best` has replicated from the last master
 * since its own start.
 */
function votesFor(facts: GroupFacts, best: RedisMember, record: MasterRecord): number {
  const neverFollowed = best.redis.linkDownMs === Number.MAX_SAFE_INTEGER;
  const needed = majority(facts);
  return !neverFollowed && hasMastersData(best, record.replid ?? "") && monitoring(facts).length >= needed ? needed : 0;
}

const lastVolume = ({ volume = "", pod }: MasterRecord): string => `volume ${volume} of the last master ${pod}`;

/** The members after an outage. */
interface Found {
  /** members whose own Redis answers */
  readonly up: readonly RedisMember[];
  /** members of `up` that are the last master's pod or have its volume */
  readonly lasts: readonly RedisMember[];
  /** members whose own Redis does not answer */
  readonly missing: readonly MemberFact[];
  readonly record: MasterRecord;
}

/**
 * Returns why a group without data must not start empty, or undefined if it may. It must not while data may still
 * exist: in a silent server, in files that were not loaded, or on a volume that is missing or has lost its files.
 */
function lackingData({ masterService }: GroupFacts, { up, lasts, missing, record }: Found): string | undefined {
  const silent = missing.find(mayHoldKeys);
  if (silent !== undefined) return `${nameOf(silent)}, which had keys, does not answer`;
  const unread = up.find(missesItsFiles);
  if (unread !== undefined) return missingFiles(unread.member.pod.name);
  if (record.volume !== undefined && lasts.length === 0) return `${lastVolume(record)} is not there`;
  if (lasts.some(({ member }) => member.pod.uid === record.uid && member.pod.volume !== undefined)) return undefined;
  if (up.every(({ redis }) => !redis.saves)) return undefined;
  // During a halt, new data files prove nothing: an empty server also writes files when it shuts down.
  const halted = masterService?.halted?.startsWith(REASON.HaltedDataMissing) === true;
  if (!halted && lasts.some((one) => fileTime(one) > 0)) return undefined;
  const absent = missing.find(({ pod }) => pod.volume !== undefined);
  if (absent !== undefined) return `volume ${absent.pod.volume} of pod ${nameOf(absent)} is not there`;
  const volumes = up.flatMap(({ member }) => member.pod.volume ?? []);
  if (volumes.length === 0) return undefined;
  if (halted) return `the files on ${listed(volumes)} were written after the outage`;
  return up.some((one) => fileTime(one) > 0) ? undefined : `no data file from before the outage is on ${listed(volumes)}`;
}

/**
 * Servers whose pods were deleted by force, and that have data which no server of `up` has. If such a server is
 * promoted, the others copy its data, and `handover` moves the role to one of them.
 */
function orphansWithMoreData(facts: GroupFacts, up: readonly RedisMember[], record: MasterRecord): RedisMember[] {
  const hasMore = (orphan: RedisMember): boolean => up.every((one) => one.redis.keys === 0 || isFurther(orphan, one, record));
  return redisUp(facts).filter((one) => one.member.pod.orphan && one.redis.keys > 0 && !one.redis.loading && hasMore(one));
}

/**
 * Returns the last master if it does not answer but its process may still run. Checks the master in the record and the
 * master that the sentinels name. While there is such a master, `recover` promotes no other server.
 */
function silentMaster({ facts, found }: Context, record: MasterRecord): MemberFact | undefined {
  const recorded = facts.members.find(({ pod }) => pod.uid === record.uid);
  const named = found.kind === "named" ? found.member : undefined;
  return [recorded, named].find((member) => {
    if (member === undefined || member.pod.ended || member.pod.containerEnded) return false;
    // redis-ha has not tried to connect yet. Assume that the server runs, unless its pod has no address.
    if (member.redis === undefined) return member.pod.ip !== undefined;
    return member.redis.state !== "up" && member.redis.state !== "refused";
  });
}

/**
 * Reports a silent last master if no sentinel watches it: only a person can then confirm that it is gone. If sentinels
 * watch it, `failover` reports it. Reports nothing without answers from a majority of the sentinels, because this
 * process may be cut off itself.
 */
function waitForSilentMaster({ facts, found, memory }: Context, silent: MemberFact): Step {
  if (!majorityAnswers(facts) || (found.kind === "named" && votingSentinels(facts, found.address).length > 0)) return NOTHING;
  if (lostForMs(facts, memory.lostAt) < RECOVERY.reportMs) return NOTHING;
  const { name } = silent.pod;
  const message =
    `the last master ${nameOf(silent)} does not answer, but may still accept writes, so redis-ha promotes no other pod. ` +
    `If ${name} is gone for good, run: ${shell`kubectl -n ${facts.group.namespace} delete pod ${name} --force`}. Or choose a master: ${toChoose(facts)}`;
  return { actions: [], notices: [{ reason: REASON.WaitingForLastMaster, message }], state: "masterless" };
}

/**
 * Marks a waiting pod as Ready. A StatefulSet may start each pod only when the previous pod is Ready, and the pod with
 * the data may be the last. A pod without a volume is not marked, because a roll-out could then delete the only copy of
 * the data.
 */
export function readyWhileWaiting({ member }: RedisMember): Action[] {
  const { pod } = member;
  if (!pod.hasReadinessGate || pod.inSync === true || pod.volume === undefined || pod.terminating) return [];
  return [{ kind: "mark-pod", pod, role: undefined, inSync: true }];
}

function waitFor(message: string, actions: readonly Action[] = []): Step {
  return { actions, notices: [{ reason: REASON.WaitingForPods, message }], state: "waiting", stop: true };
}

function halt(reason: (typeof REASON)[keyof typeof REASON], message: string): Step {
  return {
    actions: [{ kind: "mark-service", halted: `${reason}: ${message}`, clearRequests: [] }],
    notices: [{ reason, message }],
    state: "halted",
    stop: true,
  };
}

/**
 * Keeps the full syncs of a group within its master's memory. Every sync may begin. After an abort the replica asks again
 * at once, and Sentinel would undo a REPLICAOF. So it is the master that waits before its next fork.
 */

import { ownRedis, redisMembers, redisUp, sameAddress } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { hasCopy } from "../../../model/servers/data-state.ts";
import { comparedMember, heir } from "../adoption/server-pair.ts";
import { NOTHING, type Policy, type Step } from "../policy.ts";
import { isEnding } from "../rules/stopping.ts";
import { beforeTuning, DELAY, DISKLESS, isInEffect, isOfPause, toPutBack } from "../rules/sync-tuning.ts";
import { resizeBacklog, tune } from "./buffers.ts";
import { hasNewAbort } from "./guard-aborts.ts";
import { recorded, tuningOf } from "./record-tuning.ts";
import { memberSource, observe, ownServers, type Source } from "./source.ts";
import { isPaused, supervise } from "./supervise.ts";

/** Redis counts the delay itself, so the pause also ends without the handlers. It applies only to a diskless sync. */
function toPause(source: Source, pauseS: number): Action[] {
  const { redis, tuning } = source;
  const delayS = Math.max(pauseS, Number(beforeTuning(redis, tuning)[DELAY]));
  const wanted = Object.entries({ [DELAY]: String(delayS), [DISKLESS]: "yes" });
  const changed = wanted.filter(([name, value]) => (redis.settings?.[name] ?? value) !== value);
  return changed.length === 0 ? [] : [tune(source, Object.fromEntries(changed))];
}

export const fullCopies: Policy = (context): Step => {
  const { facts, found, memory } = context;
  if (!facts.leading && memory.unrecordedTuning !== undefined) return { actions: [], memory: { unrecordedTuning: undefined } };
  if (found.kind !== "confirmed") return NOTHING;
  const servers = redisUp(facts);
  const tuning = tuningOf(context).filter((change) => {
    const redis = isOfPause(change) ? servers.find((one) => one.redis.runId === change.runId)?.redis : undefined;
    return redis?.settings === undefined || isInEffect(change, redis);
  });
  const source = facts.leading ? memberSource(found, tuning) : undefined;
  if (source === undefined) return { actions: [], memory: { sourceHistory: undefined, adoptionSource: undefined } };
  const lacking = redisMembers(facts).filter(
    (one) => one !== found.member && !one.pod.terminating && !one.pod.orphan && !hasCopy(ownRedis(one), found.address),
  );
  const plain = facts.leaving === undefined ? undefined : heir(facts)?.redis;
  const plainLacksCopy = plain?.state === "up" && !hasCopy(plain, found.address);
  // The data of a master that ends survives only by a full sync, whatever the risk.
  const isWanted = (lacking.length > 0 || plainLacksCopy) && !isEnding(found.member);
  const request = { facts, source, isWanted, isAborted: hasNewAbort(found, memory) };
  const { actions, history } = supervise(request, observe(source, memory.sourceHistory, facts.at));
  const postponed = isPaused(request, history) ? history.postponed : undefined;
  // `redis-cli --rdb` and other people's replicas do not wait for our pause.
  const isAskedByOthers = found.redis.replicas.some(
    (listed) => !listed.online && !ownServers(facts).some(({ address }) => sameAddress(listed, address)),
  );
  const pauseS = isAskedByOthers ? undefined : postponed?.pauseS;
  const putBack = servers.flatMap((one): Action[] => {
    const isPausing = one.member === found.member && pauseS !== undefined;
    const settings = isPausing ? {} : toPutBack(one.redis, tuning);
    return Object.keys(settings).length === 0 ? [] : [{ kind: "tune-copies", server: comparedMember(one), settings }];
  });
  // The pause comes before the abort, because the replica asks again at once.
  const pause = pauseS === undefined ? [] : toPause(source, pauseS);
  const step = recorded(context, tuning, [...putBack, ...pause, ...actions, ...resizeBacklog(source, source, history)]);
  const pods = lacking.filter((one) => ownRedis(one) !== undefined).map(({ pod }) => pod.name);
  return {
    actions: step.actions,
    ...(postponed !== undefined && {
      notices: [{ reason: REASON.CopyPostponed, message: `replicas wait for the data, because ${postponed.message}`, pods }],
      state: "degraded",
    }),
    memory: { ...step.memory, sourceHistory: history, adoptionSource: undefined },
  };
};

/**
 * Answers "does this group take writes now, and if not, why?". The answer comes from what the servers report, so no key
 * is written. `status`, the page, the metrics and the alerts all show it. Pure.
 */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { type AdvisedServer, serverOf } from "../../model/advice/servers.ts";
import { keepsMasterless } from "../../model/archive/states.ts";
import type { GroupFacts, RedisUp } from "../../model/facts.ts";
import { monitoring, redisUp, sameAddress } from "../../model/members.ts";
import type { Plan } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { listedHasCopy } from "../../model/servers/data-state.ts";
import { mebibytes } from "../../model/status/pod-remarks.ts";
import type { Fault, Intended, Purpose, Refusal, Writes } from "../../model/status/writes.ts";
import { ROUTING, STATUS } from "../../model/timing.ts";
import { HELP, isNearLimit, lastEnforcedAt } from "../decide/diagnosis/limits.ts";
import { type FoundMaster, findMaster } from "../decide/find-master.ts";
import { isHeld, MAX_LAG } from "../decide/rules/hold.ts";
import { minReplicasOf, reportedWithin } from "../decide/rules/min-replicas.ts";
import { plainMaster } from "./intended.ts";

/** A client's buffers count against maxmemory. With less room than this, even the smallest write of a new client fails. */
const CLIENT_BYTES = 64 * 1024;

/** The server that gets the writes. */
interface Server {
  /** how advice sends it a command */
  readonly advised: AdvisedServer;
  readonly pod: string;
  readonly redis: RedisUp;
  /** whether the server has lately refused a client because of this limit */
  readonly hasEnforced: (limit: "maxmemory" | "maxclients") => boolean;
  /** for each sentinel that watches it: how long its PING has been unanswered */
  readonly unansweredMs: readonly number[];
}

const fails = (cause: Fault, message: string, help?: string): Refusal => ({
  accepted: false,
  intended: false,
  cause,
  message,
  ...(help === undefined ? {} : { help }),
});

const onPurpose = (cause: Purpose, message: string): Writes => ({ accepted: false, intended: true, cause, message });

/**
 * Returns undefined if the writes go to a plain Redis that redis-ha does not read.
 * @param now by the clock of `facts.at`
 */
export function writesOf(
  facts: GroupFacts,
  plan: Plan | undefined,
  intended: Intended | undefined,
  now = facts.at,
): Writes | undefined {
  const restoration = facts.masterService?.restoration;
  const found = findMaster(facts);
  if (intended?.condition === "left") return undefined;
  if (found.kind === "confirmed")
    return refusal(masterOf(facts, plan, found)) ?? notRouted(facts, plan, intended, now) ?? { accepted: true };
  if (intended?.condition === "stopped") return onPurpose("stopped", "it has no master");
  if (keepsMasterless(restoration))
    return restoration?.step === "following"
      ? onPurpose("standby", "it is a read-only standby of its source")
      : onPurpose("restoring", "it loads a restore");
  if (intended !== undefined) return ofPlainRedis(facts);
  const loading = redisUp(facts).find(({ redis }) => redis.loading && !redis.syncing);
  if (loading !== undefined) return fails("loading", `pod ${loading.member.pod.name} loads its data`);
  return fails("no-master", "there is no master");
}

/** Before an adoption's hand-over, and after that of the way back, the clients write to the plain Redis. */
function ofPlainRedis(facts: GroupFacts): Writes | undefined {
  if (facts.outsiders.length === 0) return onPurpose("adopting", "the server restarts as the group's first pod");
  const plain = plainMaster(facts);
  if (plain === undefined) return undefined;
  return (
    refusal({ ...plain, advised: serverOf(facts, plain.pod), hasEnforced: () => false, unansweredMs: [] }) ?? { accepted: true }
  );
}

function masterOf(facts: GroupFacts, plan: Plan | undefined, found: FoundMaster & { kind: "confirmed" }): Server {
  const watching = monitoring(facts).filter(({ master }) => sameAddress(master.address, found.address));
  return {
    pod: found.member.pod.name,
    redis: found.redis,
    advised: serverOf(facts, found.member.pod.name),
    hasEnforced: (limit) => facts.at - lastEnforcedAt(plan?.memory, found.redis, limit) < STATUS.refusedMs,
    unansweredMs: watching.map(({ master }) => master.unansweredMs ?? 0),
  };
}

const refusal = (server: Server): Refusal | undefined =>
  loading(server) ?? full(server) ?? unsaved(server) ?? fewReplicas(server) ?? paused(server) ?? crowded(server);

const loading = ({ pod, redis }: Server): Refusal | undefined =>
  redis.loading ? fails("loading", `pod ${pod} loads its data`) : undefined;

function full({ pod, redis: { usage, keys }, hasEnforced }: Server): Refusal | undefined {
  if (usage === undefined || usage.maxmemory === 0) return undefined;
  const { policy, dataBytes, maxmemory, expiringKeys } = usage;
  const evictable = policy.startsWith("allkeys-") ? keys : policy.startsWith("volatile-") ? expiringKeys : 0;
  const hasNoRoom = evictable === 0 && dataBytes + CLIENT_BYTES > maxmemory;
  // A large value is refused while there is still room for a small one.
  const refusesSome = hasEnforced("maxmemory") && isNearLimit(dataBytes, maxmemory);
  if (!hasNoRoom && !refusesSome) return undefined;
  return fails("maxmemory", `the master ${pod} has reached its maxmemory of ${mebibytes(maxmemory)} (OOM)`, HELP.maxmemory);
}

const unsaved = ({ pod, redis, advised }: Server): Refusal | undefined =>
  redis.cannotSave
    ? fails("cannot-save", `the master ${pod} cannot save its data (MISCONF)`, ADVICE.makeRoomForSave(advised).text)
    : undefined;

function fewReplicas({ pod, redis }: Server): Refusal | undefined {
  const needed = minReplicasOf(redis);
  const maxLagS = Number(redis.parameters[MAX_LAG] ?? 0);
  // The server's own count includes an archiver, which `replicas` leaves out.
  const good = redis.goodReplicas ?? reportedWithin(redis, maxLagS).length;
  // Redis does not check the replicas if either setting is 0.
  if (!(maxLagS > 0 && good < needed)) return undefined;
  // The handlers raise the number while replicas load, because Redis counts those too (decide/replication/replica-count.ts).
  if (redis.replicas.some((listed) => !listedHasCopy(listed)))
    return fails(
      "too-few-replicas",
      `the master ${pod} has too few replicas with its data for a write (NOREPLICAS)`,
      ADVICE.waitForCopies().text,
    );
  return fails(
    "too-few-replicas",
    `the master ${pod} has ${good} of the ${needed} replicas that a write needs (NOREPLICAS)`,
    ADVICE.findMissingReplicas().text,
  );
}

function paused({ pod, redis, unansweredMs }: Server): Refusal | undefined {
  if (isHeld(redis)) return fails("paused", `the master ${pod} is paused for a change of master`);
  // Only Valkey 8.1 and later report a pause. But each pause blocks the sentinels, which PUBLISH every two seconds, while
  // the server still answers redis-ha.
  const blocksSentinels =
    unansweredMs.length > 0 &&
    unansweredMs.every((ms) => ms >= STATUS.blockedSentinelMs) &&
    (redis.usage?.blockedClients ?? 0) >= unansweredMs.length;
  if (redis.paused !== true && !blocksSentinels) return undefined;
  return fails("paused", `the master ${pod} is paused (CLIENT PAUSE)`, ADVICE.waitForUnpause().text);
}

function crowded({ pod, redis: { usage }, hasEnforced }: Server): Refusal | undefined {
  if (usage === undefined || usage.maxclients === 0) return undefined;
  const isFull = usage.clients >= usage.maxclients;
  // Connections that come and go can be below the limit at the moment of the reading.
  const rejectsSome = hasEnforced("maxclients") && isNearLimit(usage.clients, usage.maxclients);
  if (!isFull && !rejectsSome) return undefined;
  return fails(
    "maxclients",
    `the master ${pod} rejects new connections at its maxclients of ${usage.maxclients}`,
    HELP.maxclients,
  );
}

/** In each change of master the Services follow a moment later, which is no fault. */
function notRouted(facts: GroupFacts, plan: Plan | undefined, intended: Intended | undefined, now: number): Writes | undefined {
  if (plan?.notices.some(({ reason }) => reason === REASON.EndpointsLate) === true)
    return fails("not-routed", "new connections do not reach the master yet");
  const unrouted = plan?.memory.unrouted;
  if (unrouted === undefined || now - unrouted.since < ROUTING.waitMs) return undefined;
  if (intended?.condition === "stopped") return onPurpose("stopped", unrouted.how);
  const isRefused = facts.failedWrites?.some(({ purpose }) => purpose === "route" || purpose === "service") === true;
  const help = isRefused ? ADVICE.readRefusal() : ADVICE.seeServices(facts.group);
  return fails("not-routed", unrouted.how, help.text);
}

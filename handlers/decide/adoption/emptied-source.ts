/**
 * A plain Redis can restart during its adoption, and come back without its data. A replica would then copy that loss,
 * and the group would adopt an empty server without a word. Pure.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { serverOf } from "../../../model/advice/servers.ts";
import type { GroupFacts, OutsiderFact, RedisUp } from "../../../model/facts.ts";
import { hasNeverReplicated, hasReplid, type RedisMember, redisMembers, redisUp } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import type { AdoptionSource } from "../../../model/servers/full-syncs.ts";
import { plural } from "../../../model/text/plural.ts";
import { detach, followersOf } from "../full-syncs/in-adoption.ts";
import { type Context, halted, type Step, waiting } from "../policy.ts";
import { toChoose } from "../promotion/choice.ts";

const HALT = `${REASON.HaltedSourceEmptied}: `;

/** A server that has loaded a snapshot lacks only its newest keys. */
const KEPT_SHARE = 0.5;

/** Clients write again at once, so the present keys count only if the server does not say how many it has loaded. */
function keptKeys(before: AdoptionSource, { uid }: OutsiderFact, { keys, appendonly, copyLoad }: RedisUp): number {
  const hasJustStarted = before.uid === uid && before.runId !== "";
  return hasJustStarted && appendonly !== true ? (copyLoad?.loadedKeys ?? keys) : keys;
}

/**
 * Runs the adoption's step, unless the source has lost its data.
 * @param next gets the UIDs of the pods whose data is only a copy of the source, and may be replaced by a new one
 */
export function unlessEmptied(context: Context, source: OutsiderFact, next: (copies: readonly string[]) => Step): Step {
  const { facts, memory } = context;
  const followers = followersOf(facts, source);
  const before = memory.adoptionSource ?? formerSource(source, followers);
  const plain = source.redis;
  if (plain.state !== "up" || plain.loading) {
    // A replica reconnects by itself, so it must leave before the source is back.
    const left = followers.filter(({ redis }) => redis.keys > 0 && !redis.linkUp && !redis.syncing);
    const step = plain.state === "up" ? waiting(REASON.Adopting, `${source.pod} loads its data`) : next([]);
    return remembering({ ...step, actions: [...detach(left), ...step.actions] }, before);
  }
  const now = { uid: source.uid, runId: plain.runId, keys: plain.keys };
  const recorded = facts.masterService?.halted?.startsWith(HALT) ? facts.masterService.halted.slice(HALT.length) : undefined;
  if (recorded !== undefined && facts.masterService?.requests.promote === source.pod)
    return remembering(GO_ON, { ...now, copies: redisMembers(facts).map(({ pod }) => pod.uid) });
  const message = recorded ?? (before && lossOf(facts, before, source, plain));
  if (message !== undefined) {
    const step = halted(facts, REASON.HaltedSourceEmptied, message);
    return remembering({ ...step, actions: [...detach(followers), ...step.actions] }, before);
  }
  const known = new Set([...(before?.uid === source.uid ? before.copies : []), ...followers.map(({ member }) => member.pod.uid)]);
  const copies = redisMembers(facts).flatMap(({ pod }) => (known.has(pod.uid) ? [pod.uid] : []));
  return remembering(next(copies), { ...now, copies });
}

const GO_ON: Step = {
  actions: [{ kind: "mark-service", halted: undefined, clearRequests: ["promote"] }],
  state: "waiting",
  stop: true,
};

const remembering = (step: Step, adoptionSource: AdoptionSource | undefined): Step => ({
  ...step,
  memory: { ...step.memory, adoptionSource },
});

/** What a new leader can tell of the source's earlier run: a replica that has lost its link still has the keys of that run. */
function formerSource({ uid, redis: plain }: OutsiderFact, followers: readonly RedisMember[]): AdoptionSource | undefined {
  const copy = followers.find(({ redis }) => !redis.linkUp && !hasNeverReplicated(redis) && redis.keys > 0);
  if (copy === undefined || (plain.state === "up" && hasReplid(plain, copy.redis.replid))) return undefined;
  return { uid, runId: "", keys: copy.redis.keys, copies: [copy.member.pod.uid] };
}

/** The message of the halt, which must not change with the writes. Undefined if the source has not lost its data. */
function lossOf(facts: GroupFacts, before: AdoptionSource, source: OutsiderFact, plain: RedisUp): string | undefined {
  const isOtherPod = before.uid !== source.uid && facts.outsiders.some(({ uid }) => uid === before.uid);
  if (before.runId === plain.runId || isOtherPod || keptKeys(before, source, plain) >= before.keys * KEPT_SHARE) return undefined;
  const loss = `the plain Redis has restarted during its adoption, and has lost its data: it had ${plural(before.keys, "key")}. Clients still use ${source.pod}`;
  const toGoOn = `${ADVICE.countKeys(serverOf(facts, source.pod)).text}. To adopt ${source.pod} as it is, and give up the data from before, run: ${toChoose(facts, source.pod)}`;
  const copy = redisUp(facts).find(({ member, redis }) => before.copies.includes(member.pod.uid) && redis.keys > 0);
  if (copy === undefined)
    return `${loss}. No pod of the group had finished its full sync, so first restore what you need there. ${toGoOn}`;
  const { name } = copy.member.pod;
  return `${loss}. ${name} has the data from before. ${toGoOn}. To keep that data instead, and give up the writes since the restart, run: ${toChoose(facts, name)}`;
}

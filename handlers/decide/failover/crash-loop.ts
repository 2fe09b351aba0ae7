/**
 * Takes the role from a master that keeps crashing, as on a full disk (docs/design/failover.md). Without this, it would get its
 * role back after each restart, and end again before a replica has synced. Pure.
 */

import type { GroupFacts, MasterRecord, MemberFact } from "../../../model/facts.ts";
import { lastAnswer, lastMasterOf, ownRedis, redisUp } from "../../../model/members.ts";
import type { Crashes, Memory } from "../../../model/memory.ts";
import { PLACEHOLDER } from "../../../model/names.ts";
import { FAILOVER } from "../../../model/timing.ts";
import { type Context, NOTHING, type Policy } from "../policy.ts";
import { lostMasterOf } from "../promotion/lost-master.ts";
import { priorityOf } from "../promotion/successor.ts";
import { refusingWrites } from "../replication/replica-count.ts";
import { MIN_REPLICAS } from "../rules/min-replicas.ts";

/** Notes each process of the recorded master's pod that ends. */
export function rememberCrashes(facts: GroupFacts, before: Crashes | undefined): Crashes | undefined {
  const member = facts.members.find(({ pod }) => pod.uid === lastMasterOf(facts)?.uid);
  const runId = member && lastAnswer(member)?.runId;
  if (member === undefined || runId === undefined) return undefined;
  const known = before?.uid === member.pod.uid ? before : undefined;
  const ends = new Map(known?.ends);
  if (known !== undefined && !ends.has(known.runId) && (known.runId !== runId || member.redis?.state === "refused"))
    ends.set(known.runId, facts.at);
  // A firewall can refuse connections too.
  if (member.redis?.state === "up") ends.delete(runId);
  return { uid: member.pod.uid, runId, ends: new Map([...ends].filter(([, at]) => facts.at - at < FAILOVER.crashAgainMs)) };
}

/** Whether this master has ended twice within a short time. Outages of all pods do not count, because no other pod is better. */
export function keepsCrashing({ facts, memory: { crashes } }: Pick<Context, "facts" | "memory">, { pod }: MemberFact): boolean {
  if (crashes?.uid !== pod.uid || crashes.ends.size < 2) return false;
  return redisUp(facts).some(({ member }) => member.pod.restarts < pod.restarts && priorityOf(member) !== 0);
}

export const crashLoop: Policy = (context) => {
  const { facts, found } = context;
  const record = lastMasterOf(facts);
  const master = facts.members.find(({ pod }) => pod.uid === record?.uid);
  if (found.kind === "confirmed" || record === undefined || master === undefined || !keepsCrashing(context, master))
    return NOTHING;
  const earlier = beforeRestart(context, record);
  if (earlier !== undefined) return { actions: [], memory: earlier };
  // If only this server has the last writes, it is promoted again. It must then take no write until a replica has them.
  const redis = ownRedis(master);
  if (!facts.leading || redis?.master?.port !== PLACEHOLDER.port || redis.parameters[MIN_REPLICAS] !== "0") return NOTHING;
  return {
    actions: [{ kind: "configure-redis", member: master, parameters: { [MIN_REPLICAS]: String(refusingWrites(facts)) } }],
    state: "masterless",
    stop: true,
  };
};

/**
 * A restart changes the replication ID. If the restarted master has ended without a known write, and before a replica has
 * synced, the replicas of its former ID still have every write. So the group goes on from the loss before that restart.
 */
function beforeRestart(context: Context, record: MasterRecord): Partial<Memory> | undefined {
  const { restart, crashes } = context.memory;
  if (restart === undefined || crashes?.ends.has(restart.runId) !== true || hasElectable(context)) return undefined;
  const earlier: Partial<Memory> = {
    master: { ...restart.master, epoch: record.epoch },
    lostAt: restart.lostAt,
    lostFile: "unsure",
    awaitsRestart: true,
    restart: undefined,
  };
  return hasElectable({ ...context, memory: { ...context.memory, ...earlier } }) ? earlier : undefined;
}

const hasElectable = (context: Context): boolean => (lostMasterOf(context)?.electable.length ?? 0) > 0;

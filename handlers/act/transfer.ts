/**
 * Moves the role of master to another server without losing a write. A hand-over, an adoption and a release all take
 * these steps. They differ in how they promote the new master, and in the step after which they cannot be undone
 * (ADR 0071).
 */
import type { MemberFact } from "../../model/facts.ts";
import type { RouteAction } from "../../model/plan.ts";
import { LEADERSHIP, ROUTING, TRANSFER } from "../../model/timing.ts";
import type { Link } from "../observe/link.ts";
import { callWithRetry } from "./call-with-retry.ts";
import { type ActContext, type ActResult, DONE, failed, messageOf, NOT_LEADING, refused, type Server } from "./context.ts";
import { disconnectAndUnpause, untilRouted } from "./cut.ts";
import { demote, isDemoted, PAUSE, pauseFor } from "./demote.ts";
import { agrees } from "./hello.ts";
import type { Stopwatch } from "./keep-timeline.ts";
import { allEqual } from "./offsets.ts";
import { pointTo } from "./promote.ts";
import { replicationIdOf } from "./redis.ts";
import { resume } from "./resume.ts";
import { writeRoute } from "./route-service.ts";

/** The parts of a transfer that differ between a hand-over, an adoption and a release. */
export interface Transfer {
  readonly old: Server & { readonly link: Link };
  readonly stopwatch: Stopwatch;
  /** the sentinels that watch the group */
  readonly sentinels: readonly MemberFact[];
  readonly majority: number;
  /** Waits until a replica has every byte of the paused master, and promotes that replica. */
  readonly promote: (paused: Paused) => Promise<Promoted | NotPromoted>;
  /** The maximum time to retry the demotion of the old master before the transfer continues, in ms. */
  readonly demoteMs: number;
}

/** The argument of `Transfer.promote`, which runs while the writes of the old master are paused. */
export interface Paused {
  readonly old: Link;
  readonly stopwatch: Stopwatch;
  /** the value of performance.now() at the start of the pause */
  readonly since: number;
  /**
   * Returns a reason to abort the promotion if the pause began more than `TRANSFER.promoteWithinMs` ago, or if this
   * handlers pod has lost the Lease. Otherwise returns undefined.
   */
  readonly objection: () => string | undefined;
  /**
   * Extends the pause to last until the old master is demoted. Also waits until these replicas have every byte. Returns
   * a reason to abort the promotion, or undefined on success.
   */
  readonly extend: (replicas: readonly MemberFact[]) => Promise<string | undefined>;
}

export interface Promoted {
  readonly done: true;
  readonly master: Server;
  /** true: sentinels or clients may use the new master already, so the promotion must not be undone */
  readonly isFinal: boolean;
  /** true: fewer than a majority of the sentinels have confirmed the new master */
  readonly isUnconfirmed?: boolean;
  /** the values for the new master record; undefined if the Service has moved already */
  readonly record?: Pick<RouteAction, "pod" | "epoch" | "reason">;
  /** resolves when REPLICAOF was tried on the other replicas */
  readonly following?: Promise<unknown>;
}

export interface NotPromoted {
  readonly done: false;
  readonly why: string;
  /** servers that may be a master now, or may no longer follow the old master */
  readonly changed?: readonly Server[];
}

/** There is a new master. `routed` says whether the Service was moved. */
interface Transferred {
  readonly done: true;
  readonly master: Server;
  readonly routed: ActResult;
  /** resolves with the number of closed connections: usually within a second, at the latest after some minutes */
  readonly disconnected: Promise<number>;
}

/**
 * The transfer did not complete. If `result` is `failed`, the old master stays master, and redis-ha tries to unpause
 * it. If `result` is `refused`, another leader of redis-ha or an election of the sentinels chooses the master.
 */
interface NotTransferred {
  readonly done: false;
  readonly result: ActResult;
}

export async function transfer(context: ActContext, plan: Transfer): Promise<Transferred | NotTransferred> {
  const { old, stopwatch, sentinels } = plan;
  if (!context.leading()) return { done: false, result: refused(NOT_LEADING) };

  // 1. Pause writes.
  const since = performance.now();
  try {
    await old.link.call(sentinels.length === 0 ? PAUSE : firstPause(context));
  } catch (error) {
    return await goBack(context, plan, since, { why: `CLIENT PAUSE on ${old.name}: ${messageOf(error)}` });
  }
  stopwatch.mark("paused");

  // 2. Wait for equal offsets, and promote.
  const objection = (): string | undefined => objectionTo(context, since);
  const extend = async (replicas: readonly MemberFact[]): Promise<string | undefined> => {
    const why = objection();
    if (why !== undefined) return why;
    // Wait for the replicas again, because even a paused master raises its offset with each PING (replicationCron).
    // Both calls can run in parallel: the master handles CLIENT PAUSE first, so the offset includes every write.
    const [extended, equal] = await Promise.all([succeeds(old.link.call(PAUSE)), allEqual(context, old.link, replicas)]);
    if (!extended) return `${old.name} did not confirm the pause of writes`;
    return equal
      ? objection()
      : `redis-ha could not confirm again within ${TRANSFER.catchUpMs} ms that the successor has every write`;
  };
  const promoted = await plan.promote({ old: old.link, stopwatch, since, objection, extend });
  if (!promoted.done) return await goBack(context, plan, since, promoted);
  if (!context.leading() && !(await isKept(context, plan, promoted))) return { done: false, result: refused(NOT_LEADING) };

  // 3. Demote the old master. Read the new replication ID at the same time, because each round trip prolongs the
  // outage.
  const { master, record } = promoted;
  const [replid, demotion] = await Promise.all([
    replicationIdOf(master),
    demote(context, old.link, master.address, plan.demoteMs),
  ]);
  // Only an adoption can still be rolled back here. Roll it back unless the old master is now a replica. A stopped old
  // master is not safe: it runs without redis-ha, and may restart as a master.
  if (!promoted.isFinal && demotion.end !== "replica")
    return await goBack(context, plan, since, {
      why: `${old.name} could not be demoted`,
      changed: [master],
      wasSentReplicaof: true,
    });
  const demoted = isDemoted(demotion);
  // Do not move the Service while there may be two masters and the sentinels are undecided. If the sentinels keep the
  // old master, redis-ha demotes the new master, and any writes to it are lost.
  if (!demoted && promoted.isUnconfirmed === true) return { done: false, result: refused(undecided(old, master)) };
  if (demoted) stopwatch.mark("demoted");
  // If the demotion failed, keep retrying it in parallel with step 4, which may take half a minute.
  const late = demoted ? undefined : demote(context, old.link, master.address, TRANSFER.demoteMs.late);

  // 4. Move the Service.
  const routed = record === undefined ? DONE : await writeRoute(context, record.pod, record.epoch, record.reason, replid);
  if (record !== undefined) stopwatch.mark("patched");
  const addresses = { to: master.address.ip, from: old.address.ip };
  const moved =
    routed.outcome === "done" &&
    (await untilRouted(context, addresses.to, addresses.from, record === undefined ? ROUTING.unwatched : {}));
  if (moved) stopwatch.mark("routed");

  // 5. Disconnect the clients, and lift the pause. Never disconnect before the Service has moved (law 4 in
  // docs/principles.md). If the patch failed, the policy `route` tries again and then disconnects.
  // Do not make `disconnect` async: while it waits, it would keep the facts of this round in memory for minutes.
  const disconnect = (returned: boolean): Promise<number> =>
    routed.outcome === "done"
      ? disconnectAndUnpause(context, { link: old.link, ...addresses, returned }, moved)
      : callWithRetry(old.link, ["CLIENT", "UNPAUSE"]).then(() => 0);
  if (late !== undefined) context.background(late.then((end) => (isDemoted(end) ? disconnect(true) : 0)));
  const disconnected = demoted ? disconnect(false) : Promise.resolve(0);
  if (moved && demoted) stopwatch.mark("cut");
  await promoted.following;
  return { done: true, master, routed, disconnected };
}

/**
 * Keeps the first pause within Sentinel's `down-after`, in case the handlers crash. A longer pause would make the
 * sentinels elect another master while the Service still points to the old master. `extend` prolongs the pause later.
 */
const firstPause = ({ facts }: ActContext): readonly string[] =>
  pauseFor(Math.min(TRANSFER.promoteWithinMs, facts.settings.downAfterMs));

const undecided = (old: Server, master: Server): string =>
  `${old.name} could not be demoted, and no majority of the sentinels has confirmed ${master.name}. Writes stay paused for up to ${TRANSFER.pauseMs} ms, and the Service will follow the sentinels`;

const succeeds = async (call: Promise<unknown>): Promise<boolean> =>
  await call.then(
    () => true,
    () => false,
  );

function objectionTo(context: ActContext, since: number): string | undefined {
  if (performance.now() - since > TRANSFER.promoteWithinMs)
    return `the promotion was not complete ${TRANSFER.promoteWithinMs} ms after the pause of writes began`;
  return context.leading() ? undefined : NOT_LEADING;
}

/**
 * Whether the new master stays master although this handlers pod has lost the Lease. True if the Service already points
 * to the new master, or if a majority of the sentinels has accepted the new master.
 */
async function isKept(context: ActContext, plan: Transfer, { master, record }: Promoted): Promise<boolean> {
  if (record === undefined) return true;
  const answers = await Promise.all(plan.sentinels.map((member) => agrees(context, member, master.address, record.epoch)));
  return answers.filter(Boolean).length >= plan.majority;
}

interface Failure extends Omit<NotPromoted, "done"> {
  /** the old master may have received REPLICAOF */
  readonly wasSentReplicaof?: boolean;
}

/**
 * Undoes a transfer: makes the `changed` servers follow the old master again, and lifts the old master's pause. If a
 * changed server does not answer, the policies demote it later. The Service still leads to the old master.
 */
async function goBack(
  context: ActContext,
  { old, sentinels }: Transfer,
  since: number,
  { why, changed = [], wasSentReplicaof = false }: Failure,
): Promise<NotTransferred> {
  // Do not roll back if another handlers pod may lead by now. The rollback could lift a pause that the new leader
  // needs for its own transfer.
  const anotherMayLead = !context.leading() && performance.now() - since > LEADERSHIP.marginMs;
  if (anotherMayLead) return { done: false, result: refused(NOT_LEADING) };
  // Extend the short first pause: writes must not resume before the sentinels have confirmed the old master.
  if (sentinels.length > 0 && context.leading()) old.link.call(PAUSE).catch(() => undefined);
  await pointTo(changed, old.address);
  if (wasSentReplicaof) await callWithRetry(old.link, ["REPLICAOF", "NO", "ONE"]);
  if (await resume(context, old, sentinels)) return { done: false, result: failed(why) };
  return { done: false, result: refused(`${why}; a sentinel promotes or names another master, so writes stay paused`) };
}

/**
 * Moves the role of master to another server without a lost write or an error reply. A hand-over, an adoption and a
 * release all take these steps. They differ in how they promote the new master (docs/design/switchover.md).
 */
import type { MemberFact } from "../../model/facts.ts";
import type { RouteAction } from "../../model/plan.ts";
import { ROUTING, TRANSFER } from "../../model/timing.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, type ActResult, DONE, failed, NOT_LEADING, refused, type Server } from "./context.ts";
import { untilRouted } from "./cut.ts";
import { demote, isDemoted } from "./demote.ts";
import { agrees } from "./hello.ts";
import type { Stopwatch } from "./keep-timeline.ts";
import { allEqual } from "./offsets.ts";
import { Pause } from "./pause.ts";
import { pointTo } from "./promote.ts";
import { retire } from "./retire.ts";
import { writeRoute } from "./route-service.ts";
import { openSuccessor, prepareSuccessor } from "./successor.ts";

/** The parts of a transfer that differ between a hand-over, an adoption and a release. */
export interface Transfer {
  readonly old: Server & { readonly link: Link };
  readonly stopwatch: Stopwatch;
  /** the sentinels that watch the group */
  readonly sentinels: readonly MemberFact[];
  readonly majority: number;
  /** Waits until a replica has every byte of the paused master, and promotes that replica. */
  readonly promote: (paused: Paused) => Promise<Promoted | NotPromoted>;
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
   * Makes sure of a hold, which lasts until it is lifted. Also waits until these replicas have every byte. Must
   * precede the promotion. Returns a reason to abort the promotion, or undefined on success.
   */
  readonly extend: (replicas: readonly MemberFact[]) => Promise<string | undefined>;
}

export interface Promoted {
  readonly done: true;
  readonly master: Server;
  /** true: fewer than a majority of the sentinels have confirmed the new master */
  readonly isUnconfirmed?: boolean;
  /** the values for the new master record; undefined if the Service has moved already */
  readonly record?: Pick<RouteAction, "pod" | "epoch" | "reason">;
  /** resolves when REPLICAOF was tried on the other replicas */
  readonly following?: Promise<unknown>;
  /** these replicas */
  readonly followers?: readonly MemberFact[];
}

export interface NotPromoted {
  readonly done: false;
  readonly why: string;
  /** servers that may be a master now, or may no longer follow the old master */
  readonly changed?: readonly Server[];
  /** a sentinel that was asked for a failover, and may carry it out late */
  readonly asked?: MemberFact | undefined;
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

  // 1. Pause writes. A paused master does not answer the sentinels, so they may replace it. Its pause must then not expire.
  const since = performance.now();
  const pause = new Pause(context, old.link, old.address);
  const paused = await (sentinels.length === 0 ? pause.start() : pause.startHeld());
  if (paused.outcome !== "done") return await goBack(pause, paused);
  stopwatch.mark("paused");

  // 2. Wait for equal offsets, and promote.
  const objection = (): string | undefined => objectionTo(context, since);
  const extend = async (replicas: readonly MemberFact[]): Promise<string | undefined> => {
    const why = objection();
    if (why !== undefined) return why;
    // Wait for the replicas again, because even a paused master raises its offset with each PING (replicationCron).
    // Both calls can run in parallel: the master handles CLIENT PAUSE first, so the offset includes every write.
    const [held, equal] = await Promise.all([pause.hold(), replicas.length === 0 || allEqual(context, old.link, replicas)]);
    if (!held) return `${old.name} did not confirm the pause of writes`;
    return equal
      ? objection()
      : `redis-ha could not confirm again within ${TRANSFER.catchUpMs} ms that the successor has every write`;
  };
  const promoted = await plan.promote({ old: old.link, stopwatch, since, objection, extend });
  if (!promoted.done) return await goBack(pause, promoted);
  if (!context.leading() && !(await isKept(context, plan, promoted))) return { done: false, result: refused(NOT_LEADING) };

  // The sentinels may still keep the old master, and redis-ha would then discard the writes to the new one. So the
  // Service moves only when the old master cannot be chosen any more.
  const { master } = promoted;
  if (promoted.isUnconfirmed === true && !isDemoted(await demote(context, old.link, master.address, TRANSFER.demoteMs)))
    return { done: false, result: refused(undecided(old, master)) };
  return await moveClients(context, pause, promoted, plan);
}

/** The steps after the promotion, which are never undone. */
async function moveClients(
  context: ActContext,
  old: Pause,
  { master, record, following, followers = [] }: Promoted,
  { stopwatch }: Transfer,
): Promise<Transferred> {
  // 3. Wait until the new master has its replicas.
  const { replid, held } = await prepareSuccessor(context, master, followers);

  // 4. Move the Service. If the patch fails, the policy `route` tries again.
  const patch =
    record === undefined
      ? Promise.resolve(DONE)
      : writeRoute(context, record.pod, record.epoch, record.reason, replid, { tookMs: stopwatch.elapsedMs });
  const moved = patch.then(async ({ outcome }) => {
    if (record !== undefined) stopwatch.mark("patched");
    const limits = record === undefined ? ROUTING.unwatched : {};
    const hasMoved = outcome === "done" && (await untilRouted(context, master.address.ip, old.address.ip, limits));
    if (hasMoved) stopwatch.mark("routed");
    return hasMoved;
  });

  // 5. Disconnect the old master's clients, and demote it last. A held new master does not answer the sentinels, so its
  // hold must end well within down-after.
  const withinMs = Math.min(
    TRANSFER.retireMs,
    held === undefined ? Number.POSITIVE_INFINITY : context.facts.settings.downAfterMs / 2,
  );
  const { disconnected } = await retire(context, { old, master, moved, withinMs, stopwatch });
  if (held !== undefined) await openSuccessor(held, old);
  await following;
  return { done: true, master, routed: await patch, disconnected };
}

const undecided = (old: Server, master: Server): string =>
  `${old.name} could not be demoted, and no majority of the sentinels has confirmed ${master.name}. Writes stay paused, and the Service will follow the sentinels`;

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

/**
 * Undoes a transfer: makes the `changed` servers follow the old master again, and lifts the old master's pause. If a
 * changed server does not answer, the policies demote it later. The Service still leads to the old master.
 */
async function goBack(pause: Pause, { why, changed = [], asked }: Omit<NotPromoted, "done">): Promise<NotTransferred> {
  if (asked !== undefined) pause.keepUntilAnswerOf(asked);
  if (!pause.isOwn) return { done: false, result: refused(NOT_LEADING) };
  await pointTo(changed, pause.address);
  const end = await pause.end();
  return { done: false, result: end.outcome === "refused" ? refused(`${why}; ${end.why}`) : failed(why) };
}

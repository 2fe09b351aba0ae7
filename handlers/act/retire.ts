/**
 * The last steps of a planned change of master. The old master stays a held master while clients can arrive there, so
 * they see only closed connections. A replica would answer READONLY, and end blocking commands with UNBLOCKED.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { ROUTING, TRANSFER } from "../../model/timing.ts";
import type { Link } from "../redis/link.ts";
import { flatFields } from "../redis/reply-fields.ts";
import { type ActContext, NOT_LEADING, type Server } from "./context.ts";
import { cutLate, cutLater, killClients, untilRouted } from "./cut.ts";
import { type Demotion, demote, isDemoted } from "./demote.ts";
import type { Stopwatch } from "./keep-timeline.ts";
import type { Pause } from "./pause.ts";
import { connectedClients, replicationOf } from "./replication-info.ts";

export interface Retirement {
  /** the old master, which must be held */
  readonly old: Pause;
  readonly master: Server;
  /** resolves with whether the Service leads to the new master */
  readonly moved: Promise<boolean>;
  /** after this time the old master is demoted even if clients still arrive, in ms */
  readonly withinMs: number;
  readonly stopwatch?: Stopwatch;
  /** see `Former.returned` in cut.ts */
  readonly returned?: boolean;
}

export interface Retired {
  /** If the old master is not demoted, it stays held, and a later round tries again. */
  readonly demotion: Demotion;
  /** resolves with the number of closed connections; after some minutes if the Service is that late */
  readonly disconnected: Promise<number>;
}

/** Waits for the Service, disconnects the old master's clients until none returns, demotes it and lifts its hold. */
export async function retire(context: ActContext, plan: Retirement): Promise<Retired> {
  const { old, master, stopwatch, returned = false } = plan;
  const deadline = performance.now() + plan.withinMs;
  const resumePings = stopPings(old.link);
  const moved = await within(plan.moved, plan.withinMs);
  const count = moved ? await drain(context, plan, deadline) : 0;
  // Never disconnect before the Service has moved (law 4 in docs/architecture.md).
  const demotion: Demotion = context.leading()
    ? await demote(context, old.link, master.address, TRANSFER.demoteMs, moved ? "disconnect" : "keep clients")
    : { end: "master", why: NOT_LEADING };
  context.background(resumePings());
  if (!isDemoted(demotion)) return { demotion, disconnected: Promise.resolve(count) };
  stopwatch?.mark("demoted");
  await old.end();
  const former = { link: old.link, from: old.address.ip, to: master.address.ip, returned };
  if (moved) cutLater(context, former);
  return { demotion, disconnected: moved ? Promise.resolve(count) : cutLate(context, former) };
}

/** Retires an old master whose planned change was interrupted after the promotion. */
export async function retireLeft(context: ActContext, old: Pause, master: Server): Promise<Demotion> {
  if (!(await old.hold())) return { end: "silent", why: "it did not confirm the pause of writes" };
  const moved = untilRouted(context, master.address.ip, old.address.ip);
  const { demotion, disconnected } = await retire(context, { old, master, moved, withinMs: TRANSFER.retireMs, returned: true });
  context.background(disconnected);
  return demotion;
}

async function within(moved: Promise<boolean>, ms: number): Promise<boolean> {
  const late = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => late.resolve(false), ms);
  return await Promise.race([moved, late.promise]).finally(() => clearTimeout(timer));
}

/**
 * Disconnects the clients again and again, because a late kube-proxy sends them back. Returns the number of closed
 * connections.
 */
async function drain(context: ActContext, { old, master, stopwatch }: Retirement, deadline: number): Promise<number> {
  let count = 0;
  for (let round = 0; context.leading(); round += 1) {
    count += await killClients(old.link);
    if (round === 0) stopwatch?.mark("cut");
    const waitMs = ROUTING.drainMs[round] ?? ROUTING.drainMs.at(-1) ?? 0;
    if (!(await mayWait(master, Math.min(performance.now() + waitMs, deadline))) || performance.now() >= deadline) break;
    if (round >= ROUTING.drainMs.length - 1 && !(await hasWaitingClients(old.link))) break;
  }
  return count;
}

/**
 * Waits until `endsAt`. Returns false as soon as the demotion is urgent: the new master does not answer, or its backlog
 * is half full with writes that the old master needs for a partial resync.
 */
async function mayWait(master: Server, endsAt: number): Promise<boolean> {
  while (performance.now() < endsAt) {
    await sleep(Math.min(TRANSFER.backlogPollMs, endsAt - performance.now()));
    const fields = await replicationOf(master.link);
    // Sentinel closes all connections of a server that it promotes, so a missing answer alone means nothing.
    if (fields === undefined && !["up", "connecting"].includes(master.link?.state ?? "")) return false;
    const missed = Number(fields?.get("master_repl_offset")) - Number(fields?.get("second_repl_offset"));
    if (missed > Number(fields?.get("repl_backlog_size")) / 2) return false;
  }
  return true;
}

/** With more connections than this, clients have returned for sure, and CLIENT LIST would be a large reply. */
const FEW_CONNECTIONS = 50;

/** Whether a client has returned and waits for its write. Sentinels do not count: their hello messages wait too. */
async function hasWaitingClients(link: Link): Promise<boolean> {
  const connected = await connectedClients(link);
  if (connected === undefined) return false;
  if (connected > FEW_CONNECTIONS) return true;
  const [list] = await link.all([["CLIENT", "LIST"]]);
  const lines = typeof list === "string" ? list.split("\n", 2 * FEW_CONNECTIONS) : [];
  return lines.some((line) => / flags=[A-Za-z]{0,8}b/.test(line) && !line.includes(" name=sentinel"));
}

const PING_PERIOD = "repl-ping-replica-period";

/**
 * A pod that has just started may still follow the old master. One PING to it would raise the old master's offset beyond
 * the shared history, and cost a full resync. Returns a function that restores the setting.
 */
function stopPings(link: Link): () => Promise<void> {
  const before = link
    .all([
      ["CONFIG", "GET", PING_PERIOD],
      ["CONFIG", "SET", PING_PERIOD, "1000000"],
    ])
    .then(([answer]) => (answer instanceof Error ? Number.NaN : Number(flatFields(answer).get(PING_PERIOD))));
  return async () => {
    const seconds = await before;
    if (seconds > 0) await link.all([["CONFIG", "SET", PING_PERIOD, String(seconds)]]);
  };
}

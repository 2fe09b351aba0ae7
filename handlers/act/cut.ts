/**
 * Disconnects clients from a server that is no longer master. This happens only after the master Service routes new
 * connections to the new master (law 4 in docs/architecture.md).
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address } from "../../model/facts.ts";
import type { CutAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { ROUTING } from "../../model/timing.ts";
import { askSlices, servedAddresses } from "../observe/services/endpoints-view.ts";
import type { Link } from "../redis/link.ts";
import { type ActContext, type ActResult, DONE } from "./context.ts";
import { DISCONNECT } from "./demote.ts";
import { replaceLoop } from "./newest-loop.ts";
import { isMaster } from "./redis.ts";

/** Limits of the wait for routing. */
interface WaitLimits {
  readonly withinMs?: number;
  readonly askMs?: number;
  /** the wait ends without success when this returns false */
  readonly goesOn?: () => boolean;
}

/**
 * Waits until the master Service routes to the new master: first for the EndpointSlices, then briefly for kube-proxy.
 * Returns false on timeout (`withinMs`). Also polls the API server every `askMs`, in case the watch is late.
 * @param to the new master's IP, which must appear in the EndpointSlices
 * @param from the old master's IP, which must disappear, unless it equals `to`
 */
export async function untilRouted(context: ActContext, to: string, from: string, limits: WaitLimits = {}): Promise<boolean> {
  const leads = (addresses: ReadonlySet<string>): boolean => addresses.has(to) && (from === to || !addresses.has(from));
  return await untilAddresses(context, leads, limits);
}

async function untilAddresses(
  context: ActContext,
  leads: (addresses: ReadonlySet<string>) => boolean,
  { withinMs = ROUTING.waitMs, askMs = ROUTING.askMs, goesOn = () => true }: WaitLimits,
): Promise<boolean> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    const remainingMs = deadline - performance.now();
    if (remainingMs <= 0) return false;
    const hasMoved = await context.endpoints.until(leads, Math.min(askMs, remainingMs));
    if (!hasMoved && !goesOn()) return false;
    if (hasMoved || leads(await fetchAddresses(context))) break;
  }
  await sleep(ROUTING.proxyLagMs);
  return true;
}

/** The addresses behind the master Service, as the API server reports them; empty if it does not answer. */
async function fetchAddresses(context: ActContext): Promise<ReadonlySet<string>> {
  const slices = await askSlices(context.kube, context.group.namespace, context.facts.masterService?.name ?? "");
  return servedAddresses(slices ?? []);
}

/** A former master. */
export interface Former {
  readonly link: Link;
  /** `from` is the IP of this former master. `to` is the IP of the current master. */
  readonly from: string;
  readonly to: string;
  /**
   * true: the server may have been unreachable until now, so kube-proxy on its node may still send clients to it.
   * redis-ha then repeats the disconnection for a longer time (ROUTING.disconnectReturnedMs).
   */
  readonly returned?: boolean;
}

/**
 * Waits, for minutes if necessary, until the Service no longer routes to the former master. Then disconnects the former
 * master's clients, and returns the number of closed connections.
 */
export async function cutLate(context: ActContext, former: Former): Promise<number> {
  const { link, from, to, returned = false } = former;
  const goesOn = replaceLoop(link, `late ${returned} ${from === to}`);
  // Accept any address except `from`, because the master may change again during the wait. If the old and the new
  // master have the same IP, wait for that IP instead.
  const leads = (addresses: ReadonlySet<string>): boolean =>
    from === to ? addresses.has(to) : addresses.size > 0 && !addresses.has(from);
  return (await untilAddresses(context, leads, { withinMs: ROUTING.waitLateMs, goesOn }))
    ? await cutUnlessMaster(context, former)
    : 0;
}

/**
 * Closes the connections of clients and subscribers, except `link`. Replication continues. Returns the number of
 * closed connections.
 */
export async function killClients(link: Link): Promise<number> {
  const [normal, pubsub] = await link.all(DISCONNECT);
  return (typeof normal === "number" ? normal : 0) + (typeof pubsub === "number" ? pubsub : 0);
}

/**
 * Disconnects the clients several times, because a slow kube-proxy still sends new connections to the former master.
 * Does nothing if the server is master again. Returns the number of closed connections. The last repetitions run in the
 * background and are not counted.
 */
export async function cutUnlessMaster(context: ActContext, former: Former): Promise<number> {
  const { link } = former;
  if (await isMaster(link)) return 0;
  const count = (await killClients(link)) + (await cutAgain(link, ROUTING.disconnectAgainMs));
  cutLater(context, former);
  return count;
}

/** Disconnects the clients a few more times in the background, in case a kube-proxy is very late. */
export function cutLater(context: ActContext, { link, returned = false }: Former): void {
  const laterMs = returned ? ROUTING.disconnectReturnedMs : ROUTING.disconnectLateMs;
  context.background(cutAgain(link, laterMs, replaceLoop(link, `again ${returned}`)));
}

/**
 * Disconnects the clients again after each wait. Stops if the server is master again. Skips a repetition while this
 * process has no connection to the server. That is acceptable, because the other handlers pod disconnects them too.
 */
async function cutAgain(link: Link, waitsMs: readonly number[], goesOn = () => true): Promise<number> {
  let count = 0;
  for (const waitMs of waitsMs) {
    await sleep(waitMs);
    if (!goesOn()) break;
    if (link.state !== "up") continue;
    if (await isMaster(link)) break;
    count += await killClients(link);
  }
  return count;
}

/**
 * Waits until the Service leads to the new master, then disconnects the old master's clients. Returns whether it closed
 * any connection.
 */
export async function cutAfterRouting(context: ActContext, to: string, previous: Address): Promise<boolean> {
  const goesOn = replaceLoop(context.links.redisLinkAt(previous) ?? context.links, "routed");
  const moved = await untilRouted(context, to, previous.ip, { goesOn });
  if (!moved && !goesOn()) return false;
  const link = context.links.redisLinkAt(previous);
  // If the old server is still a master, the policy `fence` demotes it and disconnects its clients.
  if (link === undefined || !["up", "connecting"].includes(link.state) || (await isMaster(link))) return false;
  const former = { link, from: previous.ip, to };
  const count = moved ? await cutUnlessMaster(context, former) : await cutLate(context, former);
  if (count > 0)
    context.say(
      REASON.ConnectionsCut,
      `${count} connections to the former master ${previous.ip} were cut, because the Service selects another pod now`,
    );
  return count > 0;
}

/** Disconnects the old master's clients. Does so in the background, because it first waits for the new routing. */
export async function cut(context: ActContext, action: CutAction): Promise<ActResult> {
  context.background(cutAfterRouting(context, action.master.ip, action.previous));
  return DONE;
}

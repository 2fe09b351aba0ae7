/** Reads the Events of an object. redis-ha acts first and writes the Event afterwards, so a test must wait for it. */
import { PATH } from "../../../kube/paths.ts";
import { withLabels } from "../../../kube/selector.ts";
import type { CoreEvent, Service } from "../../../kube/types.ts";
import { LABEL } from "../../../model/names.ts";
import type { Reason } from "../../../model/reasons.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

export interface EventSeen {
  readonly reason: string;
  readonly message: string;
  readonly type: string;
  readonly count: number;
}

/** How long to wait for an Event after its action, in ms. */
const WRITTEN_MS = 10_000;

export interface EventOptions {
  /** the time limit in ms; raise it if the action has not happened yet */
  readonly withinMs?: number;
  /** text that the message of the Event must contain */
  readonly containing?: string;
}

/** Waits for an Event of this object with this reason, and returns the newest. */
export async function waitForEvent(
  k8s: K8s,
  namespace: string,
  kind: string,
  name: string,
  reason: Reason,
  { withinMs = WRITTEN_MS, containing = "" }: EventOptions = {},
): Promise<EventSeen> {
  return await waitUntil(`the Event ${reason} of ${kind} ${name}`, withinMs, async () => {
    const all = await eventsSoFar(k8s, namespace, kind, name);
    const sameReason = all.filter((event) => event.reason === reason);
    const found = sameReason.findLast(({ message }) => message.includes(containing));
    if (found !== undefined) return found;
    const others = sameReason.length > 0 ? sameReason.map(({ message }) => message) : all.map((one) => one.reason);
    throw new Error(`there are: ${others.join(", ")}`);
  });
}

/**
 * The Events of an object so far, newest last, for counting and polling. To check that an Event exists, use
 * `waitForEvent`.
 * @param kind "group" stands for the master Service of the workload with this name, and for the workload until there is one
 */
export async function eventsSoFar(k8s: K8s, namespace: string, kind: string, name: string): Promise<EventSeen[]> {
  const { items } = await k8s.kube.list<CoreEvent>(PATH.events(namespace), {
    query: { fieldSelector: kind === "group" ? "source=redis-ha" : `involvedObject.kind=${kind},involvedObject.name=${name}` },
  });
  // An adoption makes the user's own Service the master Service, whatever its name is.
  const query = withLabels({ [LABEL.cluster]: name });
  const services = kind === "group" ? (await k8s.kube.list<Service>(PATH.services(namespace), { query })).items : [];
  const names = [name, `${name}-master`, ...services.map(({ metadata }) => metadata?.name)];
  return items
    .filter(({ involvedObject }) => names.includes(involvedObject.name ?? ""))
    .toSorted((one, other) => timeOf(one) - timeOf(other))
    .map((event) => ({
      reason: event.reason ?? "",
      message: event.message ?? "",
      type: event.type ?? "",
      count: event.series?.count ?? event.count ?? 1,
    }));
}

/** Returns when the Event last occurred, in ms since 1970. */
const timeOf = ({ lastTimestamp, metadata }: CoreEvent): number => Date.parse(lastTimestamp ?? metadata?.creationTimestamp ?? "");

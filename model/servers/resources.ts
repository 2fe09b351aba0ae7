/** Reads the CPU and the memory of a server from its pod. Pure. */
import { thousandths } from "../settings/quantity.ts";

type Side = "requests" | "limits";
type Resource = "cpu" | "memory";
/** A container or the spec of a pod. Kubernetes may not have validated it, so each field can be anything. */
type WithResources = { resources?: Partial<Record<Side, Partial<Record<Resource, unknown>>>> } | undefined;

/** The container's own amount, or else that of the whole pod, in thousandths. 0: neither has a valid one. */
export function amountOf(container: unknown, podSpec: unknown, side: Side, resource: Resource): number {
  const of = (owner: unknown): unknown => (owner as WithResources)?.resources?.[side]?.[resource];
  return thousandths(of(container) ?? of(podSpec)) || 0;
}

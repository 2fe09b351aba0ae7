/**
 * Sets the type of the master Service, so that clients outside the cluster can connect (annotation `expose`, docs/design/kubernetes.md).
 * Changes only the type, the externalTrafficPolicy and the annotation `MARK.exposed`. Pure.
 */
import type { ServiceFact } from "../../../model/facts.ts";
import { MARK } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import type { GroupSettings } from "../../../model/settings/settings.ts";
import type { OwnedChange, Pace } from "./change.ts";

const PACE: Pace = { done: 2000, conflict: 2000, failed: 60_000 };

/**
 * The Service's externalTrafficPolicy. With the value "Cluster", every node accepts connections. With "Local", clients
 * would have to wait for the load balancer's health checks after each change of master.
 */
const TRAFFIC_POLICY = "Cluster";

export type ExposePlan =
  | { readonly act: "nothing" }
  | { readonly act: "expose"; readonly type: NonNullable<GroupSettings["expose"]> }
  /** go back to ClusterIP: redis-ha exposed the Service earlier, but the annotation `expose` is gone */
  | { readonly act: "withdraw" };

export function planExpose({ type, managedType, originalSelector }: ServiceFact, { expose }: GroupSettings): ExposePlan {
  // Never change the type of a Service that redis-ha took over from a user.
  if (originalSelector !== undefined) return { act: "nothing" };
  // Without the annotation `expose`, revert the type only if redis-ha set it.
  if (expose === undefined) return managedType === undefined ? { act: "nothing" } : { act: "withdraw" };
  return type === expose ? { act: "nothing" } : { act: "expose", type: expose };
}

/**
 * The change that the master Service needs; undefined without a master Service. The patch omits the resourceVersion to
 * avoid a conflict with a concurrent failover. This is safe, because a failover patches other fields.
 */
export function exposureChanges(service: ServiceFact | undefined, settings: GroupSettings): OwnedChange[] | undefined {
  if (service === undefined) return undefined;
  const plan = planExpose(service, settings);
  if (plan.act === "nothing") return [];
  const { name } = service;
  const exposed = plan.act === "expose" ? plan.type : null;
  // To go back to ClusterIP, set only the type. The API server removes the node ports and the traffic policy itself.
  const spec = exposed === null ? { type: "ClusterIP" } : { type: exposed, externalTrafficPolicy: TRAFFIC_POLICY };
  const message =
    exposed === null
      ? `Service ${name} is ClusterIP again: it cannot be reached from outside of the cluster any more`
      : `Service ${name} is of type ${exposed} now: clients outside of the cluster can connect to the master`;
  return [
    {
      kind: "Service",
      name,
      write: { patch: { metadata: { annotations: { [MARK.exposed]: exposed } }, spec } },
      pace: PACE,
      done: { reason: REASON.ServiceTypeChanged, message },
    },
  ];
}

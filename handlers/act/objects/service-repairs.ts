/**
 * Computes the patches that undo another program's changes to the group's Services. Harmless changes stay (docs/design/kubernetes.md):
 * extra ports, labels, annotations, and any type except ExternalName. The policy `route` repairs the selector of the
 * master Service. The code is pure.
 */
import type { Service } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { LABEL, MARK, otherServiceNames, sentinelServiceName } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import type { GroupSettings } from "../../../model/settings/settings.ts";
import type { OwnedChange, Pace } from "../../decide/objects/change.ts";
import { type Port, type ServiceSpec, serviceSpecs } from "../../decide/objects/service-specs.ts";
import { selectorManager } from "../../observe/services/selector-manager.ts";
import { disownSpec } from "../../observe/services/spec-ownership.ts";
import type { GroupSource } from "../../observe/source.ts";
import { MAX_IN_SERVICE } from "../../observe/watch/used-fields.ts";
import { followerPatch } from "./followers.ts";

const PACE: Pace = { done: 1000, conflict: 0, failed: 10_000 };

/** The maximum number of former master Services to change in one round. A tenant can create thousands of them. */
export const MAX_FORMER = 8;

/** Whether the selector is so large that the watch cache may have truncated it. Such a selector is not repaired. */
const hasHugeSelector = ({ spec }: Service): boolean => Object.keys(spec?.selector ?? {}).length > MAX_IN_SERVICE;

/** The changes that the Services of a group need. */
export function serviceRepairs(
  source: Pick<GroupSource, "service" | "masterServiceName" | "formerMasterServices">,
  pods: readonly PodFact[],
  settings: GroupSettings,
): OwnedChange[] {
  const master = source.service(source.masterServiceName());
  const serving = pods.find(({ instance }) => instance === master?.spec?.selector?.[LABEL.instance]);
  // Kubernetes can neither add nor remove a cluster IP, so the Service keeps its form.
  const isHeadless = source.service(sentinelServiceName(settings.cluster))?.spec?.clusterIP === "None";
  // During a roll-out that changes the Redis port, use the port of the current master.
  const specs = serviceSpecs(settings.cluster, serving?.port ?? settings.port, isHeadless);
  const takenOver = master?.metadata?.annotations?.[MARK.originalSelector] !== undefined;
  return [
    ...[specs.replicas, specs.sentinel, specs.discover, specs.peers].map(
      (wanted) => wanted && repair(source.service(wanted.name), wanted, true),
    ),
    takenOver ? undefined : repair(master, specs.master, false),
    ...follow(master, settings.cluster, source.formerMasterServices(), pods),
  ].filter((change) => change !== undefined);
}

/** The pace is short, because a server-side apply of the Service fails until the change is written. */
const OWNERSHIP_PACE: Pace = { done: 0, conflict: 0, failed: 2000 };

/** Gives up the ownership of what the routing or a repair wrote into the specs of a user's Services. */
export function ownershipChanges(
  source: Pick<GroupSource, "service" | "masterServiceName" | "formerMasterServices">,
  { cluster }: GroupSettings,
): OwnedChange[] {
  const names = [source.masterServiceName(), ...otherServiceNames(cluster)];
  const isRouted = source.service(source.masterServiceName())?.metadata?.annotations?.[MARK.master] !== undefined;
  // An adoption can add as many followers as one round changes, besides the Service with the default name.
  const former = isRouted ? source.formerMasterServices().slice(0, 2 * MAX_FORMER) : [];
  return [...names.flatMap((name) => source.service(name) ?? []), ...former]
    .map((service) => ({ name: service.metadata?.name ?? "", operations: disownSpec(service) }))
    .filter(({ operations }) => operations.length > 0)
    .map(({ name, operations }) => ({ kind: "Service", name, write: { operations }, pace: OWNERSHIP_PACE }));
}

/**
 * Points the group's former master Services to the current master too. Clients may still use an old Service name after
 * the annotation `master-service` has changed.
 */
function follow(
  master: Service | undefined,
  cluster: string,
  followers: readonly Service[],
  pods: readonly PodFact[],
): OwnedChange[] {
  const changes: OwnedChange[] = [];
  for (const follower of followers) {
    const patch = hasHugeSelector(follower) ? undefined : followerPatch(follower, master, cluster, pods);
    if (patch !== undefined) changes.push({ kind: "Service", name: follower.metadata?.name ?? "", write: { patch }, pace: PACE });
    if (changes.length >= MAX_FORMER) break;
  }
  return changes;
}

/** @param withSelector if false, the selector and publishNotReadyAddresses are left to the policy `route` */
function repair(service: Service | undefined, { spec: wanted }: ServiceSpec, withSelector: boolean): OwnedChange | undefined {
  if (service === undefined) return undefined;
  const { metadata, spec = {} } = service;
  const { name = "", resourceVersion } = metadata ?? {};
  const patch: Record<string, unknown> = {};
  const wrong: string[] = [];
  if (withSelector && !hasHugeSelector(service)) {
    const present = spec.selector ?? {};
    const keys = [...new Set([...Object.keys(present), ...Object.keys(wanted.selector)])];
    if (keys.some((key) => present[key] !== wanted.selector[key])) {
      patch.selector = { ...Object.fromEntries(keys.map((key) => [key, null])), ...wanted.selector };
      wrong.push("its selector");
    }
    const { publishNotReadyAddresses = false } = wanted;
    if ((spec.publishNotReadyAddresses ?? false) !== publishNotReadyAddresses) {
      patch.publishNotReadyAddresses = publishNotReadyAddresses;
      wrong.push("publishNotReadyAddresses");
    }
  }
  if (spec.type === "ExternalName") {
    Object.assign(patch, { type: "ClusterIP", externalName: null, clusterIP: wanted.clusterIP });
    wrong.push("its type ExternalName");
  }
  // With Local, a client on a node without the selected pod gets no connection.
  if (spec.internalTrafficPolicy === "Local") {
    patch.internalTrafficPolicy = "Cluster";
    wrong.push("internalTrafficPolicy Local");
  }
  const ports = spec.ports ?? [];
  const [port] = wanted.ports;
  if (ports.length < MAX_IN_SERVICE && !ports.some((one) => isPort(one, port))) {
    const present = ports.find((one) => one.port === port.port);
    // Keep the other ports, because clients may use them. Rename them if needed: port names must be unique.
    const others = ports.filter((one) => one !== present);
    patch.ports = [{ ...present, ...port }, ...others.map((one) => ({ ...one, name: freeName(one, port) }))];
    wrong.push("its ports");
  }
  if (wrong.length === 0) return undefined;
  const program = patch.selector === undefined ? undefined : selectorManager(service);
  const message = `${program ?? "another program"} changed Service ${name} (${wrong.join(", ")}), so clients may have failed to connect. redis-ha corrected the Service`;
  return {
    kind: "Service",
    name,
    write: { patch: { metadata: { resourceVersion }, spec: patch } },
    pace: PACE,
    done: { reason: REASON.ServiceRepaired, message },
  };
}

type ServicePort = NonNullable<NonNullable<Service["spec"]>["ports"]>[number];

const freeName = ({ name, port }: ServicePort, { name: taken }: Port): string =>
  name === undefined || name === taken ? `port-${port}` : name;

const isPort = ({ port, targetPort = port, protocol = "TCP" }: ServicePort, wanted: Port): boolean =>
  port === wanted.port && targetPort === wanted.targetPort && protocol === wanted.protocol;

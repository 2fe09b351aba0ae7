/**
 * Finds a group's pods and its master Service. The archive's commands read Kubernetes and not the handlers, so rights in
 * the group's namespace are enough, and a backup works while redis-ha is down.
 */

import { isReady } from "../../kube/objects.ts";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { Container, ContainerStatus, Pod, Service } from "../../kube/types.ts";
import { parseRestoration, type Restoration } from "../../model/archive/restore.ts";
import { ANNOTATION, ENV, INJECTED, LABEL, MARK } from "../../model/names.ts";
import { ARCHIVER, type ArchiveSettings, settingsOfEnv } from "../../model/settings/archive-settings.ts";
import { EXIT, Problem } from "../exit.ts";
import { resolveGroup } from "../group-argument.ts";
import { masterServiceOf } from "../status/from-kubernetes.ts";
import type { GroupName, Target } from "../target.ts";
import { progress } from "../terminal.ts";

export interface Group extends GroupName {
  /** NAMESPACE/GROUP */
  readonly name: string;
  readonly service: Service | undefined;
  /** the pods whose Redis container runs. Ready replicas are first, and the master is last */
  readonly members: readonly Member[];
}

export interface Member {
  readonly name: string;
  readonly pod: Pod;
  readonly redis: Container;
  /** the sidecar, if it runs */
  readonly archiver: Container | undefined;
  readonly settings: ArchiveSettings;
  readonly isMaster: boolean;
  readonly isReady: boolean;
}

const WITHOUT_GROUP = "An archive can be read without its group: redis-ha archive s3://BUCKET/PATH";

export async function findGroup(target: Target, text: string): Promise<Group> {
  const name = await resolveGroup(text, target);
  const query = withLabels({ [LABEL.cluster]: name.cluster });
  const lists = Promise.all([
    target.kube.list<Pod>(PATH.pods(name.namespace), { query }),
    target.kube.list<Service>(PATH.services(name.namespace), { query }),
  ]);
  const [pods, services] = await progress(`reading ${text}`, lists);
  return groupOf(name, pods.items, services.items);
}

export function groupOf({ namespace, cluster }: GroupName, pods: readonly Pod[], services: readonly Service[]): Group {
  if (pods.length + services.length === 0)
    throw new Problem(
      `there is no group ${cluster} in namespace ${namespace}; redis-ha status -A shows all groups\n${WITHOUT_GROUP}`,
    );
  const service = masterServiceOf({ pods, services }, { namespace, cluster });
  const rank = ({ isMaster, isReady }: Member): number => (isMaster ? 2 : isReady ? 0 : 1);
  const members = pods.flatMap((pod) => memberOf(pod, service) ?? []).sort((a, b) => rank(a) - rank(b));
  return { namespace, cluster, name: `${namespace}/${cluster}`, service, members };
}

function memberOf(pod: Pod, service: Service | undefined): Member | undefined {
  const { name = "", labels = {}, deletionTimestamp } = pod.metadata ?? {};
  const containers = pod.spec?.containers ?? [];
  const runs = (container: Container | undefined): container is Container =>
    container !== undefined && statusOf(pod, container.name)?.state?.running !== undefined;
  const redis = containers.find((one) => one.name !== INJECTED.sentinelContainer && ENV.masterName in variablesOf(one));
  if (labels[LABEL.redis] !== "true" || deletionTimestamp !== undefined || !runs(redis)) return undefined;
  const archiver = containers.find((one) => one.name === ARCHIVER.container);
  return {
    name,
    pod,
    redis,
    archiver: runs(archiver) ? archiver : undefined,
    settings: settingsOfEnv(variablesOf(archiver)),
    isMaster: labels[LABEL.instance] === service?.spec?.selector?.[LABEL.instance],
    isReady: isReady(pod),
  };
}

/** The fields that name the group in JSON. */
export const idOf = ({ namespace, cluster }: Group): GroupName => ({ namespace, cluster });

export const variablesOf = (container: Container | undefined): Record<string, string | undefined> =>
  Object.fromEntries((container?.env ?? []).map(({ name, value }) => [name, value]));

export const statusOf = ({ status }: Pod, container: string): ContainerStatus | undefined =>
  [...(status?.containerStatuses ?? []), ...(status?.ephemeralContainerStatuses ?? [])].find(({ name }) => name === container);

export const restorationOf = (service: Service | undefined): Restoration | undefined =>
  parseRestoration(service?.metadata?.annotations?.[MARK.restoration]);

/** Why a failed restore cannot bring the former data back. The handlers then wait for another request. */
export const failedUndo = (service: Service | undefined): string | undefined =>
  restorationOf(service)?.step === "undoing" ? service?.metadata?.annotations?.[MARK.halted] : undefined;

/** @throws Problem if no Redis of the group runs */
export function firstMember({ name, members: [first] }: Group): Member {
  if (first === undefined)
    throw new Problem(`no Redis pod of ${name} runs; see redis-ha status ${name}\n${WITHOUT_GROUP}`, EXIT.refused);
  return first;
}

/** Returns a member whose archiver can read the store of this annotation. */
export function readerOf(group: Group, source: "archive" | "from" = "archive"): Member & { readonly archiver: Container } {
  firstMember(group);
  const configured = group.members.filter(({ settings }) => settings[source]?.kind === "s3");
  for (const { archiver, ...member } of configured) if (archiver !== undefined) return { ...member, archiver };
  throw new Problem(
    configured.length > 0
      ? `the container ${ARCHIVER.container} runs in no pod of ${group.name}; see redis-ha status ${group.name}`
      : `${group.name} has no archive: its pods lack the annotation ${ANNOTATION[source]}: s3://BUCKET/PATH (docs/archive.md)`,
    EXIT.refused,
  );
}

/** Converts a pod of the API server into a fact. Pure. */

import { isReady } from "../../../kube/objects.ts";
import type { Container, ContainerStatus, Pod } from "../../../kube/types.ts";
import { word } from "../../../model/archive/archiver.ts";
import type { PodFact } from "../../../model/facts.ts";
import {
  ANNOTATION,
  GIVEN_UP,
  IN_SYNC_GATE,
  INJECTED,
  LABEL,
  LOST_SLOT,
  MARK,
  MAX_NAME_LENGTH,
  MAY_END,
  POOL,
} from "../../../model/names.ts";
import { type GroupSettings, parseSettings } from "../../../model/settings/settings.ts";
import { claimsOf, inlineOriginal } from "../../../model/volumes/pool.ts";
import { injectedVersionOf } from "../../../model/workloads/injected-version.ts";
import { hasEnded } from "../../../model/workloads/job-pods.ts";
import { POD_NAME_LABEL } from "../../../model/workloads/stateful-set.ts";
import { workloadOfPod } from "../../../model/workloads/workload-of.ts";
import { kubeletWords } from "./kubelet-words.ts";
import { lastError } from "./last-error.ts";
import { admittedSettings, groupOf, needsHeadlessSentinels, withFixedSettings } from "./pod-spec.ts";
import { reachOf } from "./reach.ts";

/**
 * Returns the fact about a member. Returns undefined if the pod is not injected, or its labels now name another group.
 * `nodeGoing` is always false here. nodes.ts sets it from the Node objects.
 * @param forbidden annotations that this installation does not allow
 */
export function podFact(pod: Pod, forbidden?: ReadonlySet<string>): PodFact | undefined {
  const { name, uid, labels = {}, annotations = {} } = pod.metadata ?? {};
  const instance = labels[LABEL.instance];
  if (name === undefined || uid === undefined || instance === undefined || groupOf(pod) === undefined) return undefined;
  const { settings: annotated, errors } = parseSettings(annotations, labels, forbidden);
  // Each forbidden annotation adds one error to `errors`. The settings are invalid only if there are other errors too.
  const isInvalid = errors.length > Object.keys(annotations).filter((key) => forbidden?.has(key)).length;
  const settings = isInvalid ? admittedSettings(pod) : annotated;
  const containers = [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])];
  // Prefer the container name that the webhook recorded. Another injector may have changed the container's command.
  const redis =
    containers.find((container) => container.name === settings.container) ??
    containers.find((container) => container.command?.[0] === INJECTED.redisCommand);
  const status = pod.status?.containerStatuses?.find((one) => one.name === redis?.name);
  const gate = pod.status?.conditions?.find((condition) => condition.type === IN_SYNC_GATE);
  const node = pod.spec?.nodeName;
  return {
    name,
    uid,
    labels,
    ...(pod.spec?.hostname !== undefined && { hostname: pod.spec.hostname, subdomain: pod.spec.subdomain }),
    ip: pod.status?.podIP,
    port: settings.port,
    portNames: containers
      .flatMap(({ ports = [] }) => ports)
      .flatMap(({ containerPort, name }) => (containerPort === settings.port && name !== undefined ? [name] : [])),
    ...otherPortsOf(redis, settings.port),
    ...hostPortOf(redis, settings.port),
    node,
    instance,
    role: settings.role,
    hasRedis: labels[LABEL.redis] === "true",
    hasSentinel: labels[LABEL.sentinel] === "true",
    needsHeadlessSentinels: needsHeadlessSentinels(pod),
    lacksSentinelLabel: labels[LABEL.sentinelReady] !== "true",
    createdAt: pod.metadata?.creationTimestamp === undefined ? 0 : new Date(pod.metadata.creationTimestamp).getTime(),
    owner: word(pod.metadata?.ownerReferences?.find(({ controller }) => controller === true)?.uid) || undefined,
    ...namesForAdvice(pod, redis),
    revision: labels["pod-template-hash"] ?? labels["controller-revision-hash"] ?? "",
    terminating: pod.metadata?.deletionTimestamp !== undefined,
    graceMs: (pod.metadata?.deletionGracePeriodSeconds ?? pod.spec?.terminationGracePeriodSeconds ?? 30) * 1000,
    ended: hasEnded(pod),
    orphan: false,
    ...sandboxOf(pod),
    started: [...(pod.status?.containerStatuses ?? []), ...(pod.status?.initContainerStatuses ?? [])].some(
      (one) =>
        (one === status || one.name === INJECTED.sentinelContainer) &&
        (one.state?.running ?? one.state?.terminated ?? one.lastState?.terminated) !== undefined,
    ),
    containerEnded:
      status !== undefined &&
      status.state?.running === undefined &&
      (status.state?.terminated ?? status.lastState?.terminated) !== undefined,
    restarts: status?.restartCount ?? 0,
    lastError: lastErrorOf(status) || errorBeforeServer(pod, status),
    ...takenForNew(pod, status),
    ...kubeletWords(pod, redis?.name),
    ...reachOf(pod),
    nodeGoing: false,
    ...slotFacts(pod),
    roleLabel: labels[LABEL.role],
    hasReadinessGate: pod.spec?.readinessGates?.some((one) => one.conditionType === IN_SYNC_GATE) ?? false,
    inSync: gate === undefined ? undefined : gate.status === "True",
    ...(isReady(pod) && { isReady: true }),
    ...(isGivenUp(pod) && { givenUp: true }),
    ...mayEndOf(pod),
    ...ownProbeOf(pod),
    volume: pooledClaimOf(pod) ?? pvcNameOf(pod, redis?.name) ?? inlineVolumeOf(pod, settings),
    hasNoVolumes: !mountsWritableVolume(pod, redis?.name),
    settings: withFixedSettings(pod, settings),
    settingErrors: errors,
    ...(isInvalid ? { settingsInvalid: true } : {}),
    ...(forbidden?.has(ANNOTATION.tls) ? { tlsForbidden: true } : {}),
  };
}

/** The longest name of an image, with a tag and a digest. */
const MAX_IMAGE_LENGTH = 512;

/** The API server limits none of these names. */
function namesForAdvice(pod: Pod, redis: Container | undefined): Pick<PodFact, "workload" | "image" | "injectedVersion"> {
  const workload = workloadOfPod(pod);
  const injectedVersion = injectedVersionOf(pod);
  return {
    ...(injectedVersion !== undefined && { injectedVersion }),
    ...(workload !== undefined && workload.name.length <= MAX_NAME_LENGTH && { workload }),
    ...(redis?.image !== undefined && redis.image.length <= MAX_IMAGE_LENGTH && { image: redis.image }),
  };
}

function otherPortsOf(redis: Container | undefined, main: number): Pick<PodFact, "otherPorts"> {
  const otherPorts = (redis?.ports ?? []).flatMap(({ name, containerPort: port }) =>
    name && port !== main ? [{ name, port }] : [],
  );
  return otherPorts.length === 0 ? {} : { otherPorts };
}

function hostPortOf(redis: Container | undefined, main: number): Pick<PodFact, "hostPort"> {
  const hostPort = redis?.ports?.find((one) => one.containerPort === main && one.hostPort)?.hostPort;
  return hostPort === undefined ? {} : { hostPort };
}

/** HA_ONLY_IF_RUNNING in docker/boot/access.sh */
const ONLY_IF_RUNNING = 78;

function takenForNew({ metadata }: Pod, status: ContainerStatus | undefined): Pick<PodFact, "wasTakenForNew"> {
  const end = status?.state?.terminated ?? status?.lastState?.terminated;
  return end?.exitCode === ONLY_IF_RUNNING && metadata?.annotations?.[MARK.groupRuns] === undefined
    ? { wasTakenForNew: true }
    : {};
}

function slotFacts({ metadata }: Pod): Pick<PodFact, "slot" | "writtenOff" | "ofStatefulSet"> {
  const text = metadata?.annotations?.[MARK.sentinelSlot] ?? "";
  const slot = Number.parseInt(text, 10);
  return {
    slot: Number.isInteger(slot) ? slot : undefined,
    ...(text === LOST_SLOT && metadata?.deletionTimestamp !== undefined && { writtenOff: true }),
    ...(metadata?.labels?.[POD_NAME_LABEL] !== undefined && { ofStatefulSet: true }),
  };
}

function ownProbeOf({ spec }: Pod): Pick<PodFact, "hasOwnProbe"> {
  const commands = (spec?.containers ?? []).map(({ readinessProbe }) => readinessProbe?.exec?.command ?? []);
  return commands.some((words) => words.length > 0 && !words.includes(INJECTED.aliveCommand)) ? { hasOwnProbe: true } : {};
}

function mayEndOf({ status }: Pod): Pick<PodFact, "mayEnd"> {
  const condition = status?.conditions?.find(({ type }) => type === MAY_END);
  return condition === undefined ? {} : { mayEnd: condition.status === "True" };
}

/** Whether the handlers have given the pod up as lost (decide/routing/give-up.ts). */
export const isGivenUp = ({ status }: Pod): boolean =>
  status?.conditions?.some((one) => one.type === GIVEN_UP && one.status === "True") === true;

/**
 * Returns the container's last message if it exited with an error, otherwise "". Also returns "" after a kill by a
 * signal (exit code 128 or higher), because the log does not explain that exit.
 */
function lastErrorOf(status: ContainerStatus | undefined): string {
  const end = status?.state?.terminated ?? status?.lastState?.terminated;
  return end === undefined || end.exitCode === 0 || end.exitCode >= 128 ? "" : lastError(end.message ?? "");
}

/** The sentinel starts first, so its error can be the reason why the server's container has never run. */
function errorBeforeServer(pod: Pod, server: ContainerStatus | undefined): string {
  const hasRun = (server?.state?.running ?? server?.state?.terminated ?? server?.lastState?.terminated) !== undefined;
  const sentinel = pod.status?.initContainerStatuses?.find(({ name }) => name === INJECTED.sentinelContainer);
  return hasRun || sentinel?.state?.running !== undefined ? "" : lastErrorOf(sentinel);
}

/** The claim that the pod has got from a pool. */
export function pooledClaimOf(pod: Pod): string | undefined {
  const claim = pod.metadata?.annotations?.[POOL.claim];
  return claim !== undefined && claimsOf(pod).includes(claim) ? claim : undefined;
}

/**
 * The name that stands for the `hostPath` or `nfs` volume which the first pod of a StatefulSet keeps. That volume outlasts
 * the pod as a claim does, so a recovery must treat it alike.
 */
function inlineVolumeOf(pod: Pod, { cluster, claimPerPod }: GroupSettings): string | undefined {
  const volume = pod.spec?.volumes?.find(({ name }) => name === claimPerPod);
  return volume?.hostPath === undefined && volume?.nfs === undefined ? undefined : inlineOriginal(cluster, volume.name);
}

type Volume = NonNullable<NonNullable<Pod["spec"]>["volumes"]>[number];

function mountedVolumes({ spec }: Pod, container: string | undefined): Volume[] {
  const mounts = new Set(spec?.containers.find(({ name }) => name === container)?.volumeMounts?.map(({ name }) => name));
  return spec?.volumes?.filter(({ name }) => mounts.has(name)) ?? [];
}

/** The PersistentVolumeClaim that the Redis container mounts; the first one if there are several. */
const pvcNameOf = (pod: Pod, container: string | undefined): string | undefined =>
  mountedVolumes(pod, container).find((volume) => volume.persistentVolumeClaim !== undefined)?.persistentVolumeClaim?.claimName;

const WRITABLE_SOURCES = ["persistentVolumeClaim", "emptyDir", "ephemeral", "hostPath", "nfs"] as const;

const mountsWritableVolume = (pod: Pod, container: string | undefined): boolean =>
  mountedVolumes(pod, container).some(
    (volume) => volume.name !== INJECTED.volume && WRITABLE_SOURCES.some((source) => volume[source] !== undefined),
  );

/**
 * Whether the pod has lost its network sandbox, so that another pod can get its IP address. The pod's status may still
 * show the old address and the phase Running indefinitely (getPodIPs in the kubelet).
 */
export const hasNoSandbox = ({ status }: Pod): boolean =>
  status?.conditions?.some((one) => one.type === "PodReadyToStartContainers" && one.status === "False") === true;

const sandboxOf = (pod: Pod): Pick<PodFact, "hasNoSandbox"> => (hasNoSandbox(pod) ? { hasNoSandbox: true } : {});

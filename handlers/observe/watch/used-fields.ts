/**
 * The fields of watched objects that the handlers read. Add a field here before you read it. The fields of an
 * EndpointSlice are in observe/services/endpoints-view.ts. Pure.
 */

import { type Fields, METADATA, pick } from "../../../kube/pick.ts";
import type { NetworkPolicy, Pod, PodDisruptionBudget, Service } from "../../../kube/types.ts";
import { ENV, INJECTED, LABEL, MANAGED_BY } from "../../../model/names.ts";
import { ALSO_IN_ENV } from "../../../model/settings/annotation-table.ts";
import { ARCHIVER_ENV } from "../../../model/settings/archive-settings.ts";

const RESOURCES = { limits: { memory: true, cpu: true } } as const;
const CONTAINER = {
  name: true,
  command: true,
  env: true,
  resources: { ...RESOURCES, requests: { memory: true } },
  resizePolicy: { resourceName: true, restartPolicy: true },
  ports: { name: true, containerPort: true, hostPort: true },
  volumeMounts: { name: true },
} as const;
const STATE = {
  running: {},
  waiting: { reason: true, message: true },
  terminated: { exitCode: true, reason: true, message: true, finishedAt: true },
} as const;
const STATUS = { name: true, ready: true, restartCount: true, state: STATE, lastState: STATE } as const;
const PROBE_TIMES = { initialDelaySeconds: true, periodSeconds: true } as const;
const PROBE = { ...PROBE_TIMES, exec: { command: true }, timeoutSeconds: true, failureThreshold: true } as const;
const POD: Fields<Pod> = {
  metadata: {
    ...METADATA,
    annotations: true,
    ownerReferences: true,
    creationTimestamp: true,
    deletionTimestamp: true,
    deletionGracePeriodSeconds: true,
  },
  spec: {
    nodeName: true,
    hostname: true,
    subdomain: true,
    restartPolicy: true,
    resources: RESOURCES,
    terminationGracePeriodSeconds: true,
    readinessGates: true,
    containers: { ...CONTAINER, image: true, readinessProbe: PROBE, startupProbe: PROBE_TIMES },
    initContainers: CONTAINER,
    volumes: {
      name: true,
      secret: { secretName: true },
      persistentVolumeClaim: true,
      emptyDir: {},
      ephemeral: {},
      hostPath: {},
      nfs: {},
    },
  },
  status: {
    phase: true,
    reason: true,
    message: true,
    podIP: true,
    conditions: { type: true, status: true, reason: true, message: true, lastTransitionTime: true },
    containerStatuses: { ...STATUS, resources: RESOURCES },
    initContainerStatuses: STATUS,
  },
};
const VARIABLES: ReadonlySet<string> = new Set([
  ...ALSO_IN_ENV.map((key) => ENV[key]),
  ENV.chosenMasterName,
  ENV.password,
  ENV.passwordOptional,
  ENV.sentinelHost,
  ENV.systemPassword,
  ARCHIVER_ENV.archive,
  ARCHIVER_ENV.retentionMs,
  ARCHIVER_ENV.from,
  ARCHIVER_ENV.fromTime,
  ARCHIVER_ENV.fromFollow,
]);

/**
 * Shrinks a pod to the fields in POD. Keeps only the environment variables that pod-spec.ts reads, so that the values
 * of the user's variables do not stay in memory.
 */
export function usedOfPod(whole: Pod): Pod {
  const pod = pick(whole, POD);
  for (const container of [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])])
    if (container.env) container.env = container.env.filter(({ name }) => VARIABLES.has(name));
  // The arguments of a probe can have a password. Only the programs of redis-ha stay.
  for (const { readinessProbe } of pod.spec?.containers ?? [])
    if (readinessProbe?.exec?.command)
      readinessProbe.exec.command = readinessProbe.exec.command.filter(
        (word, index, { length }) => index === 0 || (index === length - 2 && word === INJECTED.aliveCommand),
      );
  return pod;
}

/**
 * The maximum number of ports that the handlers support in a Service. The same limit applies to its selector keys.
 * The limit keeps facts and patches small.
 */
export const MAX_IN_SERVICE = 100;
const OF_MANAGER = { manager: true, time: true, fieldsV1: { "f:spec": { "f:selector": {} } } as object } as const;

/**
 * Shrinks a Service. Of `managedFields`, keeps only the parts that show who wrote the selector. Truncates the ports and
 * the selector to MAX_IN_SERVICE + 1 entries. The extra entry lets callers detect an oversized Service.
 */
export function usedOfService(service: Service): Service {
  const [metadata, spec] = [{ ...service.metadata }, { ...service.spec }];
  if (metadata.managedFields) metadata.managedFields = pick(metadata.managedFields, OF_MANAGER);
  if (spec.ports) spec.ports = spec.ports.slice(0, MAX_IN_SERVICE + 1);
  if (spec.selector) spec.selector = Object.fromEntries(Object.entries(spec.selector).slice(0, MAX_IN_SERVICE + 1));
  return { ...service, metadata, spec };
}

/** Keeps the spec, and how many pods Kubernetes expects. */
export const usedOfBudget = (budget: PodDisruptionBudget): PodDisruptionBudget =>
  pick(budget, {
    metadata: { ...METADATA, generation: true },
    spec: true,
    status: { observedGeneration: true, expectedPods: true },
  });

/** Keeps the whole spec of a policy that redis-ha made. Of other specs, keeps only podSelector and policyTypes. */
export const usedOfPolicy = (policy: NetworkPolicy): NetworkPolicy =>
  pick(policy, {
    metadata: METADATA,
    spec: policy.metadata?.labels?.[LABEL.managedBy] === MANAGED_BY ? true : { podSelector: true, policyTypes: true },
  });

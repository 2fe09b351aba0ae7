/** The archiver in the Redis pods of a group with the annotation `archive` or `from` (docs/archive.md). */
import { ARCHIVER_PORT } from "../../model/archive/archiver.ts";
import { ANNOTATION, ENV, INJECTED } from "../../model/names.ts";
import { ARCHIVER, ARCHIVER_ENV, envOfSettings } from "../../model/settings/archive-settings.ts";
import { thousandths } from "../../model/settings/quantity.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { asString, at, field, type JsonObject, named, objects } from "../json.ts";
import { needsArchiver, secretsOf } from "./archiver-secrets.ts";
import { fromPod, groupEnv, text } from "./env.ts";
import { END_OF_LOG } from "./redis-container.ts";
import { containersOf, injectedResources } from "./resources.ts";
import { bootSecurity } from "./security.ts";
import { commandWords, type PodView } from "./view.ts";
import { tlsMounts } from "./volumes.ts";

/** The arguments of the program. */
const RUN = ["archiver", "run"] as const;
/** The archiver keeps up with about 50,000 writes a second under this CPU limit, in millicores. */
const MIN_CPU_LIMIT = 250;
/** A busy archiver needs this much memory. */
const MIN_MEMORY = "256Mi";
/** The part of a limit of ephemeral storage that writes may take while they wait for the store. */
const SPOOL_SHARE = 1 / 4;

/** The variables of the Redis container that the archiver has too. */
const SHARED_ENV: readonly unknown[] = [
  ENV.cluster,
  ENV.port,
  ENV.podName,
  ENV.podUid,
  ENV.password,
  ENV.passwordSource,
  ENV.systemPassword,
  ENV.tlsFolder,
];
/** The variables that say how to reach a store. */
const STORE_ENV = /^(AWS_.*|(HTTPS?|NO)_PROXY|(https?|no)_proxy)$/;
const SHARED_VOLUMES: readonly unknown[] = [INJECTED.volume, INJECTED.tlsVolume];

/** Whether redis-ha has added this container. */
export const isArchiver = (container: JsonObject): boolean =>
  field(container, "name") === ARCHIVER.container && commandWords(container).includes(RUN[0]);

export function archiverWarnings(container: JsonObject): string[] {
  const isTooSmall = thousandths(at(container, "resources", "limits", "memory")) < thousandths(MIN_MEMORY);
  return isTooSmall
    ? [`container "${ARCHIVER.container}": with a memory limit below ${MIN_MEMORY} it can be killed under load`]
    : [];
}

/** The kubelet evicts a pod whose emptyDirs and logs exceed its limits of ephemeral storage. So the spool gets only a share. */
function spoolEnv(pod: JsonObject, resources: JsonObject): Record<string, string> {
  const limits = [...containersOf(pod), { resources }]
    .map((container) => thousandths(at(container, "resources", "limits", "ephemeral-storage")) / 1000)
    .filter((bytes) => bytes > 0);
  return limits.length === 0 ? {} : { [ARCHIVER_ENV.spoolBytes]: String(Math.ceil(Math.max(...limits) * SPOOL_SHARE)) };
}

/** After SIGTERM the archiver works until its Redis has ended. */
export function archiverSidecar(view: PodView): JsonObject {
  const { pod, settings, context, target } = view;
  const { config } = context;
  const identity = workloadIdentity(target.object);
  const resources = injectedResources(pod, config.archiverResources, settings.injectedResources, MIN_CPU_LIMIT);
  const env = { [ARCHIVER_ENV.namespace]: context.namespace, ...envOfSettings(settings), ...spoolEnv(pod, resources) };
  return {
    name: ARCHIVER.container,
    image: config.archiverImage ?? "",
    imagePullPolicy: config.bootImagePullPolicy,
    args: [...RUN],
    ports: [{ name: "redis-archiver", containerPort: ARCHIVER_PORT, protocol: "TCP" }],
    env: [
      ...groupEnv(view).filter(({ name }) => SHARED_ENV.includes(name)),
      ...Object.entries(env).map(([name, value]) => text(name, value)),
      ...identity.env,
    ],
    resources,
    securityContext: bootSecurity(pod, config),
    volumeMounts: [
      { name: INJECTED.volume, mountPath: INJECTED.mountPath },
      ...tlsMounts(view),
      ...secretsOf(settings).map(({ volume, path }) => readOnly(volume, path)),
      ...identity.mounts,
    ],
    terminationMessagePolicy: END_OF_LOG,
  };
}

/**
 * The archiver as an ephemeral container, which plays one file in a running pod without an archiver.
 * @param redis the pod's injected Redis container
 * @param name unique in the pod, because an ephemeral container stays in the spec after its end
 */
export function ephemeralArchiver(pod: JsonObject, redis: JsonObject, name: string, image: string): JsonObject {
  const listed = (key: string): JsonObject[] => objects(field(redis, key)).map(({ object }) => object);
  const pullPolicy = field(named(at(pod, "spec", "initContainers"), INJECTED.bootContainer)?.object, "imagePullPolicy");
  return {
    name,
    image,
    imagePullPolicy: pullPolicy ?? "IfNotPresent",
    args: [...RUN, "--once"],
    env: [
      ...listed("env").filter(({ name }) => SHARED_ENV.includes(name)),
      fromPod(ARCHIVER_ENV.namespace, "metadata.namespace"),
    ],
    securityContext: bootSecurity(pod),
    volumeMounts: listed("volumeMounts").filter(({ name, subPath }) => SHARED_VOLUMES.includes(name) && subPath === undefined),
    terminationMessagePolicy: END_OF_LOG,
  };
}

/**
 * The STORE_ENV variables of the Redis container, and the mounts of the files that they name. The webhook that gives a pod
 * its workload identity may run before redis-ha, and then it never sees the archiver.
 */
function workloadIdentity(redis: JsonObject): { readonly env: JsonObject[]; readonly mounts: JsonObject[] } {
  const env = objects(field(redis, "env")).flatMap(({ object }) => (STORE_ENV.test(asString(object.name) ?? "") ? [object] : []));
  const files = env.flatMap(({ value }) => asString(value) ?? []).filter((value) => value.startsWith("/"));
  const mounts = objects(field(redis, "volumeMounts")).flatMap(({ object }) => {
    const folder = `${asString(object.mountPath)?.replace(/\/$/, "")}/`;
    const isNamed = !folder.startsWith(INJECTED.mountPath) && files.some((file) => `${file}/`.startsWith(folder));
    return isNamed ? [{ ...object, readOnly: true }] : [];
  });
  return { env, mounts };
}

const readOnly = (name: string, mountPath: string): JsonObject => ({ name, mountPath, readOnly: true });

/** Finds what keeps the archiver from running in this pod. */
export function checkArchiver(pod: JsonObject, settings: GroupSettings, image: string | undefined): string[] {
  if (!needsArchiver(settings)) return [];
  const key = settings.archive === undefined ? ANNOTATION.from : ANNOTATION.archive;
  const errors = [...objects(at(pod, "spec", "initContainers")), ...objects(at(pod, "spec", "containers"))].flatMap(
    ({ object }) => {
      if (isArchiver(object)) return [];
      const what = `container "${String(object.name)}"`;
      if (object.name === ARCHIVER.container)
        return [`${what}: the name is reserved for the archiver of redis-ha; use another name`];
      const isTaken = objects(field(object, "ports")).some(({ object: port }) => port.containerPort === ARCHIVER_PORT);
      return isTaken ? [`${what}: port ${ARCHIVER_PORT} is needed by the archiver of this pod (${key}); use another port`] : [];
    },
  );
  if (image === undefined)
    errors.push(
      `${key}: this installation does not know the image of redis-ha. An administrator can set REDIS_HA_ARCHIVER_IMAGE in the Deployment redis-ha (docs/install.md)`,
    );
  return errors;
}

/** The temporary pod of `backup --to`. Its server loads the archive, so the group's memory is not touched. */
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Container, Pod } from "../../kube/types.ts";
import { ENV, INJECTED, PREFIX, REDIS_PORT } from "../../model/names.ts";
import { ARCHIVER, ARCHIVER_ENV, type ArchiveSettings, envOfSettings } from "../../model/settings/archive-settings.ts";
import { END_OF_LOG } from "../../webhook/pod/redis-container.ts";
import { bootSecurity } from "../../webhook/pod/security.ts";
import { Problem } from "../exit.ts";
import type { Target } from "../target.ts";
import { type Group, type Member, statusOf } from "./group.ts";
import { lastLines, needs, type Place, placeOf, untilRunning } from "./in-pod.ts";
import { warn } from "./output.ts";

export const SERVER = "server";
/** The user of the official images. The server needs a number, because those images start as root. */
const SERVER_USER = 999;
/** The entrypoint is what loads an image's modules. It knows the server only by its bare name (see docker/boot/image.sh). */
const START_SERVER = [
  "server=redis-server",
  "if command -v valkey-server >/dev/null; then server=valkey-server; fi",
  'exec $(command -v bundle-docker-entrypoint.sh || command -v docker-entrypoint.sh) $server "$@"',
].join("; ");
const KEPT_ENV: readonly string[] = [
  ENV.cluster,
  ENV.podName,
  ENV.podUid,
  ARCHIVER_ENV.namespace,
  ARCHIVER_ENV.archive,
  ARCHIVER_ENV.archiveSecretFolder,
];
const DROPPED_VOLUMES: readonly string[] = [INJECTED.tlsVolume, ARCHIVER.fromSecretVolume];
/** What decides where a pod may run, who it is, and how it finds the store. */
const KEPT_SPEC = [
  "serviceAccountName",
  "automountServiceAccountToken",
  "imagePullSecrets",
  "securityContext",
  "nodeSelector",
  "tolerations",
  "runtimeClassName",
  "dnsConfig",
  "dnsPolicy",
  "hostAliases",
] as const;

/** For a server that loads the archive of a group whose settings are not known. */
export const ANY_SOURCE: readonly string[] = ["--databases", "1024"];

/** The arguments of a server that only loads an archive. */
export const scratchArguments = (port: number, folder: string): string[] => [
  ...["--port", String(port), "--bind", "127.0.0.1"],
  ...["--save", "", "--dir", folder, "--repl-diskless-sync-delay", "0"],
];

/** What the temporary pod is made from. */
export type Template = Pick<Member, "pod" | "redis"> & {
  readonly archiver: Container;
  /** the path of the server in the image; without it, the image's shell searches the server */
  readonly serverPath?: string;
};

/** The template for an archive without its group. Pure. */
export function templateFor(
  settings: ArchiveSettings,
  images: { readonly server: string; readonly archiver: string; readonly pullSecrets?: readonly string[] },
  serviceAccountName = "default",
): Template {
  const { archiveSecret: secretName } = settings;
  const secrets =
    secretName === undefined ? [] : [{ name: ARCHIVER.archiveSecretVolume, secret: { secretName, optional: true } }];
  const volumes = [{ name: INJECTED.volume, emptyDir: {} }, ...secrets];
  // An empty list leaves those of the ServiceAccount in force.
  const imagePullSecrets = (images.pullSecrets ?? []).map((name) => ({ name }));
  return {
    pod: { spec: { containers: [], serviceAccountName, imagePullSecrets, volumes } },
    redis: { name: SERVER, image: images.server },
    archiver: {
      name: ARCHIVER.container,
      image: images.archiver,
      imagePullPolicy: "IfNotPresent",
      args: ["archiver", "run"],
      env: Object.entries(envOfSettings(settings)).map(([name, value]) => ({ name, value })),
      securityContext: bootSecurity({}),
      volumeMounts: [
        { name: INJECTED.volume, mountPath: INJECTED.mountPath },
        ...secrets.map(({ name }) => ({ name, mountPath: ARCHIVER.archiveSecretPath })),
      ],
    },
  };
}

/** It has no label or annotation of the group, so no workload, Service or webhook takes it for a member. Pure. */
export function exportPod(
  { namespace, cluster, service }: Pick<Group, "namespace" | "cluster" | "service">,
  { pod: { spec }, redis, archiver, serverPath }: Template,
  serverArguments: readonly string[],
  deadlineSeconds: number,
): { readonly spec: { readonly containers: readonly { readonly command?: string[] }[] } } {
  const mounts = (archiver.volumeMounts ?? []).filter(({ name }) => !DROPPED_VOLUMES.includes(name));
  const { name, uid } = service?.metadata ?? {};
  const runAsUser = redis.securityContext?.runAsUser || spec?.securityContext?.runAsUser || SERVER_USER;
  const server = serverPath === undefined ? ["sh", "-c", START_SERVER, SERVER] : [serverPath];
  const manifest = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      namespace,
      generateName: `${cluster}-backup-`,
      labels: { [`${PREFIX}backup-of`]: cluster },
      // If the command is killed, the pod ends at its deadline and is removed with the group.
      ownerReferences: uid === undefined ? [] : [{ apiVersion: "v1", kind: "Service", name, uid }],
    },
    spec: {
      ...Object.fromEntries(KEPT_SPEC.map((key) => [key, spec?.[key]])),
      affinity: { nodeAffinity: spec?.affinity?.nodeAffinity },
      restartPolicy: "Never",
      activeDeadlineSeconds: deadlineSeconds,
      terminationGracePeriodSeconds: 0,
      enableServiceLinks: false,
      containers: [
        {
          name: SERVER,
          image: redis.image,
          imagePullPolicy: redis.imagePullPolicy,
          command: [...server, ...scratchArguments(REDIS_PORT, INJECTED.mountPath), ...serverArguments],
          resources: redis.resources,
          securityContext: { ...archiver.securityContext, runAsUser },
          volumeMounts: [{ name: INJECTED.volume, mountPath: INJECTED.mountPath }],
          terminationMessagePolicy: END_OF_LOG,
        },
        {
          ...archiver,
          ports: [],
          env: archiver.env?.filter(({ name }) => KEPT_ENV.includes(name) || !name.startsWith("REDIS_HA_")),
          volumeMounts: mounts,
        },
      ],
      volumes: spec?.volumes?.filter((volume) => mounts.some(({ name }) => name === volume.name)),
    },
  };
  return manifest;
}

/** Creates the pod, runs `work` on its archiver or else its server, and always removes the pod. */
export async function withExportPod<T>(
  target: Target,
  namespace: string,
  manifest: object,
  signal: AbortSignal,
  work: (archiver: Place) => Promise<T>,
): Promise<T> {
  const { kube } = target;
  const pod = await kube.create<Pod>(PATH.pods(namespace), manifest).catch(needs("create and delete pods", namespace));
  const containers = (pod.spec?.containers ?? []).map(({ name }) => name);
  const place = placeOf(pod, containers.includes(ARCHIVER.container) ? ARCHIVER.container : SERVER);
  const path = PATH.pods(namespace, place.pod);
  try {
    for (const container of new Set([SERVER, place.container])) await untilRunning(target, { ...place, container }, signal);
    return await work(place).catch(async (error: Error) => {
      const now = await kube.get<Pod>(path).catch(() => pod);
      const { reason = now.status?.reason, message = "" } = statusOf(now, SERVER)?.state?.terminated ?? {};
      const ended = `The temporary server has ended: ${now.status?.reason ?? reason}. ${lastLines(message)}`.trim();
      throw reason === undefined ? error : new Problem(`${error.message}\n${ended}`);
    });
  } finally {
    await kube.remove(path).catch((error: Error) => {
      if (!isNotFound(error)) warn(`${error.message}. Remove the pod with: kubectl -n ${namespace} delete pod ${place.pod}`);
    });
  }
}

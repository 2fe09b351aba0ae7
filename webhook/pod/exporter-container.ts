/** The redis_exporter of a Redis pod with the annotation `exporter` (docs/monitoring.md). */
import { ANNOTATION, ENV, INJECTED, TLS_FILES } from "../../model/names.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { asString, type JsonObject, named, objects } from "../json.ts";
import { groupEnv, text } from "./env.ts";
import { END_OF_LOG } from "./redis-container.ts";
import { containersOf, injectedResources } from "./resources.ts";
import { bootSecurity } from "./security.ts";
import type { PodView } from "./view.ts";
import { tlsMounts } from "./volumes.ts";

/** The first version 1.x of redis_exporter that can switch off its endpoint /scrape. */
const FIRST_SAFE_MINOR = 83;
const EXPORTER_IMAGE_NAME = /(redis|valkey)[-_]exporter/;

export const needsExporter = ({ exporter, role }: GroupSettings): boolean => exporter === true && role !== "sentinel";

/** Whether redis-ha has added this container. The name is not enough, because a Helm release `redis-ha` can produce it too. */
export const isAddedExporter = ({ name, env }: JsonObject): boolean =>
  name === EXPORTER.container && named(env, ENV.cluster) !== undefined;

export function exporterSidecar(view: PodView): JsonObject {
  const { pod, settings, context } = view;
  const { config } = context;
  const hasTls = settings.tlsSecret !== undefined;
  return {
    name: EXPORTER.container,
    image: config.exporterImage,
    imagePullPolicy: "IfNotPresent",
    ports: [{ name: EXPORTER.portName, containerPort: EXPORTER.port, protocol: "TCP" }],
    // Variables instead of flags: a version that does not know a flag refuses to start.
    env: [
      text(ENV.cluster, settings.cluster),
      text("REDIS_ADDR", `${hasTls ? "rediss" : "redis"}://127.0.0.1:${settings.port}`),
      // With /scrape, any caller could read keys, or make the exporter send the password to another server.
      text("REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT", "true"),
      ...passwordEnv(view),
      ...(hasTls ? TLS_ENV : []),
    ],
    resources: injectedResources(pod, config.exporterResources, settings.injectedResources),
    securityContext: bootSecurity(pod, config),
    ...(hasTls && { volumeMounts: tlsMounts(view) }),
    terminationMessagePolicy: END_OF_LOG,
  };
}

/**
 * The exporter logs in as an application does, so it never gets the password of `users: separate`. With `auth: container`
 * the password is optional, and ENV.passwordSource makes the container wait for the Secret.
 */
function passwordEnv(view: PodView): JsonObject[] {
  // It would log in without a user name, which an open server refuses.
  if (view.settings.authOptional) return [];
  return groupEnv(view).flatMap((variable) => {
    if (variable.name === ENV.password) return [{ ...variable, name: "REDIS_PASSWORD" }];
    return variable.name === ENV.passwordSource ? [variable] : [];
  });
}

const TLS_ENV: readonly JsonObject[] = [
  // The certificate names the Service, and this connection never leaves the pod.
  text("REDIS_EXPORTER_SKIP_TLS_VERIFICATION", "true"),
  // For `tls-auth-clients yes`. The exporter reads the files for each scrape, so it follows a renewal.
  text("REDIS_EXPORTER_TLS_CLIENT_CERT_FILE", `${INJECTED.tlsMountPath}/${TLS_FILES.certificate}`),
  text("REDIS_EXPORTER_TLS_CLIENT_KEY_FILE", `${INJECTED.tlsMountPath}/${TLS_FILES.key}`),
];

/** Finds what keeps the exporter from running in this pod. */
export function checkExporter(pod: JsonObject, settings: GroupSettings): string[] {
  if (!needsExporter(settings)) return [];
  const otherwise = `or remove the annotation ${ANNOTATION.exporter}`;
  if (settings.port === EXPORTER.port) return [`${ANNOTATION.port}: ${PORT_CONFLICT}, ${otherwise}`];
  return containersOf(pod).flatMap((container) => {
    const conflict = conflictOf(container);
    return conflict === undefined ? [] : [`container "${String(container.name)}": ${conflict}, ${otherwise}`];
  });
}

const PORT_CONFLICT = `port ${EXPORTER.port} is needed by the exporter of this pod; use another port`;

function conflictOf(container: JsonObject): string | undefined {
  if (isAddedExporter(container)) return undefined;
  // An exporter listens on its port also if the manifest does not declare it.
  if (EXPORTER_IMAGE_NAME.test(asString(container.image)?.split("/").at(-1) ?? ""))
    return "it already exports the metrics of Redis; remove the container";
  if (container.name === EXPORTER.container) return "the name is reserved for the exporter of redis-ha; use another name";
  const usesPort = objects(container.ports).some(({ object }) => object.containerPort === EXPORTER.port);
  return usesPort ? PORT_CONFLICT : undefined;
}

/** Warns if the tag of the installation's image shows a version that ignores the request to switch off /scrape. */
export function exporterWarnings({ image }: JsonObject): string[] {
  const minor = /:v?1\.(\d+)\.[^/]*$/.exec(asString(image) ?? "")?.[1];
  if (minor === undefined || Number(minor) >= FIRST_SAFE_MINOR) return [];
  return [
    `redis_exporter 1.${minor} reveals the password on port ${EXPORTER.port}: install redis-ha with an exporter image of 1.${FIRST_SAFE_MINOR} or newer`,
  ];
}

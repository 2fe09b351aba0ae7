/** The installation-wide settings of the injected containers. Each is a flag and also an environment variable. */
import { Option } from "commander";
import { jsonIn } from "../model/limits/long-values.ts";
import { ANNOTATION, PREFIX } from "../model/names.ts";
import { TABLE } from "../model/settings/annotation-table.ts";
import { imageBeside } from "../model/settings/archive-settings.ts";
import { EXPORTER } from "../model/settings/exporter.ts";
import { asObject, type JsonObject } from "./json.ts";

export interface InjectConfig {
  /** version of redis-ha, for the status annotation */
  readonly version: string;
  readonly bootImage: string;
  readonly bootImagePullPolicy: PullPolicy;
  /** names of Secrets in the pods' namespaces with which the boot image is pulled */
  readonly bootPullSecrets: readonly string[];
  readonly bootResources: JsonObject;
  readonly sentinelResources: JsonObject;
  /** the image of redis-ha itself, pulled like the boot image; undefined: not known, so no group can have an archive */
  readonly archiverImage: string | undefined;
  readonly archiverResources: JsonObject;
  /** the image of redis_exporter; no annotation can choose it */
  readonly exporterImage: string;
  readonly exporterResources: JsonObject;
  /**
   * The sentinel sidecar runs with this user ID if the pod sets no user or sets root. If undefined, the platform (such
   * as OpenShift) chooses the ID.
   */
  readonly sentinelUser: number | undefined;
  /** annotations that users may not set */
  readonly forbidden: ReadonlySet<string>;
}

export type PullPolicy = "Always" | "IfNotPresent" | "Never";

/**
 * The default resources have requests, because a ResourceQuota may demand them. They have no CPU limit: a sentinel that
 * is throttled for 2 s enters TILT mode and does nothing for 30 s.
 */
export const DEFAULT_SENTINEL_RESOURCES: JsonObject = { requests: { cpu: "20m", memory: "32Mi" }, limits: { memory: "128Mi" } };
export const DEFAULT_BOOT_RESOURCES: JsonObject = { requests: { cpu: "10m", memory: "16Mi" }, limits: { memory: "64Mi" } };
/** The limit leaves room for a second process, which `redis-ha archive --verify` starts in the container. */
export const DEFAULT_ARCHIVER_RESOURCES: JsonObject = { requests: { cpu: "20m", memory: "96Mi" }, limits: { memory: "512Mi" } };
export const DEFAULT_EXPORTER_RESOURCES: JsonObject = { requests: { cpu: "10m", memory: "32Mi" }, limits: { memory: "128Mi" } };

/**
 * The user `redis` of the official Debian images. Any other number works too, because all users may write to the
 * sentinel's directory.
 */
export const DEFAULT_SENTINEL_USER = 999;

/** The parsed options of injectOptions(). */
export interface InjectFlags {
  readonly bootImage?: string;
  readonly bootImagePullPolicy?: PullPolicy;
  readonly bootPullSecrets?: readonly string[];
  readonly bootResources?: JsonObject;
  readonly sentinelResources?: JsonObject;
  readonly archiverImage?: string;
  readonly archiverResources?: JsonObject;
  readonly exporterImage?: string;
  readonly exporterResources?: JsonObject;
  readonly sentinelUser?: number | "platform";
  readonly forbid?: ReadonlySet<string>;
}

/** The options of all commands that run the webhook or inject pods. */
export function injectOptions(): Option[] {
  return [
    new Option("--boot-image <image>", "image of the injected init container").env("REDIS_HA_BOOT_IMAGE"),
    new Option("--boot-image-pull-policy <policy>", "pull policy of the injected init container")
      .env("REDIS_HA_BOOT_IMAGE_PULL_POLICY")
      .choices(["Always", "IfNotPresent", "Never"]),
    new Option("--boot-pull-secrets <names>", "comma-separated pull Secrets added to injected pods")
      .env("REDIS_HA_BOOT_PULL_SECRETS")
      .argParser(names),
    new Option("--boot-resources <json>", "resources of the injected init container")
      .env("REDIS_HA_BOOT_RESOURCES")
      .argParser(resources),
    new Option("--sentinel-resources <json>", "resources of the injected sentinel")
      .env("REDIS_HA_SENTINEL_RESOURCES")
      .argParser(resources),
    new Option("--archiver-image <image>", "image of the injected archiver; default: the boot image without -boot").env(
      "REDIS_HA_ARCHIVER_IMAGE",
    ),
    new Option("--archiver-resources <json>", "resources of the injected archiver")
      .env("REDIS_HA_ARCHIVER_RESOURCES")
      .argParser(resources),
    new Option("--exporter-image <image>", "image of the injected redis_exporter").env(EXPORTER.imageVariable),
    new Option("--exporter-resources <json>", "resources of the injected redis_exporter")
      .env("REDIS_HA_EXPORTER_RESOURCES")
      .argParser(resources),
    new Option(
      "--sentinel-user <uid>",
      "numeric user of the injected sentinel if the pod sets no user or root; 'platform': the platform chooses it (OpenShift)",
    )
      .env("REDIS_HA_SENTINEL_USER")
      .argParser(user),
    new Option("--forbid <annotations>", "annotations that users may not set, such as expose,network-policy")
      .env("REDIS_HA_FORBID")
      .argParser(annotations),
  ];
}

/** @example injectConfig("0.1.0", command.opts()) */
export function injectConfig(version: string, flags: InjectFlags = {}): InjectConfig {
  // The default uses registry.invalid, a host that cannot exist. Without a registry in the image name, a node could
  // pull an untrusted image from a public registry.
  const bootImage = flags.bootImage ?? `registry.invalid/redis-ha-boot:${version}`;
  return {
    version,
    bootImage,
    bootImagePullPolicy: flags.bootImagePullPolicy ?? "IfNotPresent",
    bootPullSecrets: flags.bootPullSecrets ?? [],
    bootResources: flags.bootResources ?? DEFAULT_BOOT_RESOURCES,
    sentinelResources: flags.sentinelResources ?? DEFAULT_SENTINEL_RESOURCES,
    sentinelUser: flags.sentinelUser === "platform" ? undefined : (flags.sentinelUser ?? DEFAULT_SENTINEL_USER),
    archiverImage: flags.archiverImage || imageBeside(bootImage),
    archiverResources: flags.archiverResources ?? DEFAULT_ARCHIVER_RESOURCES,
    exporterImage: flags.exporterImage || EXPORTER.image,
    exporterResources: flags.exporterResources ?? DEFAULT_EXPORTER_RESOURCES,
    forbidden: flags.forbid ?? new Set(),
  };
}

function names(text: string): string[] {
  return text.split(",").flatMap((name) => name.trim() || []);
}

/** Parses a comma-separated list of annotation names without the prefix `redis-ha.io/`. Returns the full keys. */
function annotations(text: string): ReadonlySet<string> {
  const allowed = Object.values(TABLE).flatMap(({ key }) => (key === ANNOTATION.cluster ? [] : [key.slice(PREFIX.length)]));
  const given = names(text);
  const unknown = given.filter((name) => !allowed.includes(name));
  if (unknown.length > 0) throw new Error(`${JSON.stringify(unknown.join(","))} is not allowed; use ${allowed.join(", ")}`);
  return new Set(given.map((name) => `${PREFIX}${name}`));
}

function resources(text: string): JsonObject {
  const object = asObject(jsonIn(text));
  const isValid = object !== undefined && Object.keys(object).every((key) => ["requests", "limits", "claims"].includes(key));
  if (!isValid)
    throw new Error(`${JSON.stringify(text)} is not allowed; use JSON such as {"requests":{"cpu":"20m","memory":"32Mi"}}`);
  return object;
}

function user(text: string): number | "platform" {
  if (text === "platform") return text;
  if (!/^[1-9][0-9]{0,9}$/.test(text))
    throw new Error(`${JSON.stringify(text)} is not allowed; use a user number above 0, or platform`);
  return Number(text);
}

/** Kubernetes recommends at most 120 characters for a warning, and may shorten one of more than 256. */
export const WARNING_LENGTH = 256;

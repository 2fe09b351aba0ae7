/**
 * Groups the operations of the webhook's patch into parts, such as probes or volumes. Explains why each part is needed.
 * Pure.
 */

import { IN_SYNC_GATE, INJECTED } from "../../model/names.ts";
import { ARCHIVER } from "../../model/settings/archive-settings.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import { asObject, asString, field } from "../../webhook/json.ts";
import { CLI_PASSWORDS } from "../../webhook/pod/env.ts";
import type { Operation } from "../../webhook/pod/patch.ts";

export type Part = keyof typeof WHY;

export const WHY = {
  identity: "labels with which the handlers find the pod, and a unique label, which the master Service selects",
  settings: "your settings, copied into the pod template; values that redis-ha has derived are added",
  boot: `init container ${INJECTED.bootContainer}: brings the boot scripts into the pod; your image is not changed`,
  sentinel: `native sidecar ${INJECTED.sentinelContainer} (your image): watches the master and votes; without redis-ha it still fails over`,
  archiver: `container ${ARCHIVER.container} (the image of redis-ha): records the writes to the archive, and restores from it`,
  exporter: `container ${EXPORTER.container} (redis_exporter): serves the server's metrics on port ${EXPORTER.port}`,
  command:
    "a script starts each server as a replica, so that a restarted pod is never a second master; redis-ha then promotes one. Your command and arguments are kept",
  environment: "values for the boot scripts: group, sentinels, password (from the Secret), the pod's own address",
  volumes:
    "an emptyDir for the scripts and their files; a file from which the sentinel gets its ID, so that a new pod takes over the vote of the one it replaces",
  probes: "only if you set none: they check whether the port is open, so a server that loads its data is not killed",
  preStop: "keeps the process running until its role has moved, so that a deleted master loses no write",
  gate: `readiness gate ${IN_SYNC_GATE}: rollouts, drains and budgets wait until the data is there`,
  spread: "only if you set none: places the group's pods on different nodes and zones, if possible",
  resources: "only if the pod-level resources are too small: room for the added containers",
  "pull secrets": "to pull the images of redis-ha (a setting of the installation)",
  other: "other changes",
} as const;

export const isOurVariable = (name: string): boolean => name.startsWith("REDIS_HA_") || CLI_PASSWORDS.includes(name);

const BY_PATH: readonly (readonly [RegExp, Part])[] = [
  [/^\/metadata\/labels/, "identity"],
  [/^\/metadata\/annotations\/redis-ha\.io~1status/, "identity"],
  [/^\/metadata\/annotations\/cluster-autoscaler\./, "volumes"],
  [/^\/metadata\/annotations/, "settings"],
  [/^\/spec\/containers\/[^/]+$/, "archiver"],
  [/^\/spec\/volumes/, "volumes"],
  [/\/volumeMounts/, "volumes"],
  [/\/env(\/|$)/, "environment"],
  [/\/(command|args)(\/|$)/, "command"],
  [/\/(startup|readiness|liveness)Probe/, "probes"],
  [/\/lifecycle/, "preStop"],
  [/^\/spec\/readinessGates/, "gate"],
  [/^\/spec\/(topologySpreadConstraints|affinity)/, "spread"],
  [/^\/spec\/resources/, "resources"],
  [/^\/spec\/imagePullSecrets/, "pull secrets"],
];

/**
 * Returns the part to which an operation belongs. The operation's path must begin at the pod or the pod template:
 * /spec/volumes, not /spec/template/spec/volumes.
 */
export function partOf(operation: Operation): Part {
  if (operation.path.startsWith("/spec/initContainers")) {
    const text = JSON.stringify("value" in operation ? operation.value : {});
    return text.includes(`"name":"${INJECTED.sentinelContainer}"`) ? "sentinel" : "boot";
  }
  if ("value" in operation && field(asObject(operation.value), "name") === EXPORTER.container) return "exporter";
  return BY_PATH.find(([pattern]) => pattern.test(operation.path))?.[1] ?? "other";
}

/** One line for each thing that an operation adds, such as `REDIS_HA_CLUSTER=cache`, or `- KEY` for a removal. */
export function described(operation: Operation): string[] {
  const key = operation.path.split("/").at(-1)?.replaceAll("~1", "/").replaceAll("~0", "~") ?? "";
  if (operation.op === "remove") return [`- ${key}`];
  const { value } = operation;
  const list = Array.isArray(value) ? value : [value];
  return list.flatMap((item) => {
    const object = asObject(item);
    const name = asString(field(object, "name"));
    if (name !== undefined) return [withValue(name, object)];
    const type = asString(field(object, "conditionType"));
    if (type !== undefined) return [type];
    if (object !== undefined && Object.keys(object).length === 0) return [];
    return [`${key}: ${typeof item === "string" ? item : JSON.stringify(item)}`];
  });
}

function withValue(name: string, object: ReturnType<typeof asObject>): string {
  const value = field(object, "value");
  const mount = field(object, "mountPath");
  if (typeof value === "string") return `${name}=${value}`;
  if (typeof mount === "string") return `${name} at ${mount}`;
  const image = field(object, "image");
  return typeof image === "string" ? `${name} (${image})${resourcesText(asObject(field(object, "resources")))}` : name;
}

/** Such as `, requests cpu 20m and memory 32Mi, limits memory 128Mi`. */
function resourcesText(resources: ReturnType<typeof asObject>): string {
  return ["requests", "limits"]
    .map((side) => {
      const amounts = Object.entries(asObject(field(resources, side)) ?? {}).map(([name, amount]) => `${name} ${amount}`);
      return amounts.length === 0 ? "" : `, ${side} ${amounts.join(" and ")}`;
    })
    .join("");
}

/** The operations of each part, in the order of WHY. */
export function byPart(operations: readonly Operation[]): [Part, Operation[]][] {
  const parts = Object.keys(WHY) as Part[];
  return parts.flatMap((part): [Part, Operation[]][] => {
    const own = operations.filter((operation) => partOf(operation) === part);
    return own.length === 0 ? [] : [[part, own]];
  });
}

/** Finds reasons why a pod cannot be injected, as messages for its user. */

import { ANNOTATION, GUARD_PORT, INJECTED, SENTINEL_PORT } from "../../model/names.ts";
import { hasGuard } from "../../model/servers/guard.ts";
import { ARCHIVER_VOLUMES } from "../../model/settings/archive-settings.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { asObject, at, field, type JsonObject, named, objects } from "../json.ts";
import { runsSentinel } from "./server-container.ts";

/** The injected volumes, each with its type. */
const VOLUMES = [
  [INJECTED.volume, "emptyDir"],
  [INJECTED.podInfoVolume, "downwardAPI"],
  [INJECTED.tlsVolume, "secret"],
  [INJECTED.usersVolume, "secret"],
  ...ARCHIVER_VOLUMES.map((name) => [name, "secret"] as const),
] as const;
const MOUNT_PATHS = [INJECTED.mountPath, INJECTED.podInfoMountPath, INJECTED.tlsMountPath, INJECTED.usersMountPath];

/** @param target name of the container that runs Redis or Sentinel; undefined if it was not found */
export function checkPod(pod: JsonObject, settings: GroupSettings, target: string | undefined): string[] {
  return [
    ...checkHost(pod),
    ...checkPorts(pod, settings, target),
    ...checkNames(pod),
    ...checkMounts(pod, target),
    ...checkEmptyDirs(pod, settings),
  ];
}

function checkEmptyDirs(pod: JsonObject, { emptyDir = [] }: GroupSettings): string[] {
  return emptyDir
    .filter((name) => named(at(pod, "spec", "volumes"), name) === undefined || VOLUMES.some(([ours]) => ours === name))
    .map((name) => `${ANNOTATION.emptyDir}: the pod template has no volume "${name}"; use a name from its list of volumes`);
}

function checkHost(pod: JsonObject): string[] {
  const errors: string[] = [];
  if (at(pod, "spec", "hostNetwork") === true) {
    errors.push(
      "spec.hostNetwork: true is not allowed: pods of one node would share an address, and Sentinel identifies servers only by their address; use the pod network",
    );
  }
  if (at(pod, "spec", "os", "name") === "windows")
    errors.push("spec.os.name: windows is not allowed: the scripts that are injected need Linux");
  return errors;
}

/**
 * Finds containers that use the port of the sentinel or of the guard (docs/guard.md). The sentinel or the guard could
 * then not start, and the group would not be protected.
 */
function checkPorts(pod: JsonObject, settings: GroupSettings, target: string | undefined): string[] {
  if (settings.sentinel !== "sidecar" && settings.role !== "sentinel") return [];
  const containers = [...objects(at(pod, "spec", "initContainers")), ...objects(at(pod, "spec", "containers"))];
  return containers.flatMap(({ object }) => {
    const name = field(object, "name");
    if (name === INJECTED.sentinelContainer || (settings.role === "sentinel" && name === target)) return [];
    const ports = objects(field(object, "ports")).map(({ object: port }) => field(port, "containerPort"));
    if (hasGuard(settings) && ports.includes(GUARD_PORT))
      return [
        `container "${String(name)}": port ${GUARD_PORT} is needed by the guard of this pod; use another port, or set ${ANNOTATION.guard} to disabled`,
      ];
    if (!ports.includes(SENTINEL_PORT)) return [];
    if (settings.role !== "sentinel" && runsSentinel(object))
      return [
        `container "${String(name)}" runs its own Sentinel, but redis-ha adds one; remove it, or move a running Redis as in docs/from-sentinel.md`,
      ];
    const help = settings.role === "sentinel" ? "" : `, or set ${ANNOTATION.sentinel} to none`;
    return [`container "${String(name)}": port ${SENTINEL_PORT} is needed by the sentinel of this pod; use another port${help}`];
  });
}

/** Refuses a reserved name on a regular container, or on a volume whose type differs from the injected volume's. */
function checkNames(pod: JsonObject): string[] {
  const errors: string[] = [];
  for (const name of [INJECTED.bootContainer, INJECTED.sentinelContainer]) {
    if (named(at(pod, "spec", "containers"), name) !== undefined) {
      errors.push(`container "${name}": the name is reserved for an init container of redis-ha; use another name`);
    }
  }
  for (const [name, kind] of VOLUMES) {
    const volume = named(at(pod, "spec", "volumes"), name);
    if (volume !== undefined && asObject(field(volume.object, kind)) === undefined) {
      errors.push(`volume "${name}": the name is reserved for redis-ha; use another name`);
    }
  }
  return errors;
}

function checkMounts(pod: JsonObject, target: string | undefined): string[] {
  if (target === undefined) return [];
  const container = named(at(pod, "spec", "containers"), target);
  return objects(at(container?.object, "volumeMounts")).flatMap(({ object }) => {
    const path = field(object, "mountPath");
    const ours = VOLUMES.some(([name]) => name === field(object, "name"));
    const reserved = MOUNT_PATHS.some((reservedPath) => reservedPath === path);
    if (ours || !reserved) return [];
    return [`container "${target}": the path ${path} is reserved for redis-ha; mount your volume elsewhere`];
  });
}

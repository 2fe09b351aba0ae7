/**
 * Removes unneeded Secret volumes from a pod whose spec was copied from an injected pod. Otherwise the new pod could
 * mount another group's TLS Secret with its private key. The pod would also fail to start once that Secret is deleted.
 */

import { INJECTED } from "../../model/names.ts";
import { ARCHIVER_VOLUMES } from "../../model/settings/archive-settings.ts";
import { at, field, objects } from "../json.ts";
import { archiverVolumes } from "./archiver-secrets.ts";
import { isOptionalContainer } from "./optional-containers.ts";
import type { Patch } from "./patch.ts";
import type { PodView } from "./view.ts";

/** This function must run after the other injection steps, because it changes the indexes of volumes and mounts. */
export function removeStaleSecrets({ pod, settings, target, fresh }: PodView, patch: Patch): void {
  if (!fresh) return;
  /** for each volume that the settings do not need: the path of its injected mount */
  const stale = new Map<unknown, string>();
  if (settings.tlsSecret === undefined) stale.set(INJECTED.tlsVolume, INJECTED.tlsMountPath);
  if (settings.usersFromSecret === undefined) stale.set(INJECTED.usersVolume, INJECTED.usersMountPath);
  const ofArchiver = archiverVolumes(settings).map(({ name }) => name);
  for (const name of ARCHIVER_VOLUMES) if (!ofArchiver.includes(name)) stale.set(name, "");
  const volumes = objects(at(pod, "spec", "volumes")).filter(({ object }) => stale.has(object.name));
  if (volumes.length === 0) return;

  // Keep a volume if the user mounts it elsewhere. Ignore the mounts of the sentinel, the archiver and the exporter, because
  // these containers are replaced.
  const stillMounted = new Set<unknown>();
  for (const { object: container } of ["containers", "initContainers"].flatMap((key) => objects(at(pod, "spec", key)))) {
    if (container.name === INJECTED.sentinelContainer || isOptionalContainer(container)) continue;
    for (const { index, object: mount } of objects(field(container, "volumeMounts")).toReversed()) {
      const isInjected = container === target.object && stale.has(mount.name) && stale.get(mount.name) === mount.mountPath;
      if (isInjected) patch.remove(["spec", "containers", target.index, "volumeMounts", index]);
      else stillMounted.add(mount.name);
    }
  }
  for (const { index, object } of volumes.toReversed())
    if (!stillMounted.has(object.name)) patch.remove(["spec", "volumes", index]);
}

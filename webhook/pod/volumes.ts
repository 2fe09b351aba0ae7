/** Adds the volumes and mounts. */
import { INJECTED, MARK, POOL, REPAIR, TLS_FILES, USERS_FILE } from "../../model/names.ts";
import { at, covers, field, type JsonObject, named, objects } from "../json.ts";
import { archiverVolumes } from "./archiver-secrets.ts";
import type { Patch, Path } from "./patch.ts";
import type { PodView } from "./view.ts";

/**
 * The volume for the boot scripts and their files. It has no sizeLimit, because the kubelet would evict a pod that
 * exceeds the limit, and the pod's data could be lost.
 */
const SHARED: JsonObject = { name: INJECTED.volume, emptyDir: {} };

/**
 * The file that gives the sentinel its slot, the number from which it derives its ID. An environment variable would
 * not work: the handlers assign the slot after the pod has started, and a variable cannot change then.
 */
const SLOT = { path: "slot", annotation: MARK.sentinelSlot } as const;
/** The file of the same volume for which the boot container waits. */
export const GRANT = { path: "claim", annotation: POOL.granted } as const;
/** The file through which a person's request reaches a Redis container that cannot load its files. */
const REPAIR_REQUEST = { path: "repair", annotation: REPAIR } as const;

/** The file that tells a Redis container that its group is not new. */
const GROUP_RUNS = { path: "group-runs", annotation: MARK.groupRuns } as const;

const podInfo = ({ original }: PodView): JsonObject => ({
  name: INJECTED.podInfoVolume,
  downwardAPI: {
    items: [SLOT, ...(original === undefined ? [] : [GRANT]), REPAIR_REQUEST, GROUP_RUNS].map(({ path, annotation }) => ({
      path,
      fieldRef: { apiVersion: "v1", fieldPath: `metadata.annotations['${annotation}']` },
    })),
  },
});
export const POD_INFO_MOUNT: JsonObject = { name: INJECTED.podInfoVolume, mountPath: INJECTED.podInfoMountPath, readOnly: true };

/**
 * The volume with the TLS Secret. It lists each key, so that a missing key prevents the pod's start, with an Event that
 * names the key. Every Unix user may read the files, since the server's user depends on the image or the platform. Only
 * the Redis container and those of redis-ha mount the files.
 */
const certificates = (secretName: string): JsonObject => ({
  name: INJECTED.tlsVolume,
  secret: { secretName, defaultMode: 0o444, items: Object.values(TLS_FILES).map((key) => ({ key, path: key })) },
});

/**
 * The volume with the Redis users of the annotation `users-from`. The Secret is optional, so that a group also starts
 * without it. Applications then cannot log in as these users.
 */
const users = (secretName: string): JsonObject => ({
  name: INJECTED.usersVolume,
  secret: { secretName, optional: true, defaultMode: 0o444, items: [{ key: USERS_FILE, path: USERS_FILE }] },
});

export function injectVolumes(view: PodView, patch: Patch): void {
  const list = at(view.pod, "spec", "volumes");
  const { role, tlsSecret, usersFromSecret } = view.settings;
  const wanted = [
    SHARED,
    podInfo(view),
    ...(tlsSecret === undefined ? [] : [certificates(tlsSecret)]),
    ...(usersFromSecret === undefined || role === "sentinel" ? [] : [users(usersFromSecret)]),
    ...archiverVolumes(view.settings),
  ];
  for (const volume of wanted) {
    const found = named(list, String(field(volume, "name")));
    if (found === undefined) patch.append(["spec", "volumes"], list, volume);
    else if (view.fresh && !covers(found.object, volume)) patch.replace(["spec", "volumes", found.index], volume);
  }
  for (const name of view.settings.emptyDir ?? []) {
    const found = named(list, name);
    if (found !== undefined && field(found.object, "emptyDir") === undefined)
      patch.replace(["spec", "volumes", found.index], { name, emptyDir: {} });
  }
}

export function tlsMounts({ settings }: PodView): JsonObject[] {
  const tls = { name: INJECTED.tlsVolume, mountPath: INJECTED.tlsMountPath, readOnly: true };
  return settings.tlsSecret === undefined ? [] : [tls];
}

function commonMounts(view: PodView): JsonObject[] {
  return [{ name: INJECTED.volume, mountPath: INJECTED.mountPath }, ...tlsMounts(view)];
}

export function redisMounts(view: PodView): JsonObject[] {
  const usersMount = { name: INJECTED.usersVolume, mountPath: INJECTED.usersMountPath, readOnly: true };
  return [...commonMounts(view), POD_INFO_MOUNT, ...(view.settings.usersFromSecret === undefined ? [] : [usersMount])];
}

export function sentinelMounts(view: PodView): JsonObject[] {
  return [...commonMounts(view), POD_INFO_MOUNT];
}

/**
 * Adds each wanted mount, unless the container already has a mount with the same `mountPath`. The user may mount the
 * same volume at other paths too.
 */
export function injectMounts(patch: Patch, container: JsonObject, path: Path, wanted: readonly JsonObject[]): void {
  const list = field(container, "volumeMounts");
  for (const mount of wanted) {
    const there = objects(list).some(({ object }) => field(object, "mountPath") === field(mount, "mountPath"));
    if (!there) patch.append([...path, "volumeMounts"], list, mount);
  }
}

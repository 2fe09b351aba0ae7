/** Inserts the init containers of redis-ha before those of the user. */
import { INJECTED } from "../../model/names.ts";
import { at, covers, field, type JsonObject, named, objects } from "../json.ts";
import { isOptionalContainer, optionalContainersFor } from "./optional-containers.ts";
import type { Patch } from "./patch.ts";
import { makeRoom } from "./pod-resources.ts";
import { injectedResources } from "./resources.ts";
import { bootSecurity } from "./security.ts";
import { sentinelSidecar } from "./sentinel-container.ts";
import type { PodView } from "./view.ts";
import { GRANT, POD_INFO_MOUNT } from "./volumes.ts";

/**
 * Inserts the boot container first, because it needs no network and the user's init containers may take long. Inserts
 * the sentinel second, so that it monitors the master while the user's init containers run. If the proxy of a service
 * mesh starts later, the sentinel retries its connections until the proxy runs.
 */
export function injectInitContainers(view: PodView, patch: Patch, warnings: string[]): void {
  const path = ["spec", "initContainers"];
  const list = at(view.pod, "spec", "initContainers");
  let next = 0;
  /** the number of containers inserted so far; each insertion moves the containers after it by one index */
  let inserted = 0;
  const wanted = [bootContainer(view), ...(view.sidecar ? [sentinelSidecar(view)] : [])];
  for (const container of wanted) {
    const found = named(list, String(field(container, "name")));
    if (found === undefined) {
      patch.insert(path, list, next, container);
      inserted += 1;
      next += 1;
    } else {
      const index = found.index + inserted;
      if (view.fresh && !covers(found.object, container)) patch.replace([...path, index], container);
      next = index + 1;
    }
  }
  if (!view.sidecar && view.fresh) removeStaleSentinel(view, patch, inserted);
  if (at(view.pod, "spec", "resources")) fitIntoPod(view, wanted, patch, warnings);
}

const OURS: readonly unknown[] = [INJECTED.bootContainer, INJECTED.sentinelContainer];

function fitIntoPod(view: PodView, wanted: readonly JsonObject[], patch: Patch, warnings: string[]): void {
  const { pod, fresh } = view;
  const listed = (key: string): JsonObject[] => objects(at(pod, "spec", key)).map(({ object }) => object);
  const [init, main] = [listed("initContainers"), listed("containers")];
  const own = init.filter((container) => !OURS.includes(field(container, "name")));
  const ownMain = main.filter((container) => !isOptionalContainer(container));
  const optional = optionalContainersFor(view.settings).map(({ build }) => build(view));
  // In a reinvocation our containers are in the pod already, and a LimitRange or another webhook may have changed them.
  const all = fresh ? { init: [...wanted, ...own], main: [...ownMain, ...optional] } : { init, main };
  makeRoom(pod, { init: own, main: ownMain }, all, patch, warnings);
}

/**
 * Removes the sentinel sidecar from a pod that has `sentinel: none` or the role sentinel. Such a pod has a sidecar if
 * its template is a copy of an injected pod. The sidecar would be an additional voter in the group.
 */
function removeStaleSentinel(view: PodView, patch: Patch, inserted: number): void {
  const stale: { readonly index: number; readonly object: JsonObject } | undefined = named(
    at(view.pod, "spec", "initContainers"),
    INJECTED.sentinelContainer,
  );
  if (stale !== undefined) patch.remove(["spec", "initContainers", stale.index + inserted]);
}

/** The init container that copies the scripts of redis-ha into the pod, and waits for the grant of a claim. */
function bootContainer({ pod, context, settings, original }: PodView): JsonObject {
  const { config } = context;
  return {
    name: INJECTED.bootContainer,
    image: config.bootImage,
    imagePullPolicy: config.bootImagePullPolicy,
    // The image's entrypoint copies its files to this directory.
    args: [INJECTED.mountPath],
    resources: injectedResources(pod, config.bootResources, settings.injectedResources),
    securityContext: bootSecurity(pod, config),
    volumeMounts: [{ name: INJECTED.volume, mountPath: INJECTED.mountPath }, ...(original === undefined ? [] : [POD_INFO_MOUNT])],
    ...(original !== undefined && { env: [{ name: "GRANT_FILE", value: `${INJECTED.podInfoMountPath}/${GRANT.path}` }] }),
  };
}

/** Adds the Secrets for pulling the boot image from a private registry. */
export function injectPullSecrets({ pod, context }: PodView, patch: Patch): void {
  const list = at(pod, "spec", "imagePullSecrets");
  const present = objects(list).map(({ object }) => field(object, "name"));
  for (const name of context.config.bootPullSecrets)
    if (!present.includes(name)) patch.append(["spec", "imagePullSecrets"], list, { name });
}

/** Tells the preStop hook which folders outlast the pod (docker/boot/final-save.sh). Pure. */
import { asString, at, field, type JsonObject, objects } from "../json.ts";
import type { PodView } from "./view.ts";

/** Has neither the separator `:`, nor a `$(…)` that Kubernetes would expand. */
const PLAIN_PATH = /^\/[\w./-]{1,255}$/;
const MAX_PATHS = 16;

/**
 * The paths at which the server's container mounts a PersistentVolumeClaim. The hook ends a master early if its files are
 * below one of them, so a doubtful path is left out.
 */
export function claimPaths(view: PodView): string[] {
  const kinds = new Map(
    objects(at(view.pod, "spec", "volumes")).map(({ object }) => [field(object, "name"), kindOf(view, object)]),
  );
  const mounts = objects(field(view.target.object, "volumeMounts")).map(({ object }) => ({
    path: (asString(field(object, "mountPath")) ?? "").replace(/\/$/, ""),
    kind: kinds.get(field(object, "name")),
  }));
  const scratch = mounts.filter(({ kind }) => kind === "scratch");
  return mounts
    .filter(({ kind, path }) => kind === "claim" && PLAIN_PATH.test(path))
    .slice(0, MAX_PATHS)
    .map(({ path }) => path)
    .filter((path) => !scratch.some((inner) => inner.path.startsWith(`${path}/`)));
}

/** "scratch": a server can write there, but the files end with the pod. */
function kindOf({ settings, original }: PodView, volume: JsonObject): "claim" | "scratch" | "other" {
  const name = asString(field(volume, "name")) ?? "";
  const has = (source: string): boolean => (field(volume, source) ?? null) !== null;
  if (settings.emptyDir?.includes(name) === true || has("emptyDir") || has("ephemeral")) return "scratch";
  const getsClaimOfPool = original !== undefined && settings.claimPerPod === name;
  return has("persistentVolumeClaim") || getsClaimOfPool ? "claim" : "other";
}

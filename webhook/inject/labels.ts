/**
 * Sets the labels and annotations of an injected pod: its group, its instance label (a random value by which the master
 * Service selects this one pod), the container that runs the server, and the status of the injection.
 */
import { hash } from "node:crypto";
import { ANNOTATION, INJECTED, LABEL, MARK } from "../../model/names.ts";
import { asString, at, field } from "../json.ts";
import type { Patch } from "./patch.ts";
import type { PodView } from "./view.ts";

const ALPHABET = "abcdefghijklmnopqrstuvwxyz0123456789";
const INSTANCE_LENGTH = 10;

export function injectLabels(view: PodView, patch: Patch): void {
  const { settings, labels, fresh } = view;
  const wanted: Record<string, string> = { [LABEL.cluster]: settings.cluster };
  if (fresh) wanted[LABEL.instance] = randomInstance(view.context.random);
  if (view.redis) wanted[LABEL.redis] = "true";
  if (view.sidecar || settings.role === "sentinel") wanted[LABEL.sentinel] = "true";

  const path = ["metadata", "labels"];
  for (const [key, value] of Object.entries(wanted))
    if (labels[key] !== value) patch.set(path, existing(view, "labels"), key, value);
  // Remove labels that were copied with the template of another kind of pod. The sentinel Service must not lead to a
  // pod without a sentinel.
  for (const key of [LABEL.redis, LABEL.sentinel])
    if (labels[key] !== undefined && wanted[key] === undefined) patch.remove([...path, key]);
}

export function injectAnnotations(view: PodView, patch: Patch): void {
  const { annotations, settings, fresh } = view;
  const path = ["metadata", "annotations"];
  const set = (key: string, value: string): void => {
    if (annotations[key] !== value) patch.set(path, existing(view, "annotations"), key, value);
  };
  // Store these settings as annotations, because they cannot be derived again later. The handlers overwrite the role
  // label, and a service mesh may add containers.
  set(ANNOTATION.cluster, settings.cluster);
  if (settings.role !== "auto") set(ANNOTATION.role, settings.role);
  set(ANNOTATION.container, asString(field(view.target.object, "name")) ?? "");

  if (!fresh) return;
  set(MARK.status, status(view));
  // The slot is a number that the handlers give to each sentinel, and from which the sentinel derives its ID. A slot
  // copied from another pod would give two sentinels the same ID.
  if (annotations[MARK.sentinelSlot] !== undefined) patch.remove([...path, MARK.sentinelSlot]);
}

/**
 * Each of the ten characters is one of 36. So the probability that two of 1000 pods in a group have the same value is
 * one in 7 · 10^9.
 */
function randomInstance(random: () => number): string {
  let instance = "";
  while (instance.length < INSTANCE_LENGTH) instance += ALPHABET[Math.floor(random() * ALPHABET.length)];
  return instance;
}

function status(view: PodView): string {
  const { config, now } = view.context;
  const containers = [INJECTED.bootContainer, ...(view.sidecar ? [INJECTED.sentinelContainer] : [])];
  return JSON.stringify({
    version: config.version,
    hash: injectionHash(view),
    injected: containers,
    at: new Date(now()).toISOString(),
  });
}

/**
 * A hash of the pod's settings and the webhook's configuration. Two pods have different hashes if the settings or the
 * configuration changed between their injections.
 */
function injectionHash({ settings, context }: PodView): string {
  // The list of forbidden annotations changes no pod.
  const { forbidden: _, ...config } = context.config;
  return hash("sha256", JSON.stringify([settings, config])).slice(0, 12);
}

function existing(view: PodView, map: "labels" | "annotations"): unknown {
  return at(view.pod, "metadata", map);
}

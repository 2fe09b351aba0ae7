/**
 * Computes the JSON Patch that removes the injected parts from a pod or pod template. Finds the parts by name. Pure.
 * Added image pull Secrets stay, because their names depend on the installation. Overwritten values are not restored:
 * `timeoutSeconds` of exec probes, `terminationMessagePolicy`, raised pod-level resources, and the command of a
 * container with the role sentinel.
 */

import { ENV, IN_SYNC_GATE, INJECTED, LABEL, PREFIX, passwordCopyName, SENTINEL_PORT } from "../../model/names.ts";
import { ARCHIVER_VOLUMES } from "../../model/settings/archive-settings.ts";
import { parseSettings } from "../../model/settings/settings.ts";
import {
  asArray,
  asObject,
  asString,
  at,
  covers,
  field,
  type JsonObject,
  named,
  objects,
  stringMap,
  strings,
} from "../../webhook/json.ts";
import { isOptionalContainer } from "../../webhook/pod/optional-containers.ts";
import { type Operation, Patch, type Path } from "../../webhook/pod/patch.ts";
import { EXEC_READINESS, ONCE_FLAG, startupProbe, tcpProbes, WAIT_FLAG } from "../../webhook/pod/probes.ts";
import { END_OF_LOG } from "../../webhook/pod/redis-container.ts";
import { SCRATCH_LISTS } from "../../webhook/pod/scratch-volumes.ts";
import { SENTINEL_PROBE_TIMES } from "../../webhook/pod/sentinel-container.ts";
import { isOurSpread } from "../../webhook/pod/spread.ts";
import { isOurVariable } from "./patch-parts.ts";

export interface UninjectOptions {
  /**
   * true: the patch keeps the label `role` and the annotations with settings, which a user may have written. The patch
   * still removes the annotation `container`, because the webhook writes it on every pod.
   */
  readonly keepSettings?: boolean;
}

export interface Uninjected {
  readonly operations: readonly Operation[];
  readonly warnings: readonly string[];
}

const VOLUMES: readonly unknown[] = [
  INJECTED.volume,
  INJECTED.podInfoVolume,
  INJECTED.tlsVolume,
  INJECTED.usersVolume,
  ...ARCHIVER_VOLUMES,
];
const CONTAINERS: readonly unknown[] = [INJECTED.bootContainer, INJECTED.sentinelContainer];
/** The labels that `keepSettings` preserves. Users may set them instead of an annotation; the webhook never does. */
const USER_LABELS: readonly string[] = [LABEL.role];

/** @param pod a pod, or the template of a workload */
export function uninject(pod: JsonObject, options: UninjectOptions = {}): Uninjected {
  const work = new Work();
  const { settings } = parseSettings(stringMap(at(pod, "metadata", "annotations")), stringMap(at(pod, "metadata", "labels")));
  const listedBy = (key: string): string[] => asString(at(pod, "metadata", "annotations", key))?.split(",") ?? [];
  const ofUser = (key: string): string[] => listedBy(key).filter((name) => !VOLUMES.includes(name));
  for (const key of SCRATCH_LISTS) {
    const kept = ofUser(key);
    if (kept.length > 0 && kept.length < listedBy(key).length) work.replace(["metadata", "annotations", key], kept.join(","));
  }
  work.keys(pod, ["metadata", "annotations"], (key) =>
    SCRATCH_LISTS.includes(key)
      ? ofUser(key).length === 0
      : key.startsWith(PREFIX) && !(options.keepSettings === true && !isMark(key)),
  );
  work.keys(
    pod,
    ["metadata", "labels"],
    (key) => key.startsWith(PREFIX) && !(options.keepSettings === true && USER_LABELS.includes(key)),
  );
  work.items(pod, ["spec", "volumes"], (item) => VOLUMES.includes(field(item, "name")));
  work.items(pod, ["spec", "initContainers"], (item) => CONTAINERS.includes(field(item, "name")));
  work.items(pod, ["spec", "readinessGates"], (item) => field(item, "conditionType") === IN_SYNC_GATE);
  if (isOurSpread(pod)) {
    work.remove(["spec", "topologySpreadConstraints"]);
    work.keys(pod, ["spec", "affinity"], (key) => key === "podAntiAffinity");
  }
  for (const { object, index } of objects(at(pod, "spec", "containers"))) container(work, object, index, settings.port);
  work.items(pod, ["spec", "containers"], isOptionalContainer);
  return work;
}

const MARKS = new Set(["status", "sentinel-slot", "container"].map((name) => PREFIX + name));
const isMark = (key: string): boolean => MARKS.has(key);

function container(work: Work, object: JsonObject, index: number, port: number): void {
  const path: Path = ["spec", "containers", index];
  const command = strings(field(object, "command")) ?? [];
  const isInjected = command[0] === INJECTED.redisCommand || command[0] === INJECTED.sentinelCommand;
  if (!isInjected) return;
  const given = asString(at(named(field(object, "env"), ENV.commandGiven)?.object, "value")) === "yes";
  const args = asArray(field(object, "args"));
  if (command[0] === INJECTED.sentinelCommand) {
    work.warnings.push(
      `container "${String(field(object, "name"))}": its former command is not known; the image's own command is used`,
    );
    work.remove([...path, "command"]);
  } else if (given && args !== undefined) {
    // The webhook merged the user's `command` and `args` into `args`, and the original split is lost.
    // Move the whole list to `command`, which runs the same command line.
    work.replace([...path, "command"], args);
    work.remove([...path, "args"]);
  } else work.remove([...path, "command"]);

  if (field(object, "terminationMessagePolicy") === END_OF_LOG) work.remove([...path, "terminationMessagePolicy"]);
  work.items(object, ["env"], (item) => isOurVariable(asString(field(item, "name")) ?? "") && !isUsersPassword(item), path);
  work.items(object, ["volumeMounts"], (item) => VOLUMES.includes(field(item, "name")), path);
  // Remove a TCP probe only if its port, period and thresholds match the webhook's probe. Otherwise the user wrote it.
  for (const [name, probe] of Object.entries({ startupProbe: startupProbe(port), ...tcpProbes(port) })) {
    const [program, , ...own] = strings(at(object, name, "exec", "command")) ?? [];
    const injected = name === "readinessProbe" ? [probe, SENTINEL_PROBE] : [probe];
    const alive = program === INJECTED.aliveCommand;
    if (alive && own.length > 0 && own[0] !== WAIT_FLAG) work.replace([...path, name, "exec", "command"], own);
    else if (alive || injected.some((one) => covers(field(object, name), one))) work.remove([...path, name]);
  }
  unwrapReadinessProbe(work, object, [...path, "readinessProbe"], port);
  const hook = at(object, "lifecycle", "preStop", "exec", "command");
  if (JSON.stringify(hook) !== JSON.stringify([INJECTED.preStopCommand])) return;
  const others = Object.keys(asObject(field(object, "lifecycle")) ?? {}).filter((key) => key !== "preStop");
  work.remove(others.length === 0 ? [...path, "lifecycle"] : [...path, "lifecycle", "preStop"]);
}

function unwrapReadinessProbe(work: Work, container: JsonObject, path: Path, port: number): void {
  const { exec, ...probe } = asObject(field(container, "readinessProbe")) ?? {};
  const [wrapper, ...words] = strings(at(exec, "command")) ?? [];
  if (wrapper !== INJECTED.readyCommand) return;
  while (words[0] === ONCE_FLAG) words.splice(0, 2 + Math.max(0, Number(words[1]) || 0));
  if (words[0] !== INJECTED.aliveCommand) work.replace([...path, "exec", "command"], words);
  else if (covers(probe, EXEC_READINESS)) work.remove(path);
  else work.replace(path, { tcpSocket: { port }, ...probe });
}

/**
 * Whether the user set this REDISCLI_AUTH or VALKEYCLI_AUTH. The webhook keeps such a variable, so `uninject` does too.
 */
function isUsersPassword(item: JsonObject): boolean {
  const name = asString(field(item, "name")) ?? "";
  if (asString(at(item, "valueFrom", "secretKeyRef", "name"))?.endsWith(passwordCopyName(""))) return false;
  return !name.startsWith("REDIS_HA_") && !String(field(item, "value") ?? "").includes(`$(${ENV.password})`);
}

/** The readiness probe that the webhook adds to a pod with the role sentinel. */
const SENTINEL_PROBE = { tcpSocket: { port: SENTINEL_PORT }, ...SENTINEL_PROBE_TIMES };

class Work extends Patch implements Uninjected {
  readonly warnings: string[] = [];

  /** Removes keys of a map, and the map itself if it is then empty. */
  keys(root: JsonObject, path: readonly string[], shouldRemove: (key: string) => boolean): void {
    const map = asObject(at(root, ...path));
    const all = Object.keys(map ?? {});
    const gone = all.filter(shouldRemove);
    if (gone.length === 0) return;
    if (gone.length === all.length) this.remove(path);
    else for (const key of gone) this.remove([...path, key]);
  }

  /**
   * Removes items of a list, and the list itself if it is then empty. The last item is removed first, so that the paths
   * of the other items stay valid.
   */
  items(root: JsonObject, path: readonly string[], shouldRemove: (item: JsonObject) => boolean, prefix: Path = []): void {
    const all = objects(at(root, ...path));
    const gone = all.filter(({ object }) => shouldRemove(object));
    if (gone.length === 0) return;
    if (gone.length === asArray(at(root, ...path))?.length) this.remove([...prefix, ...path]);
    else for (const { index } of gone.toReversed()) this.remove([...prefix, ...path, index]);
  }
}

/**
 * Reads a pod template into a typed value. With workload-reader.ts, this is the only place where the workload rules look
 * into raw JSON. The API server validates an object only after the webhook, so a field of a wrong type counts as absent.
 */
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { type GroupSettings, parseSettings } from "../../model/settings/settings.ts";
import {
  asNumber,
  asObject,
  asString,
  at,
  covers,
  field,
  type JsonObject,
  named,
  objects,
  type StringMap,
  stringMap,
} from "../json.ts";
import { optsIn } from "./opt-in.ts";
import type { ServerInPod } from "./password-source.ts";
import { mountsBesideData, type SharedVolume, sharedVolumesOf, startText } from "./plain-server.ts";
import { chooseContainer, runsSentinel } from "./server-container.ts";

export interface PodTemplate {
  readonly annotations: StringMap;
  readonly labels: StringMap;
  readonly settings: GroupSettings;
  /** it has any annotation or label of redis-ha, even a mistyped one */
  readonly optsIn: boolean;
  /** the name of the group as it is written, even if it is invalid */
  readonly groupName: string | undefined;
  /** the role as it is written, even if it is invalid */
  readonly roleName: string | undefined;
  /** it names a valid group, so its pods are members */
  readonly isInGroup: boolean;
  /** the image of each container, by the container's name */
  readonly images: ReadonlyMap<string, string>;
  /** the name of a container that runs Sentinel */
  readonly ownSentinel: string | undefined;
  /** it has a nodeName, a nodeSelector or a required node affinity */
  readonly choosesNodes: boolean;
  readonly volumeNames: readonly string[];
  /** what `parseSettings` has to say about its annotations, such as a typo */
  readonly settingWarnings: readonly string[];
  /** its pods get a PersistentVolumeClaim that the template names, for any purpose */
  readonly namesClaim: boolean;
  /** the template itself, only to be passed to the code that reads or injects pods */
  readonly json: JsonObject;
}

export function readTemplate(value: unknown): PodTemplate {
  const json = asObject(value) ?? {};
  const annotations = stringMap(at(json, "metadata", "annotations"));
  const labels = stringMap(at(json, "metadata", "labels"));
  const { settings, warnings } = parseSettings(annotations, labels);
  const images = objects(at(json, "spec", "containers")).map(
    ({ object }) => [asString(field(object, "name")) ?? "", asString(field(object, "image")) ?? ""] as const,
  );
  const sentinel = objects(at(json, "spec", "containers")).find(({ object }) => runsSentinel(object));
  return {
    annotations,
    labels,
    settings,
    optsIn: optsIn(annotations, labels),
    groupName: annotations[ANNOTATION.cluster] ?? labels[LABEL.cluster],
    roleName: annotations[ANNOTATION.role] ?? labels[LABEL.role],
    isInGroup: settings.cluster !== "",
    images: new Map(images),
    ownSentinel: asString(at(sentinel?.object, "name")),
    choosesNodes:
      Boolean(at(json, "spec", "nodeName")) ||
      Object.keys(stringMap(at(json, "spec", "nodeSelector"))).some((key) => !/^kubernetes\.io\/(os|arch)$/.test(key)) ||
      asObject(at(json, "spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution")) !== undefined,
    volumeNames: objects(at(json, "spec", "volumes")).flatMap(({ object }) => asString(field(object, "name")) ?? []),
    settingWarnings: warnings,
    namesClaim: volumesOfPods(json, settings).some((volume) => field(volume, "persistentVolumeClaim") !== undefined),
    json,
  };
}

/** Returns the template without the annotations `removed`, and with the annotations `added`. */
export function withAnnotations({ json }: PodTemplate, added: StringMap, removed: readonly string[]): PodTemplate {
  const metadata = asObject(field(json, "metadata"));
  const kept = Object.entries(asObject(field(metadata, "annotations")) ?? {}).filter(([key]) => !removed.includes(key));
  const annotations = { ...Object.fromEntries(kept), ...added };
  return readTemplate({ metadata: { ...metadata, annotations }, spec: field(json, "spec") });
}

/** Whether two templates are equal, so that a change from one to the other replaces no pod. */
export const isSameTemplate = (one: PodTemplate, other: PodTemplate): boolean =>
  covers(one.json, other.json) && covers(other.json, one.json);

/**
 * The container that runs the server; undefined if it is not clear which one that is.
 * @param settings may name the container. A plain template has no settings, so pass those of the group's template
 */
export function serverIn(template: PodTemplate, settings: GroupSettings = template.settings): ServerInPod | undefined {
  const found = chooseContainer(template.json, settings);
  return "error" in found ? undefined : { pod: template.json, container: found.object };
}

/** The port of the node that leads to the server's port, if there is one. */
export function hostPortOf({ container }: ServerInPod, port: number): number | undefined {
  const own = objects(field(container, "ports")).filter(({ object }) => field(object, "containerPort") === port);
  return own.map(({ object }) => asNumber(field(object, "hostPort"))).find(Boolean);
}

/** Where the servers of a workload keep their data. */
export interface Storage {
  /** each pod has its own claim from volumeClaimTemplates. A shared claim then has another purpose, such as backups */
  readonly hasClaimTemplates: boolean;
  /** the volumes into which all servers would write; the likeliest data volume comes first */
  readonly shared: readonly SharedVolume[];
  /** the annotation `claim-per-pod` names the first of these volumes */
  readonly hasClaimPerPod: boolean;
  /** the volumes with a claim that all servers mount, and in which they certainly keep no data */
  readonly claimsBesideData: readonly string[];
  /** no volume with data outlasts a pod */
  readonly isInMemory: boolean;
}

/** Sources of volumes whose files end with the pod, or that no server can write. */
const NOT_LASTING = ["emptyDir", "ephemeral", "configMap", "secret", "projected", "downwardAPI"];

/** @param settings choose the server's container, as in `serverIn` */
export function readStorage(template: PodTemplate, hasClaimTemplates: boolean, settings: GroupSettings): Storage {
  if (hasClaimTemplates) return { hasClaimTemplates, shared: [], hasClaimPerPod: false, claimsBesideData: [], isInMemory: false };
  const server = settings.role === "sentinel" ? undefined : serverIn(template, settings)?.container;
  const volumes = volumesOfPods(template.json, template.settings);
  const shared = server === undefined ? [] : sharedVolumesOf(volumes, server);
  const besideData = (server === undefined ? [] : mountsBesideData(server))
    .flatMap((mount) => asString(field(mount, "name")) ?? [])
    .filter((name) => !shared.some((volume) => volume.name === name));
  const mayKeepData = (volume: JsonObject): boolean =>
    !besideData.some((name) => name === field(volume, "name")) &&
    NOT_LASTING.every((source) => field(volume, source) === undefined);
  return {
    hasClaimTemplates,
    shared,
    hasClaimPerPod: shared[0] !== undefined && shared[0].name === template.settings.claimPerPod,
    claimsBesideData: [...new Set(besideData)].filter(
      (name) => field(named(volumes, name)?.object, "persistentVolumeClaim") !== undefined,
    ),
    isInMemory: !volumes.some(mayKeepData),
  };
}

/**
 * The volumes with a claim that nothing in the pod uses: the server keeps no data there, its command line names no file there,
 * and no other container mounts it, except to set its owner. The annotation `empty-dir` is ignored.
 */
export function unusedClaimsOf(template: PodTemplate): string[] {
  const server = serverIn(template)?.container;
  if (server === undefined) return [];
  const containers = (list: string): JsonObject[] => objects(at(template.json, "spec", list)).map(({ object }) => object);
  const others = [
    ...containers("containers").filter((container) => container !== server),
    ...containers("initContainers").filter((container) => !/\bch(own|mod)\b/.test(startText(container))),
  ];
  const text = startText(server);
  const idle = mountsBesideData(server).filter((mount) => !text.includes(asString(field(mount, "mountPath")) ?? ""));
  const usedMounts = [server, ...others]
    .flatMap((one) => objects(field(one, "volumeMounts")))
    .filter(({ object }) => !idle.includes(object));
  const used = new Set(usedMounts.map(({ object }) => field(object, "name")));
  const names = new Set(idle.flatMap((mount) => asString(field(mount, "name")) ?? []));
  return [...names].filter((name) => !used.has(name) && claimNameOf(template, name) !== undefined);
}

export const claimNameOf = ({ json }: PodTemplate, volume: string): string | undefined =>
  asString(at(named(at(json, "spec", "volumes"), volume)?.object, "persistentVolumeClaim", "claimName"));

/** For a StatefulSet: where the server mounts a volume of `volumeClaimTemplates`, if it certainly keeps its data on none. */
export function unusedClaimTemplateOf(template: PodTemplate): string | undefined {
  const server = serverIn(template)?.container;
  if (server === undefined) return undefined;
  const idle = mountsBesideData(server);
  const ofClaimTemplates = objects(field(server, "volumeMounts"))
    .map(({ object }) => object)
    .filter((mount) => !template.volumeNames.includes(asString(field(mount, "name")) ?? ""));
  return ofClaimTemplates.every((mount) => idle.includes(mount)) ? asString(field(ofClaimTemplates[0], "mountPath")) : undefined;
}

/** The volumes of a template, without those that the annotation `empty-dir` replaces in its pods. */
function volumesOfPods(template: JsonObject, { emptyDir = [] }: GroupSettings): JsonObject[] {
  const volumes = objects(at(template, "spec", "volumes")).map(({ object }) => object);
  return volumes.filter((volume) => !emptyDir.some((name) => name === field(volume, "name")));
}

/** Reads from a pod or template whether each pod can get an empty claim instead of its shared data volume. Pure. */
import { isSibling } from "../../model/volumes/pool.ts";
import { asString, at, field, type JsonObject, named, objects } from "../json.ts";
import type { ServerInPod } from "./password-source.ts";
import { startText } from "./plain-server.ts";
import { type PodTemplate, readStorage, serverIn } from "./template-reader.ts";

/** Why an empty claim would not do. */
export type VolumeObstacle =
  /** the server writes to several shared volumes, and it is not known which one has the data */
  | "several-volumes"
  /** another volume is mounted where servers usually keep their data */
  | "other-purpose"
  /** Kubernetes allows no scheduling gate in a pod that names its node, and binds no local volume for it */
  | "node-name"
  /** the server starts from a file on the volume, such as its configuration */
  | "needs-file";

export interface DataVolume {
  readonly name: string;
  /** the claim that the volume names; undefined for an inline volume, such as a `hostPath` */
  readonly claim: string | undefined;
  readonly obstacle: VolumeObstacle | undefined;
  /** the memory limit of the server, which bounds its data */
  readonly memoryLimit: string | undefined;
}

/** Returns undefined if the servers share no volume, or if this pod already has a sibling. */
export function dataVolumeOf(template: PodTemplate): DataVolume | undefined {
  const server = serverIn(template);
  const [volume, ...others] = readStorage(template, false, template.settings).shared;
  if (server === undefined || volume === undefined) return undefined;
  const { name } = volume;
  const claim = asString(at(named(at(server.pod, "spec", "volumes"), name)?.object, "persistentVolumeClaim", "claimName"));
  if (isSibling(claim)) return undefined;

  const obstacle = (): VolumeObstacle | undefined => {
    if (startsFrom(name, server)) return "needs-file";
    if (others.some((other) => other.name !== name)) return "several-volumes";
    if (!volume.hasFolder && mountsOtherDataFolder(name, server.container)) return "other-purpose";
    return at(server.pod, "spec", "nodeName") ? "node-name" : undefined;
  };
  return { name, claim, obstacle: obstacle(), memoryLimit: asString(at(server.container, "resources", "limits", "memory")) };
}

const mountsOtherDataFolder = (volume: string, container: JsonObject): boolean =>
  objects(field(container, "volumeMounts")).some(
    ({ object }) => field(object, "name") !== volume && asString(field(object, "mountPath"))?.endsWith("/data"),
  );

/** Whether the server needs a file that somebody has put on the volume. An init container or a script may write it anew. */
function startsFrom(volume: string, { pod, container }: ServerInPod): boolean {
  const words = startText(container).split(" ");
  const mayWriteIt = objects(at(pod, "spec", "initContainers")).length > 0 || words.some((word) => /^-\w?c$/.test(word));
  const file = words.find((word) => /\.(conf|acl|so|sh)$/.test(word));
  const [mount] = objects(field(container, "volumeMounts"))
    .map(({ object }) => ({ name: field(object, "name"), path: `${asString(field(object, "mountPath"))}/`.replace("//", "/") }))
    .filter(({ path }) => `${file}/`.startsWith(path))
    .sort((a, b) => b.path.length - a.path.length);
  return !mayWriteIt && mount?.name === volume;
}

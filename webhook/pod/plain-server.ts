/** Reads from a pod template how a plain Redis runs: its port, and where its data is. Configuration files are not visible. */
import { REDIS_PORT } from "../../model/names.ts";
import { asNumber, asString, at, field, type JsonObject, named, objects } from "../json.ts";
import { argumentOf, hasOnlyOptions, hasOwnAcl, optionOf, wordsOf } from "./configuration.ts";
import { plainTlsOf, settingOf } from "./plain-tls.ts";

/** The command line of a container, and its variables as `NAME=VALUE`, in one text. */
export function startText(server: JsonObject): string {
  const variables = objects(field(server, "env")).map(
    ({ object }) => `${asString(field(object, "name"))}=${asString(field(object, "value")) ?? ""}`,
  );
  return [...wordsOf(server), ...variables].join(" ");
}

/** The images of the Redis and Valkey projects, also through a mirror. Any other image may have its own command and folder. */
export const isOfficialImage = (image: string): boolean =>
  /^(docker\.io\/)?redis([:@]|$)|(^|\/)(library\/redis|valkey\/valkey)([:@]|$)/.test(image);

/** The port on which the server listens: from its options or variables, else the only port that it declares. */
export function serverPortOf(server: JsonObject): number {
  const tls = plainTlsOf(server);
  if (tls !== undefined) return tls.plaintextPort ?? tls.port;
  const given = settingOf(server, "port", "PORT_NUMBER") ?? "";
  if (/^[1-9]\d{0,4}$/.test(given)) return Number(given);
  if (hasOnlyOptions(server) && optionOf(server, "port") === undefined) return REDIS_PORT;
  const [only, second] = objects(field(server, "ports")).map(({ object }) => asNumber(field(object, "containerPort")));
  return only !== undefined && second === undefined ? only : REDIS_PORT;
}

/** Whether `serverPortOf` is more than a guess. A second declared port, such as an exporter's, hides that of a file. */
export const showsPort = (server: JsonObject): boolean =>
  hasOnlyOptions(server) ||
  optionOf(server, "port") !== undefined ||
  startText(server).includes("_PORT_NUMBER=") ||
  objects(field(server, "ports")).length === 1;

/** Whether a file, an ACL rule, or variables that the pod template does not show, may give the server a password. */
export const mayHidePassword = (server: JsonObject): boolean =>
  hasOwnAcl(server) ||
  (!hasOnlyOptions(server) && (/\.conf\b/.test(startText(server)) || objects(field(server, "envFrom")).length > 0));

/** Whether the command line or a variable makes some pods replicas. */
export const mentionsReplication = (server: JsonObject): boolean =>
  /replicaof|slaveof|_REPLICATION_MODE=/i.test(startText(server));

/** A volume in which all pods of a workload would write their data files. */
export interface SharedVolume {
  readonly name: string;
  /** equal for mounts that lead to the same files */
  readonly id: string;
  /** the field of the volume that names its source, such as `persistentVolumeClaim` */
  readonly source: string;
  /** the data folder is in it, as far as the command line shows */
  readonly hasFolder: boolean;
  /** the server certainly saves its data there when it ends, and a new pod finds that data on any node */
  readonly keepsData: boolean;
  /** the server certainly does not */
  readonly savesNothing: boolean;
}

/** The sources of volumes that outlast a pod, and that are the same for all pods of a template. */
export const SHARED_SOURCES: readonly string[] = ["persistentVolumeClaim", "hostPath", "nfs"];

const dataFolderOf = (server: JsonObject): string =>
  optionOf(server, "dir") || (asString(field(server, "workingDir")) ?? "/data");

/** The writable mounts of the server in which it certainly keeps no data. Empty if a file or the image may choose the folder. */
export function mountsBesideData(server: JsonObject): JsonObject[] {
  const folder = `${dataFolderOf(server)}/`.replace(/\/\/$/, "/");
  const isPlainPath = /^(\/[\w-]+)+\/$/.test(folder);
  if (!isPlainPath || !isOfficialImage(asString(field(server, "image")) ?? "") || !hasOnlyOptions(server)) return [];
  return objects(field(server, "volumeMounts"))
    .map(({ object }) => object)
    .filter((mount) => {
      const path = `${asString(field(mount, "mountPath"))}/`.replace(/\/\/$/, "/");
      return field(mount, "readOnly") !== true && !folder.startsWith(path) && !path.startsWith(folder);
    });
}

/** Returns the volumes of the server that a new pod would share with the old pod. That of the data folder comes first. */
export function sharedVolumesOf(volumes: readonly JsonObject[], server: JsonObject): SharedVolume[] {
  const isKnown = hasOnlyOptions(server);
  const folder = dataFolderOf(server);
  const idle = mountsBesideData(server);
  const saves = isKnown && (argumentOf(server, "appendonly") === "yes" || /^[1-9]/.test(argumentOf(server, "save") ?? "1"));
  const shared = objects(field(server, "volumeMounts")).flatMap(({ object: mount }) => {
    if (idle.includes(mount) || field(mount, "readOnly") === true || field(mount, "subPathExpr") !== undefined) return [];
    const name = asString(field(mount, "name")) ?? "";
    const volume = named(volumes, name)?.object;
    const source = SHARED_SOURCES.find((key) => field(volume, key) !== undefined);
    if (source === undefined || at(volume, source, "readOnly") === true) return [];
    const hasFolder = `${folder}/`.startsWith(`${asString(field(mount, "mountPath"))}/`.replace(/\/\/$/, "/"));
    // A directory of the node often has another purpose, such as the time zone.
    if (source === "hostPath" && !hasFolder) return [];
    const place = ["claimName", "server", "path"].map((key) => at(volume, source, key));
    const id = [...place, field(mount, "subPath")].map(asString).join(":");
    return [
      {
        name,
        id,
        source,
        hasFolder,
        keepsData: saves && hasFolder && source !== "hostPath",
        savesNothing: isKnown && !saves,
      },
    ];
  });
  return shared.sort((a, b) => Number(b.hasFolder) - Number(a.hasFolder));
}

/** Reads from a pod template how a plain Redis runs: its port, and where its data is. Configuration files are not visible. */
import { REDIS_PORT } from "../../model/names.ts";
import { asNumber, asString, at, field, type JsonObject, named, objects, strings } from "../json.ts";
import { plainTlsOf } from "./plain-tls.ts";

/** The command line of a container, and its variables as `NAME=VALUE`, in one text. */
export function startText(server: JsonObject): string {
  const variables = objects(field(server, "env")).map(
    ({ object }) => `${asString(field(object, "name"))}=${asString(field(object, "value")) ?? ""}`,
  );
  return [...wordsOf(server), ...variables].join(" ");
}

const wordsOf = (server: JsonObject): string[] => ["command", "args"].flatMap((key) => strings(field(server, key)) ?? []);

/**
 * The options of a server whose command line is its whole configuration, by name. Returns undefined if a script, a
 * configuration file or an unknown image may add settings.
 */
export function allOptions(server: JsonObject): ReadonlyMap<string, string> | undefined {
  const words = wordsOf(server);
  const image = asString(field(server, "image")) ?? "";
  const isStock = /(^|\/)(redis|valkey)(:[^/]*|@[^/]*)?$/.test(image) && !image.includes("bitnami");
  if (!isStock) return undefined;
  const rest = /(^|\/)(redis|valkey)-server$/.test(words[0] ?? "") ? words.slice(1) : words;
  if (rest.length > 0 && !rest[0]?.startsWith("--")) return undefined;
  const options = new Map<string, string>();
  for (const option of ` ${rest.join(" ")}`.split(" --").slice(1)) {
    const [name = "", ...values] = option.trim().split(" ");
    options.set(name.toLowerCase(), values.join(" ").replaceAll(/["']/g, ""));
  }
  return options.has("include") ? undefined : options;
}

/** The images of the Redis and Valkey projects, also through a mirror. Any other image may have its own command and folder. */
export const isOfficialImage = (image: string): boolean =>
  /^(docker\.io\/)?redis([:@]|$)|(^|\/)(library\/redis|valkey\/valkey)([:@]|$)/.test(image);

/** The port on which the server listens: from its options or variables, else the only port that it declares. */
export function serverPortOf(server: JsonObject): number {
  const tls = plainTlsOf(server, startText(server));
  if (tls !== undefined) return tls.plaintextPort ?? tls.port;
  const literal = (reference: string, name: string): string =>
    asString(field(named(field(server, "env"), name)?.object, "value")) ?? reference;
  const text = startText(server).replace(/(?<=--port ["']?)\$[({]?(\w+)[)}]?/, literal);
  const given = /(?:--port ["']?|\b(?:REDIS|VALKEY)_PORT_NUMBER=)([1-9]\d{0,4})\b/.exec(text)?.[1];
  if (given !== undefined) return Number(given);
  const options = allOptions(server);
  if (options !== undefined && !options.has("port")) return REDIS_PORT;
  const [only, second] = objects(field(server, "ports")).map(({ object }) => asNumber(field(object, "containerPort")));
  return only !== undefined && second === undefined ? only : REDIS_PORT;
}

/** Whether `serverPortOf` is more than a guess. A second declared port, such as an exporter's, hides that of a file. */
export const showsPort = (server: JsonObject): boolean =>
  allOptions(server) !== undefined ||
  /--port |_PORT_NUMBER=/.test(startText(server)) ||
  objects(field(server, "ports")).length === 1;

/** Whether a configuration file, or variables that the pod template does not show, may give the server a password. */
export const mayHidePassword = (server: JsonObject): boolean =>
  allOptions(server) === undefined && (/\.conf\b/.test(startText(server)) || objects(field(server, "envFrom")).length > 0);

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
  /--dir ["']?([^\s"']+)/.exec(startText(server))?.[1] ?? asString(field(server, "workingDir")) ?? "/data";

/** The writable mounts of the server in which it certainly keeps no data. Empty if a file or the image may choose the folder. */
export function mountsBesideData(server: JsonObject): JsonObject[] {
  const folder = `${dataFolderOf(server)}/`.replace(/\/\/$/, "/");
  const isPlainPath = /^(\/[\w-]+)+\/$/.test(folder);
  if (!isPlainPath || !isOfficialImage(asString(field(server, "image")) ?? "") || allOptions(server) === undefined) return [];
  return objects(field(server, "volumeMounts"))
    .map(({ object }) => object)
    .filter((mount) => {
      const path = `${asString(field(mount, "mountPath"))}/`.replace(/\/\/$/, "/");
      return field(mount, "readOnly") !== true && !folder.startsWith(path) && !path.startsWith(folder);
    });
}

/** Returns the volumes of the server that a new pod would share with the old pod. That of the data folder comes first. */
export function sharedVolumesOf(volumes: readonly JsonObject[], server: JsonObject): SharedVolume[] {
  const options = allOptions(server);
  const folder = dataFolderOf(server);
  const idle = mountsBesideData(server);
  const saves = options !== undefined && (options.get("appendonly") === "yes" || /^[1-9]/.test(options.get("save") ?? "1"));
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
        savesNothing: options !== undefined && !saves,
      },
    ];
  });
  return shared.sort((a, b) => Number(b.hasFolder) - Number(a.hasFolder));
}

/** Reads from a pod template whether a plain Redis speaks TLS, and where its certificate is. Configuration files are not visible. */
import { REDIS_PORT, TLS_FILES } from "../../model/names.ts";
import { asObject, asString, at, field, type JsonObject, named, objects } from "../json.ts";
import { literalsOf, optionOf } from "./configuration.ts";
import type { ServerInPod } from "./password-source.ts";

export interface PlainTls {
  readonly port: number;
  /** the port without TLS; undefined: the server speaks only TLS */
  readonly plaintextPort: number | undefined;
}

/** A variable of Bitnami's image. */
const variableOf = (server: JsonObject, name: string): string | undefined =>
  literalsOf(server).get(`REDIS_${name}`) || literalsOf(server).get(`VALKEY_${name}`) || undefined;

/** The value of an option, or else of a variable of Bitnami's image. Undefined also if it refers to an unknown variable. */
export function settingOf(server: JsonObject, option: string, variable: string): string | undefined {
  const value = optionOf(server, option) ?? variableOf(server, variable);
  return value?.startsWith("$") ? undefined : value;
}

/** Returns undefined if the template shows no TLS. */
export function plainTlsOf(server: JsonObject): PlainTls | undefined {
  const isBitnami = /^(yes|true)$/.test(variableOf(server, "TLS_ENABLED") ?? "");
  if (!isBitnami && optionOf(server, "tls-port") === undefined) return undefined;
  const given = settingOf(server, "tls-port", "TLS_PORT_NUMBER") ?? variableOf(server, "TLS_PORT");
  const port = Number(given ?? (isBitnami ? REDIS_PORT : 0));
  if (!Number.isInteger(port) || port <= 0) return undefined;
  const plaintextPort = Number(settingOf(server, "port", "PORT_NUMBER") ?? REDIS_PORT);
  // A server cannot speak both on one port, so a file or Bitnami's script has turned plaintext off.
  return { port, plaintextPort: plaintextPort > 0 && plaintextPort !== port ? plaintextPort : undefined };
}

const FILE_SETTINGS = [
  ["tls-cert-file", "TLS_CERT_FILE", TLS_FILES.certificate],
  ["tls-key-file", "TLS_KEY_FILE", TLS_FILES.key],
  ["tls-ca-cert-file", "TLS_CA_FILE", TLS_FILES.authority],
] as const;

/** The Secret from which the server reads certificate, key and CA, if it has them under the keys that a group needs. */
export function certificateSecretOf({ pod, container }: ServerInPod): string | undefined {
  const paths = FILE_SETTINGS.map(([option, variable]) => settingOf(container, option, variable));
  for (const { object: mount } of objects(field(container, "volumeMounts"))) {
    const folder = (asString(field(mount, "mountPath")) ?? "").replace(/\/$/, "");
    if (FILE_SETTINGS.some(([, , key], index) => paths[index] !== `${folder}/${key}`)) continue;
    const secret = asObject(field(named(at(pod, "spec", "volumes"), asString(field(mount, "name")) ?? "")?.object, "secret"));
    const renamesKeys = objects(field(secret, "items")).some(({ object }) => field(object, "key") !== field(object, "path"));
    if (!renamesKeys) return asString(field(secret, "secretName"));
  }
  return undefined;
}

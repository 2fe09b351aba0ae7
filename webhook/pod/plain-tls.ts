/** Reads from a pod template whether a plain Redis speaks TLS, and where its certificate is. Configuration files are not visible. */
import { REDIS_PORT, TLS_FILES } from "../../model/names.ts";
import { asObject, asString, at, field, type JsonObject, named, objects } from "../json.ts";
import type { ServerInPod } from "./password-source.ts";

export interface PlainTls {
  readonly port: number;
  /** the port without TLS; undefined: the server speaks only TLS */
  readonly plaintextPort: number | undefined;
}

/** The value of an option, or else of a variable of Bitnami's image. A reference to a literal variable is resolved. */
function valueIn(server: JsonObject, text: string, option: string, variable: string): string | undefined {
  const found =
    new RegExp(`--${option} ["']?([^\\s"']+)`).exec(text) ?? new RegExp(`\\b(?:REDIS|VALKEY)_${variable}=(\\S+)`).exec(text);
  const name = /^\$[({]?(\w+)[)}]?$/.exec(found?.[1] ?? "")?.[1];
  return name === undefined ? found?.[1] : asString(field(named(field(server, "env"), name)?.object, "value"));
}

/**
 * Returns undefined if the template shows no TLS.
 * @param text the result of `startText`
 */
export function plainTlsOf(server: JsonObject, text: string): PlainTls | undefined {
  const isBitnami = /\b(?:REDIS|VALKEY)_TLS_ENABLED=(yes|true)\b/.test(text);
  if (!isBitnami && !text.includes("--tls-port")) return undefined;
  const port = Number(valueIn(server, text, "tls-port", "TLS_PORT(?:_NUMBER)?") ?? (isBitnami ? REDIS_PORT : 0));
  if (!Number.isInteger(port) || port <= 0) return undefined;
  const plaintextPort = Number(valueIn(server, text, "port", "PORT_NUMBER") ?? REDIS_PORT);
  // A server cannot speak both on one port, so a file or Bitnami's script has turned plaintext off.
  return { port, plaintextPort: plaintextPort > 0 && plaintextPort !== port ? plaintextPort : undefined };
}

const FILE_SETTINGS = [
  ["tls-cert-file", "TLS_CERT_FILE", TLS_FILES.certificate],
  ["tls-key-file", "TLS_KEY_FILE", TLS_FILES.key],
  ["tls-ca-cert-file", "TLS_CA_FILE", TLS_FILES.authority],
] as const;

/** The Secret from which the server reads certificate, key and CA, if it has them under the keys that a group needs. */
export function certificateSecretOf({ pod, container }: ServerInPod, text: string): string | undefined {
  const paths = FILE_SETTINGS.map(([option, variable]) => valueIn(container, text, option, variable));
  for (const { object: mount } of objects(field(container, "volumeMounts"))) {
    const folder = (asString(field(mount, "mountPath")) ?? "").replace(/\/$/, "");
    if (FILE_SETTINGS.some(([, , key], index) => paths[index] !== `${folder}/${key}`)) continue;
    const secret = asObject(field(named(at(pod, "spec", "volumes"), asString(field(mount, "name")) ?? "")?.object, "secret"));
    const renamesKeys = objects(field(secret, "items")).some(({ object }) => field(object, "key") !== field(object, "path"));
    if (!renamesKeys) return asString(field(secret, "secretName"));
  }
  return undefined;
}

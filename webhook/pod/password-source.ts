/**
 * Traces where a container's server gets its password, for `auth: container`. The webhook learns whether that is
 * possible, and the handlers read the places (handlers/secrets/container-password.ts). Pure.
 */
import { asString, at, field, type JsonObject, named, objects } from "../json.ts";
import { configFileOf, fileNamedBy, optionsOf, wordsOf } from "./configuration.ts";

export interface KeyReference {
  readonly kind: "Secret" | "ConfigMap";
  readonly name: string;
  readonly key: string;
  /** the pod also starts without the object */
  readonly optional: boolean;
}

export interface PasswordPlace {
  /** a text of the pod's spec, which must never be shown, or the key that has the text */
  readonly text: string | KeyReference;
  /** the text is the password, a file with only the password, a redis.conf, or options of the server */
  readonly format: "value" | "file" | "config" | "options";
}

export interface PasswordSource {
  /** the first place that sets a password decides */
  readonly places: readonly PasswordPlace[];
  /** false: only the content of the places shows whether there is a password */
  readonly isCertain: boolean;
}

export interface ServerInPod {
  readonly pod: JsonObject;
  readonly container: JsonObject;
}

const PASSWORD_VARIABLES: readonly string[] = ["REDIS_PASSWORD", "VALKEY_PASSWORD"];
/** The images of Redis Stack, Bitnami and Valkey add these variables to the server's options. */
const OPTION_VARIABLES: readonly string[] = ["REDIS_ARGS", "REDIS_EXTRA_FLAGS", "VALKEY_EXTRA_FLAGS"];
/** Captures the value as one word of a shell, with its quotes. */
const OPTION = /--requirepass[ \t]+(?:\\\n\s*)?((?:"[^"]*"|'[^']*'|\$\([^()]*\)|[^\s;&|"']){1,1024})/;
const STARTS_SERVER = /(?:redis|valkey)-server\b/;

/** Returns undefined if the server has a password that cannot be traced, such as one that a script computes. */
export function passwordSource(server: ServerInPod): PasswordSource | undefined {
  const given = ofOption(server);
  if (given !== undefined) {
    const [first] = given;
    if (first?.text === "") return { places: [], isCertain: false };
    return first === undefined ? undefined : { places: given, isCertain: true };
  }
  const line = lineOf(server);
  const image = asString(field(server.container, "image")) ?? "";
  const file = configFileOf(server.container);
  const mounted = file === undefined ? [] : filePlaces(server, file, "config");
  const config = file === undefined || mounted.length > 0 ? mounted : ofWrittenConfig(server, file);
  // A server that is started directly ignores variables. In envFrom they may be meant for other programs.
  const isDirect =
    STARTS_SERVER.test(line) || file !== undefined || (line === "" && /^(docker\.io\/)?(library\/)?redis(:|@|$)/.test(image));
  const isUsed = (name: string): boolean =>
    line.includes(name) || (!isDirect && (image.includes("bitnami") || variableOf(server, name) !== undefined));
  const passwords = PASSWORD_VARIABLES.flatMap((name) => [
    ...(isUsed(`${name}_FILE`) ? filePlaces(server, literalOf(server, `${name}_FILE`), "file") : []),
    ...(isUsed(name) ? variablePlaces(server, name, "value") : []),
  ]).filter(({ text }) => text !== "");
  const options = OPTION_VARIABLES.filter((name) => isUsed(name) || (!isDirect && image.includes("redis-stack")))
    .flatMap((name) => variablePlaces(server, name, "options"))
    .filter(({ text }) => typeof text !== "string");
  const isCertain = passwords.some(({ text, format }) => typeof text === "string" || format === "file");
  const places = [...options, ...passwords, ...(config ?? [])];
  // A script that cannot be traced may still name one of the usual variables.
  return config === undefined && places.length === 0 ? undefined : { places, isCertain };
}

/** Captures the first password in the rule of the user `default`. The rule ends at the next option. */
const OPTION_WITH_RULE = /(?:^|\s)--user[ \t]+["']?default(?=\s)(?:(?!\s--).){0,1024}?[ \t]["'\\]?>([^\s"']+)/;

/** The places of a password that the options `--user default`, `--aclfile` and `--include` give the server. */
export function placesOfOtherOptions(server: ServerInPod): PasswordPlace[] {
  const line = lineOf(server);
  const inRule = OPTION_WITH_RULE.exec(line)?.[1];
  const paths = optionsOf(server.container)
    .flatMap((option) => fileNamedBy(option) ?? [])
    .slice(-MAX_PATHS);
  return [
    ...(inRule === undefined ? [] : ofShellWord(server, inRule, line)),
    ...paths.toReversed().flatMap((path) => filePlaces(server, path, "config")),
  ];
}

/** Each variable can cost a request and a failed login. */
const MAX_VARIABLES = 8;
const LIKE_PASSWORD = /pass|auth|(^|_)pwd?$/i;

/** The variables of the server that may hold its password, the likeliest first. Only the running server can tell. */
export function passwordVariables(server: ServerInPod): (PasswordPlace & { readonly name: string })[] {
  const inOption = /\$[({]?(\w+)/.exec(OPTION.exec(lineOf(server))?.[1] ?? "")?.[1];
  const alike = objects(field(server.container, "env"))
    .map(({ object }) => asString(field(object, "name")) ?? "")
    .filter((name) => LIKE_PASSWORD.test(name) && !name.endsWith("_FILE"));
  return [...new Set([...(inOption === undefined ? [] : [inOption]), ...PASSWORD_VARIABLES, ...alike])]
    .filter((name) => !isInjectedVariable(server, name))
    .slice(0, MAX_VARIABLES)
    .flatMap((name) => variablePlaces(server, name, "value").map((place) => ({ ...place, name })))
    .slice(0, MAX_VARIABLES);
}

const isInjectedVariable = (server: ServerInPod, name: string): boolean =>
  name.startsWith("REDIS_HA_") ||
  OF_REDIS_HA.secret.test(asString(at(variableOf(server, name), "valueFrom", "secretKeyRef", "name")) ?? "");

/** The directive in a script that writes a configuration file. Captures a variable or `$(cat FILE)` that is its whole value. */
const WRITES_DIRECTIVE = /requirepass[ \t]+[\\"']{0,4}(\$\((?:cat |< ?)\/[\w./-]+\)|\$\(\w+\)|\$\{\w+\}|\$\w+)(?![\w$-])/;
const PATHS = /(?<![\w./])\/[\w./-]+/g;
/** A script can be long, and each path that it names is looked up in all mounts. */
const MAX_PATHS = 32;
/** The handlers trace the password in an injected pod. What the webhook has added there must not change the result. */
const OF_REDIS_HA = { container: /^redis-ha-/, secret: /-redis-ha(-key|-system|-copy)?$/ } as const;

/**
 * The places of the password in a configuration file that a script writes when the pod starts. The script belongs to an init
 * container that mounts the file's volume, or to the server's container. Returns undefined if a script sets a password whose
 * source is not clear. The result is a guess: the copy of an adoption checks it, and the old pod serves on if it is wrong.
 */
function ofWrittenConfig(server: ServerInPod, file: string): PasswordPlace[] | undefined {
  const volume = asString(field(mountOf(server.container, file)?.object, "name"));
  const initContainers = objects(at(server.pod, "spec", "initContainers"))
    .filter(({ object }) => !OF_REDIS_HA.container.test(asString(field(object, "name")) ?? ""))
    .filter(({ object }) => volume !== undefined && named(field(object, "volumeMounts"), volume) !== undefined)
    .map(({ object }) => ({ pod: server.pod, container: object }));
  const setter = [server, ...initContainers].find((one) => lineOf(one).includes("requirepass"));
  if (setter !== undefined) {
    const value = WRITES_DIRECTIVE.exec(lineOf(setter))?.[1];
    const places = value === undefined ? onlySecretOf(setter) : ofShellWord(setter, value, lineOf(setter));
    return places.length > 0 ? places : undefined;
  }
  // Without the directive in a script, an init container copies a template of the file, and may fill in a password.
  return initContainers.flatMap((writer) => {
    const secret = onlySecretOf(writer, /pass|auth/i);
    const templates = pathsIn(writer).filter((path) => path.includes(".conf"));
    return secret.length > 0 ? secret : templates.flatMap((path) => filePlaces(writer, path, "config"));
  });
}

const pathsIn = (script: ServerInPod): string[] => [...new Set(lineOf(script).match(PATHS))].slice(0, MAX_PATHS);

/**
 * The only key of a Secret that a container reads, as a variable or as a file that its script names; empty if there are several.
 * @param name must match the name of the variable or file
 */
function onlySecretOf(reader: ServerInPod, name: RegExp = /./): PasswordPlace[] {
  const variables = objects(field(reader.container, "env"))
    .filter(({ object }) => {
      const secret = asString(at(object, "valueFrom", "secretKeyRef", "name"));
      return secret !== undefined && !OF_REDIS_HA.secret.test(secret);
    })
    .map(({ object }) => asString(field(object, "name")) ?? "");
  const places = [
    ...variables
      .filter((variable) => name.test(variable))
      .slice(0, 2)
      .flatMap((variable) => variablePlaces(reader, variable, "value")),
    ...pathsIn(reader)
      .filter((path) => name.test(path) && !path.includes(".conf"))
      .flatMap((path) => filePlaces(reader, path, "file")),
  ].filter(({ text }) => typeof text !== "string" && text.kind === "Secret");
  return places.length === 1 ? places : [];
}

/** The value of `--requirepass` in a text of options. */
export const passwordInOptions = (options: string): string | undefined => OPTION.exec(options)?.[1]?.replace(QUOTED, "$2");
const QUOTED = /^(["'])(.*)\1$/s;

/** The places of the value of `--requirepass`; undefined without that option, and empty if it cannot be traced. */
function ofOption(server: ServerInPod): PasswordPlace[] | undefined {
  const words = wordsOf(server.container);
  if (words.includes("--requirepass")) return expanded(server, words[words.lastIndexOf("--requirepass") + 1] ?? "", "value");
  const script = [...words, ...OPTION_VARIABLES.map((name) => literalOf(server, name))].find((text) => OPTION.test(text));
  const word = OPTION.exec(script ?? "")?.[1];
  return script === undefined || word === undefined ? undefined : ofShellWord(server, word, script);
}

/** The places of one word of a shell script; empty if it cannot be traced. */
function ofShellWord(server: ServerInPod, word: string, script: string): PasswordPlace[] {
  const value = word.replace(QUOTED, "$2");
  if (/^'[^']*'$/.test(word) || /^\$\(\w+\)$/.test(value)) return expanded(server, value, "value");
  const file = /^\$\((?:cat |< ?)(\/[\w./-]+)\)$/.exec(value)?.[1];
  if (file !== undefined) return filePlaces(server, file, "file");
  const [, plain, braced] = /^\$(?:(\w+)|\{(\w+)(?::?\?[^}]*)?\})$/.exec(value) ?? [];
  const name = plain ?? braced;
  if (name !== undefined) return script.includes(`${name}=`) ? [] : variablePlaces(server, name, "value");
  return /[$`\\"']/.test(value) ? [] : [{ text: value, format: "value" }];
}

/** The places of a text in which Kubernetes replaces `$(NAME)` by a variable, and `$$` by `$`. */
function expanded(server: ServerInPod, text: string, format: PasswordPlace["format"], depth = 0): PasswordPlace[] {
  const name = /^\$\(([\w.-]+)\)$/.exec(text)?.[1];
  if (name !== undefined) return depth < 4 ? variablePlaces(server, name, format, depth + 1) : [];
  return text.includes("$(") ? [] : [{ text: text.replaceAll("$$", "$"), format }];
}

/** `env` wins over `envFrom`, and a later entry over an earlier one. */
function variablePlaces(server: ServerInPod, name: string, format: PasswordPlace["format"], depth = 0): PasswordPlace[] {
  const variable = variableOf(server, name);
  const from = field(variable, "valueFrom");
  if (variable !== undefined && from === undefined) return expanded(server, literalOf(server, name), format, depth);
  if (variable !== undefined) {
    const [secret, configMap] = [at(from, "secretKeyRef"), at(from, "configMapKeyRef")];
    return keyPlaces(secret, configMap, asString(at(secret ?? configMap, "key")), format);
  }
  return objects(field(server.container, "envFrom"))
    .toReversed()
    .flatMap(({ object }) => {
      const prefix = asString(field(object, "prefix")) ?? "";
      const key = name.startsWith(prefix) ? name.slice(prefix.length) : undefined;
      return keyPlaces(field(object, "secretRef"), field(object, "configMapRef"), key, format);
    });
}

/** The keys that may be mounted at `path`; empty if the file comes from no Secret or ConfigMap. */
export function filePlaces({ pod, container }: ServerInPod, path: string, format: PasswordPlace["format"]): PasswordPlace[] {
  const mount = mountOf(container, path);
  if (mount === undefined) return [];
  const inVolume = `${asString(field(mount.object, "subPath")) ?? ""}${path.slice(mount.folder.length)}`.replace(/^\//, "");
  const volume = named(at(pod, "spec", "volumes"), asString(field(mount.object, "name")) ?? "")?.object;
  const projected = objects(at(volume, "projected", "sources")).map(({ object }) => object);
  return [volume, ...projected.toReversed()].flatMap((source) => {
    const [secret, configMap] = [field(source, "secret"), field(source, "configMap")];
    const items = objects(at(secret ?? configMap, "items"));
    const item = items.find(({ object }) => field(object, "path") === inVolume)?.object;
    return keyPlaces(secret, configMap, items.length === 0 ? inVolume : asString(field(item, "key")), format);
  });
}

/** The innermost mount that contains `path`. */
export function mountOf(
  container: JsonObject,
  path: string,
): { readonly object: JsonObject; readonly folder: string } | undefined {
  return objects(field(container, "volumeMounts"))
    .map(({ object }) => ({ object, folder: (asString(field(object, "mountPath")) ?? "").replace(/\/$/, "") }))
    .filter(({ folder }) => `${path}/`.startsWith(`${folder}/`))
    .toSorted((one, other) => other.folder.length - one.folder.length)[0];
}

function keyPlaces(
  secret: unknown,
  configMap: unknown,
  key: string | undefined,
  format: PasswordPlace["format"],
): PasswordPlace[] {
  const reference = secret ?? configMap;
  const name = asString(at(reference, "secretName") ?? at(reference, "name"));
  if (name === undefined || key === undefined) return [];
  const kind = secret === undefined ? "ConfigMap" : "Secret";
  return [{ text: { kind, name, key, optional: at(reference, "optional") === true }, format }];
}

const lineOf = ({ container }: ServerInPod): string => wordsOf(container).join(" ");

const variableOf = ({ container }: ServerInPod, name: string): JsonObject | undefined =>
  objects(field(container, "env")).findLast(({ object }) => field(object, "name") === name)?.object;

const literalOf = (server: ServerInPod, name: string): string => asString(field(variableOf(server, name), "value")) ?? "";

/**
 * Warns about containers whose password would stop working. Without the annotation `redis-ha.io/auth`, redis-ha
 * generates a new password. The server then refuses clients and exporters that still use the previous password.
 */
import { ANNOTATION, SECRET_KEY, secretName } from "../../model/names.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { asString, at, field, type JsonObject, objects, type StringMap, strings } from "../json.ts";
import { argumentOf, hasOnlyOptions, hasOwnAcl, optionOf } from "./configuration.ts";
import { isAddedExporter } from "./exporter-container.ts";
import { type PasswordPlace, passwordSource, passwordVariables, type ServerInPod } from "./password-source.ts";
import { startText } from "./plain-server.ts";
import { isExporter } from "./server-container.ts";

/** Variables with which the usual images and charts set the password of the server. */
const PASSWORD = /^(REDIS|VALKEY)(_PASSWORD(_FILE)?|CLI_AUTH)$/;
const USER = /^(REDIS|VALKEY)_USER(NAME)?$/;
const RAW_SOCKET = /\b(nc|ncat|netcat|socat|telnet)\b|\/dev\/tcp\//;
/** Captures the name of the variable in `$(NAME)`, `${NAME}` or `$NAME`. */
const VARIABLE = /^\$[({]?(\w+)/;

/** Returns warnings that name the annotation or the Secret to use. `server` is the Redis container of `pod`. */
export function passwordWarnings(pod: JsonObject, server: JsonObject, settings: GroupSettings): string[] {
  const { auth, authOptional, role, cluster } = settings;
  if (auth.kind === "none" || auth.kind === "container" || role === "sentinel") return [];
  const secret = auth.kind === "secret" ? `${auth.name}/${auth.key}` : `${secretName(cluster)}/${SECRET_KEY}`;
  const isChosen = at(pod, "metadata", "annotations", ANNOTATION.auth) !== undefined;
  const ofServer = isChosen ? [] : serverWarning(pod, server);
  // If the server has a warning, skip the client containers. They usually use the server's password, and the server's
  // warning already tells the user how to keep that password.
  if (ofServer.length > 0) return ofServer;
  const clients = objects(at(pod, "spec", "containers"))
    .map(({ object }) => object)
    .filter((object) => object !== server && isClient(object) && !isAddedExporter(object));
  const ofClients = clients.flatMap((client) => {
    const variables = variablesOf(client);
    const hasSecret = variables.some((variable) => secretOf(variable) === secret || readsFile(variable));
    const name = `container ${nameOf(client)}`;
    if (!authOptional) return hasSecret ? [] : [`${name} needs the password: set its REDIS_PASSWORD from the Secret ${secret}`];
    if (!hasSecret) return [`${name} will need REDIS_USER=default, and REDIS_PASSWORD from the Secret ${secret}`];
    const namesUser = variables.some((variable) => USER.test(nameOf(variable)));
    return namesUser ? [] : [`${name} cannot log in to an open server with the password alone: set REDIS_USER=default`];
  });
  return [...ofClients, ...probeWarnings(server, settings)];
}

/** Only the readiness probe matters: docker/boot/alive answers for the others. */
function probeWarnings(server: JsonObject, { authOptional }: GroupSettings): string[] {
  const probe = strings(at(server, "readinessProbe", "exec", "command"))?.join(" ") ?? "";
  if (RAW_SOCKET.test(probe) && /\b(ping|info|role)\b/i.test(probe) && !/\bauth\b/i.test(probe))
    return [
      `readinessProbe: it sends no password, and ${authOptional ? "will get" : "gets"} NOAUTH. Use redis-cli, which finds the password`,
    ];
  const hasOwnPassword = variablesOf(server).some((variable) => /^(REDIS|VALKEY)CLI_AUTH$/.test(nameOf(variable)));
  const sendsPassword = /(redis|valkey)-cli/.test(probe) && (hasOwnPassword || /\s(-a|--pass)\s|CLI_AUTH=/.test(probe));
  return authOptional && sendsPassword && !probe.includes("--user")
    ? ["readinessProbe: add --user default to its redis-cli, because an open server refuses the password alone"]
    : [];
}

function serverWarning(pod: JsonObject, server: JsonObject): string[] {
  const auth = visiblePassword(server) ?? (authOf({ pod, container: server }) === "container" ? "container" : "secret:NAME/KEY");
  return auth === "none" ? [] : [`to keep the password of this container, set ${ANNOTATION.auth}: ${auth}`];
}

/**
 * Returns the value of the annotation `auth` that keeps the password of this server: `secret:NAME/KEY`, or `none` if no
 * password is visible. Returns undefined if the server has a password that is not taken from a Secret.
 */
export function passwordOf(server: JsonObject): string | undefined {
  // A stock image ignores variables such as REDIS_PASSWORD.
  if (hasOnlyOptions(server) && !argumentOf(server, "requirepass")) return "none";
  return visiblePassword(server);
}

/** Like `passwordOf`, but returns `container` if the handlers can find the password, or find that there is none. */
export function authOf(server: ServerInPod): string | undefined {
  const auth = passwordOf(server.container);
  if (auth === "none" && hasOnlyOptions(server.container)) return auth;
  if (auth?.startsWith("secret:")) return auth;
  const source = passwordSource(server);
  if (source === undefined) return undefined;
  return source.places.length > 0 ? "container" : auth;
}

/** Returns undefined if only a file, an ACL rule or `envFrom` shows whether the server has a password. */
export function hasPassword(server: ServerInPod): boolean | undefined {
  const auth = authOf(server);
  if (auth === "none") return hasOwnAcl(server.container) ? undefined : false;
  const source = passwordSource(server);
  return source === undefined || source.isCertain || onlySecretOf(server) !== undefined || undefined;
}

/** Whether the handlers have a reading of this container that they can try on the running server. */
export const hasReading = (server: ServerInPod): boolean =>
  passwordSource(server) !== undefined || passwordVariables(server).length > 0;

/** Returns `secret:NAME/KEY` if the server takes its password from that key, and no file can override it. */
export function onlySecretOf(server: ServerInPod): string | undefined {
  const auth = authOf(server);
  const isThatKey = ({ text }: PasswordPlace): boolean => typeof text !== "string" && auth === `secret:${text.name}/${text.key}`;
  const places = passwordSource(server)?.places;
  const isOnlyPlace = places === undefined || (places.length > 0 && places.every(isThatKey));
  return auth?.startsWith("secret:") && isOnlyPlace ? auth : undefined;
}

/** These settings need a group that certainly has a password, which `container` does not promise. */
export const needsNamedSecret = (annotations: StringMap): boolean =>
  [ANNOTATION.expose, ANNOTATION.users, ANNOTATION.masterName].some((key) => annotations[key] !== undefined);

/** Refuses `auth: container` if the handlers could not find the password. */
export const checkPasswordSource = (server: ServerInPod, { auth, role, adoption }: GroupSettings): string[] =>
  auth.kind === "container" && role !== "sentinel" && authOf(server) === undefined && !(adoption === "copy" && hasReading(server))
    ? [`${ANNOTATION.auth}: redis-ha cannot trace the password of this container. Put it into a Secret, and use secret:NAME/KEY`]
    : [];

function visiblePassword(server: JsonObject): string | undefined {
  const variables = variablesOf(server).filter((variable) => field(variable, "value") !== "");
  const option = optionOf(server, "requirepass");
  const passwords = variables.filter((variable) =>
    option === undefined ? PASSWORD.test(nameOf(variable)) : nameOf(variable) === VARIABLE.exec(option)?.[1],
  );
  if (option === undefined && passwords.length === 0) return "none";
  const [secret] = passwords.flatMap((variable) => secretOf(variable) ?? []);
  return secret === undefined ? undefined : `secret:${secret}`;
}

/** Whether a container probably connects to the server, judged by its name, its image, its command and its variables. */
const isClient = (container: JsonObject): boolean =>
  isExporter(container) ||
  /(redis|valkey)-cli/.test(startText(container)) ||
  variablesOf(container).some((variable) => /^(REDIS|VALKEY)_(ADDR|HOST|URL|PASSWORD)$/.test(nameOf(variable)));

const readsFile = (variable: JsonObject): boolean => nameOf(variable).endsWith("_PASSWORD_FILE");
const nameOf = (object: JsonObject): string => asString(field(object, "name")) ?? "";
const variablesOf = (container: JsonObject): JsonObject[] => objects(field(container, "env")).map(({ object }) => object);

/** `NAME/KEY` of the Secret to which a variable refers; undefined if it refers to none. */
function secretOf(variable: JsonObject): string | undefined {
  const [name, key] = ["name", "key"].map((part) => asString(at(variable, "valueFrom", "secretKeyRef", part)));
  return name === undefined || key === undefined ? undefined : `${name}/${key}`;
}

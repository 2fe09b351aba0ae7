/** Finds the container of the pod that runs Redis, or Sentinel. */

import { ANNOTATION, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { ARCHIVER } from "../../model/settings/archive-settings.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { asString, at, field, type JsonObject, objects } from "../json.ts";
import { isAddedExporter } from "./exporter-container.ts";
import { commandWords } from "./view.ts";

export interface ChosenContainer {
  readonly index: number;
  readonly object: JsonObject;
}

const SERVER_NAMES = ["redis", "valkey"];
const SENTINEL_NAMES = ["sentinel", ...SERVER_NAMES];

/**
 * Sidecars that other webhooks may have added. `chooseContainer` ignores them. Otherwise a user who defined only one
 * container would still have to set the annotation `container`.
 */
const FOREIGN_SIDECARS = [
  "istio-proxy",
  "linkerd-proxy",
  "daprd",
  "vault-agent",
  "envoy-sidecar",
  "kuma-sidecar",
  "consul-dataplane",
  "cilium-envoy",
];

/**
 * Returns the container given in the annotation `container`. Without the annotation, guesses the container from the
 * names, commands, ports and images. Returns an error unless exactly one container fits.
 */
export function chooseContainer(pod: JsonObject, settings: GroupSettings): ChosenContainer | { readonly error: string } {
  const all = objects(at(pod, "spec", "containers"));
  const names = all.map(({ object }) => nameOf(object)).join(", ");
  if (all.length === 0) return { error: "spec.containers: the pod has no container" };

  if (settings.container !== undefined) {
    const chosen = all.find(({ object }) => nameOf(object) === settings.container);
    if (chosen !== undefined) return chosen;
    return { error: `${ANNOTATION.container}: "${settings.container}" is not a container of this pod; use one of: ${names}` };
  }

  const candidates = all.filter(
    ({ object }) => ![...FOREIGN_SIDECARS, ARCHIVER.container].includes(nameOf(object)) && !isAddedExporter(object),
  );
  const typicalNames = settings.role === "sentinel" ? SENTINEL_NAMES : SERVER_NAMES;
  const byName = candidates.filter(({ object }) => typicalNames.includes(nameOf(object)));
  // Helm charts often prefix the container name with the release name, as in `shop-valkey`.
  const byEnding = candidates.filter(({ object }) => typicalNames.some((name) => nameOf(object).endsWith(`-${name}`)));
  const byCommand = candidates.filter(({ object }) => startsServer(object));
  const port = settings.role === "sentinel" ? SENTINEL_PORT : settings.port;
  const byPort = candidates.filter(({ object }) => declaresPort(object, port));
  const withoutExporters = candidates.filter(({ object }) => !isExporter(object));
  const byImage = withoutExporters.filter(({ object }) => SERVER_IMAGE.test(asString(field(object, "image")) ?? ""));
  for (const matches of [candidates, byName, byEnding, byCommand, byPort, withoutExporters, byImage]) {
    const [only, second] = matches;
    if (only !== undefined && second === undefined) return only;
  }
  const what = settings.role === "sentinel" ? "Sentinel" : "Redis";
  return {
    error: `${ANNOTATION.container} is missing: this pod has several containers, so say which one runs ${what}; use one of: ${names}`,
  };
}

/** An image whose last name part has the word, such as `goharbor/redis-photon` or `sourcegraph/redis-cache`. */
const SERVER_IMAGE = /(redis|valkey)[^/]*$/;

const declaresPort = (container: JsonObject, port: number): boolean =>
  objects(field(container, "ports")).some(({ object }) => field(object, "containerPort") === port);

/** Whether the name or the image shows a container that exports metrics. */
export const isExporter = (container: JsonObject): boolean =>
  /exporter|metrics/.test(`${nameOf(container)} ${asString(field(container, "image"))}`);

const nameOf = (container: JsonObject): string => asString(field(container, "name")) ?? "?";

const commandLineOf = (container: JsonObject): string => commandWords(container).join(" ");

/** Whether the command line contains a program such as `redis-server`, even inside a `sh -c` script. A host can have that name too. */
export const startsServer = (container: JsonObject): boolean =>
  /(^|[\s/"';&(])(?<!-h |host |:\/\/)(redis|valkey)-(server|sentinel)\b(?!:)/.test(commandLineOf(container));

const SERVER_NAME = /(^|\/)(redis|valkey)(-stack|-photon)?(-server)?([:@][^/]*)?$/;
/** What often stands in one file with a Redis: its tools, other databases, and proxies, which may even use its port. */
const OTHER_IMAGE =
  /(^|\/)((redis|valkey)[-_]?(exporter|insight|commander|operator|cli)|postgres(ql)?|mysql|mariadb|mongo(db)?|memcached|rabbitmq|nginx|haproxy|envoy|twemproxy)([:@][^/]*)?$/;
/** The usual ports of web servers, databases, brokers and the exporter. */
const OTHER_PORTS = [80, 443, 3000, 8000, 8080, 3306, 5432, 27017, 11211, 9200, 5672, 9092, 9121];
const CLIENT_COMMAND = /(redis|valkey)-(cli|benchmark)\b|^(\S*sh -c )?(sleep|tail) [^;&\n]*$/;
/** A script that calls redis-cli may also start the server, through another script or in the background. */
const MAY_START_SERVER = /\.sh\b|entrypoint|\.conf\b|\s&\s|\bexec (?!\S*-cli)/;

/**
 * Whether a container runs Redis or Valkey; undefined: nothing shows what it runs, as with some images of one's own. The first
 * sign decides, so the surest come first.
 */
export function runsServer(container: JsonObject): boolean | undefined {
  const [name, image, line] = [nameOf(container), asString(field(container, "image")) ?? "", commandLineOf(container)];
  if (startsServer(container)) return true;
  if (OTHER_IMAGE.test(image)) return false;
  if (declaresPort(container, REDIS_PORT)) return true;
  if (CLIENT_COMMAND.test(line) && !MAY_START_SERVER.test(line)) return false;
  if (SERVER_NAME.test(image) || SERVER_NAME.test(name)) return true;
  const ports = objects(field(container, "ports")).map(({ object }) => Number(field(object, "containerPort")));
  if (ports.length > 0 && ports.every((port) => OTHER_PORTS.includes(port))) return false;
  const isClient = objects(field(container, "env")).some(({ object }) => /^(REDIS|VALKEY)_(ADDR|HOST|URL)$/.test(nameOf(object)));
  return (SERVER_IMAGE.test(image) && !isClient) || undefined;
}

/** The test by which `explain` and `inject` find the workloads of a file that can join a group. */
export const hasServer = (pod: unknown, named?: string): boolean =>
  objects(at(pod, "spec", "containers")).some(({ object }) => nameOf(object) === named || runsServer(object) === true);

/** Whether the container runs Sentinel. A script hides the program, so the name with a fitting port or image counts too. */
export function runsSentinel(container: JsonObject): boolean {
  const words = commandWords(container);
  if (/(^|\/)(redis|valkey)-sentinel$/.test(words[0] ?? "")) return true;
  if (startsServer(container) && words.includes("--sentinel")) return true;
  const hasSign = declaresPort(container, SENTINEL_PORT) || SERVER_IMAGE.test(asString(field(container, "image")) ?? "");
  return /(^|-)sentinel$/.test(nameOf(container)) && hasSign && !isExporter(container);
}

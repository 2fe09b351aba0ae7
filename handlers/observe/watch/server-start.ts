/** Reads from a whole pod how its manifest starts the server, so that the pods before and after an update can be compared. Pure. */
import { createHash } from "node:crypto";
import type { Container, Pod } from "../../../kube/types.ts";
import type { ServerStart } from "../../../model/adoption/comparison.ts";
import { ENV, INJECTED, MAX_NAME_LENGTH, PREFIX } from "../../../model/names.ts";
import { copyOf } from "../../../model/text/short.ts";
import { workloadOfPod } from "../../../model/workloads/workload-of.ts";

/** A tenant can make a pod a megabyte large. */
const MAX = { text: 64 * 1024, options: 256, volumes: 32, path: 512 } as const;

/** The variables that the webhook adds. */
const INJECTED_VARIABLE = /^(REDIS_HA_|(REDIS|VALKEY)CLI_AUTH$)/;
/** Charts restart their pods after a change of a ConfigMap with an annotation such as `checksum/config`. */
const CHECKSUM_ANNOTATION = /checksum|hash|sha\d/i;
/** Kubernetes and OpenShift mount these into every pod. */
const CLUSTER_CONFIG_MAPS = ["kube-root-ca.crt", "openshift-service-ca.crt"];
const OPTION_START = /(?:^|[\s"'])--(?=[a-zA-Z])/;
const VARIABLE_REFERENCE = /\$[({]?(\w{1,128})/g;

const digest = (value: unknown): string => createHash("sha256").update(JSON.stringify(value)).digest("base64").slice(0, 12);
const shortCopy = (text: string): string => copyOf(text.slice(0, MAX_NAME_LENGTH));

/** @param containerName the name of the server's container in the group's pods */
export function serverStart(pod: Pod, containerName: string | undefined): ServerStart | undefined {
  const containers = pod.spec?.containers ?? [];
  const container =
    containers.find(({ name }) => name === containerName) ??
    containers.find(({ command }) => command?.[0] === INJECTED.redisCommand) ??
    containers.find(({ name, image }) => /redis|valkey/.test(`${name} ${image}`) && !/exporter/.test(`${name} ${image}`)) ??
    containers[0];
  if (container === undefined) return undefined;
  const { words, kind } = wordsOf(container);
  const variables = (container.env ?? []).filter(({ name }) => !INJECTED_VARIABLE.test(name));
  // Some images take options from a variable, such as REDIS_ARGS.
  const texts = [words.join(" "), ...variables.map(({ value }) => value ?? "")].map((text) => text.slice(0, MAX.text));
  const parts = texts.map((text) => text.split(OPTION_START));
  const annotations = Object.entries(pod.metadata?.annotations ?? {});
  const workload = workloadOfPod(pod);
  return {
    workload: workload && { ...workload, name: shortCopy(workload.name) },
    container: { name: shortCopy(container.name), index: containers.indexOf(container) },
    image: digest(container.image ?? ""),
    words: kind,
    options: optionsOf(
      parts.flatMap((part) => part.slice(1)),
      variables,
    ),
    sources: digest([
      parts.map(([beforeOptions = ""]) => beforeOptions.trim()),
      variables.map(({ name, valueFrom }) => [name, valueFrom]),
      container.envFrom ?? [],
      (pod.spec?.volumes ?? [])
        .flatMap(({ configMap }) => configMap?.name ?? [])
        .filter((name) => !CLUSTER_CONFIG_MAPS.includes(name)),
      annotations.filter(([key]) => !key.startsWith(PREFIX) && CHECKSUM_ANNOTATION.test(key)).sort(),
    ]),
    volumes: lastingFolders(pod, container),
    files: filesOf(pod),
    startedAt: Date.parse(pod.status?.startTime ?? "") || 0,
  };
}

/** The user's own command and arguments. The webhook has moved a `command` to the start of `args`. */
function wordsOf({ command = [], args = [], env = [] }: Container): { words: string[]; kind: ServerStart["words"] } {
  const isInjected = command[0] === INJECTED.redisCommand;
  const hasCommand = isInjected
    ? env.some(({ name, value }) => name === ENV.commandGiven && value === "yes")
    : command.length > 0;
  const words = isInjected ? args : [...command, ...args];
  return { words, kind: hasCommand ? "command" : words.length > 0 ? "args" : "none" };
}

/** @param options each is a name and its values. A value also changes with the variables that it refers to */
function optionsOf(options: readonly string[], variables: NonNullable<Container["env"]>): Map<string, string> {
  const definitions = new Map(variables.map((variable) => [variable.name, digest(variable)]));
  const found = new Map<string, string>();
  for (const option of options.slice(0, MAX.options)) {
    const [line = ""] = option.split("\n", 1);
    const [word = "", ...values] = line
      .replace(/["'\\]/g, " ")
      .trim()
      .split(/\s+/);
    const name = shortCopy(word.toLowerCase());
    const referred = [...line.matchAll(VARIABLE_REFERENCE)].map(([, variable = ""]) => definitions.get(variable));
    found.set(name, digest([found.get(name), values, referred]));
  }
  return found;
}

function filesOf({ spec }: Pod): ServerStart["files"] {
  const sources = (spec?.volumes ?? []).flatMap(({ configMap, secret, projected }) => [
    { configMap, secret: secret && { name: secret.secretName } },
    ...(projected?.sources ?? []),
  ]);
  return sources
    .flatMap(({ configMap, secret }) => [
      { kind: "configMaps" as const, name: shortCopy(configMap?.name ?? "") },
      { kind: "secrets" as const, name: shortCopy(secret?.name ?? "") },
    ])
    .filter(({ name }) => name !== "" && !CLUSTER_CONFIG_MAPS.includes(name))
    .slice(0, MAX.volumes);
}

function lastingFolders({ spec }: Pod, { volumeMounts = [] }: Container): string[] {
  const lasting = (spec?.volumes ?? []).filter(
    ({ emptyDir, configMap, secret, projected, downwardAPI }) =>
      (emptyDir ?? configMap ?? secret ?? projected ?? downwardAPI) === undefined,
  );
  const names = new Set(lasting.map(({ name }) => name));
  return volumeMounts
    .filter(({ name, readOnly, mountPath }) => names.has(name) && readOnly !== true && mountPath.length <= MAX.path)
    .slice(0, MAX.volumes)
    .map(({ mountPath }) => copyOf(mountPath.replace(/\/$/, "")));
}

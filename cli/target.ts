/**
 * Selects the cluster and the namespace that a command works on. All options except `--system-namespace` have the same
 * name and meaning as in kubectl.
 */
import type { Command } from "commander";
import { connectKube, type Kube } from "../kube/client.ts";
import { impersonating } from "../kube/impersonation.ts";
import { SYSTEM_NAMESPACE } from "../model/names.ts";
import { shell } from "../model/text/shell.ts";
import { type Ending, EXIT, Problem, runCommand } from "./exit.ts";
import { findCluster } from "./find-cluster.ts";
import { allNamespacesOption, clusterOptions, namespaceOption } from "./global-flags.ts";
import { harmless, harmlessValue } from "./terminal.ts";
import { VERSION } from "./version.ts";

export interface TargetFlags {
  namespace?: string;
  allNamespaces?: boolean;
  context?: string;
  kubeconfig?: string;
  as?: string;
  asGroup?: string[];
  asUid?: string;
  systemNamespace: string;
}

export interface Target {
  readonly kube: Kube;
  /** undefined: all namespaces */
  readonly namespace: string | undefined;
  /** the only group that is of interest. An answer may still have others */
  readonly cluster?: string;
  /** the namespace in which redis-ha is installed */
  readonly system: string;
}

/**
 * @throws Problem if `--system-namespace` is not the default. Only kustomize and Helm install into another namespace.
 */
export function requireDefaultNamespace({ systemNamespace }: TargetFlags): void {
  if (systemNamespace !== SYSTEM_NAMESPACE)
    throw new Problem(
      `this command works only with the system namespace ${SYSTEM_NAMESPACE}; for ${systemNamespace}, use kubectl with its overlay, or Helm (docs/install.md, docs/upgrade.md)`,
    );
}

/** A group. On the command line it is GROUP or NAMESPACE/GROUP. */
export interface GroupName {
  readonly namespace: string;
  readonly cluster: string;
}

/** Adds the options for commands that work on the whole cluster. */
export function withCluster(command: Command): Command {
  for (const option of clusterOptions()) command.addOption(option);
  return command;
}

/**
 * Adds the options for commands that work on groups.
 * @param all whether to add -A, which selects the groups of all namespaces
 */
export function withTarget(command: Command, all = false): Command {
  command.addOption(namespaceOption());
  if (all) command.addOption(allNamespacesOption());
  return withCluster(command);
}

/** The flags that make a suggested command go to the same cluster as this one. */
export const targetWords = ({ kubeconfig, context }: TargetFlags): string[] => [
  ...(kubeconfig === undefined ? [] : [shell`--kubeconfig ${kubeconfig}`]),
  ...(context === undefined ? [] : [shell`--context ${context}`]),
];

/** The time limit for an API request. It allows for a slow connection to a distant cluster. */
const TIMEOUT_MS = 15_000;

/** Logs in and connects to the cluster. The caller must close the connection. */
export async function connect(flags: TargetFlags): Promise<Target> {
  const found = await findCluster(flags);
  const access = impersonating(found, { as: flags.as, "as-groups": flags.asGroup, "as-uid": flags.asUid });
  // Log in first, so that no progress line runs into a login's prompt, and a failed login is not asked for again.
  await access.load();
  const kube = connectKube({ access, userAgent: `redis-ha-cli/${VERSION}`, timeoutMs: TIMEOUT_MS });
  return {
    kube: withHarmlessTexts(kube),
    namespace: flags.allNamespaces === true ? undefined : flags.namespace || found.namespace,
    system: flags.systemNamespace,
  };
}

/**
 * Replaces control characters in error messages and in the results of `get` and `list`. Commands print these texts,
 * which can come from untrusted tenants, webhooks or pods. Control characters would let an attacker fake output.
 */
const withHarmlessTexts = (kube: Kube): Kube => ({
  ...kube,
  get: async <T>(...args: Parameters<Kube["get"]>) => harmlessValue(await kube.get<T>(...args).catch(throwHarmless)),
  list: async <T>(...args: Parameters<Kube["list"]>) => harmlessValue(await kube.list<T>(...args).catch(throwHarmless)),
  request: <T>(...args: Parameters<Kube["request"]>) => kube.request<T>(...args).catch(throwHarmless),
  create: <T>(...args: Parameters<Kube["create"]>) => kube.create<T>(...args).catch(throwHarmless),
  replace: <T>(...args: Parameters<Kube["replace"]>) => kube.replace<T>(...args).catch(throwHarmless),
  jsonPatch: <T>(...args: Parameters<Kube["jsonPatch"]>) => kube.jsonPatch<T>(...args).catch(throwHarmless),
  mergePatch: <T>(...args: Parameters<Kube["mergePatch"]>) => kube.mergePatch<T>(...args).catch(throwHarmless),
  exec: (wanted) => kube.exec(wanted).catch(throwHarmless),
  forward: (wanted) => kube.forward(wanted).catch(throwHarmless),
  remove: (...args) => kube.remove(...args).catch(throwHarmless),
});

function throwHarmless(error: unknown): never {
  // Join the lines of a multi-line API server message with spaces, so that the message stays readable.
  if (error instanceof Error) error.message = harmless(error.message.replaceAll("\n", " "));
  throw error;
}

/** @throws Problem if `text` is not a valid group name, or if neither `text` nor `target` has a namespace */
export function groupName(text: string, target: Target): GroupName {
  const [first = "", second, ...more] = text.split("/");
  const namespace = second === undefined ? target.namespace : first;
  const cluster = second ?? first;
  if (more.length > 0 || cluster === "") throw new Problem(`"${text}" is not a group name: use GROUP or NAMESPACE/GROUP`);
  if (namespace === undefined)
    throw new Problem(`the namespace of ${cluster} is missing: use NAMESPACE/${cluster}, or -n instead of -A`);
  return { namespace, cluster };
}

/** Connects, runs `work`, and always closes the connection. */
export async function onCluster<T>(flags: TargetFlags, work: (target: Target) => Promise<T>): Promise<T> {
  const target = await connect(flags);
  try {
    return await work(target);
  } finally {
    target.kube.close();
  }
}

/** Runs a command that needs the cluster from its start. */
export const runOnCluster = (flags: TargetFlags, work: (target: Target) => Ending): Promise<void> =>
  runCommand(() => onCluster(flags, async (target) => (await work(target)) ?? EXIT.ok));

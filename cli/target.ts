/**
 * Selects the cluster and the namespace that a command works on. All options except `--system-namespace` have the same
 * name and meaning as in kubectl.
 */
import { type Command, Option } from "commander";
import { connectKube, type Kube } from "../kube/client.ts";
import { kubeconfigFiles, kubeconfigNamespace } from "../kube/kubeconfig.ts";
import { SYSTEM_NAMESPACE } from "../model/names.ts";
import { Problem } from "./exit.ts";
import { harmless, harmlessValue } from "./terminal.ts";
import { VERSION } from "./version.ts";

export interface TargetFlags {
  namespace?: string;
  allNamespaces?: boolean;
  context?: string;
  kubeconfig?: string;
  systemNamespace: string;
}

export interface Target {
  readonly kube: Kube;
  /** undefined: all namespaces */
  readonly namespace: string | undefined;
  /** the namespace in which redis-ha is installed */
  readonly system: string;
}

/**
 * @throws Problem if `--system-namespace` is not the default. Only kustomize and Helm install into another namespace.
 */
export function requireDefaultNamespace({ systemNamespace }: TargetFlags): void {
  if (systemNamespace !== SYSTEM_NAMESPACE)
    throw new Problem(
      `this command works only with the system namespace ${SYSTEM_NAMESPACE}; for ${systemNamespace}, run kubectl apply -k or kubectl delete -k with its overlay`,
    );
}

/** A group. On the command line it is GROUP or NAMESPACE/GROUP. */
export interface GroupName {
  readonly namespace: string;
  readonly cluster: string;
}

/** Adds the options for commands that work on the whole cluster. */
export function withCluster(command: Command): Command {
  return command
    .addOption(new Option("--context <name>", "context of the kubeconfig"))
    .addOption(new Option("--kubeconfig <file>", "file to use instead of KUBECONFIG or ~/.kube/config"))
    .addOption(new Option("--system-namespace <name>", "where redis-ha is installed").default(SYSTEM_NAMESPACE));
}

/**
 * Adds the options for commands that work on groups.
 * @param all whether to add -A, which selects the groups of all namespaces
 */
export function withTarget(command: Command, all = false): Command {
  command.addOption(new Option("-n, --namespace <name>", "namespace of the group (default: that of the kubeconfig's context)"));
  if (all) command.option("-A, --all-namespaces", "groups of all namespaces");
  return withCluster(command);
}

/** The time limit for an API request. It allows for a slow connection to a distant cluster. */
const TIMEOUT_MS = 15_000;

/** Connects to the cluster. The caller must close the connection. */
export function connect(flags: TargetFlags): Target {
  const kube = connectKube({
    ...(flags.kubeconfig === undefined ? {} : { kubeconfig: flags.kubeconfig }),
    ...(flags.context === undefined ? {} : { context: flags.context }),
    userAgent: `redis-ha-cli/${VERSION}`,
    timeoutMs: TIMEOUT_MS,
  });
  return {
    kube: withHarmlessTexts(kube),
    namespace: flags.allNamespaces === true ? undefined : namespaceOf(flags),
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
  remove: (...args) => kube.remove(...args).catch(throwHarmless),
});

function throwHarmless(error: unknown): never {
  // Join the lines of a multi-line API server message with spaces, so that the message stays readable.
  if (error instanceof Error) error.message = harmless(error.message.replaceAll("\n", " "));
  throw error;
}

function namespaceOf({ namespace, kubeconfig, context }: TargetFlags): string {
  if (namespace !== undefined) return namespace;
  return kubeconfigNamespace(kubeconfig === undefined ? kubeconfigFiles() : [kubeconfig], context) ?? "default";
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
  const target = connect(flags);
  try {
    return await work(target);
  } finally {
    target.kube.close();
  }
}

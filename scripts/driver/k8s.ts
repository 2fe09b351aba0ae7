/**
 * Connects tests and the demo to a Kubernetes cluster. The tool in scripts/cluster can create that cluster, or the user
 * can supply a kubeconfig context.
 */
import { basename, join } from "node:path";
import type { Access } from "../../kube/access.ts";
import { connectKube, type Kube } from "../../kube/client.ts";
import { isNotFound } from "../../kube/error.ts";
import { kubeconfigAccess, kubeconfigFiles } from "../../kube/kubeconfig.ts";
import { PATH } from "../../kube/paths.ts";
import type { Deployment } from "../../kube/types.ts";
import { DEPLOYMENT } from "../../model/names.ts";
import {
  buildProjectImages,
  kubectl as clusterKubectl,
  containerPid,
  kubeconfigPath,
  load,
  type ProjectImage,
} from "../cluster/cluster.ts";
import { type RunOptions, type RunResult, run } from "../cluster/process.ts";

export const PROJECT = join(import.meta.dirname, "..", "..");
export const SYSTEM = "redis-ha-system";
export const EXAMPLES = join(PROJECT, "manifests", "examples");
const OVERLAY = join(PROJECT, "manifests", "overlays", "default");

/** Identifies a cluster: by name if scripts/cluster created it, otherwise by its kubeconfig context. */
export type ClusterRef = { readonly cluster: string } | { readonly context: string };

export interface K8s {
  readonly where: ClusterRef;
  readonly kube: Kube;
  kubectl(args: readonly string[], options?: RunOptions): Promise<RunResult>;
  /** The start of a kubectl command for this cluster. The demo prints it for the user. */
  readonly kubectlText: string;
  close(): void;
}

/** Returns the API server's address and credentials, for tests that need their own HTTP client. */
export function accessOf(where: ClusterRef): Access {
  return "cluster" in where
    ? kubeconfigAccess([kubeconfigPath({ name: where.cluster })])
    : kubeconfigAccess(kubeconfigFiles(), where.context);
}

/** Connects to a running cluster. */
export function connectK8s(where: ClusterRef): K8s {
  const access = "cluster" in where ? { kubeconfig: kubeconfigPath({ name: where.cluster }) } : { context: where.context };
  const kube = connectKube({ ...access, userAgent: "redis-ha-test", timeoutMs: 15_000 });
  return {
    where,
    kube,
    kubectl: async (args, options = {}) =>
      "cluster" in where
        ? await clusterKubectl(args, { name: where.cluster, ...options })
        : await run("kubectl", ["--context", where.context, ...args], { timeoutMs: 120_000, ...options }),
    kubectlText:
      "cluster" in where ? `npm run --silent cluster -- kubectl --name ${where.cluster}` : `kubectl --context ${where.context}`,
    close: () => kube.close(),
  };
}

/** An annotation on the webhook's Deployment. It lists the archive files of the installed images. */
const INSTALLED = "redis-ha-test/images";

/** Installs redis-ha from the manifests, as in the README, and waits until its Deployments are rolled out. */
export async function install(k8s: K8s): Promise<void> {
  await k8s.kubectl(["apply", "-k", OVERLAY]);
  await untilRolledOut(k8s);
}

/**
 * Builds the project's images, loads them onto the nodes of a test cluster, and installs from the manifests. If
 * redis-ha already runs with other images, its Deployments are restarted.
 */
export async function installFromSources(k8s: K8s, cluster: string, built?: readonly ProjectImage[]): Promise<void> {
  const images = built ?? (await buildProjectImages());
  const wanted = images.map(({ archive }) => basename(archive)).join(" ");
  const before = await deployment(k8s);
  const running = before?.metadata?.annotations?.[INSTALLED];
  if (running !== wanted) {
    await load(
      images.map(({ archive }) => archive),
      { name: cluster },
    );
  }
  await install(k8s);
  if (running === wanted) return;
  if (before !== undefined) {
    await k8s.kubectl(["-n", SYSTEM, "rollout", "restart", "deployment"]);
    await untilRolledOut(k8s);
  }
  await k8s.kubectl(["-n", SYSTEM, "annotate", "--overwrite", `deployment/${DEPLOYMENT.webhook}`, `${INSTALLED}=${wanted}`]);
}

async function untilRolledOut(k8s: K8s): Promise<void> {
  for (const name of Object.values(DEPLOYMENT))
    await k8s.kubectl(["-n", SYSTEM, "rollout", "status", `deployment/${name}`, "--timeout=120s"], { timeoutMs: 130_000 });
}

export async function isInstalled(k8s: K8s): Promise<boolean> {
  return (await deployment(k8s)) !== undefined;
}

/** The image `redis-ha`. It contains Node, so the test client runs in it too. */
export async function serverImage(k8s: K8s): Promise<string> {
  const found = await deployment(k8s);
  const image = found?.spec?.template.spec?.containers[0]?.image;
  if (image === undefined) throw new Error("redis-ha is not installed in this cluster");
  return image;
}

async function deployment(k8s: K8s): Promise<Deployment | undefined> {
  try {
    return await k8s.kube.get<Deployment>(PATH.deployments(SYSTEM, DEPLOYMENT.webhook));
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

/**
 * Sends a signal to the main process of a container. For example, SIGKILL imitates the kernel's out-of-memory killer.
 * @throws Error if the tool in scripts/cluster did not create the cluster
 */
export async function signal(k8s: K8s, namespace: string, pod: string, container: string, name: NodeJS.Signals): Promise<void> {
  if (!("cluster" in k8s.where)) throw new Error("processes can be signalled only in a cluster of scripts/cluster");
  process.kill(await containerPid(namespace, pod, container, { name: k8s.where.cluster }), name);
}

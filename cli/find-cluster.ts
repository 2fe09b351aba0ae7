/** Finds the cluster, the credentials and the default namespace of a command in the same order as kubectl. */
import { existsSync, readFileSync } from "node:fs";
import { type Access, inClusterAccess, kubeconfigFiles, NoContext, SERVICE_ACCOUNT } from "../kube/access.ts";

export interface ClusterChoice {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

/**
 * A kubeconfig wins: that of `--kubeconfig`, of KUBECONFIG, or in the home folder. Only if it names no context, a pod
 * uses its own service account. In a pod, a context without a namespace gets the pod's namespace.
 * @param account the folder with the files of the pod's service account
 * @throws an error with a message for the user, if there is no cluster to use
 */
export async function findCluster(
  { kubeconfig, context }: ClusterChoice,
  env: NodeJS.ProcessEnv = process.env,
  account: string = SERVICE_ACCOUNT,
): Promise<Access & { readonly namespace: string }> {
  const ofPod = existsSync(`${account}/token`) ? inClusterAccess(env, account) : undefined;
  const namespace = (ofPod && (env.POD_NAMESPACE || namespaceIn(account))) || "default";
  const files = kubeconfig ? [kubeconfig] : kubeconfigFiles(env);
  try {
    if (files.length === 0) throw new NoContext(files);
    const { kubeconfigAccess } = await import("../kube/kubeconfig.ts");
    return { namespace, ...kubeconfigAccess(files, context, env) };
  } catch (error) {
    if (!(error instanceof NoContext) || ofPod === undefined || context || kubeconfig) throw error;
    if (env.KUBECONFIG) process.stderr.write("redis-ha: KUBECONFIG names no context, so this pod's own cluster is used\n");
    return { namespace, ...ofPod };
  }
}

/** The default namespace of a command that needs no cluster. It contacts none, and also works without a usable kubeconfig. */
export async function contextNamespace(choice: ClusterChoice): Promise<string> {
  try {
    return (await findCluster(choice)).namespace;
  } catch (error) {
    if (choice.context || choice.kubeconfig) throw error;
    return "default";
  }
}

function namespaceIn(account: string): string {
  return existsSync(`${account}/namespace`) ? readFileSync(`${account}/namespace`, "utf8").trim() : "";
}

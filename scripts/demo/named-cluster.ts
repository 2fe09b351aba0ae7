/** Runs the demo on a cluster that the user names with --context. */

import { inUseLeaseName, SYSTEM_NAMESPACE } from "../../model/names.ts";
import { messageOf } from "../../model/text/error.ts";
import { projectImageName } from "../cluster/cluster.ts";
import { connectK8s, install, isInstalled, type K8s } from "../driver/k8s.ts";
import { line } from "./output.ts";
import type { DemoCluster, Way } from "./ways.ts";

/**
 * Returns the `Way` (ways.ts) that uses the user's own cluster. It is usable only if `context` is given. With --down
 * the demo removes only `namespace`, never the cluster.
 */
export function namedCluster(context: string | undefined, namespace: string): Way {
  return {
    name: "context",
    check: async () =>
      context === undefined
        ? { why: "--context is not given" }
        : { why: `you named the cluster ${context}`, start: async () => clusterOf(context, namespace) },
  };
}

function clusterOf(context: string, namespace: string): DemoCluster {
  const k8s = connectK8s({ context });
  return {
    k8s,
    install: async () =>
      (await isInstalled(k8s)) ? line("already installed; it is not changed") : await installThere(k8s, context),
    remove: async () => void (await k8s.kubectl(["delete", "namespace", namespace, "--timeout=100s"])),
    removeText: `${k8s.kubectlText} delete namespace ${namespace}; ${k8s.kubectlText} -n ${SYSTEM_NAMESPACE} delete lease ${inUseLeaseName(undefined)} --ignore-not-found && ${k8s.kubectlText} delete -k manifests/overlays/default`,
  };
}

async function installThere(k8s: K8s, context: string): Promise<void> {
  try {
    await install(k8s);
  } catch (error) {
    const images = ["redis-ha", "redis-ha-boot"].map(projectImageName);
    throw new Error(
      `${messageOf(error)}\n\nThe nodes must be able to get these images:\n  ${images.join("\n  ")}\n` +
        "This command builds them and installs redis-ha; kind and minikube need no --registry. Then start the demo again.\n" +
        `  npm run deploy -- --context ${context} --registry HOST/PATH`,
    );
  }
}

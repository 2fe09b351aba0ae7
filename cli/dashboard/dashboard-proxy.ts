/** Fetches the status page from a handlers pod through a port-forward, with the user's credentials. */
import type { IncomingMessage } from "node:http";
import { managedNamespaceOf } from "../../handlers/other-handlers.ts";
import { PATH } from "../../kube/paths.ts";
import type { Lease } from "../../kube/types.ts";
import { handlersName } from "../../model/names.ts";
import { handlerPods, noHandlers, openAtPod, reasonOf } from "../handlers.ts";
import { podOfIdentity } from "../identity.ts";
import type { Target as AnyTarget } from "../target.ts";

/** `namespace` is optional here. It is needed only to select a namespace that has its own handlers Deployment. */
type Target = Pick<AnyTarget, "kube" | "system"> & Partial<AnyTarget>;

export interface PodProxy {
  /**
   * Requests one of the page's paths (with its query) from a pod of the handlers. Prefers the leader, which holds the
   * Lease. Rejects with a sentence for the user if no pod can be reached.
   */
  open(path: string, signal: AbortSignal): Promise<IncomingMessage>;
}

export function createPodProxy(target: Target): PodProxy {
  return {
    open: async (path, signal) => {
      let problem = `${noHandlers(target)}. If namespaces have separate handlers, choose a namespace with -n`;
      for (const pod of await handlerNames(target)) {
        const answer = await openAtPod(target, pod, path, signal).catch(reasonOf);
        if (typeof answer !== "string") return answer;
        problem = answer;
      }
      throw new Error(problem);
    },
  };
}

/** The running handler pods. The leader is first, because only the leader has the full history of its actions. */
async function handlerNames(target: Target): Promise<string[]> {
  const pods = await handlerPods(target);
  const leader = await leaderOf(target, handlersName(managedNamespaceOf(pods[0] ?? {})));
  const names = pods.flatMap(({ metadata }) => metadata?.name ?? []);
  return names.sort((a, b) => Number(b === leader) - Number(a === leader));
}

/**
 * Returns the pod that holds the Lease, or undefined if the Lease has no holder or cannot be read. An unknown leader is
 * not an error, because any handlers pod can serve the status page.
 */
async function leaderOf(target: Target, name: string): Promise<string | undefined> {
  const lease = await target.kube.get<Lease>(PATH.leases(target.system, name)).catch(() => undefined);
  return podOfIdentity(lease?.spec?.holderIdentity || undefined);
}

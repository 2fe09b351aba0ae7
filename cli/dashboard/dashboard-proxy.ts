/** Fetches the status page from a handlers pod through the API server's pod proxy, with the user's credentials. */
import type { IncomingMessage } from "node:http";
import { managedNamespaceOf } from "../../handlers/other-handlers.ts";
import { isNotFound, KubeError } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Lease } from "../../kube/types.ts";
import { handlersName } from "../../model/names.ts";
import { handlerPods, noHandlers, proxyPath } from "../handlers.ts";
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
        const answer = await ask(target, pod, path, signal);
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

/** Requests `path` from one pod through the API server. Returns the response, or an error message as a string. */
async function ask(target: Target, pod: string, path: string, signal: AbortSignal): Promise<IncomingMessage | string> {
  try {
    const answer = await target.kube.open(proxyPath(target.system, pod, path.replace(/^\//, "")), { signal });
    const status = answer.statusCode ?? 0;
    if (status === 403) {
      answer.destroy();
      return `you may not reach ${pod} through the API server: this needs the right to "get pods/proxy" in namespace ${target.system}`;
    }
    if (status === 200) return answer;
    answer.destroy();
    return `pod ${pod} does not answer, or the API server refused the request (HTTP status ${status})`;
  } catch (error) {
    if (isNotFound(error)) return `pod ${pod} is gone`;
    return error instanceof KubeError || error instanceof Error ? error.message : String(error);
  }
}

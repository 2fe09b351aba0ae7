/**
 * Keeps the shared handlers and the separate handlers of a namespace from leading at the same time (docs/design/security.md). They
 * hold different Leases, so the Leases alone do not prevent that.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { PATH } from "../kube/paths.ts";
import { withLabels } from "../kube/selector.ts";
import type { KubeObject, Pod } from "../kube/types.ts";
import { HANDLERS_FOR, HANDLERS_LABELS } from "../model/names.ts";
import { hasEnded } from "../model/workloads/job-pods.ts";
import type { HandlersOptions } from "./options.ts";

const ASK_EVERY_MS = 500;
const HOW_TO_CONTINUE =
  "this replica cannot lead while other handlers can manage the same groups. " +
  "If their pods do not end, delete their Deployment or scale it to 0";

/** Returns the namespace that a pod or Deployment of separate handlers manages, or undefined for shared handlers. */
export const managedNamespaceOf = ({ metadata }: KubeObject): string | undefined => metadata?.labels?.[HANDLERS_FOR];

/**
 * The names of the handlers' pods that compete with this process: they can manage the same groups but use another
 * Lease. Includes terminating pods, because they may still be the leader. Pure.
 * @param handlersFor the only namespace that this process manages; undefined: all namespaces
 */
export function competingPods(pods: readonly Pod[], handlersFor: string | undefined): string[] {
  return pods
    .filter((pod) => !hasEnded(pod))
    .filter((pod) => (managedNamespaceOf(pod) === undefined) !== (handlersFor === undefined))
    .map(({ metadata }) => metadata?.name ?? "");
}

type Options = Pick<HandlersOptions, "kube" | "log" | "namespace" | "handlersFor">;

/**
 * Resolves when no competing pod exists. Never rejects. The caller need not check again later: a new competing pod runs
 * the same check, sees this pod, and waits.
 */
export async function untilNoCompetingPods({ kube, log, namespace, handlersFor }: Options): Promise<void> {
  let logged = "";
  for (;;) {
    const found = await kube.list<Pod>(PATH.pods(namespace), { query: withLabels(HANDLERS_LABELS) }).then(
      ({ items }) => ({ pods: competingPods(items, handlersFor) }),
      (error: unknown) => ({ error: String(error) }),
    );
    if ("pods" in found && found.pods.length === 0) return;
    if (JSON.stringify(found) !== logged)
      log.warn(found, "pods" in found ? HOW_TO_CONTINUE : "could not list the handlers' pods");
    logged = JSON.stringify(found);
    await sleep(ASK_EVERY_MS);
  }
}

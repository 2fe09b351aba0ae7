/** Waits while the namespace of redis-ha is being deleted. A terminating namespace accepts no new objects. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Kube } from "../../kube/client.ts";
import { undefinedIfNotFound } from "../../kube/error.ts";
import { SYSTEM_NAMESPACE } from "../../model/names.ts";
import { Problem } from "../exit.ts";
import { progress } from "../terminal.ts";

const EVERY_MS = 300;

interface Namespace {
  readonly metadata?: { readonly deletionTimestamp?: string };
}

/**
 * Returns when the namespace is not being deleted: at once if it is active or does not exist.
 * @throws Problem if the deletion takes longer than `withinMs`
 */
export async function untilNotTerminating(kube: Pick<Kube, "get">, withinMs: number): Promise<void> {
  const start = performance.now();
  const wait = async (): Promise<void> => {
    while (await isTerminating(kube)) {
      if (performance.now() - start > withinMs)
        throw new Problem(
          `namespace ${SYSTEM_NAMESPACE} is still being deleted after ${Math.round(withinMs / 1000)} s; to see what blocks the deletion: kubectl get namespace ${SYSTEM_NAMESPACE} -o yaml`,
        );
      await sleep(EVERY_MS);
    }
  };
  await progress(`waiting until the old namespace ${SYSTEM_NAMESPACE} is gone`, wait());
}

async function isTerminating(kube: Pick<Kube, "get">): Promise<boolean> {
  const namespace = await kube.get<Namespace>(`/api/v1/namespaces/${SYSTEM_NAMESPACE}`).catch(undefinedIfNotFound);
  return namespace?.metadata?.deletionTimestamp !== undefined;
}

/** Lets a test change a Service's selector without the webhook of redis-ha, as if redis-ha were down. */
import { PATH } from "../../../kube/paths.ts";
import type { Service } from "../../../kube/types.ts";
import { LABEL } from "../../../model/names.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

/**
 * Disables the webhook for the namespace while `work` runs, so that the webhook does not undo selector changes. Pods
 * that are created meanwhile are not injected.
 */
export async function withoutSelectorWebhook<T>(
  k8s: K8s,
  namespace: string,
  service: string,
  work: () => Promise<T>,
): Promise<T> {
  const label = async (value: string | null): Promise<unknown> =>
    await k8s.kube.mergePatch(`/api/v1/namespaces/${namespace}`, { metadata: { labels: { [LABEL.injection]: value } } });
  await label("disabled");
  try {
    // The API server caches namespace labels. Retry a dry run until the new label takes effect.
    await waitUntil("the API server to leave the webhook out", 10_000, async () => {
      const { spec } = await k8s.kube.request<Service>({
        method: "PATCH",
        path: PATH.services(namespace, service),
        query: { dryRun: "All" },
        contentType: "application/merge-patch+json",
        body: { spec: { selector: { probe: "yes" } } },
      });
      if (spec?.selector?.probe === undefined) throw new Error("the selector was kept");
    });
    return await work();
  } finally {
    await label(null);
  }
}

/** Runs a test in a temporary namespace that has no client pod. Use it for tests that need only the webhook. */
import { randomBytes } from "node:crypto";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

export async function withNamespace(
  k8s: K8s,
  use: (namespace: string) => Promise<void>,
  labels: Readonly<Record<string, string>> = {},
): Promise<void> {
  const name = `t-${randomBytes(3).toString("hex")}`;
  await k8s.kube.create("/api/v1/namespaces", { metadata: { name, labels: { "redis-ha-test": "true", ...labels } } });
  await waitUntil(`the service account of ${name}`, 15_000, async () => {
    await k8s.kube.get(`/api/v1/namespaces/${name}/serviceaccounts/default`);
  });
  try {
    await use(name);
  } finally {
    await k8s.kubectl(
      ["-n", name, "delete", "deployments,replicasets,pods", "--all", "--force", "--grace-period=0", "--wait=false"],
      {
        allowFailure: true,
      },
    );
    await k8s.kube.remove(`/api/v1/namespaces/${name}`);
  }
}

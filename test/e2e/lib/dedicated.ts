/**
 * Marks a namespace as dedicated. An admission policy then limits, for example, which Secrets the pods of that
 * namespace can use (docs/security.md).
 */
import { expect } from "vitest";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { podWith, tryCreate } from "./webhook-reach.ts";

/** Labels the namespace, allows these Secrets, and waits until the API server refuses a pod with another Secret. */
export async function dedicate(k8s: K8s, namespace: string, secrets: readonly string[] = []): Promise<void> {
  if (secrets.length > 0)
    await k8s.kubectl(["annotate", "namespace", namespace, `redis-ha.io/allowed-secrets=${secrets.join(", ")}`]);
  await k8s.kubectl(["label", "namespace", namespace, "redis-ha.io/dedicated=true"]);
  const pod = podWith({}, { envFrom: [{ secretRef: { name: "release" } }] });
  await waitUntil(`the dedicated namespace ${namespace}`, 30_000, async () =>
    expect(await tryCreate(k8s, namespace, pod)).toContain("cannot use the Secret release"),
  );
}

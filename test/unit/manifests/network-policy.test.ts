/** The NetworkPolicy for redis-ha itself (docs/security.md). */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { blocking, type End, type NetworkPolicy } from "../../../cli/doctor/network.ts";
import { ADMIN_PORT, HANDLERS_LABELS, SYSTEM_NAMESPACE } from "../../../model/names.ts";

const FILE = new URL("../../../manifests/overlays/network-policy/network-policy.yaml", import.meta.url);
const WEBHOOK_PORT = 8443;
const end = (namespace: string, labels = {}): End => ({
  namespace,
  namespaceLabels: { "kubernetes.io/metadata.name": namespace },
  labels,
});

/** The policy without its `ipBlock` peers (the API server). This test describes peers only by their labels. */
function policy(): NetworkPolicy {
  const { metadata, spec } = parse(readFileSync(FILE, "utf8")) as NetworkPolicy;
  const ingress = spec?.ingress?.map((rule) => ({ ...rule, from: rule.from?.filter(({ ipBlock }) => ipBlock === undefined) }));
  return { metadata: { ...metadata, namespace: SYSTEM_NAMESPACE }, spec: { ...spec, ingress } } as NetworkPolicy;
}

test.each([
  ["a pod of a tenant", "shop", [true, true]],
  ["Prometheus", "monitoring", [true, false]],
  ["the agent of a hosted control plane", "kube-system", [false, false]],
])("which ports are blocked for %s", (_, namespace, [webhookBlocked, adminBlocked]) => {
  const to = end(SYSTEM_NAMESPACE, HANDLERS_LABELS);
  const isBlocked = (port: number): boolean => blocking([policy()], end(namespace), to, port).length > 0;
  expect([isBlocked(WEBHOOK_PORT), isBlocked(ADMIN_PORT)]).toEqual([webhookBlocked, adminBlocked]);
});

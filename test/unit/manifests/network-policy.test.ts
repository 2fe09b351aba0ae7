/** The NetworkPolicy for redis-ha itself (docs/tenants.md). */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { blocking, type End, type NetworkPolicy } from "../../../cli/doctor/network.ts";
import { ADMIN_PORT, HANDLERS_FOR, HANDLERS_LABELS, REDIS_PORT, SYSTEM_NAMESPACE } from "../../../model/names.ts";

const FILE = new URL("../../../manifests/overlays/network-policy/network-policy.yaml", import.meta.url);
const WEBHOOK_PORT = 8443;
const end = (namespace: string, labels = {}): End => ({
  namespace,
  namespaceLabels: { "kubernetes.io/metadata.name": namespace },
  labels,
});

/** Reads the policy and removes its `ipBlock` peers (the API server), because this test matches only by labels. */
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

test("the example for a chosen namespace admits only its pods, its handlers and its applications", () => {
  const page = readFileSync(new URL("../../../docs/tenants.md", import.meta.url), "utf8");
  const example = parse(/ {2}apiVersion: networking[^`]+/.exec(page)?.[0] ?? "") as NetworkPolicy;
  const handlersFor = (namespace: string): End => end(SYSTEM_NAMESPACE, { ...HANDLERS_LABELS, [HANDLERS_FOR]: namespace });
  const isAdmitted = (from: End): boolean => blocking([example], from, end("shop"), REDIS_PORT).length === 0;
  expect([end("shop"), handlersFor("shop"), end("shop-apps")].map(isAdmitted)).toEqual([true, true, true]);
  expect([end("blog"), handlersFor("blog"), end(SYSTEM_NAMESPACE)].map(isAdmitted)).toEqual([false, false, false]);
});

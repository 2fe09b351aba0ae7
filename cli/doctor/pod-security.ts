/**
 * Doctor's checks of namespaces with groups. Each should enforce a Pod Security standard (docs/design/security.md). On a shared
 * cluster, each should also be "dedicated": a label makes an admission policy restrict its pods (docs/design/security.md).
 */
import type { Kube } from "../../kube/client.ts";
import type { Labels } from "../../kube/selector.ts";
import type { KubeObject } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { DEDICATED_LABEL, POD_SECURITY } from "../../model/names.ts";
import { CHOSEN_RULE } from "../install/namespace-rules.ts";
import { type Check, type Facts, finding, MISSING } from "./findings.ts";
import { namespacesWithGroups } from "./group-pods.ts";

/** Returns a map from namespace name to labels. Reads all namespaces if `namespace` is undefined. */
export async function readNamespaceLabels(kube: Kube, namespace: string | undefined): Promise<Map<string, Labels>> {
  const all =
    namespace === undefined
      ? (await kube.list<KubeObject>("/api/v1/namespaces")).items
      : [await kube.get<KubeObject>(`/api/v1/namespaces/${encodeURIComponent(namespace)}`)];
  return new Map(all.map(({ metadata }) => [metadata?.name ?? "", metadata?.labels ?? {}]));
}

/** One finding for each namespace that has a group, but no label that enforces a Pod Security standard. Pure. */
export const podSecurity: Check = (facts) =>
  namespacesWithGroups(facts).flatMap((namespace) => {
    const labels = facts.namespaceLabels?.get(namespace);
    if (labels === undefined || POD_SECURITY.levels.some((level) => level === labels[POD_SECURITY.label])) return [];
    const problem = `namespace ${namespace} has a group, but no label that enforces the Pod Security standard baseline or restricted`;
    const mend = ADVICE.enforcePodSecurity(namespace);
    return isRequired(facts)
      ? finding("broken", "security", `${problem}. This installation requires it, so new pods of the group are refused`, mend)
      : finding("hint", "security", `${problem}. That would limit what a compromised webhook could add to its pods`, mend);
  });

/**
 * One warning for each namespace that has a group, but lacks DEDICATED_LABEL. The check applies only if redis-ha was
 * installed for many tenants, with both `--only-namespaces` and `--require-pod-security`. Pure.
 */
export const dedicatedNamespaces: Check = (facts) =>
  (isRequired(facts) && hasChosenNamespaces(facts) ? namespacesWithGroups(facts) : []).flatMap((namespace) => {
    const labels = facts.namespaceLabels?.get(namespace);
    if (labels === undefined || labels[DEDICATED_LABEL] === "true") return [];
    return finding(
      "warning",
      "security",
      `namespace ${namespace} has a group, but is not dedicated. An attacker who controls the webhook could use its Secrets and ServiceAccounts, and evict the pods of other namespaces`,
      ADVICE.dedicateNamespace(namespace),
    );
  });

const firstWebhook = ({ webhook }: Facts) => (webhook === MISSING ? undefined : webhook?.webhooks?.[0]);

const isRequired = (facts: Facts): boolean =>
  firstWebhook(facts)?.namespaceSelector?.matchExpressions?.some(({ key }) => key === POD_SECURITY.label) === true;

const hasChosenNamespaces = (facts: Facts): boolean =>
  firstWebhook(facts)?.matchConditions?.some(({ name }) => name === CHOSEN_RULE.condition?.name) === true;

/** Doctor's check that namespaces with groups enforce a Pod Security standard (ADR 0094). */
import type { Kube } from "../../kube/client.ts";
import type { Labels } from "../../kube/selector.ts";
import type { KubeObject } from "../../kube/types.ts";
import { POD_SECURITY } from "../../model/names.ts";
import { shell } from "../../model/shell.ts";
import { type Check, type Facts, finding, MISSING } from "./findings.ts";
import { groupsOf } from "./group-pods.ts";

/** The labels of one namespace, or of all, by name. */
export async function readNamespaceLabels(kube: Kube, namespace: string | undefined): Promise<Map<string, Labels>> {
  const all =
    namespace === undefined
      ? (await kube.list<KubeObject>("/api/v1/namespaces")).items
      : [await kube.get<KubeObject>(`/api/v1/namespaces/${encodeURIComponent(namespace)}`)];
  return new Map(all.map(({ metadata }) => [metadata?.name ?? "", metadata?.labels ?? {}]));
}

/** One finding for each namespace that has a group, but no label that enforces a Pod Security standard. Pure. */
export const podSecurity: Check = (facts) =>
  [...new Set(groupsOf(facts).map(({ namespace }) => namespace))].flatMap((namespace) => {
    const labels = facts.namespaceLabels?.get(namespace);
    if (labels === undefined || POD_SECURITY.levels.some((level) => level === labels[POD_SECURITY.label])) return [];
    const problem = `namespace ${namespace} has a group, but no label that enforces the Pod Security standard baseline or restricted`;
    const mend = shell`kubectl label namespace ${namespace} ${POD_SECURITY.label}=baseline --overwrite   (with --dry-run=server it lists the pods that do not meet the standard)`;
    return isRequired(facts)
      ? finding("broken", "security", `${problem}. This installation requires it, so new pods of the group are refused`, mend)
      : finding("warning", "security", `${problem}. An attacker who controls the webhook could add privileged containers`, mend);
  });

function isRequired({ webhook }: Facts): boolean {
  const selector = webhook === MISSING ? undefined : webhook?.webhooks?.[0]?.namespaceSelector;
  return selector?.matchExpressions?.some(({ key }) => key === POD_SECURITY.label) === true;
}

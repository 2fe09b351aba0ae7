/** The ServiceAccount of a namespace's separate handlers, and its rights (docs/design/security.md). Pure. */
import type { KubeObject } from "../../kube/types.ts";
import { GROUPS_ROLE, handlersAccount, handlersName, inUseLeaseName, OWN_LABELS, SYSTEM_NAMESPACE } from "../../model/names.ts";

const RBAC = "rbac.authorization.k8s.io";
/** The ClusterRole with the rights to see groups and to write Events (manifests/base/cluster-role.yaml). */
const WATCH_ROLE = "redis-ha";

/**
 * Returns the account, its roles and its bindings. Outside `namespace`, the account can only use its Leases, watch the
 * nodes, and list the pods of redis-ha (handlers/other-handlers.ts).
 */
export function separateAccount(namespace: string): KubeObject[] {
  const account = handlersAccount(namespace);
  const own = { name: account, namespace: SYSTEM_NAMESPACE };
  const object = (kind: string, place: object, fields: object): KubeObject => ({
    apiVersion: kind === "ServiceAccount" ? "v1" : `${RBAC}/v1`,
    kind,
    metadata: { ...place, labels: { ...OWN_LABELS } },
    ...fields,
  });
  const grant = (kind: string, name: string): object => ({
    roleRef: { apiGroup: RBAC, kind, name },
    subjects: [{ kind: "ServiceAccount", ...own }],
  });
  const rule = (group: string, resource: string, verbs: string[]): object => ({
    apiGroups: [group],
    resources: [resource],
    verbs,
  });
  const rules = [
    rule("coordination.k8s.io", "leases", ["create"]),
    { ...rule("coordination.k8s.io", "leases", ["get", "list", "watch", "update"]), resourceNames: [handlersName(namespace)] },
    { ...rule("coordination.k8s.io", "leases", ["get", "update", "delete"]), resourceNames: [inUseLeaseName(namespace)] },
    rule("", "pods", ["list"]),
  ];
  return [
    object("ServiceAccount", own, {}),
    object("Role", own, { rules }),
    object("RoleBinding", own, grant("Role", account)),
    object("ClusterRole", { name: account }, { rules: [rule("", "nodes", ["list", "watch"])] }),
    object("ClusterRoleBinding", { name: account }, grant("ClusterRole", account)),
    object("RoleBinding", { name: `${account}-watch`, namespace }, grant("ClusterRole", WATCH_ROLE)),
    object("RoleBinding", { name: `${account}-groups`, namespace }, grant("ClusterRole", GROUPS_ROLE)),
  ];
}

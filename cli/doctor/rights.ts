/** Asks the API server whether the ServiceAccount of the handlers has the rights that every group needs. */
import { ADVICE } from "../../model/advice/catalogue.ts";
import { HANDLERS_ACCOUNT, handlersAccount } from "../../model/names.ts";
import { hasOnlyNamedSecrets } from "../install/named-secrets.ts";
import type { Target } from "../target.ts";
import type { RightSeen } from "./findings.ts";

type Right = readonly [verb: string, group: string, resource: string, subresource?: string];

/** The rights from the ClusterRole redis-ha that doctor checks. */
const OF_CLUSTER: readonly Right[] = [
  ["list", "", "pods"],
  ["watch", "", "pods"],
  ["list", "", "services"],
  ["list", "discovery.k8s.io", "endpointslices"],
  ["watch", "discovery.k8s.io", "endpointslices"],
  ["create", "", "events"],
  ["watch", "policy", "poddisruptionbudgets"],
];

/** Rights from the ClusterRole redis-ha-groups. It is bound cluster-wide, or per namespace (docs/security.md). */
const OF_GROUPS: readonly Right[] = [
  ["patch", "", "pods", "status"],
  ["create", "", "services"],
  ["patch", "", "services"],
  ["patch", "", "services", "status"],
  ["create", "", "secrets"],
  ["create", "policy", "poddisruptionbudgets"],
];

/**
 * @param namespaces the namespaces that have groups
 * @param separate the namespaces that have separate handlers, each with its own account
 */
export async function askRights(
  target: Target,
  namespaces: readonly string[],
  separate: readonly string[] = [],
): Promise<RightSeen[]> {
  const ofSeparate = namespaces
    .filter((namespace) => separate.includes(namespace))
    .map((namespace) => ask(target, [...OF_CLUSTER, ...OF_GROUPS], namespace, handlersAccount(namespace)));
  return (await Promise.all([askShared(target, namespaces), ...ofSeparate])).flat();
}

/**
 * Checks the ServiceAccount of the shared handlers. This account matters even if each namespace has its own handlers:
 * the API server calls the webhook only in namespaces where this account has rights (`CHOSEN_RULE`).
 */
async function askShared(target: Target, namespaces: readonly string[]): Promise<RightSeen[]> {
  const { namespace } = target;
  const [ofCluster, ofGroups] = await Promise.all([ask(target, OF_CLUSTER, namespace), ask(target, OF_GROUPS, namespace)]);
  if (ofGroups.every(({ allowed }) => allowed)) return [...ofCluster, ...ofGroups, ...(await wideRights(target))];
  if (namespace !== undefined) return [...ofCluster, ...withMend(ofGroups, namespace, target.system)];
  const each = namespaces.map(async (one) => withMend(await ask(target, OF_GROUPS, one), one, target.system));
  return [...ofCluster, ...(await Promise.all(each)).flat()];
}

/**
 * Returns one entry if the handlers have broad access to Secrets, otherwise []. Doctor prints the entry as a hint.
 * The access is broad if the handlers can read Secrets cluster-wide, or can create RoleBindings to get that right.
 */
async function wideRights(target: Target): Promise<RightSeen[]> {
  const rights: Right[] = [
    ["get", "", "secrets"],
    ["create", "rbac.authorization.k8s.io", "rolebindings"],
  ];
  const [all, createBindings] = await ask(target, rights, undefined);
  // Give no hint if redis-ha was installed with `--only-named-secrets`. If this lookup fails, assume that the flag was
  // not used.
  if (!all?.allowed && (await hasOnlyNamedSecrets(target.kube).catch(() => false))) return [];
  const where = all?.allowed ? "all namespaces" : "each namespace that gets a group";
  return all?.allowed || createBindings?.allowed ? [{ what: `read Secrets in ${where}`, allowed: true, isWide: true }] : [];
}

/**
 * Adds a suggested fix: the command that binds the ClusterRole redis-ha-groups in this namespace. The fix applies only
 * if all rights are missing. If only some are missing, the role is already bound but incomplete.
 */
function withMend(seen: readonly RightSeen[], namespace: string, system: string): readonly RightSeen[] {
  if (seen.some(({ allowed }) => allowed)) return seen;
  return seen.map((right) => ({ ...right, mend: ADVICE.grantNamespace(namespace, system).text }));
}

async function ask(
  { kube, system }: Target,
  rights: readonly Right[],
  namespace: string | undefined,
  account: string = HANDLERS_ACCOUNT,
): Promise<RightSeen[]> {
  const user = `system:serviceaccount:${system}:${account}`;
  const where = namespace === undefined ? "in all namespaces" : `in namespace ${namespace}`;
  return await Promise.all(
    rights.map(async ([verb, group, resource, subresource]) => {
      const resourceAttributes = { verb, group, resource, subresource, namespace };
      const { status } = await kube.create<{ status?: { allowed?: boolean } }>(
        "/apis/authorization.k8s.io/v1/subjectaccessreviews",
        {
          apiVersion: "authorization.k8s.io/v1",
          kind: "SubjectAccessReview",
          spec: {
            user,
            groups: ["system:serviceaccounts", `system:serviceaccounts:${system}`, "system:authenticated"],
            resourceAttributes,
          },
        },
      );
      const what = `${verb} ${resource}${subresource === undefined ? "" : `/${subresource}`} ${where}`;
      return { what, allowed: status?.allowed === true };
    }),
  );
}

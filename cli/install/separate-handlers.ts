/** Gives each chosen namespace its own Deployment of the handlers (docs/design/security.md). */
import type { Kube } from "../../kube/client.ts";
import { listTrimmed } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import type { Deployment, KubeObject } from "../../kube/types.ts";
import {
  DEPLOYMENT,
  GROUPS_ROLE,
  HANDLERS_ACCOUNT,
  HANDLERS_FOR,
  HANDLERS_LABELS,
  handlersAccount,
  handlersName,
  SYSTEM_NAMESPACE,
} from "../../model/names.ts";
import { separateAccount } from "./separate-account.ts";

/** The kinds of the shared handlers' objects that are copied for each namespace. */
const KINDS = ["Deployment", "PodDisruptionBudget"];

/**
 * Copies the handlers' Deployment or PodDisruptionBudget for each namespace, and adds the ServiceAccounts and roles.
 * Other objects are returned unchanged. The shared Deployment is scaled to 0 instead of omitted, because
 * `kubectl apply` would leave an omitted Deployment running. Pure.
 */
export function withSeparateHandlers(object: KubeObject, namespaces: readonly string[]): KubeObject[] {
  if (!KINDS.includes(object.kind ?? "") || object.metadata?.name !== DEPLOYMENT.handlers) return [object];
  const copies = namespaces.map((namespace) => copyFor(object, namespace));
  if (object.kind !== "Deployment") return [...copies, object];
  const shared = { ...object, spec: { ...(object as Deployment).spec, replicas: 0 } };
  return [...namespaces.flatMap(separateAccount), ...copies, shared];
}

function copyFor(shared: KubeObject, namespace: string): KubeObject {
  const component = "app.kubernetes.io/component";
  const copy: KubeObject = JSON.parse(JSON.stringify(shared), (key, value) => {
    if (key === "args") return [...value, `--handlers-for=${namespace}`];
    if (key === "serviceAccountName") return handlersAccount(namespace);
    // Drop matchExpressions from the copied PodDisruptionBudget, because they exclude the per-namespace handlers.
    if (key === "matchExpressions" && shared.kind === "PodDisruptionBudget") return undefined;
    // Add the HANDLERS_FOR label to every label map and selector that has the handlers' component label.
    return value?.[component] === HANDLERS_LABELS[component] ? { ...value, [HANDLERS_FOR]: namespace } : value;
  });
  return { ...copy, metadata: { ...copy.metadata, name: handlersName(namespace) } };
}

/** The installed Deployments of separate handlers. Rejects after an API error. */
export const listSeparateHandlers = async (kube: Kube, system: string): Promise<Deployment[]> =>
  (await kube.list<Deployment>(PATH.deployments(system), { query: { labelSelector: HANDLERS_FOR } })).items;

/** References to this Deployment of separate handlers, to its PodDisruptionBudget, and to its account and rights. */
export const objectsOfSeparate = ({ metadata = {} }: Deployment): KubeObject[] => [
  { apiVersion: "apps/v1", kind: "Deployment", metadata },
  { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata },
  ...separateAccount(metadata.labels?.[HANDLERS_FOR] ?? ""),
];

interface Binding extends KubeObject {
  readonly roleRef?: { readonly kind?: string; readonly name?: string };
  readonly subjects?: readonly { readonly name?: string; readonly namespace?: string }[];
}

const isForHandlers = ({ roleRef, subjects = [] }: Binding): boolean =>
  roleRef?.kind === "ClusterRole" &&
  roleRef.name === GROUPS_ROLE &&
  subjects.some(({ name, namespace }) => name === HANDLERS_ACCOUNT && namespace === SYSTEM_NAMESPACE);

/** The namespaces in which a RoleBinding gives the handlers their rights on groups. Rejects after an API error. */
export async function listChosenNamespaces(kube: Kube): Promise<string[]> {
  const bindings = await listTrimmed<Binding>(kube, PATH.roleBindings(), {}, isForHandlers);
  return bindings.flatMap(({ metadata }) => metadata?.namespace ?? []);
}

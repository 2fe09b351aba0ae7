/**
 * Lets the handlers grant themselves a role in a namespace when a group first needs it (docs/design/security.md). An
 * admission policy refuses the RoleBinding in a namespace without a group.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Kube, RequestOptions } from "../../../kube/client.ts";
import { isConflict, KubeError, lacksRight } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import { HANDLERS_ACCOUNT, LABEL, MANAGED_BY } from "../../../model/names.ts";

/** The ClusterRole `redis-ha-secrets` allows reading Secrets and ConfigMaps, and `redis-ha-claims` creating PersistentVolumeClaims. */
export type Purpose = "secrets" | "claims";

/** The requests that need each role. The group of the pattern is the namespace. */
const PATH_OF: Readonly<Record<Purpose, RegExp>> = {
  secrets: /^\/api\/v1\/namespaces\/([^/]+)\/(?:secrets|configmaps)\//,
  claims: /^\/api\/v1\/namespaces\/([^/]+)\/persistentvolumeclaims$/,
};

/** The delays before each retry of the request, in ms. A new RoleBinding takes a moment to become effective. */
const PAUSES_MS = [10, 100, 500];
/** The shortest time between two attempts to create a RoleBinding in one namespace, in ms. */
const AGAIN_MS = 2000;

/**
 * The RoleBinding that gives the handlers the role for this purpose.
 * @param system the namespace of redis-ha
 */
export const ownBinding = (purpose: Purpose, system: string, account: string = HANDLERS_ACCOUNT) => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "RoleBinding",
  metadata: { name: `${account}-${purpose}.${system}`, labels: { [LABEL.managedBy]: MANAGED_BY } },
  roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: `redis-ha-${purpose}` },
  subjects: [{ kind: "ServiceAccount", name: account, namespace: system }],
});

/** Whether a request has failed because the RoleBinding that it needs could not be created. */
export const isFailedBinding = (error: unknown): error is KubeError =>
  error instanceof KubeError && /^POST \S+\/rolebindings: /.test(error.message);

/**
 * Returns a client that creates the RoleBinding when the API server forbids reading a Secret or creating a claim, and
 * then tries again. If the RoleBinding cannot be created, the request rejects with that error.
 */
export function withOwnBindings(kube: Kube, system: string, account: string): Kube {
  /** for each purpose and namespace: the latest request to create the RoleBinding, shared by all groups of the namespace */
  const requests = new Map<string, Promise<unknown>>();
  const bind = (purpose: Purpose, namespace: string): Promise<unknown> => {
    const key = `${purpose} ${namespace}`;
    const known = requests.get(key);
    if (known !== undefined) return known;
    const request = kube.create(PATH.roleBindings(namespace), ownBinding(purpose, system, account)).catch((error: unknown) => {
      if (!isConflict(error)) throw error;
    });
    requests.set(key, request);
    setTimeout(() => requests.delete(key), AGAIN_MS).unref();
    return request;
  };
  const withRole = <T>(purpose: Purpose, path: string, send: () => Promise<T>, tries = 0): Promise<T> => {
    const namespace = PATH_OF[purpose].exec(path)?.[1];
    const answer = send();
    if (namespace === undefined || tries === PAUSES_MS.length) return answer;
    return answer.catch(async (error: unknown) => {
      if (!lacksRight(error)) throw error;
      await bind(purpose, namespace);
      await sleep(PAUSES_MS[tries]);
      return await withRole(purpose, path, send, tries + 1);
    });
  };
  return {
    ...kube,
    get: <T>(path: string, options?: RequestOptions) => withRole("secrets", path, () => kube.get<T>(path, options)),
    create: <T>(path: string, body: unknown, options?: RequestOptions) =>
      withRole("claims", path, () => kube.create<T>(path, body, options)),
  };
}

/** Lets the handlers grant themselves read access to a namespace's Secrets when a group first needs it (docs/design/isolation.md). */
import { setTimeout as sleep } from "node:timers/promises";
import type { Kube, RequestOptions } from "../../kube/client.ts";
import { isConflict, lacksRight } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { HANDLERS_ACCOUNT, LABEL, MANAGED_BY } from "../../model/names.ts";

const ROLE = "redis-ha-secrets";
/** The delays before each retry of the read, in ms. A new RoleBinding takes a moment to become effective. */
const PAUSES_MS = [10, 100, 500];
/** The shortest time between two attempts to create the RoleBinding in one namespace, in ms. */
const AGAIN_MS = 2000;

/**
 * The RoleBinding that lets the handlers read Secrets.
 * @param system the namespace of redis-ha
 */
export const secretsBinding = (system: string, account: string = HANDLERS_ACCOUNT) => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "RoleBinding",
  metadata: { name: `${account}-secrets.${system}`, labels: { [LABEL.managedBy]: MANAGED_BY } },
  roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: ROLE },
  subjects: [{ kind: "ServiceAccount", name: account, namespace: system }],
});

/**
 * Returns a client that creates the RoleBinding when the API server forbids reading a Secret, and then reads again. If
 * the RoleBinding cannot be created, `get` rejects with that error.
 */
export function withSecretRights(kube: Kube, system: string, account: string): Kube {
  /** for each namespace: the latest request to create the RoleBinding, shared by all groups of the namespace */
  const requests = new Map<string, Promise<unknown>>();
  const bind = (namespace: string): Promise<unknown> => {
    const known = requests.get(namespace);
    if (known !== undefined) return known;
    const request = kube.create(PATH.roleBindings(namespace), secretsBinding(system, account)).catch((error: unknown) => {
      if (!isConflict(error)) throw error;
    });
    requests.set(namespace, request);
    setTimeout(() => requests.delete(namespace), AGAIN_MS).unref();
    return request;
  };
  const get = <T>(path: string, options?: RequestOptions, tries = 0): Promise<T> => {
    const namespace = /^\/api\/v1\/namespaces\/([^/]+)\/secrets\//.exec(path)?.[1];
    const answer = kube.get<T>(path, options);
    if (namespace === undefined || tries === PAUSES_MS.length) return answer;
    return answer.catch(async (error: unknown) => {
      if (!lacksRight(error)) throw error;
      await bind(namespace);
      await sleep(PAUSES_MS[tries]);
      return await get<T>(path, options, tries + 1);
    });
  };
  return { ...kube, get };
}

/** Says which right redis-ha lacks in a group's namespace, and the command that grants it. */
import type { Kube, RequestOptions } from "../../kube/client.ts";
import { lacksRight } from "../../kube/error.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { handlersAccount, passwordCopyName, passwordKeyName, secretName, systemSecretName } from "../../model/names.ts";
import type { Notice } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import type { GroupOptions } from "../observe/source.ts";
import type { GroupNotifier } from "./notifier.ts";

/** The advice for separate handlers (a Deployment for one namespace). The installer creates their RoleBindings. */
const INSTALL_AGAIN = "redis-ha install, or helm upgrade";

/**
 * Returns the notice about a missing RBAC right, or undefined if the error has another cause. An administrator can
 * limit the rights of redis-ha to chosen namespaces (docs/security.md).
 */
export function missingRight(error: unknown, options: GroupOptions): Notice | undefined {
  if (!lacksRight(error)) return undefined;
  const secret = refusedSecret(error);
  if (secret !== undefined) return missingSecretRight(secret, options);
  return missingRightIn(error.message, installationOf(options));
}

/** What the advice about a refused request must know of the handlers and the group. */
export interface Installation extends Pick<GroupOptions, "group" | "handlersNamespace" | "handlersFor"> {
  /** the name of the handlers' ServiceAccount */
  readonly account: string;
}

export const installationOf = ({ group, handlersNamespace, handlersFor }: GroupOptions): Installation => ({
  group,
  handlersNamespace,
  handlersFor,
  account: handlersAccount(handlersFor),
});

/** Returns the notice about the RBAC right that an answer of the API server names, or undefined if it names none. */
export function missingRightIn(answer: string, { group, handlersNamespace, handlersFor }: Installation): Notice | undefined {
  const { namespace } = group;
  const [, verb, resource] = / cannot (\w+) resource "([\w/]+)"/.exec(answer) ?? [];
  if (verb === undefined) return undefined;
  const command = handlersFor === undefined ? ADVICE.grantNamespace(namespace, handlersNamespace).text : INSTALL_AGAIN;
  return {
    reason: REASON.RightsMissing,
    message: `redis-ha has no right to ${verb} ${resource} in namespace ${namespace}. An administrator can grant it: ${command}`,
  };
}

export const isRefusedRead = (error: unknown): boolean => lacksRight(error) && / cannot (get|list) /.test(error.message);

/** Returns the name of the Secret or ConfigMap that redis-ha was forbidden to read, or undefined for any other error. */
export const refusedSecret = (error: unknown): string | undefined =>
  lacksRight(error)
    ? /(secrets|configmaps) "([^"]+)" is forbidden: .* cannot get resource "\1"/.exec(error.message)?.[2]
    : undefined;

/**
 * Returns the notice about a Secret that redis-ha may not read. The suggested command grants access to all Secrets of
 * the group (docs/design/security.md). The Role's name includes the Secret's name, to avoid a clash with an existing Role.
 */
function missingSecretRight(refused: string, { group, source, handlersNamespace, handlersFor }: GroupOptions): Notice {
  const { namespace, cluster } = group;
  const { auth, tlsSecret } = source.settings();
  const generated = [secretName(cluster), passwordKeyName(cluster), systemSecretName(cluster)];
  const ofUser = [auth.kind === "secret" ? auth.name : undefined, tlsSecret];
  const names = new Set([...generated, ...ofUser.filter((name) => name !== undefined), refused]);
  const account = handlersAccount(handlersFor);
  const isCopied = auth.kind === "container";
  const verbs = refused === passwordCopyName(cluster) ? "get,patch" : "get";
  const resources = isCopied && verbs === "get" ? "secrets,configmaps" : "secrets";
  const role = { name: `${account}.${refused}`, verbs, resources, resourceNames: [...names] } as const;
  const command = ADVICE.grantSecrets(namespace, role, `${handlersNamespace}:${account}`).text;
  return {
    reason: REASON.RightsMissing,
    message: `redis-ha has no right to read Secret ${isCopied ? "or ConfigMap " : ""}${refused}. An administrator can grant it: ${command}`,
  };
}

/** Wraps the Kubernetes client, so that every forbidden read of a Secret raises a notice, even a background read. */
export function reportingRefusedSecrets(options: GroupOptions, notifier: GroupNotifier): Kube {
  const get = async <T>(path: string, request?: RequestOptions): Promise<T> => {
    try {
      const object = await options.kube.get<T>(path, request);
      notifier.clear(REASON.RightsMissing, path);
      return object;
    } catch (error) {
      const secret = refusedSecret(error);
      if (secret !== undefined) notifier.raise(missingSecretRight(secret, options), path);
      throw error;
    }
  };
  return { ...options.kube, get };
}

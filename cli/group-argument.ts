/** Finds the group that a command's argument means: GROUP, NAMESPACE/GROUP, or one of its objects as kubectl names it. */
import { lacksRight, undefinedIfNotFound } from "../kube/error.ts";
import { PATH } from "../kube/paths.ts";
import { withLabels } from "../kube/selector.ts";
import type { Deployment, KubeObject } from "../kube/types.ts";
import { ANNOTATION, LABEL } from "../model/names.ts";
import { Problem } from "./exit.ts";
import { type GroupName, groupName, type Target } from "./target.ts";

export const GROUP_FORMS = "GROUP, NAMESPACE/GROUP, or an object such as deploy/NAME";

interface Kind {
  readonly kind: string;
  readonly spellings: RegExp;
  readonly path: (namespace: string, name: string) => string;
}

const KINDS: readonly Kind[] = [
  { kind: "Deployment", spellings: /^(deploy|deployments?)(\.apps)?$/i, path: PATH.deployments },
  { kind: "StatefulSet", spellings: /^(sts|statefulsets?)(\.apps)?$/i, path: PATH.statefulSets },
  { kind: "Pod", spellings: /^(po|pods?)$/i, path: PATH.pods },
  { kind: "Service", spellings: /^(svc|services?)$/i, path: PATH.services },
];

/** The kind that a text such as `deploy/cache` begins with. */
export const kindNamedIn = (text: string): Kind | undefined =>
  text.includes("/") ? KINDS.find(({ spellings }) => spellings.test(text.split("/")[0] ?? "")) : undefined;

/** @throws Problem if the text has none of the forms, or names an object that belongs to no group */
export async function resolveGroup(text: string, target: Target): Promise<GroupName> {
  const literal = groupName(text, target);
  const kind = kindNamedIn(text);
  // A namespace may be called "deploy" or "services". Then NAMESPACE/GROUP keeps its meaning.
  if (kind === undefined || target.namespace === undefined || (await exists(literal, target))) return literal;

  const { namespace } = target;
  const name = literal.cluster;
  const object = await target.kube.get<KubeObject>(kind.path(namespace, name)).catch(undefinedIfNotFound);
  if (object === undefined)
    throw new Problem(`there is no ${kind.kind} ${name} in namespace ${namespace}; redis-ha status -A shows all groups`);
  const cluster = groupOfObject(object);
  if (cluster === undefined)
    throw new Problem(
      `${kind.kind} ${name} in namespace ${namespace} belongs to no group: it lacks ${ANNOTATION.cluster}. redis-ha status -A shows all groups`,
    );
  return { namespace, cluster };
}

function groupOfObject(object: KubeObject): string | undefined {
  const template = (object as Deployment).spec?.template?.metadata;
  // The template comes first, because its annotation overrides that of the workload.
  const names = [template, object.metadata].flatMap((one) => [
    one?.labels?.[LABEL.cluster],
    one?.annotations?.[ANNOTATION.cluster],
  ]);
  return names.find((name) => name !== undefined);
}

async function exists({ namespace, cluster }: GroupName, { kube }: Target): Promise<boolean> {
  const query = withLabels({ [LABEL.cluster]: cluster });
  try {
    const lists = await Promise.all([PATH.services, PATH.pods].map((path) => kube.list(path(namespace), { query })));
    return lists.some(({ items }) => items.length > 0);
  } catch (error) {
    if (lacksRight(error)) return false;
    throw error;
  }
}

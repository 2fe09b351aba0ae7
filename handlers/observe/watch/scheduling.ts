/** Predicts whether the scheduler could put a pod on a node. The back-off covers the rules that are missing here. Pure. */
import { selects } from "../../../kube/selector.ts";
import type { Container, NodeSelector, Pod } from "../../../kube/types.ts";
import { thousandths } from "../../../model/settings/quantity.ts";
import type { NodeFact } from "../../../model/workloads/nodes.ts";

/** With these annotations, users tell autoscalers to leave a pod alone. */
const KEEP = { "cluster-autoscaler.kubernetes.io/safe-to-evict": "false", "karpenter.sh/do-not-disrupt": "true" } as const;

/** What keeps the pod where it is, whatever nodes there are. */
export function pinOf({ metadata }: Pod): string | undefined {
  const owner = metadata?.ownerReferences?.find(({ controller }) => controller === true)?.kind;
  if (owner !== "ReplicaSet" && owner !== "StatefulSet") return "the lack of a Deployment or StatefulSet";
  // A node name from the scheduler has no field manager.
  if (metadata?.managedFields?.some(({ fieldsV1 }) => Object(fieldsV1)["f:spec"]?.["f:nodeName"] !== undefined))
    return "its nodeName";
  const [key] = Object.entries(KEEP).find(([name, value]) => metadata?.annotations?.[name] === value) ?? [];
  return key && `its annotation ${key}`;
}

/** An absent selector matches every node. */
export function matchesNode(selector: NodeSelector | undefined, { name, labels }: NodeFact): boolean {
  if (selector === undefined) return true;
  return selector.nodeSelectorTerms.some(
    ({ matchExpressions = [], matchFields = [] }) =>
      matchExpressions.length + matchFields.length > 0 &&
      selects({ matchExpressions: matchFields }, { "metadata.name": name }) &&
      matchExpressions.every((one) => {
        const above = Number(labels[one.key]) - Number(one.values?.[0]);
        if (one.operator === "Gt") return above > 0;
        return one.operator === "Lt" ? above < 0 : selects({ matchExpressions: [one] }, labels);
      }),
  );
}

/** PreferNoSchedule counts too: the scheduler weighs it more than the spread. */
export const tolerates = ({ spec }: Pod, { taints }: NodeFact): boolean =>
  taints.every((taint) =>
    spec?.tolerations?.some(
      ({ key, operator, value = "", effect }) =>
        (!effect || effect === taint.effect) &&
        (!key || key === taint.key) &&
        (operator === "Exists" || value === (taint.value ?? "")),
    ),
  );

/** Whether the pod's nodeSelector and required affinities allow the node. A pod affinity is known to hold only where the pod is. */
export function allows({ spec }: Pod, node: NodeFact, present: NodeFact | undefined): boolean {
  const { nodeAffinity, podAffinity } = spec?.affinity ?? {};
  return (
    selects({ matchLabels: spec?.nodeSelector ?? {} }, node.labels) &&
    matchesNode(nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution, node) &&
    (podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).every(
      ({ topologyKey }) => node.labels[topologyKey] === present?.labels[topologyKey],
    )
  );
}

/** Whether a required anti-affinity of the pod keeps the other off its node. A `namespaceSelector` is not followed. */
export const repels = ({ metadata, spec }: Pod, other: Pod): boolean =>
  (spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).some(
    ({ labelSelector, namespaces = [metadata?.namespace] }) =>
      labelSelector !== undefined &&
      namespaces.includes(other.metadata?.namespace) &&
      selects(labelSelector, other.metadata?.labels ?? {}),
  );

/** Whether a replacement may stay Pending, because it must not return to a crowded place. */
export const mustSpread = ({ spec }: Pod): boolean =>
  spec?.topologySpreadConstraints?.some(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule") === true;

/** What the pod takes of a node's allocatable resource, in thousandths. */
export function requestOf({ spec }: Pod, resource: string): number {
  if (resource === "pods") return thousandths(1);
  const of = ({ resources }: Pick<Container, "resources">): number => thousandths(resources?.requests?.[resource] ?? 0);
  let [sidecars, atStart] = [0, 0];
  for (const container of spec?.initContainers ?? []) {
    atStart = Math.max(atStart, sidecars + of(container));
    if (container.restartPolicy === "Always") sidecars += of(container);
  }
  const running = (spec?.containers ?? []).reduce((sum, container) => sum + of(container), sidecars);
  return Math.max(atStart, running, of(spec ?? {})) + thousandths(spec?.overhead?.[resource] ?? 0);
}

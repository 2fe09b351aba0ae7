/**
 * The rows that choose `spec.replicas` and the roll-out strategy of a workload. In each table the first row that matches
 * applies. docs/adoption.md prints both tables.
 *
 * The rows keep a roll-out from costing data. Old and new pods either use one folder, and then must not run together. Or a
 * new pod must copy the data, and then an old pod must stay until it has.
 */
import { ANNOTATION } from "../../model/names.ts";
import { isInline } from "../../model/volumes/pool.ts";
import {
  ALL_PODS_IN_TURN,
  endsAllPods,
  endsMostPods,
  isOneByOne,
  NEW_POD_FIRST,
  NEW_POD_FIRST_IN_POOL,
  OLD_POD_FIRST,
  OLD_POD_FIRST_IN_POOL,
  ONE_AT_A_TIME,
  ONE_BY_ONE,
  type RequiredStrategy,
  ROLLING_UPDATE,
} from "./strategies.ts";
import { requestedReplicas, type WorkloadChange } from "./transition.ts";

export interface ReplicaFacts extends WorkloadChange {
  /** the pods that the user asks for, now or in an earlier change whose growth was postponed */
  readonly wanted: number;
  /** a plain Redis is being adopted */
  readonly isAdopting: boolean;
  /** the pods that the copy of that Redis needs; undefined: nothing is copied */
  readonly podsForCopy: number | undefined;
}

export interface ReplicaChoice {
  /** the value of `spec.replicas` */
  readonly replicas: number;
  /** the pods that the workload is meant to have after the roll-out */
  readonly target: number;
  readonly warnings: readonly string[];
}

interface Explained {
  readonly name: string;
  readonly reason: string;
}

export interface ReplicaRow extends Explained {
  readonly when: (facts: ReplicaFacts) => boolean;
  /** the result in words */
  readonly result: string;
  readonly choose: (facts: ReplicaFacts) => ReplicaChoice;
}

export const REPLICAS_AS_WRITTEN: ReplicaRow = {
  name: "any other workload",
  when: () => true,
  result: "as written",
  reason: "a person or an autoscaler has chosen the number",
  choose: ({ workload: { replicas } }) => ({ replicas, target: replicas, warnings: [] }),
};

export const REPLICA_ROWS: readonly ReplicaRow[] = [
  {
    ...REPLICAS_AS_WRITTEN,
    name: "a workload without any annotation of redis-ha",
    when: ({ workload }) => !workload.optsIn,
    reason: "it is no longer part of a group",
  },
  {
    name: "a StatefulSet with too few pods for its adoption",
    when: (facts) =>
      isAdoptingStatefulSet(facts) && facts.podsForCopy !== undefined && requestedReplicas(facts) < facts.podsForCopy,
    result: "as many as the full sync needs",
    reason: "it ends a pod before it starts the successor",
    choose: ({ podsForCopy: replicas = 0 }) => ({
      replicas,
      target: replicas,
      warnings: [
        `spec.replicas: redis-ha sets ${replicas}, so that a new pod copies the data first. You can scale down afterwards`,
      ],
    }),
  },
  {
    name: "a Deployment of one pod that would grow during a rollout",
    when: (facts) => facts.wanted > 1 && mustNotAddOldPods(facts),
    result: "1, and more afterwards",
    reason: "Kubernetes would add pods of the old template, which can be empty masters",
    choose: (facts) => ({
      replicas: 1,
      target: facts.wanted,
      warnings: facts.isInGroup
        ? [`spec.replicas: stays 1 during this rollout, to lose no write. Then redis-ha scales to ${facts.wanted}`]
        : replacedWarnings(facts, 1),
    }),
  },
  {
    name: "a StatefulSet that would shrink to one pod and replace it",
    when: (facts) => keepsOneMember(facts, facts.wanted) && wouldReplaceLastCopy(facts),
    result: "2",
    reason: "one pod must keep the data while the other restarts",
    choose: () => ({
      replicas: 2,
      target: 1,
      warnings: [
        "spec.replicas: redis-ha sets 2, so that a pod keeps the data during the rollout. You can scale down afterwards",
      ],
    }),
  },
  {
    name: "a Deployment of one pod that has a second one for the move to its PVC",
    when: ({ workload, wanted, oldReplicas, pool }) => wanted === 1 && oldReplicas === 2 && pool?.record.scaled === workload.name,
    result: "2, and 1 afterwards",
    reason: "a GitOps tool would end the second pod before it has the data",
    choose: () => ({ replicas: 2, target: 2, warnings: [] }),
  },
  {
    name: `\`replicas: 1\` with \`${ANNOTATION.replicas}\`, a change of that annotation, or postponed growth`,
    when: ({ workload, wanted }) => wanted !== workload.replicas,
    result: "that number",
    reason: "many charts hard-code one pod",
    choose: (facts) => ({ replicas: facts.wanted, target: facts.wanted, warnings: replacedWarnings(facts, facts.wanted) }),
  },
  REPLICAS_AS_WRITTEN,
];

export interface StrategyFacts extends ReplicaFacts {
  /** the value of `spec.replicas` that REPLICA_ROWS has chosen */
  readonly replicas: number;
}

export interface StrategyRow extends Explained {
  readonly when: (facts: StrategyFacts) => boolean;
  /** absent: the workload keeps its own strategy */
  readonly requires?: RequiredStrategy;
  /** these are given even if the workload's own strategy stays */
  readonly warnings?: (facts: StrategyFacts) => string[];
  readonly refusal?: (facts: StrategyFacts) => string;
}

const STATEFUL_SET_ROWS: readonly StrategyRow[] = [
  {
    name: "a StatefulSet of one pod that gets another shared volume",
    when: (facts) => keepsOneMember(facts, facts.replicas) && facts.storage.shared.length > 0 && facts.movesData,
    refusal: ({ storage }) => olderDataError(storage.shared[0]?.name ?? ""),
    reason: "the pod would restart with older data, or none",
  },
  {
    name: "a StatefulSet during its adoption, or when it gets a PVC per pod",
    when: (facts) => isAdoptingStatefulSet(facts) || (facts.hasOrdinalClaims && !facts.oldStorage.hasClaimPerPod),
    requires: ALL_PODS_IN_TURN,
    warnings: onlyMemberWarnings,
    reason: "`OnDelete` or a `partition` would leave pods of the old template, and `maxUnavailable` would end several",
  },
  {
    name: "a StatefulSet that would end half of its pods at once, and more than one",
    when: ({ workload, replicas }) => workload.kind === "StatefulSet" && endsMostPods(workload, replicas),
    requires: ONE_AT_A_TIME,
    reason: "its `maxUnavailable` or `Recreate` would leave no master, or no copy of the data",
  },
  {
    name: "any other StatefulSet",
    when: ({ workload }) => workload.kind === "StatefulSet",
    warnings: onlyMemberWarnings,
    reason: "it replaces one pod at a time, or a minority",
  },
];

/** Members never share a claim of a pool, whatever the strategy. But a plain pod always mounts the original claim. */
const POOL_ROWS: readonly StrategyRow[] = [
  {
    name: "redis-ha is removed from a pool, with the data on the original PVC",
    when: ({ pool, isInGroup }) =>
      pool !== undefined && !isInGroup && !isInline(pool.original) && pool.record.current[0] === pool.original,
    requires: OLD_POD_FIRST_IN_POOL,
    reason: "the plain pod mounts the same PVC",
  },
  {
    name: "redis-ha is removed from a pool, with the data on another PVC",
    when: ({ pool, isInGroup }) => pool !== undefined && !isInGroup,
    requires: NEW_POD_FIRST_IN_POOL,
    warnings: () => [
      "spec.strategy: the removal of redis-ha needs RollingUpdate. Set Recreate afterwards, because plain pods share the volume",
    ],
    reason: "the plain pod must copy the data",
  },
  {
    name: "a pool that can spare a pod gets a new template",
    when: (facts) => facts.pool !== undefined && canSpareAPod(facts) && isOrWasReplacedOneByOne(facts),
    requires: ONE_BY_ONE,
    reason: "each new pod takes over the PVC of an old one, so no more PVCs are made",
  },
  {
    name: "a pool with several pods, or whose data is copied",
    when: (facts) => facts.pool !== undefined && (!hasOnePod(facts) || isCopiedWithinPool(facts)),
    requires: NEW_POD_FIRST_IN_POOL,
    reason: "an old pod must stay until a new one has the data",
  },
  {
    name: "a pool of one pod that was adopted without a full sync, or has `Recreate`",
    when: ({ pool, settings, workload }) =>
      pool !== undefined && (settings.adoption !== undefined || workload.strategy.type === "Recreate"),
    requires: OLD_POD_FIRST_IN_POOL,
    reason: "the pod restarts on its PVC",
  },
  {
    name: "any other pool",
    when: ({ pool }) => pool !== undefined,
    reason: "its pods never share a PVC",
  },
];

export const ANY_OTHER_DEPLOYMENT: StrategyRow = {
  name: "any other Deployment",
  when: () => true,
  requires: NEW_POD_FIRST,
  reason: "its `maxUnavailable` would end all pods at once",
};

const DEPLOYMENT_ROWS: readonly StrategyRow[] = [
  {
    name: "one pod stays on a shared volume, and was adopted or has a static PVC",
    when: (facts) => staysOnSharedVolume(facts) && (wasAdopted(facts) || facts.hasStaticClaim),
    requires: OLD_POD_FIRST,
    reason: "two servers must not write into one folder",
  },
  {
    name: "any other pod that stays on a shared volume",
    when: staysOnSharedVolume,
    reason: "its data is on the volume",
  },
  {
    name: "the strategy keeps a pod running",
    when: ({ workload, replicas }) => !endsAllPods(workload.strategy, replicas),
    reason: "new pods copy the data from that pod",
  },
  {
    name: "the data moves to another volume, or the Deployment was adopted",
    when: (facts) => isMovingData(facts) || wasAdopted(facts),
    requires: NEW_POD_FIRST,
    reason: "an old pod must stay until a new one has the data",
  },
  {
    name: "`Recreate` with a PVC",
    when: ({ workload, template }) => workload.strategy.type === "Recreate" && template.namesClaim,
    warnings: ({ changesTemplate }) =>
      changesTemplate ? ["spec.strategy: Recreate ends all pods of a rollout at once: use RollingUpdate to keep a master"] : [],
    reason: "a second node may be unable to attach the PVC",
  },
  {
    name: "`Recreate` without a PVC",
    when: ({ workload }) => workload.strategy.type === "Recreate",
    requires: ROLLING_UPDATE,
    reason: "all data in memory would be lost",
  },
  {
    name: "a single pod that ends first",
    when: hasOnePod,
    warnings: lossOfOnlyPodWarnings,
    reason: "there may be no room for a second pod; `kubectl` warns if data is lost",
  },
  ANY_OTHER_DEPLOYMENT,
];

export const STRATEGY_ROWS: readonly StrategyRow[] = [
  {
    name: "a workload without any annotation, unless redis-ha is removed from a pool",
    when: ({ workload, transition, pool }) => !workload.optsIn && !(transition === "leave" && pool !== undefined),
    reason: "it is no longer part of a group",
  },
  ...STATEFUL_SET_ROWS,
  ...POOL_ROWS,
  ...DEPLOYMENT_ROWS,
];

function isAdoptingStatefulSet({ workload, isAdopting }: ReplicaFacts): boolean {
  return isAdopting && workload.kind === "StatefulSet" && workload.replicas !== 0;
}

/**
 * Kubernetes scales the old ReplicaSet before it starts a roll-out (deployment/sync.go, scale). Each added pod of the old
 * template could be an empty master behind the same Service, or write into the folder of the first pod.
 */
function mustNotAddOldPods({ workload, old, settings, wasInGroup, wasRollingOut, movesData }: ReplicaFacts): boolean {
  if (workload.kind !== "Deployment" || settings.role === "sentinel") return false;
  const runsOnePod = old?.replicas === 1 && old.pods.all !== 0;
  return runsOnePod && (!wasInGroup || wasRollingOut || movesData);
}

/** Whether a running StatefulSet stays in its group, and has one pod after the change. */
function keepsOneMember({ workload, isInGroup, wasInGroup, oldReplicas }: ReplicaFacts, replicas: number): boolean {
  return workload.kind === "StatefulSet" && isInGroup && wasInGroup && oldReplicas !== 0 && replicas === 1;
}

/** Whether Kubernetes itself replaces the StatefulSet's pods, and no shared volume passes the data on. */
function restartsWithoutSharedVolume(facts: ReplicaFacts): boolean {
  const waitsForDeletion = facts.workload.updateStrategy === "on-delete" && !isAdoptingStatefulSet(facts);
  return (facts.storage.shared.length === 0 || facts.hasOrdinalClaims) && !waitsForDeletion;
}

/** A StatefulSet that already had one pod with the same volumes is not enlarged. It gets `onlyMemberWarnings`. */
function wouldReplaceLastCopy(facts: ReplicaFacts): boolean {
  const { oldReplicas, movesData, wasRollingOut, changesTemplate } = facts;
  return restartsWithoutSharedVolume(facts) && (oldReplicas !== 1 || movesData) && (wasRollingOut || changesTemplate);
}

function hasOnePod({ replicas, oldReplicas }: StrategyFacts): boolean {
  return Math.max(replicas, oldReplicas) <= 1;
}

/** Whether the group still has a majority, and enough replicas to accept writes, while one pod is missing. */
function canSpareAPod({ replicas, settings }: StrategyFacts): boolean {
  return replicas >= Math.max(3, (settings.minReplicasToWrite ?? 0) + 2);
}

/** Once set, the strategy stays. Otherwise a manifest that is applied again would change it in the middle of a roll-out. */
function isOrWasReplacedOneByOne({ old, changesTemplate }: StrategyFacts): boolean {
  return old !== undefined && (changesTemplate || isOneByOne(old.strategy));
}

function wasAdopted({ settings, oldSettings }: StrategyFacts): boolean {
  return (settings.adoption ?? oldSettings.adoption) !== undefined;
}

/**
 * Whether the roll-out of an earlier change still copies the data to the shared volume. The stored strategy shows that:
 * an adopted workload on such a volume has Recreate at all other times.
 */
function isStillMovingData({ old, oldSettings, storage }: StrategyFacts): boolean {
  if (old === undefined || storage.shared.length === 0 || oldSettings.adoption === undefined) return false;
  return old.isRollingOut && !endsAllPods(old.strategy, 1);
}

function isMovingData(facts: StrategyFacts): boolean {
  return facts.oldReplicas > 0 && (facts.movesData || isStillMovingData(facts));
}

/** A user who changes the annotation `adoption` gives up a copy that is under way. */
function isCopiedWithinPool(facts: StrategyFacts): boolean {
  const { settings, oldSettings, movesData } = facts;
  return settings.adoption === "copy" || movesData || (isStillMovingData(facts) && settings.adoption === oldSettings.adoption);
}

function staysOnSharedVolume(facts: StrategyFacts): boolean {
  return facts.storage.shared.length > 0 && hasOnePod(facts) && !isMovingData(facts);
}

function replacedWarnings({ workload }: ReplicaFacts, replicas: number): string[] {
  if (replicas === workload.replicas) return [];
  return [`spec.replicas: redis-ha sets ${replicas} instead of ${workload.replicas} (${ANNOTATION.replicas})`];
}

function onlyMemberWarnings(facts: StrategyFacts): string[] {
  const staysOnePod = keepsOneMember(facts, facts.replicas) && facts.oldReplicas === 1 && !facts.movesData;
  return staysOnePod && restartsWithoutSharedVolume(facts) ? lossOfOnlyPodWarnings(facts) : [];
}

function lossOfOnlyPodWarnings({ settings, wasInGroup, oldReplicas, oldStorage, changesTemplate }: StrategyFacts): string[] {
  const hasDataInMemory = oldReplicas > 0 && wasInGroup && settings.role === "auto" && oldStorage.isInMemory;
  if (!hasDataInMemory || !changesTemplate) return [];
  return [`spec.template: the only pod ends first, and loses its data in memory. ${ANNOTATION.replicas}=3 prevents that`];
}

function olderDataError(volume: string): string {
  return (
    `spec.template: all pods would end, and the group would get the data of volume "${volume}", which is older or empty. ` +
    `To keep the present data, annotate the workload with ${ANNOTATION.emptyDir}=${volume}. ` +
    "To use that volume, save the data (docs/backup.md) and scale to 0 first"
  );
}

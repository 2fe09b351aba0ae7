/** Chooses `spec.replicas` and the roll-out strategy of a workload from the rows of roll-out-table.ts. Nothing else sets them. */
import { type Growth, pendingReplicas } from "../../model/adoption/growth.ts";
import type { JsonObject } from "../json.ts";
import type { Adoption } from "./adoption.ts";
import {
  ANY_OTHER_DEPLOYMENT,
  REPLICA_ROWS,
  REPLICAS_AS_WRITTEN,
  type ReplicaChoice,
  type ReplicaFacts,
  STRATEGY_ROWS,
  type StrategyFacts,
} from "./roll-out-table.ts";
import { requestedReplicas, type WorkloadChange } from "./transition.ts";

export interface RollOutPlan extends ReplicaChoice {
  /** the scaling that the handlers do after the roll-out */
  readonly growth: Growth | undefined;
  /** the new value of `spec.strategy`, or of a StatefulSet's `spec.updateStrategy`; undefined: it stays */
  readonly strategy: JsonObject | undefined;
  /** says which fields the webhook overrides, and why */
  readonly corrections: readonly string[];
  readonly errors: readonly string[];
}

export function planRollOut(change: WorkloadChange, adoption: Pick<Adoption, "pods" | "podsForCopy">): RollOutPlan {
  const { workload, isInGroup } = change;
  const replicaFacts: ReplicaFacts = {
    ...change,
    wanted: postponedReplicas(change) ?? requestedReplicas(change),
    isAdopting: adoption.pods !== undefined,
    podsForCopy: adoption.podsForCopy,
  };
  const replicaRow = REPLICA_ROWS.find((row) => row.when(replicaFacts)) ?? REPLICAS_AS_WRITTEN;
  const { replicas, target, warnings: replicaWarnings } = replicaRow.choose(replicaFacts);

  // Only a single pod can leave its group. So the strategy for a plain manifest must suit one pod, whatever it asks for.
  const facts: StrategyFacts = { ...replicaFacts, replicas: workload.optsIn ? replicas : 1 };
  const strategyRow = STRATEGY_ROWS.find((row) => row.when(facts)) ?? ANY_OTHER_DEPLOYMENT;
  const { requires, refusal } = strategyRow;
  const replacement = requires?.isMetBy(workload, facts.replicas) === false ? requires : undefined;
  const growth = isInGroup && replicas < target ? { replicas: target, generation: nextGeneration(change) } : undefined;

  // A manifest that is applied again needs the same corrections each time. They are news only if the stored workload changes.
  const stored = change.wasInGroup ? change.old : undefined;
  const hadStrategy = stored !== undefined && replacement?.isMetBy(stored, facts.replicas) === true;
  const hadReplicas = stored?.replicas === replicas && pendingReplicas(stored.progress) === growth?.replicas;
  const corrections = [
    ...(replacement === undefined || hadStrategy ? [] : [replacement.warning]),
    ...(hadReplicas ? [] : replicaWarnings),
  ];

  return {
    replicas,
    target,
    growth,
    strategy: typeof replacement?.value === "function" ? replacement.value(workload) : replacement?.value,
    corrections,
    warnings: [...(strategyRow.warnings?.(facts) ?? []), ...changedVolumeWarnings(facts)],
    errors: refusal === undefined ? [] : [refusal(facts)],
  };
}

/** The generation that the workload will have when this change is stored. */
const nextGeneration = ({ old }: WorkloadChange): number => (old?.generation ?? 0) + 1;

/**
 * The number of pods that the webhook has replaced by 1 earlier, and that the handlers have yet to set. That 1 must not be
 * taken for the user's wish. It comes back in an update such as `kubectl set image`, and when the API server calls the
 * webhook a second time for the same request.
 */
function postponedReplicas(change: WorkloadChange): number | undefined {
  const { workload, old, isInGroup, settings, oldSettings } = change;
  if (old === undefined || !isInGroup || workload.replicas !== 1) return undefined;
  const { progress } = workload;
  const ofFirstCall = pendingReplicas({ ...progress, metadata: { ...progress.metadata, generation: nextGeneration(change) } });
  const ofEarlierChange = settings.replicas === oldSettings.replicas ? pendingReplicas(old.progress) : undefined;
  return ofFirstCall ?? ofEarlierChange;
}

function changedVolumeWarnings({ movesData, wasInGroup, storage, replicas, oldReplicas }: StrategyFacts): string[] {
  if (!movesData || !(wasInGroup || storage.hasClaimPerPod) || Math.min(replicas, oldReplicas) > 0) return [];
  return ["spec.template: the data volume changes while no pod runs, so the group may start empty or with older data"];
}

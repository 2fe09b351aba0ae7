/** The table of a group's lookups. A calm group of several pods needs only its rehearsal. */

import type { GroupFacts } from "../../../model/facts.ts";
import type { Memory } from "../../../model/memory.ts";
import type { GroupOptions } from "../source.ts";
import { lookUpArgoDrift } from "./argo-drift.ts";
import { lookUpCurrentRevision } from "./current-revision.ts";
import { lookUpDeploymentsAtWork, lookUpMastersDeployment, lookUpSinglePodDeployments } from "./deployments.ts";
import { type ListReplicas, lookUpForeignReplicas } from "./foreign-replicas.ts";
import { type LatencyOptions, lookUpLatency } from "./latency.ts";
import { lookUpPasswordWorkloads } from "./password-workloads.ts";
import { lookUpPodEvents } from "./pod-events.ts";
import { lookUpRefusedLogins } from "./refused-logins.ts";
import { lookUpRehearsal } from "./rehearsal.ts";
import { lookUpServiceCandidates } from "./service-candidates.ts";
import { lookUpScale } from "./workload-scales.ts";

export interface LookupOptions extends GroupOptions, Pick<LatencyOptions, "links"> {
  readonly listReplicas: ListReplicas;
  readonly readAclLog: (uid: string) => Promise<unknown>;
  /** starts a round, for an answer that a change of master waits for */
  readonly wake: () => void;
}

/** Called once for each group. The function that it returns starts the reads that are due, and returns what is known. */
type Row<Fact> = (options: LookupOptions) => (facts: GroupFacts, memory: Memory) => Fact;

/** By the fact that each lookup produces. `LOOKUP_MS` in model/timing/lookups.ts has the intervals of those of one group. */
const LOOKUPS: { readonly [Name in keyof GroupFacts]?: Row<GroupFacts[Name]> } = {
  // While the master is the only pod of its Deployment: has that left the group?
  mastersDeployment: lookUpMastersDeployment,
  // While a Deployment has one pod: does it wait for more?
  singlePodDeployments: lookUpSinglePodDeployments,
  // During a long full sync, load or rewrite: is the progress deadline near?
  deploymentsAtWork: lookUpDeploymentsAtWork,
  // While pods or the last master's volume are missing: was the workload scaled down?
  scale: lookUpScale,
  // While pods declare different ACL users: is that a rollout or a rollback?
  currentRevision: lookUpCurrentRevision,
  // While the password is optional or set at run time, or logins are refused after a step: which command takes the next step?
  passwordWorkloads: lookUpPasswordWorkloads,
  // While logins are refused: whose?
  refusedLogins: lookUpRefusedLogins,
  // After a late answer of the master: do its clients wait, and why?
  latency: lookUpLatency,
  // While a server outside the group replicates from it: whose pod is that?
  foreignReplicas: lookUpForeignReplicas,
  // When a pod stands still or was killed: what does the kubelet say?
  podEvents: lookUpPodEvents,
  // In an adoption, when a Service appears or is missing, or while clients write to a replica: which Services select the pods?
  serviceCandidates: lookUpServiceCandidates,
  // In a cluster with Argo CD: does an Application stay OutOfSync because redis-ha overrides its manifests?
  argoDrift: lookUpArgoDrift,
  // Once a minute, and before a planned change of master: would the API server let the Services move?
  rehearsal: lookUpRehearsal,
  // The next two are read once for all groups. Where do redis-ha's own pods run, and can a crowded pod move?
  placement:
    ({ placement, group }) =>
    (_, memory) =>
      placement?.of(group.namespace, memory),
  // Does the API server refuse the workload's new pods?
  failedCreate:
    ({ failedCreate }) =>
    () =>
      failedCreate?.(),
};

/** Returns a function that adds the answers of all lookups to the facts of a round. No lookup sees the answer of another. */
export function groupLookups(options: LookupOptions): (facts: GroupFacts, memory: Memory) => GroupFacts {
  const lookups = Object.entries(LOOKUPS).map(([name, row]) => ({ name, lookUp: row(options) }));
  return (facts, memory) => ({
    ...facts,
    ...Object.fromEntries(lookups.map(({ name, lookUp }) => [name, lookUp(facts, memory)])),
  });
}

/** The interfaces between a group's loop, the watches and the admin port. */

import type { Kube } from "../../kube/client.ts";
import type { ObjectRef, Service } from "../../kube/types.ts";
import type { ClaimFact, GroupFacts, GroupId, PodFact, ServiceFact } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import type { Notice, Plan } from "../../model/plan.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import type { FailedCreate } from "../../model/status/causes.ts";
import type { FailedWrite } from "../../model/status/failed-writes.ts";
import type { Timeline } from "../../model/status/timeline.ts";
import type { WorkloadsWant } from "../../model/status/writes.ts";
import type { ArgoCd } from "../../model/workloads/argo-cd.ts";
import type { PlacementFacts } from "../../model/workloads/survival.ts";
import type { Logger } from "../../report/log.ts";
import type { Metrics } from "../../report/metrics.ts";
import type { Reporter } from "../../report/report.ts";
import type { BudgetFacts, NetworkPolicyFacts } from "../decide/objects/object-facts.ts";
import type { CertificateMemory } from "../limits/certificate-memory.ts";
import type { CpuBudget } from "../limits/cpu-budget.ts";
import type { OutputBudget } from "../limits/output-budget.ts";
import type { ReplyMemory } from "../limits/reply-memory.ts";
import type { Schedule } from "../limits/schedule.ts";
import type { AddressState } from "../redis/address-owner.ts";
import type { NamespaceTls } from "../redis/tls/namespace-tls.ts";
import type { Endpoints } from "./services/endpoints-view.ts";
import type { Rival } from "./watch/rivals.ts";
import type { OutsiderPods } from "./watch/workload-refs.ts";

/** Gives a group's loop access to the data of the Kubernetes watches. */
export interface GroupSource {
  pods(): readonly PodFact[];
  nodes?(): GroupFacts["nodes"];
  /** whether the pod still has the address in this fact, according to the newest data of the watch */
  addressState(pod: PodFact): AddressState;
  /** a Service of the group; undefined: there is none with this name, or it is not the group's */
  service(name: string): Service | undefined;
  /** all Services with the label of the group */
  services?(): readonly Service[];
  selectingServices?(): GroupFacts["selectingServices"];
  /** returns the result of `service(name)`, converted to a fact */
  masterService(name: string): ServiceFact | undefined;
  /** the group's earlier master Services, left over from a change of the annotation `master-service`, and those that follow */
  formerMasterServices(): Service[];
  /** the result of `formerMasterServices()`, converted to facts; at most as many as one round repairs */
  followers?(): readonly ServiceFact[];
  /** other groups of the namespace that want the same name for their master Service */
  rivals(name: string): Rival[];
  /** whether a pod of the group has all of these labels */
  selectsPod(selector: Readonly<Record<string, string>>): boolean;
  /** updates the watch's cache with a Service from an API response, so that later reads return no older version */
  learnService(service: Service): void;
  /** pods of the same workloads that run without redis-ha, and the labels by which the workloads select their pods */
  outsiders(signal: AbortSignal): Promise<OutsiderPods>;
  /** the PersistentVolumeClaims with these names, and those of the same templates */
  claims(names: readonly string[], signal: AbortSignal): Promise<ClaimFact[]>;
  settings(): GroupSettings;
  leading(): boolean;
  /** how many times this process has become the leader */
  term(): number;
  readonly endpoints: Endpoints;
  /**
   * reads the master Service's EndpointSlices from the API server, in case the watch is late; a change starts a round
   */
  askEndpoints(): void;
  /** facts about PodDisruptionBudgets; empty until the watch has listed them, or if they cost too much memory or CPU */
  budgets(): BudgetFacts[];
  /** facts about the NetworkPolicies for the group */
  networkPolicies(): NetworkPolicyFacts;
  /** the time in ms until kube-proxy can apply a change without delay; 0: it can do so now */
  proxiesFreeInMs(): number;
  /** the master Service and the workloads, or the pods if both are unknown. The first gets the group's Events */
  involved(): ObjectRef[];
  /** the name of the group's master Service, or the name that it should have */
  masterServiceName(): string;
  /** the last changes of master, as stored on the master Service, newest first */
  timelines(): Timeline[];
}

export interface GroupOptions {
  readonly kube: Kube;
  readonly group: GroupId;
  readonly source: GroupSource;
  /** shared by all groups of the process; absent: this is the only group */
  readonly schedule?: Schedule;
  readonly reporter: Reporter;
  readonly metrics: Metrics;
  readonly log: Logger;
  /** the namespace of redis-ha */
  readonly handlersNamespace: string;
  /** the namespace that this process manages as separate handlers; undefined for the shared handlers */
  readonly handlersFor?: string | undefined;
  /** annotations that this installation does not allow */
  readonly forbidden?: ReadonlySet<string> | undefined;
  /** has the failures of the writes through `kube` */
  readonly failedWrites?: { lasting(): FailedWrite[]; forget(isNeedless: (write: FailedWrite) => boolean): void };
  /** keeps the claims of the group's pods, in the background */
  readonly pools?: { fact(): GroupFacts["pool"]; look(wake: () => void): void };
  /** says whether the API server refuses the new pods of one of the group's workloads */
  readonly failedCreate?: () => FailedCreate | undefined;
  readonly workloadsWant?: () => WorkloadsWant | undefined;
  readonly argoCd?: ArgoCd;
  /** absent: the places of the pods are not judged */
  readonly placement?: { of(namespace: string, memory: Memory): PlacementFacts } | undefined;
  /** limits the CPU time that the group's namespace may use; default: the group shares no budget with other groups */
  readonly cpu?: CpuBudget;
  /** limits the background writes and the reports of the group's namespace; default: no limit */
  readonly output?: OutputBudget;
  /** returns a counter that limits the memory for the replies of one server; default: no limit */
  readonly replies?: () => ReplyMemory;
  /** limits the memory for the group's certificates; default: no limit */
  readonly certificates?: CertificateMemory;
  /** the namespace's access to the child process that handles TLS; absent if the group cannot use TLS */
  readonly tls?: NamespaceTls;
}

/** A group as its loop sees it, for the admin port. */
export interface GroupView {
  readonly group: GroupId;
  readonly plan: Plan | undefined;
  readonly facts: GroupFacts | undefined;
  /** when this view was made, by the clock of `GroupFacts.at`. A round that waits for the API server has older facts */
  readonly at?: number;
  /** why redis-ha cannot manage the group, such as an unknown password; absent: nothing prevents it */
  readonly halted?: Notice | undefined;
  /** while `halted`: the plain Redis that still runs */
  readonly plainPod?: string | undefined;
  /** the Warnings about the group's objects that stand. Those about its servers are in `plan` */
  readonly standing?: readonly Notice[];
  /** only for a group without pods; undefined: not read yet */
  readonly workloadsWant?: WorkloadsWant | undefined;
  /** when the group's round last waited in the queue behind other groups, in ms since 1970 */
  readonly waitedUntil?: number;
  readonly timelines: readonly Timeline[];
  /** when the certificate in the group's Secret expires, in ms since 1970; absent: no TLS, or not known */
  readonly certificateUntil?: number;
}

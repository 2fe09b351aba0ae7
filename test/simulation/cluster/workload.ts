/** Simulates the controller of a Deployment or StatefulSet. Only a StatefulSet's pods can have volumes. */
import type { JsonObject } from "../../../webhook/json.ts";
import { whyPodStays } from "../../../webhook/keep-last-pod.ts";
import type { ReviewRequest } from "../../../webhook/review.ts";
import type { Disk } from "../servers/data.ts";
import { EMPTY } from "../servers/data.ts";
import type { Host } from "../world/world.ts";
import { NAMESPACE } from "./controllers.ts";
import { isReady, SimPod } from "./pod.ts";
import type { Part } from "./pod-object.ts";
import type { StartObstacle } from "./pod-status.ts";
import type { PodWorld } from "./pod-world.ts";
import { type Template, WorkloadObjects } from "./workload-objects.ts";

export interface WorkloadOptions {
  /** the workload's name, which is also the prefix of the pod names */
  readonly name: string;
  readonly part: Part;
  readonly replicas: number;
  /** If true, the workload starts with one plain Redis pod and ignores `replicas`. */
  readonly plain?: boolean;
  /** If true, the workload is a StatefulSet. A replaced pod keeps its name and its volume. */
  readonly stateful: boolean;
  /** a StatefulSet has `podManagementPolicy: OrderedReady` */
  readonly ordered?: boolean;
  readonly hosts: readonly Host[];
  /** whether a node accepts new pods now */
  usable(host: Host): boolean;
  /** whether the webhook answers now */
  admitted(): boolean;
}

const PLAIN: Part = { plain: true, redis: true, sentinel: false, role: undefined };
const PLAIN_TEMPLATE: Template = { revision: "7d9c5b8f64", cluster: undefined };
const NO_NODE: Host = { name: "no-node", clockOffset: 0 };
const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";

/** As long as the shortest pod-template-hash, or the handlers could not derive the Deployment from the name of a pod that is gone. */
const revisionName = (number: number): string => `rev${String(number).padStart(2, "0")}`;

export class Workload {
  readonly #shared: PodWorld;
  readonly #options: WorkloadOptions;
  readonly #objects: WorkloadObjects;
  readonly part: Part;
  readonly pods: SimPod[] = [];
  readonly #volumes = new Map<string, Disk>();
  #made = 0;
  /** the desired number of pods of the group. It is `spec.replicas`, except while the workload joins or leaves the group */
  replicas: number;
  /** the desired number of plain Redis pods, which run without redis-ha; only a Deployment has such pods */
  plainReplicas = 0;
  /** true: when a StatefulSet shrinks, each pod ends before the one with the next lower number */
  endsInOrder: boolean;
  /** the revisions of the group's pods; the last is the present one */
  readonly #revisions = [revisionName(0)];
  #rollouts = 0;
  #isRefused = false;
  /** what keeps new pods of the present revision from starting */
  obstacle: StartObstacle | undefined;
  /** while the rollout of a Deployment stands: the size of each ReplicaSet, by revision */
  #replicaSets: ReadonlyMap<string, number> | undefined;

  constructor(shared: PodWorld, options: WorkloadOptions) {
    const { name, stateful, plain = false, ordered = false, part } = options;
    this.#shared = shared;
    this.#options = options;
    this.replicas = plain ? 0 : options.replicas;
    this.plainReplicas = plain ? 1 : 0;
    this.part = part;
    this.endsInOrder = ordered;
    const template = plain ? PLAIN_TEMPLATE : this.#groupTemplate;
    const object = {
      name,
      stateful,
      ordered,
      hasClaims: this.#hasClaims,
      replicas: this.replicas + this.plainReplicas,
      template,
    };
    this.#objects = new WorkloadObjects(shared.api, object, (replicas) => {
      shared.world.log(name, `is scaled to ${replicas}`);
      this.replicas = replicas;
    });
    this.#keep();
  }

  get living(): SimPod[] {
    return this.pods.filter(({ gone }) => !gone);
  }

  /** The revision of new pods of the group. */
  get revision(): string {
    return this.#revisions.at(-1) ?? "";
  }

  get #groupTemplate(): Template {
    return { revision: this.revision, cluster: this.#shared.settings.cluster };
  }

  get #hasClaims(): boolean {
    return this.#shared.settings.volume && this.#options.stateful && this.#options.part.redis;
  }

  scale(replicas: number): void {
    this.#objects.scale(replicas);
  }

  /** Annotates the template, as `kubectl` does with the webhook. The handlers scale to `replicas` after the roll-out. */
  join(replicas: number): void {
    this.#objects.setTemplate(this.#groupTemplate, replicas);
  }

  leave(): void {
    this.#objects.setTemplate(PLAIN_TEMPLATE);
  }

  /** Changes the template, or goes back to the former one. The caller replaces the pods. */
  revise(to: "new" | "former"): void {
    if (to === "new") this.#revisions.push(revisionName(++this.#rollouts));
    else if (this.#revisions.length > 1) this.#revisions.pop();
    if (this.#objects.template !== PLAIN_TEMPLATE) this.#objects.setTemplate(this.#groupTemplate);
  }

  /** Takes only the first step of a rollout, with the default strategy: 25 % of a Deployment's pods, or one of a StatefulSet. */
  beginRollout(): void {
    const former = this.revision;
    this.revise("new");
    const [surge, unavailable] = [Math.ceil(this.replicas / 4), Math.floor(this.replicas / 4)];
    if (this.#options.stateful) this.#delete(this.living.filter((pod) => ordinalOf(pod) === this.replicas - 1));
    else
      this.#replicaSets = new Map([
        [former, this.replicas - unavailable],
        [this.revision, surge + unavailable],
      ]);
  }

  abandonRollout(): void {
    this.revise("former");
    this.#replicaSets = undefined;
  }

  /** Lets the API server refuse new pods, as a full ResourceQuota does. */
  refusePods(isRefused: boolean): void {
    this.#isRefused = isRefused;
    if (!isRefused) this.#objects.endRefusal();
  }

  /** Whether the webhook refuses the controller's deletion of this pod. A webhook that does not answer refuses nothing. */
  isKeptByWebhook({ object }: SimPod): boolean {
    const request = { oldObject: object, namespace: NAMESPACE } as unknown as ReviewRequest;
    return this.#options.admitted() && whyPodStays(request, this.#objects.object as unknown as JsonObject) !== undefined;
  }

  #keep(): void {
    const { world, api } = this.#shared;
    if (api.state === "well") {
      if (this.#options.stateful) this.#keepStatefulSet();
      else if (this.#replicaSets === undefined) this.#keepDeployment();
      else for (const [revision, size] of this.#replicaSets) this.#keepReplicaSet(revision, size);
      this.#report();
    }
    world.schedule(150 + world.random.next() * 100, () => this.#keep());
  }

  #keepStatefulSet(): void {
    const { living } = this;
    for (let ordinal = 0; ordinal < this.replicas; ordinal += 1) {
      const name = `${this.#options.name}-${ordinal}`;
      const pod = living.find((one) => one.name === name);
      if (pod === undefined) this.#make(name);
      if (this.#options.ordered === true && (pod === undefined || !isReady(pod))) return;
    }
    const surplus = living.filter((pod) => ordinalOf(pod) >= this.replicas).sort((a, b) => ordinalOf(b) - ordinalOf(a));
    this.#delete(this.endsInOrder ? surplus.slice(0, 1) : surplus);
  }

  #keepDeployment(): void {
    const staying = this.living.filter(({ ending }) => !ending);
    const ofGroup = staying.filter(({ part }) => part.plain !== true);
    const plain = staying.length - ofGroup.length;
    for (let missing = this.replicas - ofGroup.length; missing > 0; missing -= 1) this.#make(this.#newName(this.revision));
    for (let missing = this.plainReplicas - plain; missing > 0; missing -= 1)
      this.#make(this.#newName(PLAIN_TEMPLATE.revision), PLAIN);
    this.#shrink(ofGroup, this.replicas);
  }

  #keepReplicaSet(revision: string, size: number): void {
    const pods = this.living.filter((pod) => !pod.ending && pod.revision === revision);
    if (pods.length < size) this.#make(this.#newName(revision), this.part, revision);
    this.#shrink(pods, size);
  }

  #shrink(pods: SimPod[], size: number): void {
    if (pods.length <= size) return;
    // A ReplicaSet keeps its ready pods, then those that cost most to delete, then the oldest (ActivePodsWithRanks).
    pods.sort((a, b) => Number(isReady(b)) - Number(isReady(a)) || deletionCostOf(b) - deletionCostOf(a));
    this.#delete(pods.slice(size));
  }

  #delete(pods: readonly SimPod[]): void {
    for (const pod of pods) if (!pod.ending && !this.isKeptByWebhook(pod)) pod.deleteGracefully();
  }

  #report(): void {
    // Only a StatefulSet counts its terminating pods.
    const counted = this.pods.filter(({ gone, ending }) => !gone && (this.#options.stateful || !ending));
    this.#objects.report({
      replicas: counted.length,
      updatedReplicas: counted.filter(({ revision }) => revision === this.#objects.template.revision).length,
      readyReplicas: counted.filter(isReady).length,
    });
  }

  /** The name has Kubernetes' form DEPLOYMENT-HASH-SUFFIX, from which the handlers derive the Deployment's name. */
  #newName(revision: string): string {
    const count = this.#made + 1;
    return `${this.#options.name}-${revision}-${"abcdefghijklmnopqrstuvwxyz"[count % 26]}${String(count).padStart(4, "0")}`;
  }

  #make(name: string, part = this.part, ofGroup: string = this.revision): void {
    if (this.#isRefused) {
      this.#objects.reportRefusal();
      return;
    }
    const obstacle = ofGroup === this.revision ? this.obstacle : undefined;
    const host = obstacle === "unschedulable" ? NO_NODE : this.#place();
    if (host === undefined) return;
    const claim = this.#hasClaims ? `data-${name}` : undefined;
    let disk: Disk = { kind: this.#shared.settings.persistence, head: EMPTY, replid: "", modifiedAt: 0 };
    if (claim !== undefined) {
      disk = this.#volumes.get(claim) ?? disk;
      this.#volumes.set(claim, disk);
      this.#objects.ensureClaim(claim);
    }
    const revision = part.plain === true ? PLAIN_TEMPLATE.revision : ofGroup;
    const ownership = this.#objects.ownershipOf(name, revision);
    this.#made += 1;
    this.pods.push(new SimPod(this.#shared, { name, host, disk, part, revision, claim, ownership }, obstacle));
  }

  /** The usable node with the fewest pods of this workload. */
  #place(): Host | undefined {
    const load = (host: Host): number => this.living.filter((pod) => pod.host === host && !pod.ending).length;
    return [...this.#options.hosts].filter((host) => this.#options.usable(host)).sort((a, b) => load(a) - load(b))[0];
  }
}

const ordinalOf = ({ name }: SimPod): number => Number(name.slice(name.lastIndexOf("-") + 1));

const deletionCostOf = ({ object }: SimPod): number => Number(object?.metadata.annotations?.[DELETION_COST] ?? 0);

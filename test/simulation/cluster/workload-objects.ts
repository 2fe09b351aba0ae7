/** The objects of one workload in the simulated API server: a StatefulSet with its claims, or a Deployment with its ReplicaSets. */
import { ADOPTED, ANNOTATION } from "../../../model/names.ts";
import { POD_NAME_LABEL } from "../../../model/workloads/stateful-set.ts";
import type { ApiServer, Json, Meta, Thing } from "./api.ts";
import { NAMESPACE } from "./controllers.ts";

export interface Template {
  /** the hash that its pods have as a label */
  readonly revision: string;
  /** the value of the annotation `cluster`; undefined: the pods run without redis-ha */
  readonly cluster: string | undefined;
}

export interface PodCounts {
  readonly replicas: number;
  readonly updatedReplicas: number;
  readonly readyReplicas: number;
}

export type Ownership = Pick<Meta, "labels" | "ownerReferences">;

interface Options {
  readonly name: string;
  readonly stateful: boolean;
  readonly hasClaims: boolean;
  readonly ordered: boolean;
  readonly replicas: number;
  readonly template: Template;
}

const REFUSAL = "pods is forbidden: exceeded quota: pods, requested: pods=1";

export class WorkloadObjects {
  readonly #api: ApiServer;
  readonly #name: string;
  readonly #kind: "StatefulSet" | "Deployment";
  readonly #plural: string;
  #template: Template;
  /** the number of pods that the webhook has held back until the roll-out has ended (model/adoption/growth.ts) */
  #growth: number | undefined;
  /** the last status as text, so that an unchanged one is not written again */
  #reported = "";

  /** @param onScale called when `spec.replicas` changes, whoever has changed it */
  constructor(
    api: ApiServer,
    { name, stateful, hasClaims, ordered, replicas, template }: Options,
    onScale: (replicas: number) => void,
  ) {
    this.#api = api;
    this.#name = name;
    this.#kind = stateful ? "StatefulSet" : "Deployment";
    this.#plural = stateful ? "statefulsets" : "deployments";
    this.#template = template;
    const claims = hasClaims ? { volumeClaimTemplates: [{ metadata: { name: "data" } }] } : {};
    const policy = stateful ? { podManagementPolicy: ordered ? "OrderedReady" : "Parallel" } : {};
    api.put(this.#plural, {
      kind: this.#kind,
      metadata: { name, namespace: NAMESPACE, uid: `uid-${name}`, generation: 1 },
      spec: { replicas, selector: { matchLabels: { app: name } }, template: this.#templateObject, ...claims, ...policy },
    });
    let known = replicas;
    api.watch({
      plural: this.#plural,
      matches: ({ metadata }) => metadata.name === name,
      onEvent: (_, { spec }) => {
        if (spec?.replicas === known) return;
        known = Number(spec?.replicas);
        this.#growth = undefined;
        onScale(known);
      },
      broken: () => undefined,
    });
  }

  get object(): Thing {
    return this.#api.get(this.#plural, NAMESPACE, this.#name) as Thing;
  }

  get template(): Template {
    return this.#template;
  }

  get #templateObject(): Json {
    const { cluster } = this.#template;
    const annotations = cluster === undefined ? {} : { [ANNOTATION.cluster]: cluster };
    return { metadata: { labels: { app: this.#name }, annotations }, spec: { containers: [{ name: "redis" }] } };
  }

  /** Simulates `kubectl scale`. */
  scale(replicas: number): void {
    this.#api.scale(this.#plural, this.object, replicas);
  }

  /** @param growth the number of pods after the roll-out, which the webhook records for the handlers */
  setTemplate(template: Template, growth: number | undefined = this.#growth): void {
    this.#template = template;
    this.#growth = growth;
    const { object } = this;
    const generation = (object.metadata.generation ?? 0) + 1;
    const annotations = growth === undefined ? {} : { [ADOPTED]: JSON.stringify({ growth: { replicas: growth, generation } }) };
    this.#api.put(this.#plural, {
      ...object,
      metadata: { ...object.metadata, generation, annotations },
      spec: { ...object.spec, template: this.#templateObject },
    });
  }

  /** Writes the status, as the workload's controller does. */
  report(counts: PodCounts): void {
    const { object } = this;
    const status = { observedGeneration: object.metadata.generation, ...counts };
    const text = Object.values(status).join();
    if (text !== this.#reported) this.#api.put(this.#plural, { ...object, status });
    this.#reported = text;
  }

  /** The labels and the owner of a new pod. */
  ownershipOf(pod: string, revision: string): Ownership {
    const labels =
      this.#kind === "StatefulSet"
        ? { "controller-revision-hash": revision, [POD_NAME_LABEL]: pod }
        : { "pod-template-hash": revision };
    return { labels: { app: this.#name, ...labels }, ownerReferences: [referenceTo(this.#ownerOfPods(revision))] };
  }

  /** Creates a bound claim, unless an earlier pod has left it. Its volume can be attached to any node. */
  ensureClaim(name: string): void {
    if (this.#api.get("persistentvolumeclaims", NAMESPACE, name) !== undefined) return;
    const volumeName = `volume-of-${name}`;
    this.#api.put("persistentvolumes", { metadata: { name: volumeName, uid: `uid-${volumeName}` }, spec: {} });
    this.#api.put("persistentvolumeclaims", {
      metadata: { name, namespace: NAMESPACE, uid: `uid-${name}` },
      spec: { volumeName },
      status: { phase: "Bound" },
    });
  }

  /** Reports that the API server has refused a pod. The Event outlasts the refusal, and a ReplicaSet's condition does not. */
  reportRefusal(): void {
    const owner = this.#ownerOfPods(this.#template.revision);
    const name = `${owner.metadata.name}.failed-create`;
    const now = this.#api.wallTime();
    const firstTimestamp = this.#api.get("events", NAMESPACE, name)?.firstTimestamp ?? now;
    this.#api.put("events", {
      metadata: { name, namespace: NAMESPACE, uid: `uid-${name}` },
      involvedObject: referenceTo(owner),
      reason: "FailedCreate",
      message: REFUSAL,
      firstTimestamp,
      lastTimestamp: now,
    });
    const conditions = [{ type: "ReplicaFailure", status: "True", lastTransitionTime: firstTimestamp }];
    if (owner.kind === "ReplicaSet") this.#api.put("replicasets", { ...owner, status: { conditions } });
  }

  endRefusal(): void {
    const owner = this.#ownerOfPods(this.#template.revision);
    if (owner.kind === "ReplicaSet") this.#api.put("replicasets", { ...owner, status: {} });
  }

  /** The StatefulSet, or the ReplicaSet of this revision, which is created at its first use. */
  #ownerOfPods(revision: string): Thing {
    if (this.#kind === "StatefulSet") return this.object;
    const name = `${this.#name}-${revision}`;
    return (
      this.#api.get("replicasets", NAMESPACE, name) ??
      this.#api.put("replicasets", {
        kind: "ReplicaSet",
        metadata: { name, namespace: NAMESPACE, uid: `uid-${name}`, ownerReferences: [referenceTo(this.object)] },
        spec: { template: this.#templateObject },
      })
    );
  }
}

function referenceTo({ kind, metadata: { name, uid } }: Thing): Json {
  return { apiVersion: "apps/v1", kind, name, uid, controller: true };
}

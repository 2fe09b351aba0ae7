/** A stand-in for the API server, a ReplicaSet and the scheduler with local volumes. Webhook and keeper are the real ones. */

import { PoolKeeper } from "../../../handlers/act/claims/keeper.ts";
import { matchesNode } from "../../../handlers/observe/watch/scheduling.ts";
import type { Kube } from "../../../kube/client.ts";
import { errorFromAnswer } from "../../../kube/error.ts";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../../kube/types.ts";
import type { MasterRecord } from "../../../model/facts.ts";
import { ANNOTATION, LABEL } from "../../../model/names.ts";
import { awaitsGrant, claimsOf, isPlaceholder, type Pool, poolOf } from "../../../model/volumes/pool.ts";
import type { NodeFact } from "../../../model/workloads/nodes.ts";
import { readWorkload } from "../../../webhook/workload/workload-reader.ts";
import { type Cell, CLAIM_SPEC, plainWorkload } from "../../adoption-table.ts";
import { contextAt, injected } from "../webhook/support.ts";

export const ON_CLAIM: Cell = { kind: "Deployment", strategy: "Recreate", pods: 1, storage: "claim" };
export const ORIGINAL: PersistentVolumeClaim = {
  metadata: { name: "cache", uid: "first", annotations: { "volume.kubernetes.io/storage-provisioner": "local" } },
  spec: { ...CLAIM_SPEC, storageClassName: "fast", volumeName: "a" },
};

type Stored<T extends Pod | PersistentVolumeClaim> = T & Required<Pick<T, "metadata" | "spec">>;
export type StoredPod = Stored<Pod>;
type Claim = Stored<PersistentVolumeClaim>;
type Eviction = { metadata: { name: string }; deleteOptions: { preconditions: { resourceVersion: string } } };

export const claimOf = (pod: Pod): string => claimsOf(pod).join();
const lastPart = (path: string): string => path.split("/").at(-1) ?? "";

function refuse(status: number, message = ""): never {
  throw errorFromAnswer("stand-in", status, JSON.stringify({ kind: "Status", message }), undefined);
}

export class StandIn {
  readonly pods = new Map<string, StoredPod>();
  /** A volume is named NODE_CLAIM, after the node on which it was made. The original's is only named `a`. */
  readonly claims = new Map([["cache", structuredClone(ORIGINAL) as Claim]]);
  readonly nodes = new Map<string, NodeFact>();
  readonly said: string[] = [];
  master: MasterRecord | undefined;
  /** the Deployment that has a second pod for a move */
  scaled: string | undefined;
  quota = Number.POSITIVE_INFINITY;
  /** Each request waits for this, so that a test can choose their order. */
  turn = (): Promise<unknown> => Promise.resolve();
  /** The volume that is made on a node for a claim; by default a local one. */
  volume = (node: string, _claim: string): PersistentVolume => {
    const matchFields = [{ key: "metadata.name", operator: "In", values: [node] }];
    return { spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields }] } } } };
  };
  #serial = 0;

  constructor() {
    for (const name of ["a", "b", "c"]) this.setNode(name);
  }

  setNode(name: string, more: Partial<NodeFact> = {}): void {
    this.nodes.set(name, {
      name,
      zone: undefined,
      labels: {},
      taints: [],
      cordoned: false,
      ready: true,
      unreachable: false,
      ...more,
    });
  }

  pool = (): Pool => poolOf("cache", structuredClone([...this.claims.values()]));
  living = (): StoredPod[] => [...this.pods.values()].filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  opened = (): StoredPod[] => [...this.pods.values()].filter((pod) => !awaitsGrant(pod));
  #next = (): string => String(++this.#serial);

  /** Adds a pod without redis-ha on the original claim. */
  addOutside(owner: string): StoredPod {
    const spec = { containers: [], nodeName: "a", volumes: [{ name: "data", persistentVolumeClaim: { claimName: "cache" } }] };
    const pod = { metadata: this.#metadata(owner), spec };
    this.pods.set(pod.metadata.name, pod);
    return pod;
  }

  #metadata(owner: string) {
    const name = `${owner}-${this.#next()}`;
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: owner, uid: owner, controller: true }];
    return { name, uid: name, namespace: "shop", resourceVersion: "0", ownerReferences };
  }

  async admit(): Promise<void> {
    const metadata = { ...this.#metadata("cache-new"), labels: { app: "cache" }, annotations: { [ANNOTATION.cluster]: "cache" } };
    const pod = injected(
      { ...readWorkload(plainWorkload(ON_CLAIM)).template.json, metadata },
      { ...contextAt(), pool: this.pool() },
    );
    await this.turn();
    this.pods.set(metadata.name, pod as unknown as StoredPod);
  }

  /** A pod on a node stays until `remove`. */
  terminate(pod: StoredPod): void {
    pod.metadata.deletionTimestamp = "2999-01-01T00:00:00Z";
    pod.metadata.resourceVersion = this.#next();
    if (pod.spec.nodeName === undefined) this.remove(pod);
  }

  remove = (pod: StoredPod): boolean => this.pods.delete(pod.metadata.name ?? "");

  promote(pod: StoredPod): void {
    const { name = "" } = pod.metadata;
    pod.metadata.labels = { ...pod.metadata.labels, [LABEL.role]: "master" };
    this.master = { pod: name, uid: name, instance: "", ip: "", epoch: 1, since: "2026-01-01", reason: "", volume: claimOf(pod) };
  }

  schedule(): void {
    const load = (node: string): number => this.living().filter(({ spec }) => spec.nodeName === node).length;
    const open = [...this.nodes.values()].filter(({ ready, cordoned }) => ready && !cordoned).map(({ name }) => name);
    const volumeOf = (pod: Pod): string | undefined => this.claims.get(claimOf(pod))?.spec.volumeName;
    const pending = this.living().filter((pod) => pod.spec.nodeName === undefined && !isPlaceholder(pod));
    for (const pod of pending.sort((a, b) => Number(!volumeOf(a)) - Number(!volumeOf(b)))) {
      const volume = volumeOf(pod);
      const required = volume === undefined ? undefined : this.#volumeNamed(volume).spec?.nodeAffinity?.required;
      const fitting = [...this.nodes.values()].filter((one) => open.includes(one.name) && matchesNode(required, one));
      const [node] = fitting.map(({ name }) => name).sort((a, b) => load(a) - load(b));
      if (node === undefined) continue;
      Object.assign(this.claims.get(claimOf(pod))?.spec ?? {}, { volumeName: volume ?? `${node}_${claimOf(pod)}` });
      pod.spec.nodeName = node;
      pod.metadata.resourceVersion = this.#next();
    }
  }

  members = (): StoredPod[] => this.living().filter(({ metadata }) => metadata.labels !== undefined);

  /** One round of a leader that has just started. */
  async round(): Promise<void> {
    const watched = structuredClone([...this.pods.values()].filter(({ metadata }) => metadata.labels !== undefined));
    const keeper = new PoolKeeper({
      kube: this.kube(),
      group: { namespace: "shop", cluster: "cache" },
      original: "cache",
      leading: () => true,
      master: () => this.master,
      scaled: () => this.scaled,
      nodes: () => new Map(this.nodes),
      say: (reason, message) => this.said.push(`${reason}: ${message}`),
    });
    if (watched[0] !== undefined) await keeper.round(watched[0], watched);
  }

  /** Runs all parties for a while. Returns the claims of the members that may run. */
  async settle(replicas: number): Promise<string[]> {
    for (let round = 0; round < 5 * replicas; round += 1) {
      await Promise.all(Array.from({ length: replicas - this.members().length }, () => this.admit()));
      await this.round();
      this.schedule();
    }
    return this.members()
      .filter((pod) => !awaitsGrant(pod))
      .map(claimOf)
      .sort();
  }

  kube(): Kube {
    const inTurn =
      <Args extends unknown[]>(answer: (...args: Args) => unknown) =>
      (...args: Args): Promise<unknown> =>
        this.turn().then(() => structuredClone(answer(...args)));
    return {
      list: inTurn((path: string) => ({ items: [...(path.endsWith("pods") ? this.pods : this.claims).values()] })),
      get: inTurn((path: string) => this.#volumeNamed(lastPart(path))),
      create: inTurn((path: string, body: Claim & Eviction) =>
        path.endsWith("eviction") ? this.#evict(body) : this.#create(body),
      ),
      mergePatch: inTurn((path: string, { metadata, spec }: PersistentVolumeClaim) => {
        const stored = this.claims.get(lastPart(path)) ?? this.pods.get(lastPart(path.replace("/status", ""))) ?? refuse(404);
        if (metadata?.resourceVersion && metadata.resourceVersion !== stored.metadata.resourceVersion) refuse(409);
        const annotations = { ...stored.metadata.annotations, ...metadata?.annotations };
        Object.assign(stored.metadata, { annotations, resourceVersion: this.#next() });
        Object.assign(stored.spec, spec);
      }),
    } as unknown as Kube;
  }

  #volumeNamed(name: string): PersistentVolume {
    const [node = "", claim = "cache"] = name.split("_");
    return this.volume(node, claim);
  }

  #evict({ metadata, deleteOptions }: Eviction): void {
    const pod = this.pods.get(metadata.name) ?? refuse(404);
    if ((deleteOptions.preconditions.resourceVersion ?? pod.metadata.resourceVersion) !== pod.metadata.resourceVersion)
      refuse(409);
    this.terminate(pod);
  }

  #create({ metadata, spec }: Claim): void {
    const { name = "" } = metadata;
    if (this.claims.has(name)) refuse(409);
    if (this.claims.size >= this.quota) refuse(403, "exceeded quota");
    this.claims.set(name, { metadata: { ...metadata, resourceVersion: this.#next() }, spec, status: { phase: "Bound" } });
  }
}

/** Simulates the Deployment or StatefulSet that creates a group's pods. Only a StatefulSet's pods can have volumes. */
import type { Disk } from "../servers/data.ts";
import { EMPTY } from "../servers/data.ts";
import type { Host } from "../world/world.ts";
import { SimPod } from "./pod.ts";
import type { Part } from "./pod-object.ts";
import type { PodWorld } from "./pod-world.ts";

export interface WorkloadOptions {
  /** the workload's name, which is also the prefix of the pod names */
  readonly name: string;
  readonly part: Part;
  readonly replicas: number;
  /** If true, the workload starts with one plain Redis pod and ignores `replicas`. */
  readonly plain?: boolean;
  /** If true, the workload is a StatefulSet. A replaced pod keeps its name and its volume. */
  readonly stateful: boolean;
  readonly hosts: readonly Host[];
  /** whether a node accepts new pods now */
  usable(host: Host): boolean;
}

const PLAIN: Part = { plain: true, redis: true, sentinel: false, role: undefined };

export class Workload {
  readonly #shared: PodWorld;
  readonly #options: WorkloadOptions;
  readonly part: Part;
  readonly pods: SimPod[] = [];
  readonly #volumes = new Map<string, Disk>();
  #made = 0;
  replicas: number;
  /** the desired number of plain Redis pods, which run without redis-ha; only a Deployment has such pods */
  plainReplicas = 0;
  revision = "rev-1";

  constructor(shared: PodWorld, options: WorkloadOptions) {
    this.#shared = shared;
    this.#options = options;
    this.replicas = options.plain === true ? 0 : options.replicas;
    if (options.plain === true) this.plainReplicas = 1;
    this.part = options.part;
    this.#keep();
  }

  get living(): SimPod[] {
    return this.pods.filter(({ gone }) => !gone);
  }

  #keep(): void {
    const { world, api } = this.#shared;
    if (api.state === "well") this.#fill();
    world.schedule(150 + world.random.next() * 100, () => this.#keep());
  }

  #fill(): void {
    const { stateful } = this.#options;
    const { living } = this;
    if (stateful) {
      for (let number = 0; number < this.replicas; number += 1) {
        const name = `${this.#options.name}-${number}`;
        if (!living.some((pod) => pod.name === name)) this.#make(name);
      }
      return;
    }
    const staying = living.filter(({ ending }) => !ending);
    const plain = staying.filter((pod) => pod.part.plain === true).length;
    for (let missing = this.replicas - (staying.length - plain); missing > 0; missing -= 1) this.#make(this.#newName());
    for (let missing = this.plainReplicas - plain; missing > 0; missing -= 1) this.#make(this.#newName(), PLAIN);
  }

  #newName(): string {
    this.#made += 1;
    const letter = "abcdefghijklmnopqrstuvwxyz"[this.#made % 26];
    // The pod name has the Kubernetes format DEPLOYMENT-HASH-SUFFIX. The handlers need this format to find the
    // Deployment's name when the Deployment stops using redis-ha.
    if (this.#options.plain === true) return `${this.#options.name}-7d9c5b8f64-${letter}${String(this.#made).padStart(4, "0")}`;
    return `${this.#options.name}-${letter}${this.#made}`;
  }

  #make(name: string, part = this.part): void {
    const { settings } = this.#shared;
    const host = this.#place();
    if (host === undefined) return;
    const claim = settings.volume && this.#options.stateful && part.redis ? `data-${name}` : undefined;
    let disk: Disk = { kind: settings.persistence, head: EMPTY, replid: "", modifiedAt: 0 };
    if (claim !== undefined) {
      disk = this.#volumes.get(claim) ?? disk;
      this.#volumes.set(claim, disk);
    }
    this.pods.push(new SimPod(this.#shared, { name, host, disk, part, revision: this.revision, claim }));
  }

  /** The usable node with the fewest pods of this workload. */
  #place(): Host | undefined {
    const load = (host: Host): number => this.living.filter((pod) => pod.host === host && !pod.ending).length;
    return [...this.#options.hosts].filter((host) => this.#options.usable(host)).sort((a, b) => load(a) - load(b))[0];
  }
}

/** The faults of pods and nodes: a frozen or busy Redis, deletions, power failures, scaling and roll-outs. */
import { OUT_OF_SERVICE } from "../../model/workloads/nodes.ts";
import { isReady, type SimPod } from "./cluster/pod.ts";
import type { Workload } from "./cluster/workload.ts";
import type { Fault } from "./fault.ts";
import type { SimGroup } from "./group.ts";
import { LASTING_STATES } from "./lasting-states.ts";
import type { Partitions } from "./partitions.ts";
import type { Host, World } from "./world/world.ts";

/** From the loss of a node to the deletion of its pods. Kubernetes takes minutes, in which nothing else happens. */
const EVICTION_MS = 12_000;
const KUBELET_BACK_MS = 5000;
const CROWDED_MS = 6000;

function isServing(pod: SimPod): boolean {
  const { ending, redis } = pod;
  if (ending || redis?.proc.alive !== true) return false;
  return (redis.following.up || redis.isMaster) && (!redis.hasLargeData || isReady(pod));
}

export class PodFaults {
  readonly #group: SimGroup;
  readonly #world: World;
  readonly #network: Partitions;
  /** schedules the end of a fault: calls `undo` after `ms`, or earlier if the run ends all faults */
  readonly #whenOver: (ms: number, undo: () => void) => void;

  constructor(group: SimGroup, network: Partitions, whenOver: (ms: number, undo: () => void) => void) {
    this.#group = group;
    this.#world = group.world;
    this.#network = network;
    this.#whenOver = whenOver;
  }

  /** Freezes the pod's Redis process for `ms`. */
  freezeRedis(pod: SimPod | undefined, ms: number): void {
    const redis = pod?.redis;
    if (redis === undefined) return;
    const end = this.#network.markServers([redis], "frozen");
    redis.proc.freeze();
    this.#whenOver(ms, () => {
      redis.proc.thaw();
      end();
    });
  }

  /** Blocks the main thread of Redis for `busyMs`, then lets it run for `freeMs`. Repeats this cycle for `ms`. */
  occupy(pod: SimPod | undefined, { busyMs, freeMs, ms }: Extract<Fault, { kind: "busy redis" }>): void {
    const redis = pod?.redis;
    if (redis === undefined) return;
    const end = this.#network.markServers([redis], "frozen");
    let over = false;
    const block = (): void => {
      if (over) return;
      redis.proc.freeze("working");
      this.#world.schedule(busyMs, () => {
        if (over) return;
        redis.proc.thaw();
        this.#world.schedule(freeMs, block);
      });
    };
    block();
    this.#whenOver(ms, () => {
      over = true;
      redis.proc.thaw();
      end();
    });
  }

  saveInBackground(pod: SimPod | undefined): void {
    const redis = pod?.redis;
    redis?.proc.after(0, () => (redis.disk.kind === "aof" ? redis.rewriteInBackground() : redis.saveInBackground()));
  }

  raiseMemoryLimit(limitMiB: number): void {
    const { size, pods } = this.#group;
    if (size?.memory === undefined) return;
    this.#group.size = { ...size, memory: { ...size.memory, limitMiB } };
    for (const pod of pods) pod.resize(limitMiB);
  }

  /** Scales the first workload to 0 and back. With OrderedReady, each pod ends before the one with the next lower number. */
  scaleToZero({ order, ms }: Extract<Fault, { kind: "scale to zero" }>): void {
    const [workload] = this.#group.workloads;
    if (workload === undefined || workload.replicas === 0) return;
    const { replicas } = workload;
    workload.endsInOrder = order === "OrderedReady";
    workload.scale(0);
    const awaitEnd = (): void => {
      if (workload.living.length === 0) this.#world.schedule(ms, () => workload.scale(replicas));
      else this.#world.schedule(300, awaitEnd);
    };
    awaitEnd();
  }

  /** Deletes the pod while the nodes beside the master's are full, so that its replacement shares that node. */
  crowd(pod: SimPod | undefined): void {
    const { nodes, master, cordoned } = this.#group;
    const full = nodes.filter((host) => host !== master?.host && !cordoned.has(host));
    for (const host of full) cordoned.add(host);
    pod?.deleteGracefully();
    this.#whenOver(CROWDED_MS, () => {
      for (const host of full) cordoned.delete(host);
    });
  }

  leaveInState({ state, of, ms }: Extract<Fault, { kind: "lasting state" }>): void {
    const { workloads, master } = this.#group;
    const workload = workloads.find(({ part }) => (part.role ?? of) === of);
    if (workload === undefined) return;
    const other = workload.living.findLast((pod) => pod !== master);
    this.#whenOver(ms, LASTING_STATES[state](workload, other));
  }

  refusePods(ms: number): void {
    for (const workload of this.#group.workloads) {
      workload.refusePods(true);
      this.#whenOver(ms, () => workload.refusePods(false));
    }
  }

  /** Simulates `kubectl delete pod --force`. */
  deleteByForce(pod: SimPod | undefined): void {
    if (pod?.redis !== undefined) this.#group.markDeletedByForce(pod.redis, pod);
    pod?.deleteByForce();
  }

  /** Stops all pods on the host for `ms`. Handlers on the host stay down for 2 s longer. */
  powerOff(host: Host | undefined, ms: number): void {
    const { off, all, handlers, neighbour } = this.#group;
    if (host === undefined || off.has(host)) return;
    off.add(host);
    const affected = [...all, ...(neighbour?.pods ?? [])].filter((pod) => pod.host === host);
    for (const pod of affected) pod.powerOff();
    for (const handler of handlers) if (handler.host === host) handler.kill(ms + 2000);
    this.#whenOver(ms, () => {
      off.delete(host);
      for (const pod of affected) pod.powerOn();
    });
  }

  /** Simulates a lost node and the node controller. The pods stay terminating until the node returns after `ms`. */
  loseNode(host: Host | undefined, { how, ms }: Extract<Fault, { kind: "lose node" }>): void {
    const { api, cordoned } = this.#group;
    if (host === undefined) return;
    if (how === "cut off") this.#network.cutOff(host, this.#network.hosts("all"), "both", ms, "all");
    else this.powerOff(host, ms);
    const report = (status: string, taints: { key: string }[]): void => {
      const node = api.get("nodes", "", host.name);
      if (node !== undefined)
        api.put("nodes", { ...node, spec: { taints }, status: { conditions: [{ type: "Ready", status }] } });
    };
    let evicted: SimPod[] = [];
    cordoned.add(host);
    this.#whenOver(Math.min(EVICTION_MS, ms), () => {
      report("Unknown", how === "declared" ? [{ key: OUT_OF_SERVICE }] : []);
      evicted = this.#group.all.filter((pod) => pod.host === host && pod.markDeleted());
    });
    // The servers are reachable before the kubelet learns of the deletions.
    this.#whenOver(ms + KUBELET_BACK_MS, () => {
      report("True", []);
      cordoned.delete(host);
      for (const pod of evicted) pod.terminate();
    });
  }

  /** Deletes the pod, and cordons the pod's node for `ms`. */
  drain(pod: SimPod | undefined, ms: number): void {
    const { api, cordoned } = this.#group;
    if (pod === undefined) return;
    const cordon = (yes: boolean): void => {
      const node = api.get("nodes", "", pod.host.name);
      if (node !== undefined) api.put("nodes", { ...node, spec: yes ? { unschedulable: true } : {} });
      if (yes) cordoned.add(pod.host);
      else cordoned.delete(pod.host);
    };
    cordon(true);
    this.#world.schedule(100, () => pod.deleteGracefully());
    this.#whenOver(ms, () => cordon(false));
  }

  /**
   * Simulates a new pod template: replaces the Redis pods one at a time. After each pod, waits until every Redis is a
   * master or a connected replica. With a large dataset, waits for their readiness too. Separate sentinel pods are not replaced.
   */
  rollout(): void {
    this.#replaceNext(this.#revise("new"));
  }

  /** Simulates `kubectl rollout undo`. The pod that is being replaced comes first, as in the roll-out itself. */
  undoRollout(): void {
    const old = this.#revise("former");
    this.#whenServing(undefined, () => this.#replaceNext(old));
  }

  /** Changes the templates, and returns the pods to replace. */
  #revise(to: "new" | "former"): SimPod[] {
    for (const workload of this.#redisWorkloads) workload.revise(to);
    return this.#group.pods.filter((pod) => !pod.ending && this.#isOutdated(pod));
  }

  #replaceNext(old: readonly SimPod[]): void {
    // After an undo, the remaining pods of the roll-out have the right template again.
    const [pod, ...rest] = old.filter((one) => this.#isOutdated(one));
    if (pod === undefined) return;
    pod.deleteGracefully();
    this.#whenServing(pod, () => this.#replaceNext(rest));
  }

  #whenServing(deleted: SimPod | undefined, then: () => void): void {
    this.#world.schedule(300, () => {
      const isWhole = this.#redisWorkloads.every(({ living, replicas }) => living.length === replicas && living.every(isServing));
      if (deleted?.gone !== false && isWhole) then();
      else this.#whenServing(deleted, then);
    });
  }

  #isOutdated(pod: SimPod): boolean {
    return this.#redisWorkloads.some(({ pods, revision }) => pods.includes(pod) && pod.revision !== revision);
  }

  get #redisWorkloads(): Workload[] {
    return this.#group.workloads.filter(({ part }) => part.redis);
  }
}

/** Carries out the faults of a plan, and repairs everything at the end. */

import { REQUEST } from "../../model/names.ts";
import { NAMESPACE } from "./cluster/controllers.ts";
import type { SimPod } from "./cluster/pod.ts";
import { type Fault, nameOfFault, type Target, type Who } from "./fault.ts";
import { SERVICE, type SimGroup } from "./group.ts";
import type { HandlerReplica } from "./handlers.ts";
import { Partitions } from "./partitions.ts";
import { isTriggered, TriggeredFaults } from "./triggered-faults.ts";
import type { Host, World } from "./world/world.ts";

/** Faults that may leave the handlers without a leader. */
const HANDLERS_AWAY: ReadonlySet<Fault["kind"]> = new Set<Fault["kind"]>([
  "kill handler",
  "freeze handler",
  "cut handlers off",
  "api",
  "slow api",
  "stale watches",
  "loss",
  "slow network",
  "split",
  "power off",
  "power off all",
  "handler clock jump",
]);

const TARGETS: readonly Target[] = ["master", "replica", "other replica", "0", "1", "2"];

/** No pod has this label, so a selector with it selects no pod. */
const FOREIGN_LABEL = { "statefulset.kubernetes.io/pod-name": "cache-0" };

export class Faults {
  readonly #group: SimGroup;
  readonly #world: World;
  readonly #network: Partitions;
  /** functions that undo a fault; called when its time is over, or when everything is repaired */
  readonly #undo = new Set<() => void>();
  readonly #triggered: TriggeredFaults;
  /** when the last fault began or ended */
  lastAt = 0;

  constructor(group: SimGroup) {
    this.#group = group;
    this.#world = group.world;
    this.#network = new Partitions(group, (ms, undo) => this.#whenOver(ms, undo));
    this.#triggered = new TriggeredFaults(group, {
      freezeHandler: (handler, ms) => this.#freezeHandler(handler, ms),
      untilOver: (ms, undo) => this.#whenOver(ms, undo),
      began: () => {
        this.lastAt = this.#world.now;
      },
    });
  }

  begin(fault: Fault): void {
    this.#world.log("FAULT", nameOfFault(fault));
    this.lastAt = this.#world.now;
    if (HANDLERS_AWAY.has(fault.kind) || ("from" in fault && fault.from !== "pods")) {
      this.#whenOver("ms" in fault ? fault.ms : 0, this.#group.ledger.handlersAway());
    }
    this.#do(fault);
  }

  /** Undoes all faults that still last. */
  undoAll(): void {
    this.#triggered.clear();
    for (const undo of [...this.#undo]) undo();
    this.#group.network.heal();
    for (const handler of this.#group.handlers) handler.wakeUp();
  }

  /** Calls `undo` once: after `ms`, or when everything is repaired. */
  #whenOver(ms: number, undo: () => void): void {
    const once = (): void => {
      if (!this.#undo.delete(once)) return;
      this.lastAt = this.#world.now;
      undo();
    };
    this.#undo.add(once);
    this.#world.schedule(ms, () => {
      if (this.#undo.has(once)) this.#world.log("FAULT", "is over");
      once();
    });
  }

  #pod(target: Target): SimPod | undefined {
    const { pods, master } = this.#group;
    if (target === "master") return master ?? pods[0];
    const replicas = pods.filter((pod) => pod !== master);
    if (target === "replica") return replicas[0] ?? pods[0];
    if (target === "other replica") return replicas[1] ?? pods.at(-1);
    return pods[Number(target)] ?? pods[0];
  }

  /** Returns the target's pod if it has a sentinel. Otherwise returns one of the separate sentinel pods. */
  #sentinelPod(target: Target): SimPod | undefined {
    const pod = this.#pod(target);
    return pod?.part.sentinel === true ? pod : this.#group.sentinelPods[TARGETS.indexOf(target) % 3];
  }

  #handler(who: Who): HandlerReplica | undefined {
    const { leader, handlers } = this.#group;
    return who === "leader" ? (leader ?? handlers[0]) : handlers.find((one) => one !== leader);
  }

  #do(fault: Fault): void {
    const { api } = this.#group;
    switch (fault.kind) {
      case "kill redis":
        this.#pod(fault.target)?.killRedis();
        return;
      case "kill sentinel":
        this.#sentinelPod(fault.target)?.killSentinel();
        return;
      case "freeze redis":
        this.#freezeRedis(this.#pod(fault.target), fault.ms);
        return;
      case "busy redis":
        this.#occupy(this.#pod(fault.target), fault);
        return;
      case "freeze sentinel": {
        const sentinel = this.#sentinelPod(fault.target)?.sentinel;
        sentinel?.proc.freeze();
        this.#whenOver(fault.ms, () => sentinel?.proc.thaw());
        return;
      }
      case "delete pod":
        this.#pod(fault.target)?.deleteGracefully();
        return;
      case "force delete pod":
        this.#deleteByForce(this.#pod(fault.target));
        return;
      case "power off":
        this.#powerOff(this.#pod(fault.target)?.host, fault.ms);
        return;
      case "cut off": {
        const pod = this.#pod(fault.target);
        if (pod !== undefined) this.#network.cutOff(pod.host, this.#network.hosts(fault.from), fault.way, fault.ms, fault.from);
        return;
      }
      case "slow network": {
        const host = this.#pod(fault.target)?.host;
        if (host !== undefined) this.#network.slow(host, fault.delayMs, fault.ms);
        return;
      }
      case "lag": {
        const pod = this.#pod(fault.target);
        if (pod !== undefined) this.#network.lag(pod, fault.delayMs, fault.ms);
        return;
      }
      case "split":
        this.#network.split(
          fault.side.flatMap((target) => this.#pod(target) ?? []),
          fault.with,
          fault.ms,
        );
        return;
      case "loss":
        this.#network.loss(fault.part, fault.ms);
        return;
      case "cut connections": {
        const redis = this.#pod(fault.target)?.redis;
        for (const connection of [...(redis?.connections ?? [])]) redis?.close(connection);
        return;
      }
      case "delete sentinel": {
        const { sentinelPods } = this.#group;
        const pod = sentinelPods[fault.number % Math.max(1, sentinelPods.length)];
        if (fault.force) pod?.deleteByForce();
        else pod?.deleteGracefully();
        return;
      }
      case "kill all redis":
        for (const pod of this.#group.pods) pod.killRedis();
        return;
      case "power off all":
        for (const host of new Set(this.#group.all.map((pod) => pod.host))) this.#powerOff(host, fault.ms);
        return;
      case "drain":
        this.#drain(this.#pod(fault.target), fault.ms);
        return;
      case "rollout":
        this.#rollout();
        return;
      case "ask for a handover":
        this.#annotate(REQUEST.handover, "any");
        return;
      case "api":
        api.become(fault.state);
        this.#whenOver(fault.ms, () => api.become("well"));
        return;
      case "slow api":
        api.slowMs = fault.delayMs;
        this.#whenOver(fault.ms, () => {
          api.slowMs = 0;
        });
        return;
      case "stale watches":
        api.staleMs = fault.delayMs;
        this.#whenOver(fault.ms, () => {
          api.staleMs = 0;
        });
        return;
      case "conflicts":
        this.#conflicts(fault.ms);
        return;
      case "change password":
        this.#group.changePassword();
        this.#whenOver(fault.ms, () => this.#rollout());
        return;
      case "leave and return":
        this.#group.membership?.leave(fault.ms);
        return;
      case "merge selector":
        this.#mergeSelector(fault.everyMs, fault.ms);
        return;
      case "clock jump": {
        const host = this.#pod(fault.target)?.host;
        if (host !== undefined) host.clockOffset += fault.byMs;
        return;
      }
      default:
        this.#toHandler(fault);
        return;
    }
  }

  #toHandler(fault: Fault): void {
    if (isTriggered(fault)) {
      this.#triggered.add(fault);
      return;
    }
    if (!("who" in fault)) return;
    const handler = this.#handler(fault.who);
    if (handler === undefined) return;
    if (fault.kind === "kill handler") handler.kill(fault.ms);
    else if (fault.kind === "freeze handler") this.#freezeHandler(handler, fault.ms);
    else if (fault.kind === "cut handlers off")
      this.#network.cutOff(handler.host, this.#network.hosts(fault.from), "both", fault.ms, fault.from);
    else handler.host.clockOffset += fault.byMs;
  }

  #freezeHandler(handler: HandlerReplica, ms: number): void {
    const { proc } = handler;
    this.#whenOver(ms, this.#group.ledger.handlersAway());
    this.#world.log(handler.name, `is stopped for ${ms} ms`);
    proc?.freeze();
    this.#whenOver(ms, () => proc?.thaw());
  }

  #freezeRedis(pod: SimPod | undefined, ms: number): void {
    const redis = pod?.redis;
    if (redis === undefined) return;
    const end = this.#network.troubles([redis], "frozen");
    redis.proc.freeze();
    this.#whenOver(ms, () => {
      redis.proc.thaw();
      end();
    });
  }

  /** Blocks the server's main thread again and again. */
  #occupy(pod: SimPod | undefined, { busyMs, freeMs, ms }: Extract<Fault, { kind: "busy redis" }>): void {
    const redis = pod?.redis;
    if (redis === undefined) return;
    const end = this.#network.troubles([redis], "frozen");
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

  #deleteByForce(pod: SimPod | undefined): void {
    if (pod?.redis !== undefined) this.#group.markDeletedByForce(pod.redis, pod);
    pod?.deleteByForce();
  }

  #powerOff(host: Host | undefined, ms: number): void {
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

  #drain(pod: SimPod | undefined, ms: number): void {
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
   * Simulates a new pod template: replaces the Redis pods one at a time, and waits for a healthy group before each.
   * Separate sentinel pods are not replaced.
   */
  #rollout(): void {
    const workloads = this.#group.workloads.filter(({ part }) => part.redis);
    for (const workload of workloads) workload.revision = `rev-${workload.revision.length + Math.floor(this.#world.now)}`;
    const old = this.#group.pods.filter(({ ending }) => !ending);
    const next = (): void => {
      const pod = old.shift();
      if (pod === undefined) return;
      pod.deleteGracefully();
      const isServing = ({ ending, redis }: SimPod): boolean =>
        !ending && redis?.proc.alive === true && (redis.following.up || redis.isMaster);
      const wait = (): void => {
        const whole = workloads.every(({ living, replicas }) => living.length === replicas && living.every(isServing));
        if (pod.gone && whole) next();
        else this.#world.schedule(300, wait);
      };
      this.#world.schedule(300, wait);
    };
    next();
  }

  #annotate(key: string, value: string): void {
    const { api } = this.#group;
    const service = api.get("services", NAMESPACE, SERVICE);
    if (service === undefined) return;
    api.put("services", {
      ...service,
      metadata: { ...service.metadata, annotations: { ...service.metadata.annotations, [key]: value } },
    });
  }

  /** Adds the label of a certain pod to the selector, as `helm upgrade` does with a chart that selects that pod. */
  #mergeSelector(everyMs: number, ms: number): void {
    const { api } = this.#group;
    let over = false;
    const merge = (): void => {
      const service = api.get("services", NAMESPACE, SERVICE);
      if (over || service === undefined) return;
      const selector = { ...(service.spec?.selector as Record<string, string> | undefined), ...FOREIGN_LABEL };
      api.put("services", { ...service, spec: { ...service.spec, selector } });
      if (everyMs > 0) this.#world.schedule(everyMs, merge);
    };
    merge();
    this.#whenOver(ms, () => {
      over = true;
    });
  }

  /** Another program changes the master Service again and again, so conditional writes of the handlers can fail. */
  #conflicts(ms: number): void {
    let over = false;
    const touch = (): void => {
      if (over) return;
      this.#annotate("somebody.else/was-here", String(Math.floor(this.#world.now)));
      this.#world.schedule(this.#world.random.between(2, 30), touch);
    };
    touch();
    this.#whenOver(ms, () => {
      over = true;
    });
  }
}

/**
 * A second Redis group, without clients. It shares the namespace, the handlers, the nodes and the IP pool with the
 * group under test (the first group). Random pod deletions make addresses move between the groups.
 */
import { masterServiceName, SECRET_KEY, secretName } from "../../../model/names.ts";
import { NAMESPACE, type NodeProxy } from "./controllers.ts";
import type { SimPod } from "./pod.ts";
import type { PodWorld } from "./pod-world.ts";
import { Workload, type WorkloadOptions } from "./workload.ts";

const NAME = "queue";
const PASSWORD = "the-password-of-the-neighbour";
const REPLICAS = 3;
/**
 * How many pods of the second group are deleted, and in which period of the run. Most faults of the first group also
 * happen in that period.
 */
const DELETIONS = { count: 2, fromMs: 5000, toMs: 20_000 } as const;

export class Neighbour {
  readonly workload: Workload;

  /** @param shared the environment of the first group's pods */
  constructor(shared: PodWorld, nodes: Pick<WorkloadOptions, "hosts" | "usable" | "admitted">) {
    const { api, world } = shared;
    const data = { [SECRET_KEY]: Buffer.from(PASSWORD).toString("base64") };
    api.put("secrets", { metadata: { name: secretName(NAME), namespace: NAMESPACE }, data });
    const ignore = (): void => undefined;
    const own: PodWorld = {
      ...shared,
      settings: { ...shared.settings, cluster: NAME, persistence: "none", volume: false },
      password: () => PASSWORD,
      started: ignore,
      voted: ignore,
      falseElection: ignore,
      ending: ignore,
    };
    const part = { redis: true, sentinel: true, role: undefined };
    this.workload = new Workload(own, { ...nodes, name: NAME, part, replicas: REPLICAS, stateful: false });
    for (let count = 0; count < DELETIONS.count; count += 1) {
      const at = world.random.between(DELETIONS.fromMs, DELETIONS.toMs);
      world.schedule(at, () => world.random.pick(this.pods).deleteGracefully());
    }
  }

  get pods(): SimPod[] {
    return this.workload.living;
  }

  /** Returns the reason why this group is unhealthy, or undefined if the group is healthy. */
  unwell(proxies: readonly NodeProxy[]): string | undefined {
    const servers = this.pods.flatMap(({ redis }) => (redis?.proc.alive === true ? [redis] : []));
    if (servers.length !== REPLICAS) return `the neighbour has ${servers.length} servers`;
    if (servers.some(({ head }) => head.keys > 0)) return "the neighbour has keys of the first group";
    const master = servers.find(({ isMaster }) => isMaster);
    if (master === undefined) return "the neighbour has no master";
    const { ip } = master.site;
    const apart = servers.find((one) => one !== master && !(one.following.up && one.following.master?.ip === ip));
    if (apart !== undefined) return `${apart.name} does not follow ${master.name}`;
    const isRouted = proxies.every((proxy) => proxy.target(masterServiceName(NAME)) === ip);
    return isRouted ? undefined : `the neighbour's Service does not lead to ${master.name}`;
  }
}

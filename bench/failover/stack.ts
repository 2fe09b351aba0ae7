/** A Stack is the setup that a benchmark measures: a Redis group, its high availability solution and its clients. */
import type { Timeline } from "../../handlers/act/keep-timeline.ts";
import type { ClientPod, Target, Where } from "../../scripts/driver/client-pod.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";

/**
 * The solutions that the benchmark compares:
 * - "redis-ha": this project.
 * - "sentinel": plain Sentinel. The clients ask the sentinels for the master.
 * - "haproxy": plain Sentinel. The clients connect through HAProxy.
 * - "plain": one Redis, for the faults with `alwaysFsync`.
 */
export type Solution = "redis-ha" | "sentinel" | "haproxy" | "plain";

/** One client and its path to the master. */
export interface ClientPath {
  readonly solution: Solution;
  readonly client: ClientPod;
  readonly where: Where;
}

export interface MasterSeen {
  readonly pod: string;
  readonly node: string;
}

export interface Stack {
  readonly k8s: K8s;
  readonly namespace: string;
  /** the name of the Kubernetes test cluster (scripts/cluster) */
  readonly cluster: string;
  readonly paths: readonly ClientPath[];
  /** label selector of the redis pods */
  readonly selector: string;
  /** the workload that runs Redis, such as `deployment/cache` */
  readonly workload: string;
  /** whether a killed master may become the master again as soon as it has restarted */
  readonly masterMayReturn: boolean;
  /** the current master, according to the Service or a majority of the sentinels */
  master(): Promise<MasterSeen>;
  /** an address of that master, on a path that cannot lead to another server */
  addressOf(master: MasterSeen): Promise<Target>;
  /** throws unless the group is complete: one master, all replicas in sync, and all sentinels */
  whole(): Promise<void>;
  /** requests a hand-over */
  handover(): Promise<void>;
  /** the steps of the last change of master since an ISO time */
  steps(since: string): Promise<Timeline | undefined>;
}

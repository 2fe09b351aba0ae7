/**
 * Finds deleted groups, so that the metrics and the commands `status` and `doctor` no longer show them. For a group
 * whose pods are all gone or ending, also finds out whether its workloads want that.
 */

import type { Kube } from "../../../kube/client.ts";
import type { Pod } from "../../../kube/types.ts";
import { MAX_NAME_LENGTH } from "../../../model/names.ts";
import type { WorkloadsWant } from "../../../model/status/writes.ts";
import type { WorkloadFact, WorkloadName } from "../../../model/workloads/workloads.ts";
import { findWorkload } from "./workloads.ts";

/**
 * A group without pods is forgotten after this time.
 * - `deleted` applies if the group's Services or its Deployments are gone too.
 * - `empty` applies otherwise, because pods may come back.
 * A group whose workload wants pods is never forgotten, because its alert would end.
 */
const FORGET_MS = { deleted: 5000, empty: 600_000 } as const;
/** How often to check whether the Deployments of a group without pods still exist. */
const ASK_MS = 15_000;

interface Known {
  /** the controllers of the group's last pods; undefined: not known, or a pod had none of these kinds */
  owners: readonly WorkloadName[] | undefined;
  /** when the group was first seen without pods, in ms since 1970 */
  emptySince: number | undefined;
  askedAt: number;
  workloadGone: boolean;
  want?: WorkloadsWant | undefined;
}

export class DeletedGroups {
  readonly #kube: Pick<Kube, "get">;
  /** by `namespace/name` */
  readonly #known = new Map<string, Known>();

  constructor(kube: Pick<Kube, "get">) {
    this.#kube = kube;
  }

  /**
   * Whether to remove the group now. Call this every few seconds: FORGET_MS counts from the first call without pods.
   * @param pods the pods of the group
   */
  checkAndForget(group: string, pods: readonly Pod[], hasService: boolean, now: number): boolean {
    const known = this.see(group, pods, now);
    if (pods.length > 0) return false;
    known.emptySince ??= now;
    const deleted = !hasService || known.workloadGone;
    const over = (deleted || known.want !== "pods") && now - known.emptySince >= (deleted ? FORGET_MS.deleted : FORGET_MS.empty);
    if (over) this.#known.delete(group);
    return over;
  }

  /** Call this at each change of a pod, so that the workloads are read as soon as the last pod ends. */
  see(group: string, pods: readonly Pod[], now: number): Known {
    const hasStayingPod = pods.some(({ metadata }) => metadata?.deletionTimestamp === undefined);
    const known: Known = (!hasStayingPod && this.#known.get(group)) || {
      owners: undefined,
      emptySince: undefined,
      askedAt: 0,
      workloadGone: false,
    };
    this.#known.set(group, known);
    if (pods.length > 0) known.owners = ownersOf(pods);
    if (!hasStayingPod && known.owners !== undefined && now - known.askedAt >= ASK_MS) {
      known.askedAt = now;
      // Until the answer comes, nothing shows that the end is intended.
      const { want } = known;
      known.want ??= "pods";
      this.#ask(group, known, known.owners).catch(() => {
        known.want = want;
      });
    }
    return known;
  }

  /** undefined: the group has pods that stay, or its workloads are not read yet */
  workloadsWant(group: string): WorkloadsWant | undefined {
    return this.#known.get(group)?.want;
  }

  /** Call this when a group stops, whatever the reason. */
  forget(group: string): void {
    this.#known.delete(group);
  }

  /** Reads the workloads of the last pods. A ReplicaSet still exists if its Deployment is only scaled to 0. */
  async #ask(group: string, known: Known, owners: readonly WorkloadName[]): Promise<void> {
    const [namespace = "", cluster = ""] = group.split("/");
    const wants: WorkloadsWant[] = [];
    // One at a time, because a tenant's workload can be a megabyte in size.
    for (const owner of owners) {
      const workload = await this.#workloadOf(namespace, owner);
      if (workload !== undefined) wants.push(wantOf(workload, cluster));
    }
    known.workloadGone = wants.length === 0;
    known.want = (["pods", "plain-pods"] as const).find((want) => wants.includes(want)) ?? "nothing";
  }

  async #workloadOf(namespace: string, owner: WorkloadName): Promise<WorkloadFact | undefined> {
    const controller = await findWorkload(this.#kube, namespace, owner);
    if (controller?.kind !== "ReplicaSet" || controller.deployment === undefined) return controller;
    return await findWorkload(this.#kube, namespace, { kind: "Deployment", name: controller.deployment.name });
  }
}

function wantOf({ replicas, terminating, group, requestedGroup }: WorkloadFact, cluster: string): WorkloadsWant {
  if (replicas === 0 || terminating) return "nothing";
  return group === cluster || requestedGroup === cluster ? "pods" : "plain-pods";
}

function ownersOf(pods: readonly Pod[]): WorkloadName[] | undefined {
  const controllers = pods.map(({ metadata }) => metadata?.ownerReferences?.find(({ controller }) => controller === true));
  const owners = controllers.flatMap((one): WorkloadName[] =>
    // Ignore overlong names: a tenant can put any text into a pod's ownerReferences.
    (one?.kind === "ReplicaSet" || one?.kind === "StatefulSet") && one.name.length <= MAX_NAME_LENGTH
      ? [{ kind: one.kind, name: one.name }]
      : [],
  );
  return owners.length === pods.length ? [...new Map(owners.map((one) => [`${one.kind}/${one.name}`, one])).values()] : undefined;
}

/** Finds deleted groups, so that the metrics and the commands `status` and `doctor` no longer show them. */

import type { Kube } from "../../kube/client.ts";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Pod, ReplicaSet } from "../../kube/types.ts";
import { MAX_NAME_LENGTH } from "../../model/names.ts";

/**
 * A group without pods is forgotten after this time.
 * - `deleted` applies if the group's Services or its Deployments are gone too.
 * - `empty` applies otherwise, because pods may come back.
 */
const FORGET_MS = { deleted: 5000, empty: 600_000 } as const;
/** How often to check whether the Deployments of a group without pods still exist. */
const ASK_MS = 15_000;

interface Known {
  /** the ReplicaSets of the group's last pods; undefined: not known, or a pod had no ReplicaSet as its owner */
  replicaSets: readonly string[] | undefined;
  /** when the group was first seen without pods, in ms since 1970 */
  emptySince: number | undefined;
  askedAt: number;
  workloadGone: boolean;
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
    if (pods.length > 0) {
      this.#known.set(group, { replicaSets: replicaSetsOf(pods), emptySince: undefined, askedAt: 0, workloadGone: false });
      return false;
    }
    const known = this.#known.get(group) ?? { replicaSets: undefined, emptySince: now, askedAt: 0, workloadGone: false };
    known.emptySince ??= now;
    this.#known.set(group, known);
    if (hasService && now - known.askedAt >= ASK_MS) {
      known.askedAt = now;
      this.#ask(group.split("/")[0] ?? "", known).catch(() => undefined);
    }
    const deleted = !hasService || known.workloadGone;
    const over = now - known.emptySince >= (deleted ? FORGET_MS.deleted : FORGET_MS.empty);
    if (over) this.#known.delete(group);
    return over;
  }

  /** Call this when a group stops, whatever the reason. */
  forget(group: string): void {
    this.#known.delete(group);
  }

  /**
   * Checks whether the workload is gone. Reads its ReplicaSets, which still exist if a Deployment is only scaled to 0.
   * StatefulSets are not checked, because redis-ha has no right to read them. Never rejects.
   */
  async #ask(namespace: string, known: Known): Promise<void> {
    const { replicaSets } = known;
    if (replicaSets === undefined) return;
    const isGone = async (name: string): Promise<boolean> =>
      await this.#kube.get<ReplicaSet>(PATH.replicaSets(namespace, name)).then(() => false, isNotFound);
    known.workloadGone = (await Promise.all(replicaSets.map(isGone))).every(Boolean);
  }
}

function replicaSetsOf(pods: readonly Pod[]): string[] | undefined {
  const owners = pods.map(({ metadata }) => metadata?.ownerReferences?.find(({ controller }) => controller === true));
  const names = owners.flatMap((owner) =>
    // Ignore overlong names: a tenant can put any text into a pod's ownerReferences.
    owner?.kind === "ReplicaSet" && owner.name.length <= MAX_NAME_LENGTH ? [owner.name] : [],
  );
  return names.length === pods.length ? [...new Set(names)] : undefined;
}

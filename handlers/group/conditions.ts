/** Keeps the conditions in the status of the master Service current. Only the leader writes, and only after a change. */

import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { steadyNow } from "../../model/clock.ts";
import { CONDITION, conditionsOf } from "../../model/status/conditions.ts";
import { STATUS } from "../../model/timing.ts";
import { BackgroundTask } from "../limits/background-task.ts";
import type { GroupOptions, GroupView } from "../observe/source.ts";
import { groupStatus } from "../status/group-status.ts";

type Options = Pick<GroupOptions, "kube" | "group" | "source" | "output">;

export class Conditions {
  readonly #options: Options;
  readonly #task = new BackgroundTask();
  /** since when the stored conditions have been outdated */
  #outdatedSince: number | undefined;
  /** the Service that has the conditions */
  #holder: string | undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Call it after the actions of a round. */
  keep(view: () => GroupView): void {
    const { source, output } = this.#options;
    if (!source.leading() || !this.#task.isFree) return;
    const service = source.service(source.masterServiceName());
    const name = service?.metadata?.name;
    const former = this.#holder;
    this.#holder = name;
    // A Service that has left the group is its user's again.
    if (former !== undefined && former !== name) {
      this.#write(
        former,
        Object.values(CONDITION).map((type) => ({ type, $patch: "delete" })),
      );
    } else if (service !== undefined && name !== undefined) {
      const changed = this.#changes(service, view());
      if (changed.length > 0 && output?.admit("writes") !== false) this.#write(name, changed);
    }
  }

  #changes(service: Service, view: GroupView): object[] {
    const status = groupStatus(view);
    const changed = conditionsOf(status).flatMap((wanted) => {
      const stored = service.status?.conditions?.find(({ type }) => type === wanted.type);
      if (stored?.status !== wanted.status) return [{ ...wanted, lastTransitionTime: new Date().toISOString() }];
      return stored.message === wanted.message ? [] : [wanted];
    });
    this.#outdatedSince = changed.length === 0 ? undefined : (this.#outdatedSince ?? steadyNow());
    // The patch of a failover is conditional, so a write just ahead of it would delay it. Most such states are over sooner.
    const isSettled = status.master !== undefined && status.service.leadsTo === status.master && status.state !== "handover";
    return isSettled || steadyNow() - (this.#outdatedSince ?? 0) >= STATUS.conditionDelayMs ? changed : [];
  }

  /** A strategic merge patch leaves the conditions of other programs alone. failed-writes.ts reports a lasting failure. */
  #write(name: string, conditions: readonly object[]): void {
    const { kube, group, source } = this.#options;
    this.#outdatedSince = undefined;
    const patch = async (): Promise<void> => {
      const written = await kube.request<Service | undefined>({
        method: "PATCH",
        path: PATH.services(group.namespace, name, "status"),
        body: { status: { conditions } },
        contentType: "application/strategic-merge-patch+json",
      });
      if (written !== undefined && name === this.#holder) source.learnService(written);
      this.#task.backOff.begin(STATUS.conditionEveryMs);
    };
    this.#task.start(patch, () => this.#task.backOff.begin(STATUS.conditionRetryMs));
  }
}

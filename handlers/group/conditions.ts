/** Keeps the conditions of the Services that lead to the master current. Only the leader writes, and only after a change. */

import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { steadyNow } from "../../model/clock.ts";
import { LABEL } from "../../model/names.ts";
import { CONDITION, type Condition, conditionsOf, NOT_MOVED } from "../../model/status/conditions.ts";
import { STATUS } from "../../model/timing.ts";
import { BackgroundTask } from "../limits/background-task.ts";
import type { GroupOptions, GroupView } from "../observe/source.ts";
import { groupStatus } from "../status/group-status.ts";

type Options = Pick<GroupOptions, "kube" | "group" | "source" | "output">;
type Patch = readonly [service: string, conditions: readonly object[]];

/** The entries of a strategic merge patch, which leaves the conditions of other programs alone. */
function changesOf(service: Service, wanted: readonly Condition[]): object[] {
  return Object.values(CONDITION).flatMap((type): object[] => {
    const stored = service.status?.conditions?.find((one) => one.type === type);
    const now = wanted.find((one) => one.type === type);
    if (now === undefined) return stored === undefined ? [] : [{ type, $patch: "delete" }];
    if (stored?.status !== now.status) return [{ ...now, lastTransitionTime: new Date().toISOString() }];
    return stored.message === now.message ? [] : [now];
  });
}

const nameOf = ({ metadata }: Service): string => metadata?.name ?? "";
const selectedBy = ({ spec }: Service): string | undefined => spec?.selector?.[LABEL.instance];

export class Conditions {
  readonly #options: Options;
  readonly #task = new BackgroundTask();
  /** since when the stored conditions have been outdated */
  #outdatedSince: number | undefined;
  /** the names of the Services that have conditions */
  readonly #holders = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Call it after the actions of a round. */
  keep(view: () => GroupView): void {
    const { source } = this.#options;
    if (!source.leading() || !this.#task.isFree) return;
    const master = source.service(source.masterServiceName());
    const followers = master === undefined ? [] : (source.followers?.() ?? []).flatMap(({ name }) => source.service(name) ?? []);
    const names = master === undefined ? [] : [master, ...followers].map(nameOf);
    // A Service that has left the group is its user's again.
    const former = [...this.#holders].filter((name) => !names.includes(name));
    this.#holders.clear();
    for (const name of names) this.#holders.add(name);
    const removal = Object.values(CONDITION).map((type) => ({ type, $patch: "delete" }));
    const patches = [
      ...former.map((name): Patch => [name, removal]),
      ...(master ? this.#changes(master, followers, view()) : []),
    ];
    if (patches.length === 0) return;
    this.#outdatedSince = undefined;
    this.#task.start(
      () => this.#write(patches),
      () => this.#task.backOff.begin(STATUS.conditionRetryMs),
    );
  }

  #changes(master: Service, followers: readonly Service[], view: GroupView): Patch[] {
    const status = groupStatus(view);
    const wanted = conditionsOf(status);
    const hasMoved = (follower: Service): boolean => selectedBy(follower) === selectedBy(master);
    // Only the master Service has the long details, because each node receives each change of a Service.
    const ready = wanted.filter(({ type }) => type === CONDITION.ready);
    const changed = [
      [nameOf(master), changesOf(master, wanted)] satisfies Patch,
      ...followers.map((one): Patch => [nameOf(one), changesOf(one, hasMoved(one) ? ready : [NOT_MOVED])]),
    ].filter(([, conditions]) => conditions.length > 0);
    this.#outdatedSince = changed.length === 0 ? undefined : (this.#outdatedSince ?? steadyNow());
    // The patch of a failover is conditional, so a write just ahead of it would delay it. Most such states are over sooner.
    const isSettled = status.master !== undefined && status.service.leadsTo === status.master && status.state !== "handover";
    const isDue = (isSettled && followers.every(hasMoved)) || steadyNow() - (this.#outdatedSince ?? 0) >= STATUS.conditionDelayMs;
    return isDue ? changed.filter(() => this.#options.output?.admit("writes") !== false) : [];
  }

  /** One refused Service does not keep the others outdated. failed-writes.ts reports a lasting failure. */
  async #write(patches: readonly Patch[]): Promise<void> {
    const { kube, group, source } = this.#options;
    const patch = async ([name, conditions]: Patch): Promise<void> => {
      const written = await kube.request<Service | undefined>({
        method: "PATCH",
        path: PATH.services(group.namespace, name, "status"),
        body: { status: { conditions } },
        contentType: "application/strategic-merge-patch+json",
      });
      if (written !== undefined && this.#holders.has(name)) source.learnService(written);
    };
    const results = await Promise.allSettled(patches.map(patch));
    const hasFailed = results.some(({ status }) => status === "rejected");
    this.#task.backOff.begin(hasFailed ? STATUS.conditionRetryMs : STATUS.conditionEveryMs);
  }
}

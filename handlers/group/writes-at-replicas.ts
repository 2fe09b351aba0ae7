/** Reports that clients go on writing to a replica, with the Services that lead there. */
import { pagesOf } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import { selects } from "../../kube/selector.ts";
import type { Service } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { BackgroundTask } from "../../model/background-task.ts";
import { withHelp } from "../../model/causes.ts";
import type { GroupFacts, GroupId, PodFact } from "../../model/facts.ts";
import { ANNOTATION, LABEL, replicasServiceName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { listed } from "../../model/short.ts";
import { countStrayWrites, NO_STRAY_WRITES, type StrayWrites, writtenReplica } from "../../model/stray-writes.ts";
import { NAMES } from "../../model/timing.ts";
import { messageOf } from "../act/context.ts";
import { isForReading, keepsAllPods, selectsOthers } from "../owned/existing-service.ts";
import { masterServers } from "../owned/further-services.ts";
import { isHeadless, listsPort } from "../owned/master-service.ts";
import { MAX_ORIGINAL_LABELS } from "../service/service-fact.ts";
import type { GroupNotifier } from "./notifier.ts";
import type { GroupOptions } from "./source.ts";

/** A tenant can create thousands of Services. */
const MAX = { services: 4, page: 100 } as const;

/** A user's Service that selects the replica. */
export interface WayToReplica {
  readonly name: string;
  readonly isHeadless: boolean;
  /** it is not meant for replicas, and has no other pods that would lose their clients */
  readonly mayFollow: boolean;
}

/** Pure. A server cannot tell through which Service a client came, so all are named. */
export function strayWritesMessage(group: GroupId, masterService: string, ways: readonly WayToReplica[]): string {
  const what = "clients go on writing to a replica, and get READONLY";
  const mendable = ways.filter(({ mayFollow }) => mayFollow);
  if (mendable.length === 0) {
    const names = new Set([...ways.map(({ name }) => name), replicasServiceName(group.cluster)]);
    return withHelp(
      `${what}. They use Service ${[...names].join(" or ")}, the address of a pod, or an old connection`,
      ADVICE.connectAnew(masterService).text,
    );
  }
  const names = mendable.map(({ name }) => name);
  const leads = names.length > 1 ? `Services ${listed(names)} lead` : `Service ${names[0]} leads`;
  const cost = mendable.some((way) => way.isHeadless)
    ? " A headless Service that follows the master gives replicas no names."
    : "";
  return withHelp(
    `${what}. ${leads} there.${cost} Service ${masterService} takes writes`,
    ADVICE.leadToMaster(group, names).text,
  );
}

export class WritesAtReplicas {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #search = new BackgroundTask();
  #writes: StrayWrites = NO_STRAY_WRITES;
  /** undefined: not searched yet */
  #ways: readonly WayToReplica[] | undefined;

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
  }

  /** @param facts undefined: the group has no pods, or was not read yet */
  look(facts: GroupFacts | undefined): void {
    const { group, source } = this.#options;
    this.#writes = facts === undefined ? NO_STRAY_WRITES : countStrayWrites(this.#writes, facts);
    const name = writtenReplica(this.#writes);
    if (facts === undefined || name === undefined) {
      if (this.#ways !== undefined) this.#notifier.clear(REASON.WritesAtReplica, group.cluster);
      this.#ways = undefined;
      return;
    }
    const replica = facts.members.find(({ pod }) => pod.name === name)?.pod;
    if (replica !== undefined && (this.#ways === undefined || this.#search.isDue(NAMES.straySearchMs))) {
      const servers = [replica, ...masterServers(facts)];
      const search = async (): Promise<void> => {
        this.#ways = await this.#waysTo(replica, servers);
      };
      this.#search.start(search, (error) => {
        this.#ways ??= [];
        this.#notifier.logFailure("the Services that lead to a replica could not be listed", { err: messageOf(error) });
      });
    }
    if (this.#ways === undefined) return;
    const message = strayWritesMessage(group, source.masterServiceName(), this.#ways);
    this.#notifier.raise({ reason: REASON.WritesAtReplica, message }, group.cluster);
  }

  async #waysTo(replica: PodFact, servers: readonly PodFact[]): Promise<WayToReplica[]> {
    const { kube, group, source, forbidden } = this.#options;
    const found: (WayToReplica & { readonly selector: Record<string, string> })[] = [];
    const visit = (service: Service): void => {
      const selector = service.spec?.selector ?? {};
      const { length } = Object.keys(selector);
      if (found.length >= MAX.services || length === 0 || length > MAX_ORIGINAL_LABELS) return;
      if (!selects({ matchLabels: selector }, replica.labels ?? {}) || !listsPort(service, servers)) return;
      const isMeantSo = isForReading(service) || keepsAllPods(service) || LABEL.cluster in selector || LABEL.role in selector;
      const mayFollow = !isMeantSo && forbidden?.has(ANNOTATION.masterService) !== true;
      found.push({ name: service.metadata?.name ?? "", isHeadless: isHeadless(service), mayFollow, selector });
    };
    for await (const _ of pagesOf(kube, PATH.services(group.namespace), MAX.page, {}, visit))
      if (found.length >= MAX.services) break;
    const ways: WayToReplica[] = [];
    for (const { selector, ...way } of found)
      ways.push({
        ...way,
        mayFollow: way.mayFollow && !(await selectsOthers(this.#options, { spec: { selector } }, source.pods())),
      });
    return ways;
  }
}

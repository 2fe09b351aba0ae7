/**
 * Finds outsiders: pods of the group's workloads that run without redis-ha. A new or empty group may need to copy their
 * data (adoption). A group whose Redis pods are all terminating, or whose Deployment has left it, may need to give them its
 * data (release).
 */
import type { GroupFacts, MasterRecord, MemberFact, PodFact } from "../../model/facts.ts";
import { redisMembers } from "../../model/members.ts";
import { isClaim } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { mayBeOutside, outsiderCouldWin } from "../decide/adoption/adopt.ts";
import { isHaltedForData } from "../decide/recovery/outage.ts";
import { haveAllRestarted } from "../decide/recovery/replaced-claims.ts";
import { mayHaveStartedOver } from "../decide/recovery/start-over.ts";
import type { GroupLinks } from "../observe/servers/group-links.ts";
import type { GroupOptions } from "../observe/source.ts";
import type { OutsiderPods } from "../observe/watch/workload-refs.ts";

export type FoundOutside = Pick<GroupFacts, "outsiders" | "outsiderSelector" | "furtherOutsiders" | "claims" | "leaving">;

export class Outsiders {
  readonly #options: Pick<GroupOptions, "source">;
  readonly #links: GroupLinks;
  readonly #notifier: GroupNotifier;
  readonly #stopped = new AbortController();
  /** the last problem, so that it is logged once */
  #lastProblem: string | undefined;

  constructor(options: Pick<GroupOptions, "source">, links: GroupLinks, notifier: GroupNotifier) {
    this.#options = options;
    this.#links = links;
    this.#notifier = notifier;
  }

  /** Ends a search that runs or waits, so that it does not keep a stopped group in memory. */
  stop(): void {
    this.#stopped.abort();
  }

  /**
   * Returns the outsiders, or undefined if the caller must end the round. That happens after `stop`, and after a failed
   * search in a group without a master record.
   * @param before the facts of the previous round if the group has lost its master, otherwise undefined
   * @param members the answers of this round
   */
  async read(
    pods: readonly PodFact[],
    before: GroupFacts | undefined,
    members: readonly MemberFact[],
    leaving: GroupFacts["leaving"],
  ): Promise<FoundOutside | undefined> {
    const { source } = this.#options;
    const record = source.masterService(source.masterServiceName())?.record;
    const redis = pods.filter(({ hasRedis, ended }) => hasRedis && !ended);
    const allTerminating = redis.length > 0 && redis.every(({ terminating }) => terminating);
    const mayRelease = allTerminating || leaving !== undefined;
    const matters = record === undefined || isClaim(record) || mayRelease || wouldStartEmpty(record, before);
    try {
      const found: OutsiderPods =
        matters && redis.length > 0 ? await source.outsiders(this.#stopped.signal) : { pods: [], selector: undefined };
      const outsiders = await this.#links.readOutsiders(found.pods, found.listedAt);
      const claims = claimsMatter(members, before) ? await this.#claims(pods) : undefined;
      return {
        claims,
        leaving,
        outsiders,
        outsiderSelector: found.selector,
        furtherOutsiders: !matters || found.isOneStarting === true ? "unread" : undefined,
      };
    } catch (error) {
      if (this.#stopped.signal.aborted) return undefined;
      const why = messageOf(error);
      if (this.#lastProblem !== why)
        this.#notifier.logFailure("un-injected pods of the workload could not be listed", { err: why });
      this.#lastProblem = why;
      // If the group has no master record yet, end the round. An outsider may have the data, so redis-ha must not
      // promote an empty pod.
      return record === undefined ? undefined : { outsiders: [], outsiderSelector: undefined, furtherOutsiders: "unread" };
    }
  }

  /** Claims can have data outside of the group too. Without an answer the group waits for its volumes as usual. */
  #claims(pods: readonly PodFact[]): Promise<FoundOutside["claims"]> {
    const { source } = this.#options;
    const { record, history = [], joined } = source.masterService(source.masterServiceName()) ?? {};
    const names = [...[record, ...history, ...pods].flatMap((one) => one?.volume ?? []), ...(joined?.keys() ?? [])];
    return source.claims(names, this.#stopped.signal).catch((error: unknown) => {
      this.#notifier.logFailure("the PVCs of the group could not be listed", { err: messageOf(error) });
      return undefined;
    });
  }
}

/**
 * Whether the group has lost its master and no reachable server has data. Only then is it worth looking for data in
 * outsiders. A normal failover skips the search, because it must not wait for the API server.
 */
function wouldStartEmpty(record: MasterRecord, before: GroupFacts | undefined): boolean {
  if (before === undefined || !mayBeOutside(redisMembers(before), record)) return false;
  return outsiderCouldWin(before);
}

/** Whether claims may have been deleted or replaced while all servers were down. A failover does not wait for this search. */
function claimsMatter(members: readonly MemberFact[], before: GroupFacts | undefined): boolean {
  if (before !== undefined && (mayHaveStartedOver(before) || isHaltedForData(before))) return true;
  return haveAllRestarted(members) && members.some(({ pod }) => pod.volume !== undefined);
}

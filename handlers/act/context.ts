/** Defines the context that every action receives. Each round of a group's loop creates a new context. */
import type { Kube } from "../../kube/client.ts";
import type { Service } from "../../kube/types.ts";
import type { Address, GroupFacts, GroupId, MemberFact } from "../../model/facts.ts";
import type { Reason } from "../../model/reasons.ts";
import type { Timeline } from "../../model/status/timeline.ts";
import type { GroupLinks } from "../observe/servers/group-links.ts";
import type { Endpoints } from "../observe/services/endpoints-view.ts";
import type { Link } from "../redis/link.ts";

/** The group's passwords, which a plan names only by their hashes (secrets/passwords.ts). */
export interface Passwords {
  readonly inUse: string | undefined;
  readonly others: readonly string[];
  withHash(hash: string): string | undefined;
  isWanted(hash: string): boolean;
  settle(inUse: string, over: readonly string[]): void;
}

export interface ActContext {
  readonly kube: Kube;
  readonly group: GroupId;
  readonly links: GroupLinks;
  readonly passwords: Passwords;
  readonly endpoints: Endpoints;
  /**
   * Whether this process has held the Lease without a break since the round began. During a break, another leader may
   * have acted, and the sentinels' votes may have expired.
   */
  leading(): boolean;
  /** reports to people, with the same reason in the Event, the log and the metric */
  say(reason: Reason, message: string, fields?: Readonly<Record<string, unknown>>): void;
  /** like `say`, but writes only a log line */
  log(reason: Reason, message: string, fields?: Readonly<Record<string, unknown>>): void;
  /** stores a master Service that the API server returned, so that the next round need not wait for the watch */
  learnService(service: Service): void;
  /** stores the steps of a change of master: in the histograms, in memory and on the master Service */
  recordTimeline(timeline: Timeline): void;
  /** lets `work` continue after the action has returned, and logs its errors; `work` must limit its own time */
  background(work: Promise<unknown>): void;
  /**
   * The group's state, as read in the newest round. The value can change while an action runs. So background work never
   * reads the facts of an old round, or keeps them in memory.
   */
  readonly facts: GroupFacts;
}

/**
 * The result of an action. `outcome` has one of these values:
 * - "done": the action succeeded, and the next round sees the change.
 * - "refused": a condition is not met, for example because another process of redis-ha or a sentinel is acting.
 * - "failed": an error occurred, and `why` describes it.
 */
export type ActResult =
  | { readonly outcome: "done" }
  | { readonly outcome: "refused"; readonly why: string }
  | { readonly outcome: "failed"; readonly why: string };

export const DONE: ActResult = { outcome: "done" };
export const refused = (why: string): ActResult => ({ outcome: "refused", why });
export const failed = (why: string): ActResult => ({ outcome: "failed", why });

export const NOT_LEADING = "this replica of the handlers no longer leads";

/** The link to a member's Redis; undefined while there is none. */
export const redisLink = (context: ActContext, member: MemberFact): Link | undefined => context.links.redisLink(member.pod.uid);
export const sentinelLink = (context: ActContext, member: MemberFact): Link | undefined =>
  context.links.sentinelLink(member.pod.uid);

/** The address of a member's Redis. Assumes that the pod has an IP, which is checked when the action is planned. */
export function knownAddressOf(member: MemberFact): Address {
  return { ip: member.pod.ip ?? "", port: member.pod.port };
}

/** A Redis server of the group, or a plain Redis (without redis-ha) of the same workload. */
export interface Server {
  /** the pod's name */
  readonly name: string;
  readonly address: Address;
  /** the connection to the server; undefined while there is none */
  readonly link: Link | undefined;
}

export const serverOf = (context: ActContext, member: MemberFact): Server => ({
  name: member.pod.name,
  address: knownAddressOf(member),
  link: redisLink(context, member),
});
export const serversOf = (context: ActContext, members: readonly MemberFact[]): Server[] =>
  members.map((member) => serverOf(context, member));

/**
 * Lays out the diagram of a group: a card for each pod, the Service's arrow and the replication links. All coordinates
 * are in px. The functions are pure.
 */
import type { MemberStatus, RedisStatus } from "../../../model/status/status.ts";
import type { GroupDetail } from "../wire.ts";
import { bytes, duration, grouped, keysText } from "./format.ts";
import { downWord, type Tone } from "./words.ts";

export interface Card {
  readonly pod: string;
  /** top edge */
  readonly y: number;
  readonly height: number;
  readonly role: "master" | "replica" | "waiting" | "down" | "sentinel";
  readonly roleText: string;
  readonly tone: Tone;
  /** short texts about the server's data, such as the number of keys, or about why the server has no data */
  readonly facts: readonly string[];
  /** how far the replica is behind */
  readonly lag: string | undefined;
  readonly sentinel: { readonly text: string; readonly tone: Tone } | undefined;
  /** its node and zone; `isCrowded`: the group would not survive the loss of that one */
  readonly places: readonly { readonly text: string; readonly isCrowded: boolean }[];
  /** badges about the pod itself */
  readonly badges: readonly string[];
}

export interface Link {
  readonly to: string;
  /** the y coordinates of the middle of the master's card (`fromY`) and of the replica's card (`toY`) */
  readonly fromY: number;
  readonly toY: number;
  /** how far the line extends to the right of the pods; larger for a replica further from the master */
  readonly reach: number;
  readonly state: "live" | "syncing" | "down";
}

export interface Arrow {
  /** the pod that the Service selects */
  readonly to: string;
  readonly y: number;
  /** false: the selected pod is not the confirmed master */
  readonly good: boolean;
}

export interface Picture {
  readonly height: number;
  readonly cards: readonly Card[];
  readonly links: readonly Link[];
  readonly arrow: Arrow | undefined;
  /** the whole picture in words, for screen readers */
  readonly text: string;
}

/** Card sizes in px, the same as in the style sheet. `low` is the height for a pod that runs only a sentinel. */
export const CARD = { height: 132, low: 106, gap: 14 } as const;
const REACH = { first: 18, each: 8, most: 38 } as const;

/** Lays out the Redis pods first, then the pods that run only a sentinel. A failover does not change the order. */
export function pictureOf(group: GroupDetail): Picture {
  const shown = [
    ...group.members.filter(({ redis }) => redis !== undefined),
    ...group.members.filter(({ redis }) => redis === undefined),
  ];
  const heights = shown.map(({ redis }) => (redis === undefined ? CARD.low : CARD.height));
  const yOf = (at: number): number => heights.slice(0, at).reduce((sum, height) => sum + height + CARD.gap, 0);
  const middle = (at: number): number => yOf(at) + (heights[at] ?? 0) / 2;
  const cards = shown.map((member, at) => ({ ...cardOf(member, group), y: yOf(at), height: heights[at] ?? 0 }));
  const head = group.mode === "following" ? group.restore?.pod : group.master;
  const masterAt = shown.findIndex(({ pod, redis }) => pod === head && redis !== undefined);
  const links: Link[] = [];
  shown.forEach(({ pod, redis }, at) => {
    if (masterAt < 0 || at === masterAt || redis?.state !== "up" || redis.role !== "replica" || redis.of !== head) return;
    const distance = Math.abs(at - masterAt) - 1;
    const reach = Math.min(REACH.first + REACH.each * distance, REACH.most);
    links.push({ to: pod, fromY: middle(masterAt), toY: middle(at), reach, state: linkState(redis) });
  });
  const selectedAt = shown.findIndex(({ pod }) => pod === group.service.leadsTo);
  const selected = shown[selectedAt];
  const arrow = selected === undefined ? undefined : { to: selected.pod, y: middle(selectedAt), good: selected.pod === head };
  return {
    height: Math.max(0, yOf(shown.length) - CARD.gap),
    cards,
    links,
    arrow,
    text: inWords(group, arrow, links),
  };
}

function linkState(redis: RedisStatus): Link["state"] {
  if (redis.syncing) return "syncing";
  return redis.linkUp ? "live" : "down";
}

function cardOf(member: MemberStatus, group: GroupDetail): Omit<Card, "y" | "height"> {
  const { pod, redis } = member;
  const badges = [
    member.terminating ? "terminating" : "",
    member.orphan ? "force-deleted" : "",
    member.ended ? "ended" : "",
    member.nodeGoing ? "node cordoned or gone" : "",
    member.restarts > 0 ? `restarted ${member.restarts}×` : "",
  ].filter((badge) => badge !== "");
  const places = (["node", "zone"] as const)
    .filter((kind) => member[kind] !== undefined)
    .map((kind) => ({
      text: `${kind} ${member[kind]}`,
      isCrowded: group.survival?.risks.some((risk) => risk.kind === kind && risk.name === member[kind]) === true,
    }));
  return { pod, badges, places, sentinel: sentinelOf(member, group), lag: undefined, ...roleOf(member, group, redis) };
}

type RolePart = Pick<Card, "role" | "roleText" | "tone" | "facts"> & { readonly lag?: string };

function roleOf({ pod }: MemberStatus, group: GroupDetail, redis: MemberStatus["redis"]): RolePart {
  if (redis === undefined) return { role: "sentinel", roleText: "Sentinel", tone: "mute", facts: [] };
  if (pod === group.passing?.lateMaster)
    return { role: "master", roleText: "Master", tone: "warn", facts: ["its answer is late"] };
  if (redis.state !== "up") {
    return {
      role: "down",
      roleText: redis.state === "unknown" ? "Unknown" : "Down",
      tone: redis.state === "unknown" ? "mute" : "bad",
      facts: [downWord(redis.state)],
    };
  }
  const held = [keysText(redis.keys), `offset ${grouped(redis.offset)}`];
  if (redis.loading) return { role: "waiting", roleText: "Loading", tone: "warn", facts: ["reads its data from disk"] };
  if (redis.role === "master") {
    return pod === group.master
      ? { role: "master", roleText: "Master", tone: "ok", facts: held }
      : { role: "down", roleText: "Not confirmed", tone: "bad", facts: ["reports the role master"] };
  }
  if (redis.of === undefined)
    return { role: "waiting", roleText: "Waiting", tone: "warn", facts: ["read-only, no master yet", ...held] };
  const lag = lagText(redis);
  return {
    role: "replica",
    roleText: "Replica",
    tone: redis.linkUp ? "ok" : "warn",
    facts: redis.of === group.master ? held : [`follows ${redis.of}`, ...held],
    ...(lag === undefined ? {} : { lag }),
  };
}

/** Describes a replica's lag or link, for example "in sync", "1.2 kB behind, last ACK 3 s ago" or "link down". */
export function lagText(redis: RedisStatus): string | undefined {
  if (redis.of === undefined) return undefined;
  if (redis.syncing) return "full sync";
  if (!redis.linkUp) return "link down";
  if (redis.lagBytes === undefined) return undefined;
  const behind = redis.lagBytes === 0 ? "in sync" : `${bytes(redis.lagBytes)} behind`;
  return redis.lagSeconds !== undefined && redis.lagSeconds > 1
    ? `${behind}, last ACK ${duration(redis.lagSeconds * 1000)} ago`
    : behind;
}

function sentinelOf({ sentinel }: MemberStatus, group: GroupDetail): Card["sentinel"] {
  if (sentinel === undefined) return undefined;
  if (sentinel.state !== "up")
    return { text: `sentinel ${downWord(sentinel.state)}`, tone: sentinel.state === "unknown" ? "mute" : "bad" };
  if (sentinel.tilt) return { text: "sentinel in TILT: its clock jumped", tone: "warn" };
  if (sentinel.electing) return { text: "sentinel is electing", tone: "warn" };
  if (sentinel.names === undefined)
    return { text: "sentinel has no master yet", tone: group.mode === undefined ? "warn" : "mute" };
  if (sentinel.suspects) return { text: `sentinel: ${short(sentinel.names, group)} is down`, tone: "warn" };
  if (sentinel.names !== group.master) return { text: `sentinel names ${sentinel.names}`, tone: "warn" };
  return { text: "sentinel agrees", tone: "ok" };
}

const short = (name: string, group: GroupDetail): string => (name === group.master ? "the master" : name);

function inWords(group: GroupDetail, arrow: Arrow | undefined, links: readonly Link[]): string {
  const role = group.mode === "following" ? ", which follows the source" : ", the master";
  const leads =
    arrow === undefined
      ? `Service ${group.service.name} selects no pod.`
      : `Service ${group.service.name} leads to ${arrow.to}${arrow.good ? role : ", which is not confirmed as master"}.`;
  const live = links.filter(({ state }) => state === "live").length;
  const follow = links.length === 0 ? "There is no replication link." : `${live} of ${links.length} replication links are up.`;
  const { up, all, needed } = group.sentinels;
  return `${leads} ${follow} ${up} of ${all} sentinels answer, ${needed} are needed.`;
}

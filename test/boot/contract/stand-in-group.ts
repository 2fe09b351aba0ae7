/** Stand-ins for the servers and sentinels of a group. The scripts, the guard and their models all get these replies. */

import { PLACEHOLDER, REDIS_PORT, SENTINEL_PORT } from "../../../model/names.ts";
import { GUARD_REPORT_PARAMETER } from "../../../model/servers/guard.ts";
import { ipOf, Words } from "../../scenarios/words.ts";
import { GROUP } from "../pod.ts";

/** A group, as pod a sees it. */
export interface Situation {
  /** what the sentinels of the pods a, b, … say, as in a scenario */
  sentinels: readonly string[];
  /** whether the guard reaches too few pods */
  isApart: boolean;
  /** how many pods the guard must reach */
  needed: number;
  follows: "nobody" | "placeholder" | "b" | "c";
  link: "connect" | "sync" | "connected";
  offset: number;
  masterOffset: number;
  /** whether the server that a follows has resigned */
  hasMasterResigned: boolean;
  priority: number;
  minReplicas: number;
  /** the offset that each online replica of a has acknowledged */
  acknowledged: readonly number[];
  hasArchiver: boolean;
  /** what the guard reports */
  standing: string;
}

export const situationWith = (given: Partial<Situation>): Situation => ({
  sentinels: ["a 7", "a 7", "a 7"],
  isApart: false,
  needed: 1,
  follows: "nobody",
  link: "connected",
  offset: 500,
  masterOffset: 500,
  hasMasterResigned: false,
  priority: 100,
  minReplicas: 1,
  acknowledged: [],
  hasArchiver: false,
  standing: "good",
  ...given,
});

export type Reply = string | readonly Reply[];

export const OWN_IP: string = ipOf("a");
export const podAt = (index: number): string => "abcde".charAt(index);
export const addressesOf = ({ sentinels }: Situation): string[] => sentinels.map((_, at) => ipOf(podAt(at)));
export const quorumOf = ({ sentinels }: Situation): number => Math.floor(sentinels.length / 2) + 1;
export const linesOf = (reply: Reply): string[] => (typeof reply === "string" ? [reply] : reply.flatMap(linesOf));
const pairs = (fields: Readonly<Record<string, string | number>>): string[] => Object.entries(fields).flat().map(String);

export function masterOf({ follows, link }: Situation): { ip: string; port: number; link: string } | undefined {
  if (follows === "placeholder") return { ip: PLACEHOLDER.host, port: PLACEHOLDER.port, link: "connect" };
  return follows === "nobody" ? undefined : { ip: ipOf(follows), port: REDIS_PORT, link };
}

export function replicaLines({ acknowledged, hasArchiver, offset }: Situation): string[] {
  const replicas = acknowledged.map((acked, at) => `ip=${ipOf(podAt(at + 1))},port=${REDIS_PORT},state=online,offset=${acked}`);
  if (hasArchiver) replicas.push(`ip=127.0.0.1,port=-1,state=online,offset=${offset}`);
  return replicas.map((replica, at) => `slave${at}:${replica},lag=0`);
}

function infoReplies(lines: readonly string[]): Record<string, Reply> {
  const info = ["# Replication", ...lines, ""].join("\r\n");
  return { info, "info replication": info };
}

function ownReplies(situation: Situation): Record<string, Reply> {
  const { priority, minReplicas, offset } = situation;
  const minimums = pairs({ "min-replicas-max-lag": 10, "min-replicas-to-write": minReplicas });
  const settings = {
    "config get replica-priority": pairs({ "replica-priority": priority }),
    "config get min-replicas-to-write": pairs({ "min-replicas-to-write": minReplicas }),
    "config get min-replicas-*": minimums,
    "config get min-replicas-max-lag min-replicas-to-write": minimums,
  };
  const master = masterOf(situation);
  if (master === undefined) return { ...settings, role: ["master"], ...infoReplies(["role:master", ...replicaLines(situation)]) };
  const info = infoReplies([
    "role:slave",
    `master_host:${master.ip}`,
    `master_port:${master.port}`,
    `master_link_status:${master.link === "connected" ? "up" : "down"}`,
    `slave_repl_offset:${offset}`,
    `slave_priority:${priority}`,
  ]);
  return { ...settings, role: ["slave", master.ip, String(master.port), master.link], ...info };
}

function sentinelReplies(situation: Situation, index: number): Record<string, Reply> {
  const words = new Words(situation.sentinels[index] ?? "");
  const [named = "", epoch = ""] = words.plain;
  if (named === "timeout") return {};
  if (named === "idle") return { [`sentinel master ${GROUP}`]: "ERR No such master with that name" };
  const peers = addressesOf(situation).toSpliced(index, 1);
  return {
    [`sentinel sentinels ${GROUP}`]: peers.map((ip) => pairs({ name: ip, ip, port: SENTINEL_PORT })),
    [`sentinel master ${GROUP}`]: pairs({
      ip: ipOf(named),
      port: REDIS_PORT,
      flags: words.has("electing") ? "master,failover_in_progress" : "master",
      quorum: quorumOf(situation),
      "config-epoch": epoch,
      "last-ping-sent": words.time("unanswered") ?? 0,
      "num-other-sentinels": peers.length,
    }),
  };
}

function masterReplies({ masterOffset, hasMasterResigned }: Situation): Record<string, Reply> {
  const role = hasMasterResigned ? ["slave", PLACEHOLDER.host, String(PLACEHOLDER.port), "connect"] : ["master"];
  const report = ` guard=armed peers=2/2 pauses=0 standing=${hasMasterResigned ? "resigned" : "good"}`;
  return {
    role,
    ...infoReplies([`role:${role[0]}`, `master_repl_offset:${masterOffset}`]),
    [`config get ${GUARD_REPORT_PARAMETER}`]: [GUARD_REPORT_PARAMETER, report],
  };
}

/** The reply to each question `IP PORT COMMAND`. Every server but that of pod a answers as the master. */
export function repliesIn(situation: Situation): Map<string, Reply> {
  const at = (ip: string, port: number, replies: Record<string, Reply>): [string, Reply][] =>
    Object.entries(replies).map(([command, reply]) => [`${ip} ${port} ${command}`, reply]);
  return new Map(
    addressesOf(situation).flatMap((ip, index) => [
      ...at(ip, REDIS_PORT, ip === OWN_IP ? ownReplies(situation) : masterReplies(situation)),
      ...at(ip, SENTINEL_PORT, sentinelReplies(situation, index)),
    ]),
  );
}

/** Carries out a command, which may change the situation. Returns undefined if no reply comes. */
export function execute(
  situation: Situation,
  command: string,
  ip: string = OWN_IP,
  port: number = REDIS_PORT,
): Reply | undefined {
  const text = command.toLowerCase();
  const [, setting, value] = /^config set (\S+) (.*)/.exec(text) ?? [];
  if (setting === "replica-priority") situation.priority = Number(value);
  if (setting === "min-replicas-to-write") situation.minReplicas = Number(value);
  if (text === "replicaof no one") situation.follows = "nobody";
  if (text === `replicaof ${PLACEHOLDER.host} ${PLACEHOLDER.port}`) situation.follows = "placeholder";
  return setting !== undefined || text.startsWith("replicaof ") ? "OK" : repliesIn(situation).get(`${ip} ${port} ${text}`);
}

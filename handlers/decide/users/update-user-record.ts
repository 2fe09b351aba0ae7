/** Brings the record of a group's users up to date with what its servers say. judge-user.ts decides about each user. Pure. */

import type { GroupFacts } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { type RedisMember, redisUp } from "../../../model/members.ts";
import { lineOf, shortLineOf } from "../../../model/servers/start-checksums.ts";
import { DEFAULT_USER, isRole, type UsersFact } from "../../../model/users/acl-users.ts";
import {
  MAX_RECORD,
  type Origin,
  rulesInForce,
  type SeenServer,
  UNDECLARED,
  UNREPORTED,
  type UserEntry,
  type UserRecord,
} from "../../../model/users/user-record.ts";
import { isManagedUser } from "../rules/managed-users.ts";
import { type Conflict, firstEntry, judgeUser, type Pods, type UserOnServer } from "./judge-user.ts";

export interface ReadServer extends RedisMember {
  readonly users: UsersFact;
}

export interface UserConflict extends Conflict {
  readonly name: string;
}

export interface Updated {
  /** undefined: there was none, and the master's users are not known yet */
  readonly record: UserRecord | undefined;
  readonly conflicts: readonly UserConflict[];
}

export interface Situation {
  /** the UID of the confirmed master's pod */
  readonly master: string | undefined;
  readonly arePodsSteady: boolean;
}

/** The servers whose users are known. */
export const readServers = (facts: GroupFacts): ReadServer[] =>
  redisUp(facts)
    .flatMap(({ member, redis }) =>
      typeof redis.users === "object" && !member.pod.orphan ? [{ member, redis, users: redis.users }] : [],
    )
    .slice(0, MAX_RECORD.servers);

export const atStartOf = ({ atStart, rules }: SeenServer, name: string): string | undefined =>
  atStart.has(name) ? atStart.get(name) : rules.get(name);

function shortLineOn({ redis }: ReadServer, name: string): string | undefined {
  const declared = redis.report?.declaredUsers;
  return declared === undefined || isRole(name) ? undefined : (shortLineOf(declared, name) ?? UNDECLARED);
}

/** As `Declaration.line`. */
export function lineOn(server: ReadServer, name: string): string {
  const { declarations } = server.users;
  if (declarations !== undefined) return lineOf(declarations, name) ?? UNDECLARED;
  return shortLineOn(server, name) ?? `${UNREPORTED}${server.member.pod.revision} ${server.redis.report?.configuration}`;
}

const hasAclFile = ({ redis }: ReadServer): boolean => redis.report?.defaultUser === "aclfile";

/** Whether ACL SAVE may have written the file with which the server has started. A new pod without a volume has a new file. */
export function mayBeSaved(server: ReadServer, isGroupSaved: boolean): boolean {
  const { restarts, volume } = server.member.pod;
  const { declarations } = server.users;
  if (declarations === undefined) return hasAclFile(server) && isGroupSaved && (restarts > 0 || volume !== undefined);
  return declarations.looksSaved && (restarts > 0 || (isGroupSaved && volume !== undefined));
}

const originOf = ({ member: { pod }, redis: { report } }: ReadServer): Origin => ({
  createdAt: pod.createdAt,
  bootedAt: report?.bootedAt ?? 0,
  revision: pod.revision,
  configuration: report?.configuration ?? "",
});

/** One server in one update. */
interface Reading {
  readonly server: ReadServer;
  readonly seen: SeenServer | undefined;
  readonly about: Omit<UserOnServer, "line" | "shortLine" | "canBeAbsent" | "rules" | "earlier" | "isCopy">;
  readonly atStart: Map<string, string | undefined>;
}

export function updateUserRecord(before: UserRecord | undefined, facts: GroupFacts, situation: Situation): Updated | "too-large" {
  const servers = readServers(facts);
  const master = servers.find(({ member }) => member.pod.uid === situation.master);
  const isSecretKnown = (facts.secretUsers?.state ?? "current") === "current";
  if (before === undefined && (master === undefined || !isSecretKnown)) return { record: undefined, conflicts: [] };
  const isSaved = before?.isSaved === true || servers.some((server) => hasSaved(server, before));
  const readings = servers
    .map((server) => readingOf(server, before, isSaved, decides(server, servers, before, situation)))
    .sort((a, b) => Number(a.server === master) - Number(b.server === master));
  const lastMaster = master ?? servers.find(({ redis }) => redis.runId === before?.master);
  const reference = lastMaster !== undefined && isSecretKnown ? referenceOf(lastMaster, servers, before) : undefined;
  const staying = facts.members.filter(({ pod }) => pod.hasRedis && !pod.terminating && !pod.ended);
  const areAllRead = staying.every(({ pod }) => servers.some(({ member }) => member.pod.uid === pod.uid));
  const names = new Set([...(before?.users.keys() ?? []), ...servers.flatMap(({ users }) => [...users.rules.keys()])]);
  if (names.size > MAX_RECORD.users || names.size * servers.length > MAX_RECORD.comparisons) return "too-large";
  const users = new Map<string, UserEntry>();
  const conflicts: UserConflict[] = [];
  const pods = { areAllRead, areSteady: situation.arePodsSteady, currentRevision: ifRead(facts.currentRevision) };
  for (const name of names) {
    if (isManagedUser(facts, name)) continue;
    const judged = judgeOn(readings, name, before?.users.get(name), reference, pods);
    if (judged?.entry !== undefined) users.set(name, judged.entry);
    if (judged?.conflict !== undefined) conflicts.push({ ...judged.conflict, name });
  }
  forgetDeleted(users, servers);
  const record = {
    users,
    // A new name waits for the Secret of `users-from`. If a replica has it, its change must still be news then.
    servers: seenServers(
      before,
      facts,
      readings.filter(({ server, seen }) => isSecretKnown || server === master || seen === undefined),
    ),
    master: master?.redis.runId ?? before?.master ?? "",
    isSaved,
  };
  return { record, conflicts };
}

/** Redis 6.2 does not count ACL SAVE, so there it may have followed each change. */
function hasSaved(server: ReadServer, record: UserRecord | undefined): boolean {
  const isUncounted = hasAclFile(server) && server.redis.version.startsWith("redis 6.");
  return server.users.isSaved || (isUncounted && [...(record?.users.values() ?? [])].some(({ change }) => change !== undefined));
}

/**
 * Whether a change on this server is a change of the group's users. A replica may differ from a stored record, or from its
 * start, by a copy of a former leader. So there only a change between two readings of this leader counts.
 */
function decides(
  { member, redis }: ReadServer,
  servers: readonly ReadServer[],
  record: UserRecord | undefined,
  { master }: Situation,
): boolean {
  const isMaster = master === undefined ? redis.role === "master" : member.pod.uid === master;
  // The master's last changes may have reached only the replicas, and not the stored record.
  const isMasterLost = record?.isLoaded === true && !servers.some((one) => one.redis.runId === record.master);
  const seen = record?.servers.get(member.pod.uid);
  return (
    isMaster || redis.runId === record?.master || isMasterLost || (seen?.runId === redis.runId && seen.isOwnReading === true)
  );
}

function readingOf(server: ReadServer, record: UserRecord | undefined, isSaved: boolean, decides: boolean): Reading {
  const { member, redis, users } = server;
  const last = record?.servers.get(member.pod.uid);
  const seen = last?.runId === redis.runId ? last : undefined;
  const about = {
    pod: member.pod.name,
    origin: originOf(server),
    version: redis.version,
    isLeaving: member.pod.terminating,
    hasOwnProbe: member.pod.hasOwnProbe === true,
    hasAclFile: hasAclFile(server),
    mayBeSaved: mayBeSaved(server, isSaved),
    isStartCertain: seen?.isStartCertain ?? !users.isChanged,
    decides,
  };
  return { server, seen, about, atStart: new Map() };
}

/**
 * The server whose users begin the record. That is the master, unless it has only the users of its start, and a replica
 * has outlived it with changed ones.
 */
function referenceOf(master: ReadServer, servers: readonly ReadServer[], record: UserRecord | undefined): ReadServer {
  if (record !== undefined || master.users.isChanged) return master;
  const { createdAt, bootedAt } = originOf(master);
  const hasOutlived = (server: ReadServer): boolean =>
    originOf(server).bootedAt < bootedAt && (master.member.pod.restarts > 0 || originOf(server).createdAt < createdAt);
  return servers.find((server) => server.users.isChanged && hasOutlived(server)) ?? master;
}

function userOn({ server, seen, about }: Reading, name: string): UserOnServer {
  return {
    ...about,
    line: lineOn(server, name),
    shortLine: shortLineOn(server, name),
    canBeAbsent: name !== DEFAULT_USER,
    rules: server.users.rules.get(name),
    earlier: seen && { rules: seen.rules.get(name), atStart: atStartOf(seen, name) },
    isCopy: server.users.settled.has(name),
  };
}

/** Also notes the user's rules at each server's start in `readings`. Undefined: a new name must wait for a reference. */
function judgeOn(
  readings: readonly Reading[],
  name: string,
  before: UserEntry | undefined,
  reference: ReadServer | undefined,
  pods: Pods,
): { readonly entry: UserEntry; readonly conflict: Conflict | undefined } | undefined {
  const servers = readings.map((reading) => userOn(reading, name));
  const first = servers[readings.findIndex(({ server }) => server === reference)];
  const newestPod = Math.max(...servers.map(({ origin }) => origin.createdAt));
  const entry = before ?? (first && firstEntry(first, newestPod));
  const judged = entry && judgeUser(entry, servers, pods, before === undefined);
  for (const [index, { rules, earlier }] of servers.entries()) {
    const start = judged === undefined ? (earlier ?? { atStart: rules }).atStart : judged.starts[index];
    if (start !== rules) readings[index]?.atStart.set(name, start);
  }
  return judged;
}

/** Only a saved ACL file can bring back a user without a line that no server has. */
function forgetDeleted(users: Map<string, UserEntry>, servers: readonly ReadServer[]): void {
  const isGone = ([name, entry]: [string, UserEntry]): boolean =>
    entry.declared.line === UNDECLARED &&
    rulesInForce(entry).rules === undefined &&
    !servers.some((one) => one.users.rules.has(name));
  const gone = [...users].filter(isGone);
  const mayHaveFile = servers.length === 0 || servers.some(hasAclFile);
  const remembered = new Set(gone.filter(([, { former }]) => mayHaveFile || former.length > 0).slice(-MAX_RECORD.deleted));
  for (const one of gone) if (!remembered.has(one)) users.delete(one[0]);
}

/** A server that does not answer stays in the record as long as its pod exists. */
function seenServers(
  before: UserRecord | undefined,
  { members }: GroupFacts,
  readings: readonly Reading[],
): Map<string, SeenServer> {
  const servers = new Map([...(before?.servers ?? [])].filter(([uid]) => members.some(({ pod }) => pod.uid === uid)));
  for (const { server, about, atStart } of readings) {
    const { member, redis, users } = server;
    const { isStartCertain } = about;
    servers.set(member.pod.uid, { runId: redis.runId, rules: users.rules, atStart, isStartCertain, isOwnReading: true });
  }
  return new Map([...servers].slice(-MAX_RECORD.servers));
}

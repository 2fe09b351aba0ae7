/**
 * Reports servers outside the group that follow one of its pods. Either their owner has set that up, or a sentinel has found
 * them at the former address of a pod (docs/design/failover.md). Undoes nothing, because those servers are not the group's.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { Address, GroupFacts, PeerSeen } from "../../../model/facts.ts";
import { nameAt, ownAddresses, redisUp, sameAddress, sentinelMembers, votingSentinels } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import type { ForeignReplica } from "../../../model/workloads/other-controllers.ts";
import type { Context, Policy } from "../policy.ts";

/** The most addresses to remember, and the most servers to name. */
const MAX = { addresses: 64, servers: 3 } as const;

export const foreignServers: Policy = (context) => {
  const { facts, found, memory } = context;
  const entries = found.kind === "none" ? [] : votingSentinels(facts, found.address).flatMap(({ master }) => master.replicas);
  const foreign = [...(facts.foreignReplicas ?? []), ...refusedByMaster(context, entries)];
  const converted = foreign.filter(({ address }) => isSuccessor(address, entries, memory));
  const others = foreign.filter((one) => !converted.includes(one));
  const notices = [convertedNotice(facts, converted), replicaNotice(facts, others)].flatMap((notice) => notice ?? []);
  return { actions: [], notices, memory: { serversSeen: serversSeen(facts, entries, memory) } };
};

/** A server without the group's password cannot sync, so only a sentinel that lists it sees whom it follows. */
function refusedByMaster({ facts, found }: Context, entries: readonly PeerSeen[]): ForeignReplica[] {
  if (found.kind !== "confirmed" || facts.hasPassword !== true) return [];
  const own = ownAddresses(facts);
  const waiting = entries
    .filter(({ ip, awaitedMaster }) => awaitedMaster === found.address.ip && !own.has(ip))
    .filter(({ flags }) => !flags.includes("disconnected") && !flags.includes("s_down"))
    .filter((entry) => !found.redis.replicas.some((replica) => sameAddress(replica, entry)));
  const source = nameAt(facts, found.address);
  const distinct = [...new Map(waiting.map((entry) => [entry.ip, entry])).values()].slice(0, MAX.servers);
  return distinct.map(({ ip, port }) => ({ who: `a server at ${ip}`, source, address: { ip, port } }));
}

/** Whether a server of the group had this address, and a sentinel has found another process there since. */
function isSuccessor(address: Address, entries: readonly PeerSeen[], { serversSeen }: Memory): boolean {
  const former = serversSeen.get(address.ip);
  return former !== undefined && entries.some((entry) => sameAddress(entry, address) && ![former, ""].includes(entry.runId));
}

function serversSeen(facts: GroupFacts, entries: readonly PeerSeen[], memory: Memory): Memory["serversSeen"] {
  const isAnyUnread = sentinelMembers(facts).some(
    ({ sentinel }) => sentinel !== undefined && (sentinel.state !== "up" || sentinel.tilt),
  );
  const own = ownAddresses(facts);
  const mayBeListed = (ip: string): boolean =>
    isAnyUnread || own.has(ip) || memory.lostAt !== undefined || entries.some((entry) => entry.ip === ip);
  const running = redisUp(facts).flatMap(({ member: { pod }, redis }): [string, string][] =>
    pod.ip === undefined ? [] : [[pod.ip, redis.runId]],
  );
  const seen = new Map([...[...memory.serversSeen].filter(([ip]) => mayBeListed(ip)), ...running]);
  return new Map([...seen].slice(-MAX.addresses));
}

function convertedNotice(facts: GroupFacts, converted: readonly ForeignReplica[]): Notice | undefined {
  if (converted.length === 0) return undefined;
  const harm =
    facts.hasPassword === true
      ? "It refuses writes. It keeps its data, unless it has the group's password"
      : "It refuses writes, and the group's data has replaced its own. Restore that from a backup after you have freed it";
  const each = converted.map(
    (one) =>
      `a sentinel of this group has made ${one.who} a replica, because it got the address of a deleted pod (${one.address.ip})`,
  );
  const commands = converted.map((one) => toFree(facts, one)).join(" ; ");
  const message = `${listed(each)}. ${harm}. A sentinel that does not answer redis-ha can do that again, so repair it first. To free the server: ${commands}`;
  return { reason: REASON.ForeignServerConverted, message };
}

function replicaNotice(facts: GroupFacts, replicas: readonly ForeignReplica[]): Notice | undefined {
  const { masterService, settings } = facts;
  if (replicas.length === 0 || masterService === undefined) return undefined;
  const each = [...new Set(replicas.map(({ who, source }) => `${who} replicates from pod ${source}`))].sort();
  const message =
    `${listed(each)}, but is not in the group. Sentinel ties it to the master's pod, so after a failover its data becomes stale. ` +
    "Sentinel may also promote it, and the master Service cannot lead there. " +
    `${ADVICE.followFromOutside(masterService.name, settings.port).text}. ` +
    "If nobody has made it a replica, a sentinel did so at the address of a deleted pod. Then send it REPLICAOF NO ONE";
  return { reason: REASON.ForeignReplica, message };
}

function toFree(facts: GroupFacts, { source, address }: ForeignReplica): string {
  const from = redisUp(facts).find(({ member }) => member.pod.name === source);
  const client = {
    pod: source,
    container: from?.member.pod.settings.container,
    isValkey: from?.redis.version.startsWith("valkey") === true,
  };
  return ADVICE.freeConvertedServer(facts.group.namespace, client, address).text;
}

/**
 * Adds the figures of the servers to a stored status. They change all the time, so no Service can carry them. The user's own
 * right to run commands in the pods reads them, and the handlers' functions convert them.
 */
import type { FoundMaster } from "../../handlers/decide/find-master.ts";
import { isOpenToAll } from "../../handlers/observe/servers/acl-list.ts";
import { redisFact } from "../../handlers/observe/servers/replies.ts";
import { serviceFact } from "../../handlers/observe/services/service-fact.ts";
import { podFact } from "../../handlers/observe/watch/pod-fact.ts";
import { settingsPod } from "../../handlers/observe/watch/valid-settings.ts";
import { archiveStatus, restoreStatus } from "../../handlers/status/archive-status.ts";
import { memberStatus } from "../../handlers/status/member-status.ts";
import { ARCHIVER_PORT, parseArchiverInfo } from "../../model/archive/archiver.ts";
import type { MemberFact, RedisUp } from "../../model/facts.ts";
import { addressOf, ownRedis } from "../../model/members.ts";
import { BOOT_REPORT_PARAMETER } from "../../model/names.ts";
import { GUARD_REPORT_PARAMETER } from "../../model/servers/guard.ts";
import { type GroupStatus, isWellFormed } from "../../model/status/status.ts";
import type { UsersFact } from "../../model/users/acl-users.ts";
import { withBootScripts } from "../archive/boot-scripts.ts";
import { groupOf, type Member } from "../archive/group.ts";
import { placeOf } from "../archive/in-pod.ts";
import { runInShell } from "../archive/pod-shell.ts";
import type { Target } from "../target.ts";
import { harmlessValue } from "../terminal.ts";
import { inGroup, type Objects } from "./from-kubernetes.ts";

/** A pod on a lost node never answers. */
const WITHIN_MS = 10_000;
const NEXT = "--- next reply ---";

/** It prints no password. Redis 6.2 takes one name for each CONFIG GET. "$1" is the archiver's port, or empty. */
const SCRIPT = `ask() { cli 3 "$HA_LOCAL" "$HA_PORT" "$@"; }
ask info || exit 0
echo '${NEXT}'
for name in ${BOOT_REPORT_PARAMETER} ${GUARD_REPORT_PARAMETER} save; do
  reply=$(ask config get "$name")
  case $reply in "$name"*) printf '%s\\t%s\\n' "$name" "$(printf '%s\\n' "$reply" | sed -n 2p)" ;; esac
done
echo '${NEXT}'
ask acl list | sed -n 's/ #[0-9a-f]*//g; /^user default /p'
echo '${NEXT}'
[ -z "$1" ] || cli 3 "$HA_LOCAL" "$1" info
exit 0`;

/** Of the users, a status needs only whether `default` has a password. */
const NO_USERS: UsersFact = { rules: new Map(), settled: new Map(), unknownKinds: [], isChanged: false, isSaved: false };

/** Converts the output of SCRIPT. Pure. */
export function serversIn(output: string): Pick<MemberFact, "redis" | "archiver"> {
  const [info, config = "", users = "", ofArchiver] = output.split(`${NEXT}\n`);
  const fact = redisFact(
    info,
    config.split("\n").flatMap((line) => (line === "" ? [] : line.split("\t", 2))),
  );
  const redis: RedisUp | undefined = fact && {
    ...fact,
    settings: { appendonly: fact.appendonly ? "yes" : "no" },
    users: users === "" ? undefined : { ...NO_USERS, isOpen: isOpenToAll(users.split("\n")) },
  };
  const archiver = parseArchiverInfo(ofArchiver);
  return { redis, ...(archiver && { archiver }) };
}

/** Returns nothing if the pod does not answer, or the user lacks the right. */
async function readMember(target: Target, { pod, redis, archiver }: Member): Promise<MemberFact[]> {
  const fact = podFact(pod);
  const script = withBootScripts(SCRIPT, [archiver === undefined ? "" : String(ARCHIVER_PORT)]);
  const streams = { signal: AbortSignal.timeout(WITHIN_MS) };
  const ended = await runInShell(target, placeOf(pod, redis.name), script, streams).catch(() => undefined);
  const servers = serversIn(ended?.output ?? "");
  return fact === undefined || servers.redis === undefined ? [] : [{ pod: fact, sentinel: undefined, ...servers }];
}

function masterAmong(members: readonly MemberFact[], name: string | undefined): FoundMaster {
  const member = members.find(({ pod }) => pod.name === name);
  const [redis, address] = [member && ownRedis(member), member && addressOf(member)];
  return member && redis && address ? { kind: "confirmed", member, redis, address, epoch: 0 } : { kind: "none" };
}

export async function withServers(target: Target, status: GroupStatus, objects: Objects): Promise<GroupStatus> {
  const group = groupOf(status, objects.pods.filter(inGroup(status)), objects.services.filter(inGroup(status)));
  const read = async (ofMaster: boolean): Promise<MemberFact[]> =>
    (
      await Promise.all(group.members.filter(({ isMaster }) => isMaster === ofMaster).map((one) => readMember(target, one)))
    ).flat();
  // The master comes first. A replica that was read before it would seem to lag.
  const members = [...(await read(true)), ...(await read(false))];
  const settings = settingsPod(members.map(({ pod }) => pod))?.settings;
  if (settings === undefined) return status;
  const facts = { group, members, settings, at: Date.now(), masterService: group.service && serviceFact(group.service) };
  const found = masterAmong(members, status.master);
  const full: GroupStatus = harmlessValue({
    ...status,
    // Without the recorder's answer, the archive would seem to have none.
    ...(members.length === group.members.length && { archive: archiveStatus(facts), restore: restoreStatus(facts) }),
    members: status.members.map((stored) => {
      const member = members.find(({ pod }) => pod.name === stored.pod);
      if (member === undefined) return stored;
      // The sentinels are not asked. The stored status counts them.
      const { sentinel: _, ...own } = memberStatus(member, facts, found);
      return { ...stored, ...own };
    }),
  });
  return isWellFormed(full) ? full : status;
}

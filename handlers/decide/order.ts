/** Lists all policies, each with what it does. The order matters in MASTER_POLICIES. */

import { adopt, release } from "./adoption/adopt.ts";
import { lastPod } from "./adoption/last-pod.ts";
import { recording } from "./archive/recording.ts";
import { restore } from "./archive/restore.ts";
import { annotationProblems } from "./diagnosis/annotation-problems.ts";
import { clientErrors } from "./diagnosis/client-errors.ts";
import { guardPauses } from "./diagnosis/guard-pauses.ts";
import { invalidReplies } from "./diagnosis/invalid-replies.ts";
import { keptFiles } from "./diagnosis/kept-files.ts";
import { kills } from "./diagnosis/kills.ts";
import { limits } from "./diagnosis/limits.ts";
import { longWork } from "./diagnosis/long-work.ts";
import { serverErrors } from "./diagnosis/server-errors.ts";
import { slowMaster } from "./diagnosis/slow.ts";
import { stalling } from "./diagnosis/stalling.ts";
import { stalls } from "./diagnosis/stalls.ts";
import { startedEmpty } from "./diagnosis/started-empty.ts";
import { awaitRestart } from "./failover/await-restart.ts";
import { crashLoop } from "./failover/crash-loop.ts";
import { failover } from "./failover/failover.ts";
import { fence } from "./failover/fence.ts";
import { promoteOnRequest } from "./failover/promote-on-request.ts";
import { resume } from "./failover/stepped-down.ts";
import { failedCopies } from "./full-syncs/failed-syncs.ts";
import { guardAborts } from "./full-syncs/guard-aborts.ts";
import { fullCopies } from "./full-syncs/in-group.ts";
import { losses } from "./losses/losses.ts";
import { original } from "./placement/original.ts";
import { spread } from "./placement/spread.ts";
import type { Policy } from "./policy.ts";
import { bootstrap } from "./recovery/bootstrap.ts";
import { damagedFiles } from "./recovery/damaged-files.ts";
import { overlapLoads } from "./recovery/overlap-loads.ts";
import { record } from "./recovery/record.ts";
import { recover } from "./recovery/recover.ts";
import { joinedClaims } from "./recovery/replaced-claims.ts";
import { attach, configure } from "./replication/attach.ts";
import { copySettings } from "./replication/copy-settings.ts";
import { withoutCopy } from "./replication/without-replica.ts";
import { endpoints } from "./routing/endpoints.ts";
import { giveUp } from "./routing/give-up.ts";
import { marks } from "./routing/marks.ts";
import { route } from "./routing/route.ts";
import { strayClients } from "./routing/stray-clients.ts";
import { endlessFailover } from "./sentinels/endless-failover.ts";
import { freedAddresses } from "./sentinels/freed-addresses.ts";
import { lostPods, writeOff } from "./sentinels/lost-pods.ts";
import { priorities } from "./sentinels/priorities.ts";
import { quorumAndHalt } from "./sentinels/quorum-and-halt.ts";
import { forget, identity, sentinels, slots } from "./sentinels/sentinels.ts";
import { unreachedMaster } from "./sentinels/unreached-master.ts";
import { furtherServices } from "./services/further-services.ts";
import { handover } from "./switchover/handover.ts";
import { unfinished } from "./switchover/unfinished.ts";
import { copyUsers, restoreUsers } from "./users/copy-users.ts";
import { optionalPassword } from "./users/optional-password.ts";
import { passwordChange } from "./users/password-change.ts";
import { runTimePassword } from "./users/run-time-password.ts";
import { separateUsers } from "./users/separate-users.ts";
import { widerAccess } from "./users/wider-access.ts";
import { foreignServers } from "./workloads/foreign-servers.ts";
import { growth } from "./workloads/growth.ts";
import { otherControllers } from "./workloads/other-controllers.ts";
import { progressDeadline } from "./workloads/progress-deadline.ts";

interface Entry {
  readonly policy: Policy;
  /** a short description, for the documentation */
  readonly does: string;
}

/** A policy that helps to decide which server is the master. */
export interface MasterPolicy extends Entry {
  /** why it has this place in the order */
  readonly why: string;
}

/** A policy that keeps servers, sentinels and pods correctly configured, or reports problems. */
export interface UpkeepPolicy extends Entry {
  /** If false, the policy is skipped after a master policy returns `stop`, because the facts are about to change. */
  readonly everyRound: boolean;
}

/** The policies that decide which server is master. They run in this order, until one returns `stop`. */
export const MASTER_POLICIES: readonly MasterPolicy[] = [
  {
    policy: runTimePassword,
    does: "gives all servers and sentinels a password that a client has set on one",
    why: "the former password must not return with a change of master",
  },
  {
    policy: restoreUsers,
    does: "gives the group's users to the master, or to each server that may become it",
    why: "a restarted server has revoked passwords again, and must lose them before clients reach it",
  },
  {
    policy: route,
    does: "moves the Service to the confirmed master",
    why: "clients come first: no other policy may stop the round before it",
  },
  {
    policy: restore,
    does: "restores an archive or a file, or follows a source until `promote`",
    why: "no policy below may promote a pod that has a part of a restore",
  },
  {
    policy: promoteOnRequest,
    does: "promotes the pod that a user names on the Service (`promote`)",
    why: "a user's choice replaces the choices of the policies below",
  },
  {
    policy: unfinished,
    does: "after an interrupted change: ends pauses, cuts old clients, completes an adoption",
    why: "`adopt` would overwrite a server that clients may use already",
  },
  {
    policy: adopt,
    does: "copies the data of a plain Redis of the workload, and takes over",
    why: "no empty pod may become the first master meanwhile",
  },
  {
    policy: damagedFiles,
    does: "halts if no server starts because of damaged files, and names the best repair",
    why: "the policies below would wait for a server for ever",
  },
  {
    policy: overlapLoads,
    does: "lets a StatefulSet start its next pod while the earlier ones load their files",
    why: "a restore or an adoption must keep its pods unready, and the policies below wait for the loads",
  },
  {
    policy: bootstrap,
    does: "chooses the first master of a new group",
    why: "it makes the master record, which the policies below need",
  },
  {
    policy: record,
    does: "restores a deleted master record if a majority of the sentinels names the master",
    why: "the next five policies choose only with a record",
  },
  {
    policy: resume,
    does: "gives a master that has stepped down its role back, if most sentinels still name and reach it",
    why: "that server has every write, so `failover` replaces it only while it is cut off",
  },
  {
    policy: crashLoop,
    does: "prepares the replacement of a master that keeps crashing",
    why: "the next three policies would give it its role back",
  },
  {
    policy: awaitRestart,
    does: "waits for a crashed master whose append-only file may have writes that no replica has, and promotes it again",
    why: "`failover` would give these writes up",
  },
  {
    policy: failover,
    does: "promotes the freshest replica after proof that the master's process is dead",
    why: "it needs a replica with the lost master's data; `recover` handles all other cases",
  },
  {
    policy: recover,
    does: "after a total outage: chooses by the data, waits for missing data, or halts",
    why: "it chooses between servers with old data, so only after `failover` found no fit replica",
  },
  {
    policy: fence,
    does: "pauses and demotes a second writable server, and disconnects its clients",
    why: "the role may not move while there are two masters",
  },
  {
    policy: copyUsers,
    does: "gives the group's users to the replicas",
    why: "a successor must have the users before it takes over",
  },
  {
    policy: lastPod,
    does: "after the annotation was removed: lets a plain pod copy the data, and then lets the last pod end",
    why: "it needs one confirmed master, whose pod is not being deleted yet",
  },
  {
    policy: release,
    does: "after the annotation was removed: gives data and Service back to a plain pod",
    why: "a switchover would find no replica: the last pod of the group is being deleted",
  },
  {
    policy: handover,
    does: "replaces a master that is deleted or drained, or on request, without losing a write",
    why: "last, because it needs one confirmed master",
  },
];

/** The policies that maintain the group. They never return `stop`, and the last two read the notices of the others. */
export const UPKEEP_POLICIES: readonly UpkeepPolicy[] = [
  {
    policy: slots,
    does: "gives each sentinel a stable identity, so that its peers do not count a dead sentinel",
    everyRound: true,
  },
  { policy: writeOff, does: "stops counting a pod that is being deleted on a lost node", everyRound: false },
  { policy: lostPods, does: "reports pods of lost nodes, and silences their sentinels if they return", everyRound: true },
  {
    policy: attach,
    does: "connects replicas that wait, are stuck, or have the wrong master, to the master",
    everyRound: false,
  },
  {
    policy: configure,
    does: "sets run-time parameters, such as `min-replicas-to-write`",
    everyRound: false,
  },
  { policy: priorities, does: "gives a replica its priority back when no reason against that is left", everyRound: false },
  {
    policy: copySettings,
    does: "copies to the replicas what was changed on the master with CONFIG SET",
    everyRound: false,
  },
  {
    policy: sentinels,
    does: "makes the sentinels watch the master, with the right quorum and periods",
    everyRound: false,
  },
  {
    policy: identity,
    does: "restarts a sentinel that has the identity of another one",
    everyRound: false,
  },
  {
    policy: endlessFailover,
    does: "restarts a sentinel whose failover waits for a promoted replica that is down",
    everyRound: true,
  },
  {
    policy: freedAddresses,
    does: "makes the sentinels forget the address of a server that is gone, before they command the next one there",
    everyRound: true,
  },
  {
    policy: forget,
    does: "removes dead peers from the sentinels",
    everyRound: false,
  },
  {
    policy: joinedClaims,
    does: "records which PVCs run beside the master, so that a restored one is recognized",
    everyRound: false,
  },
  {
    policy: fullCopies,
    does: "sizes the master's buffers, and aborts a full sync that is about to get it killed",
    everyRound: true,
  },
  { policy: guardAborts, does: "reports the full syncs that a guard has aborted near the memory limit", everyRound: true },
  { policy: recording, does: "chooses the archiver that records the writes, and reports its faults", everyRound: true },
  { policy: furtherServices, does: "takes over the user's Services that would send writes to replicas", everyRound: true },
  { policy: clientErrors, does: "reports clients that go on getting `READONLY` or `NOSCRIPT`", everyRound: true },
  {
    policy: strayClients,
    does: "disconnects the clients of a former master, and those that write to a replica",
    everyRound: false,
  },
  { policy: giveUp, does: "marks a silent pod, so that clients leave it", everyRound: true },
  { policy: marks, does: "sets role label, readiness and deletion cost of the pods", everyRound: true },
  {
    policy: endpoints,
    does: "checks that the Services lead to the master, and reports late EndpointSlices",
    everyRound: true,
  },
  {
    policy: quorumAndHalt,
    does: "reports a lost quorum, and removes the mark of a halt that is over",
    everyRound: true,
  },
  { policy: annotationProblems, does: "reports invalid annotations, and pods with different settings", everyRound: true },
  {
    policy: otherControllers,
    does: "reports who scales the group down, or syncs it in vain",
    everyRound: true,
  },
  { policy: foreignServers, does: "reports servers outside the group that follow one of its pods", everyRound: true },
  { policy: invalidReplies, does: "reports servers that send invalid replies", everyRound: true },
  {
    policy: failedCopies,
    does: "reports replicas that cannot load the master's data",
    everyRound: true,
  },
  {
    policy: serverErrors,
    does: "reports servers that do not start or cannot save",
    everyRound: true,
  },
  { policy: unreachedMaster, does: "reports sentinels that do not reach the running master", everyRound: true },
  { policy: stalling, does: "warns of a master that stalls again and again", everyRound: true },
  { policy: slowMaster, does: "warns of a master whose clients have waited for a while", everyRound: true },
  { policy: withoutCopy, does: "reports a master whose writes reach no replica", everyRound: true },
  { policy: guardPauses, does: "reports each pause of writes by a guard", everyRound: true },
  { policy: kills, does: "reports servers that were killed, and evicted pods", everyRound: true },
  { policy: losses, does: "stores what the last change of master has lost", everyRound: true },
  { policy: keptFiles, does: "names the data files that a replaced master has kept, or had no room for", everyRound: true },
  { policy: startedEmpty, does: "warns that the group has lost all its data in an outage", everyRound: true },
  { policy: limits, does: "warns of a limit of memory, connections or buffers", everyRound: true },
  { policy: growth, does: "scales an adopted Deployment to its other pods when its rollout has ended", everyRound: true },
  {
    policy: progressDeadline,
    does: "renews the progress deadline of a Deployment whose pod works on its data",
    everyRound: true,
  },
  {
    policy: passwordChange,
    does: "makes all servers accept a new password, use it, and at last refuse the former one",
    everyRound: true,
  },
  {
    policy: optionalPassword,
    does: "lets pods with a required password follow an open master, and reports an open group or refused logins",
    everyRound: true,
  },
  {
    policy: separateUsers,
    does: "gives all servers the ACL users of redis-ha, while a pod has separate users",
    everyRound: true,
  },
  { policy: widerAccess, does: "reports a group that admits somebody whom its configuration keeps out", everyRound: true },
  { policy: spread, does: "says what the group survives, and evicts a replica from a crowded node or zone", everyRound: true },
  { policy: original, does: "moves a server back to the PVC that the manifest names", everyRound: true },
  { policy: longWork, does: "measures how far each save, full sync, load and rewrite is", everyRound: true },
  { policy: stalls, does: "reports what has made no progress for a minute, unless a policy above says why", everyRound: true },
];

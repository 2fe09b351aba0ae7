/** The actions of the archive: orders to archivers, and the steps of a restore. */
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { NO_MASTER } from "../../model/archive/restore.ts";
import { redisUp, sameAddress } from "../../model/members.ts";
import { MARK, REQUEST } from "../../model/names.ts";
import type { MarkRestorationAction, OrderAction, ReplicateAction, StopWritesAction, UnmonitorAction } from "../../model/plan.ts";
import { SENTINELS, TRANSFER } from "../../model/timing.ts";
import {
  type ActContext,
  type ActResult,
  DONE,
  failed,
  knownAddressOf,
  NOT_LEADING,
  redisLink,
  refused,
  sentinelLink,
} from "./context.ts";
import { DISCONNECT, demote, isDemoted } from "./demote.ts";
import { patched } from "./marks.ts";
import { allEqual } from "./offsets.ts";
import { Pause } from "./pause.ts";
import { send } from "./redis.ts";

export async function order({ links }: ActContext, action: OrderAction): Promise<ActResult> {
  const { uid, name } = action.pod;
  const archiver = links.archiver(uid);
  if (archiver === undefined) return refused(`redis-ha is not connected to the archiver of ${name}`);
  const error = await archiver.order(action.order);
  return error === undefined ? DONE : failed(`the archiver of ${name}: ${error.message}`);
}

/** The patch is conditional, so a process with an old view of the Service cannot repeat a step. */
export async function markRestoration(
  context: ActContext,
  { restoration, takesRequest, notice }: MarkRestorationAction,
): Promise<ActResult> {
  const service = context.facts.masterService;
  if (service === undefined) return refused("the master Service does not exist");
  const annotations = {
    [MARK.restoration]: JSON.stringify(restoration),
    ...(restoration.step === "playing" ? { [MARK.halted]: null } : {}),
    ...(takesRequest ? { [REQUEST.restore]: null } : {}),
  };
  const patch = { metadata: { resourceVersion: service.resourceVersion, annotations } };
  const written = context.kube.mergePatch<Service>(PATH.services(context.group.namespace, service.name), patch);
  const result = await patched(`service ${service.name}`, written.then(context.learnService));
  if (result.outcome === "done" && notice !== undefined) context.say(notice.reason, notice.message);
  return result;
}

export async function unmonitor(context: ActContext, { member }: UnmonitorAction): Promise<ActResult> {
  const link = sentinelLink(context, member);
  if (link === undefined) return refused(`redis-ha is not connected to sentinel ${member.pod.name}`);
  const [answer] = await link.all([["SENTINEL", "REMOVE", context.links.masterName]], SENTINELS.commandMs);
  return answer instanceof Error ? failed(`sentinel ${member.pod.name}: ${answer.message}`) : DONE;
}

export async function stopWrites(context: ActContext, { member }: StopWritesAction): Promise<ActResult> {
  const link = redisLink(context, member);
  if (link === undefined) return refused(`redis-ha is not connected to ${member.pod.name}`);
  const pause = new Pause(context, link, knownAddressOf(member));
  const paused = await pause.start();
  if (paused.outcome !== "done") return paused;
  // The recorder reads from a replica. If that one stays behind, the policy sees it in the stored offset.
  const replicas = redisUp(context.facts).filter(
    ({ redis }) => redis.linkUp && sameAddress(redis.master, knownAddressOf(member)),
  );
  await allEqual(
    context,
    link,
    replicas.map((one) => one.member),
  );
  if (!context.leading()) return refused(NOT_LEADING);
  const demotion = await demote(context, link, NO_MASTER, TRANSFER.demoteMs, "disconnect");
  if (!isDemoted(demotion)) return failed(`${member.pod.name}: ${demotion.why}`);
  await pause.end();
  return DONE;
}

export async function replicate(context: ActContext, { member, from, disconnect }: ReplicateAction): Promise<ActResult> {
  if (!context.leading()) return refused(NOT_LEADING);
  return await send(context, member, ...(disconnect ? DISCONNECT : []), ["REPLICAOF", from.ip, String(from.port)]);
}

/**
 * Replication between a Redis of the group and a plain Redis (without redis-ha) of the same workload. In an adoption
 * the group copies from the plain Redis. In a release the plain Redis copies from the group.
 */
import type { Address, MemberFact, OutsiderFact } from "../../model/facts.ts";
import { sameAddress } from "../../model/members.ts";
import { TLS_REPLICATION } from "../../model/names.ts";
import type { CopyAction } from "../../model/plan.ts";
import { messageOf } from "../../model/text/error.ts";
import { TRANSFER } from "../../model/timing.ts";
import { type ActContext, type ActResult, DONE, failed, NOT_LEADING, refused, type Server } from "./context.ts";
import { untilEqual } from "./offsets.ts";
import { makeMaster } from "./promote.ts";
import type { NotPromoted, Paused, Promoted } from "./transfer.ts";

/**
 * Makes the server at `action.to` a replica of the server at `action.from`. Sets a password if the source needs one.
 */
export async function copy(context: ActContext, action: CopyAction): Promise<ActResult> {
  const link = context.links.anyLinkAt(action.to);
  if (link === undefined) return refused(`redis-ha is not connected to ${action.to.ip}`);
  const source = context.links.anyLinkAt(action.from);
  const member = memberAt(context, action.to)?.pod;
  const isGroupOpen = context.links.password === undefined || memberAt(context, action.from)?.pod.settings.authOptional === true;
  const withoutPassword = context.links.outsiderLinkAt(action.from)?.open ?? isGroupOpen;
  try {
    // A replica whose master is gone refuses to serve other replicas, so promote the source first.
    if (action.promoteSource === true) {
      if (source === undefined || !context.leading())
        return refused(source === undefined ? `redis-ha is not connected to ${action.from.ip}` : NOT_LEADING);
      await source.call(["REPLICAOF", "NO", "ONE"]);
    }
    // Clear `masteruser`, because a plain server has only the user `default`. After the adoption, `separateUsers`
    // restores the setting.
    if (member?.settings.users !== undefined) await link.call(["CONFIG", "SET", "masteruser", ""]);
    await link.call(["CONFIG", "SET", "masterauth", withoutPassword ? "" : (context.links.password ?? "")]);
    // The source decides about TLS. `configure` (decide/replication/attach.ts) turns it on again when the group has a master.
    const plain = outsiderAt(context, member === undefined ? action.to : action.from);
    if (member?.settings.tlsSecret !== undefined || plain?.hasTls === true)
      await link.call(["CONFIG", "SET", TLS_REPLICATION, plain?.hasTls === true ? "yes" : "no"]);
    // The file of this copy would stay for ever, and a restart would load it. The boot script does the same for members.
    if (member === undefined && plain?.redis.state === "up" && !plain.redis.saves && plain.redis.keys === 0)
      await link.call(["CONFIG", "SET", "rdb-del-sync-files", "yes"]);
    await link.call(["REPLICAOF", action.from.ip, String(action.from.port)]);
    return DONE;
  } catch (error) {
    return failed(`${action.to.ip}: ${messageOf(error)}`);
  }
}

const outsiderAt = ({ facts }: ActContext, address: Address): OutsiderFact | undefined =>
  facts.outsiders.find((one) => sameAddress(one.address, address));

const memberAt = ({ facts }: ActContext, { ip, port }: Address): MemberFact | undefined =>
  facts.members.find(({ pod }) => pod.ip === ip && pod.port === port);

/**
 * Promotes the replica `copy` once it has caught up with the paused old master. No sentinel has to vote: before an
 * adoption no sentinel watches the group, and after a release no sentinel is left.
 */
export async function promoteCopy(copy: Server, { old, stopwatch, extend }: Paused): Promise<Promoted | NotPromoted> {
  if (copy.link === undefined || !(await untilEqual(old, copy.link)))
    return { done: false, why: `redis-ha could not confirm within ${TRANSFER.catchUpMs} ms that ${copy.name} has every write` };
  stopwatch.mark("equal");
  const why = await extend([]);
  if (why !== undefined) return { done: false, why };
  const problem = await makeMaster(copy);
  // Report the replica as changed even after an error. The promotion may have succeeded although its reply timed out.
  if (problem !== undefined) return { done: false, why: problem, changed: [copy] };
  stopwatch.mark("promoted");
  return { done: true, master: copy };
}

/** The step "undoing": after a failed replay, promotes a server that has kept the former data, or halts. */
import { PLAYER } from "../../../model/archive/archiver.ts";
import { NO_MASTER, type Undoing } from "../../../model/archive/restore.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { missedAnswer, type RedisMember, redisMembers, redisUp, sameAddress } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { plural } from "../../../model/text/plural.ts";
import { rankForRecovery } from "../data/rank.ts";
import { type Context, halted, type Step, waiting } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { contentOf } from "./content.ts";
import { end, refusing, replicate } from "./masterless.ts";
import { choosePlayer, playedBy, playerOf } from "./player.ts";
import { mark, toRequest } from "./steps.ts";

export function undoing(context: Context, restoration: Undoing): Step {
  const { facts } = context;
  const { message: failure = "the restore has failed" } = restoration;
  const up = redisUp(facts).filter(({ member, redis }) => !member.pod.orphan && !redis.loading);
  const detach = replicate(
    up.filter(({ redis }) => sameAddress(redis.master, PLAYER)),
    NO_MASTER,
  );
  if (detach.length > 0 || redisMembers(facts).some(({ redis }) => missedAnswer(redis)))
    return waiting(REASON.Restoring, failure, detach);
  const endWith = (master: RedisMember, outcome: string): Step =>
    end(context, master, { ...restoration, step: "failed", message: `${failure}. ${outcome}` });

  const keepers = up.filter((one) => contentOf(facts, one) === "former");
  const best = keepers.find(({ redis }) => redis.role === "master") ?? rankForRecovery(keepers, facts.masterService?.record)[0];
  if (best !== undefined) return endWith(best, "The group has its former data");

  const retry = retryOf(facts, restoration);
  if (retry !== undefined) return waiting(REASON.Restoring, failure, [retry]);
  const byNewPod = restoration.request === undefined ? " To try again, delete that pod." : "";
  const again =
    facts.settings.archive === undefined ? "Restore a file" : `Restore a time, or latest: ${toRequest(facts, "TIME")}`;
  const halt = halted(
    facts,
    REASON.HaltedArchiveRefused,
    `${failure}. No pod is known to have complete data, and ${restoration.pod} may have a part of the restore.${byNewPod} ${toPreview(facts)}. Each choice overwrites the data of the other pods. ${again}. Or choose a master: ${toChoose(facts)}`,
  );
  const asked = facts.masterService?.requests.promote;
  if (asked === undefined) return halt;
  const chosen = up.find(({ member }) => member.pod.name === asked);
  if (chosen === undefined) return refusing(facts, "promote", `no Redis pod ${asked} answers`, halt);
  // The only pod is the only way out.
  if (contentOf(facts, chosen) === "partial" && up.some((one) => contentOf(facts, one) !== "partial"))
    return refusing(facts, "promote", `${asked} may have a part of the restore. Choose another pod`, halt);
  return endWith(chosen, `A user chose the data of ${asked} (${plural(chosen.redis.keys, "key")})`);
}

/** A restore that redis-ha began is tried again when the pods change, because a user may have removed the cause. */
function retryOf(facts: GroupFacts, restoration: Undoing): Action | undefined {
  const { request, source } = restoration;
  const next = request === undefined && source !== "file" ? choosePlayer(facts, source)?.member : undefined;
  if (next === undefined || next.pod.revision === playerOf(facts, restoration)?.pod.revision) return undefined;
  return mark({ ...restoration, ...playedBy(next), step: "playing", phase: "unmonitor", message: undefined });
}

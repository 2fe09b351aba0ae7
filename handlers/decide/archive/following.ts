/**
 * The step "following": the player replicates from its archiver, and the other servers from the player. All are
 * replicas, so they serve reads and refuse writes.
 */
import { PLAYER, type Replay } from "../../../model/archive/archiver.ts";
import { type Following, NO_MASTER, RESTORE_WORD } from "../../../model/archive/restore.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import {
  addressOf,
  highestEpoch,
  missedAnswer,
  type RedisMember,
  redisMembers,
  redisUp,
  sameAddress,
} from "../../../model/members.ts";
import { LABEL } from "../../../model/names.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { follows } from "../../../model/settings/archive-settings.ts";
import { plural } from "../../../model/text/plural.ts";
import { ARCHIVING } from "../../../model/timing.ts";
import { type Context, type Step, waiting } from "../policy.ts";
import { rank } from "../promotion/successor.ts";
import { whyNotRouted } from "../rules/master-selector.ts";
import { contentOf } from "./content.ts";
import { end, refusing, removeMaster, replicate } from "./masterless.ts";
import { hasAllOf, playerOf, replayOf, replayRefusalOf } from "./player.ts";
import { load, withoutPlayer } from "./playing.ts";
import { bestBy, mark, order, subjectOf, timed } from "./steps.ts";

/** The player, while its Redis has caught up. */
interface Head extends RedisMember {
  readonly replay: Replay;
}

export function following(context: Context, restoration: Following): Step {
  const { facts } = context;
  const head = headOf(facts, restoration);
  if (head !== undefined && head.replay.replid !== restoration.played)
    return { actions: [mark({ ...restoration, played: head.replay.replid })], state: "degraded", stop: true };
  const asked = facts.masterService?.requests.promote;
  if (asked !== undefined) return promote(context, restoration, head, asked);
  const step = head === undefined ? catchUp(context, restoration) : follow(facts, restoration, head);
  const copies = copiesOf(facts);
  const isWell = head !== undefined && head.replay.error === undefined && copies.length === redisMembers(facts).length;
  return {
    ...step,
    actions: [...removeMaster(facts), ...serve(facts, restoration, head, copies), ...step.actions],
    state: isWell ? "ok" : copies.length > 0 ? "degraded" : "waiting",
  };
}

function headOf(facts: GroupFacts, restoration: Following): Head | undefined {
  const player = redisUp(facts).find(({ member }) => member === playerOf(facts, restoration));
  const replay = replayOf(player?.member, restoration.id);
  if (player === undefined || (replay?.stage !== "following" && replay?.stage !== "done")) return undefined;
  const { master, replid, linkUp } = player.redis;
  return sameAddress(master, PLAYER) && linkUp && replid === replay.replid ? { ...player, replay } : undefined;
}

const copiesOf = (facts: GroupFacts): RedisMember[] => redisUp(facts).filter((one) => contentOf(facts, one) === "complete");

function follow(facts: GroupFacts, restoration: Following, head: Head): Step {
  const { id, stage, error } = head.replay;
  const source = subjectOf(facts, restoration);
  const others = redisUp(facts).filter(({ member }) => member !== head.member);
  const actions = replicate(others, addressOf(head.member) ?? NO_MASTER);
  // These are a former player, and a player whose request `promote` was withdrawn.
  const ended = facts.members.filter((member) => replayOf(member, id) && (member !== head.member || stage === "done"));
  const notices: Notice[] = [
    { reason: REASON.Following, message: `the group follows ${source}, and refuses writes until redis-ha promote` },
  ];
  if (error !== undefined)
    notices.push({ reason: REASON.ArchiveUnreachable, message: `the group gets no writes from ${source}: ${error}` });
  return { actions: [...actions, ...ended.map((member) => order(member, { kind: "cancel", id }))], notices, stop: true };
}

/** Plays the source again, while the other servers serve the copy that they have. */
function catchUp(context: Context, restoration: Following): Step {
  const { facts } = context;
  const { id } = restoration;
  const player = redisUp(facts).find(({ member }) => member === playerOf(facts, restoration));
  if (player?.member.archiver === undefined) return withoutPlayer(context, restoration);
  // A standby was deleted, and a clone has taken its name.
  if (!follows(player.member.pod.settings) && redisUp(facts).every((one) => contentOf(facts, one) === "empty"))
    return { actions: [mark({ ...restoration, step: "playing", phase: "load" })], stop: true };
  const refusal = replayRefusalOf(replayOf(player.member, id));
  if (refusal === undefined) return load(context, restoration, player);
  // A new replay may begin at a newer base.
  const message = `the group gets no writes from ${subjectOf(facts, restoration)}: ${refusal}`;
  return timed(context, `${id} refused`, (waitedMs) =>
    waiting(
      REASON.ArchiveUnreachable,
      message,
      waitedMs < ARCHIVING.reportMs ? [] : [order(player.member, { kind: "cancel", id })],
    ),
  );
}

/** Makes the pods with a complete copy Ready, and leads the master Service to one of them. */
function serve(facts: GroupFacts, { uid }: Following, head: Head | undefined, copies: readonly RedisMember[]): Action[] {
  const actions = redisUp(facts).flatMap((one): Action[] => {
    const { pod } = one.member;
    const isCopy = copies.includes(one);
    const inSync = pod.hasReadinessGate && isCopy !== (pod.inSync ?? false) ? isCopy : undefined;
    const role = pod.roleLabel === "replica" ? undefined : "replica";
    return pod.orphan || (inSync === undefined && role === undefined) ? [] : [{ kind: "mark-pod", pod, role, inSync }];
  });
  const service = facts.masterService;
  if (redisMembers(facts).some(({ redis }) => missedAnswer(redis))) return actions;
  const pod = bestBy(copies, ({ member }) => [
    member === head?.member,
    !member.pod.terminating,
    member.pod.uid !== uid,
    member.pod.instance === service?.selector[LABEL.instance],
  ])?.member.pod;
  if (service === undefined || pod === undefined || whyNotRouted(service, facts.group, pod) === undefined) return actions;
  return [
    ...actions,
    {
      kind: "route",
      pod,
      epoch: highestEpoch(facts),
      reason: REASON.Following,
      replid: "",
      recordOnly: false,
      previous: undefined,
    },
  ];
}

function promote(context: Context, restoration: Following, head: Head | undefined, asked: string): Step {
  const { facts } = context;
  const source = subjectOf(facts, restoration);
  const endWith = (master: RedisMember, remark = head?.replay.warning ?? head?.replay.error): Step => {
    const message = `a user promoted the group, which no longer follows ${source} (${plural(master.redis.keys, "key")})${remark ? `. ${remark}` : ""}`;
    return end(context, master, { ...restoration, step: "done", message });
  };
  const wait = (...actions: Action[]): Step =>
    waiting(REASON.WaitingForPods, `the group takes the last writes of ${source} before its promotion`, actions);
  const refuse = (why: string): Step => refusing(facts, "promote", why, { actions: [], state: "degraded", stop: true });
  // The former leader has promoted this server, and clients may have written to it.
  const begun = redisUp(facts).find(({ redis }) => redis.role === "master");
  if (begun !== undefined) return endWith(begun);
  if (redisMembers(facts).some(({ redis }) => missedAnswer(redis))) return wait();
  const named = redisUp(facts).find(({ member }) => member.pod.name === asked);
  if (asked !== RESTORE_WORD.anyPod && named === undefined) return refuse(`no Redis pod ${asked} answers`);
  const copies = copiesOf(facts);
  const chosen = named ?? head ?? rank(facts, copies, true)[0];
  if (chosen === undefined) return refuse(`no pod is known to have a complete copy of ${source}. Wait for one, or name a pod`);
  // After a restart of all pods, only a person can vouch for their files.
  const content = contentOf(facts, chosen);
  if (content === "partial" || (content !== "complete" && copies.length > 0))
    return refuse(`${asked} has no complete copy of ${source}`);
  if (head === undefined) {
    // A new leader has not heard from the archiver yet.
    const player = playerOf(facts, restoration);
    return timed(context, `${restoration.id} promote`, (waitedMs) =>
      player !== undefined && player.archiver === undefined && waitedMs < ARCHIVING.moveMs
        ? wait()
        : endWith(chosen, "It was not connected, so the last writes of the source may be missing"),
    );
  }
  if (head.replay.stage !== "done") return wait(order(head.member, { kind: "finish", id: restoration.id }));
  return hasAllOf(chosen, head.replay)
    ? endWith(chosen)
    : wait(...(chosen.member === head.member ? [] : replicate([chosen], addressOf(head.member) ?? NO_MASTER)));
}

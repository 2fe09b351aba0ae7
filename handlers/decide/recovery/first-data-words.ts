/** Names the sources of a start, each with the command that chooses it. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { HistoryEnd, Replay } from "../../../model/archive/archiver.ts";
import { RESTORE_WORD } from "../../../model/archive/restore.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import type { RedisMember } from "../../../model/members.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { plural } from "../../../model/text/plural.ts";
import { listed } from "../../../model/text/short.ts";
import { sourceName, timeText, toRequest, toSeeLog } from "../archive/steps.ts";
import { toChoose } from "../promotion/choice.ts";
import { hasKeys, readingOf, type StartCandidate } from "./first-data-sources.ts";
import type { InArchive, StartOutcome } from "./first-data-table.ts";
import type { Dispute } from "./put-back.ts";
import type { Restored } from "./replaced-claims.ts";

type Choice = readonly [what: string, command: string];

const ofArchive = (facts: GroupFacts): Choice => [sourceName(facts.settings, "archive"), toRequest(facts, RESTORE_WORD.latest)];

const ofHistory = (facts: GroupFacts, { name, at }: HistoryEnd): Choice => [
  `${name === facts.masterService?.uid ? "this group's" : "the"} history ${name} (until ${timeText(at)})`,
  toRequest(facts, `${RESTORE_WORD.history}${name}`),
];

const onClaim = (facts: GroupFacts, what: string, { member: { pod }, redis }: RedisMember): Choice => [
  `${what} ${pod.volume ?? pod.name} (${plural(redis.keys, "key")})`,
  toChoose(facts, pod.name),
];

function ofFrom(facts: GroupFacts): Choice[] {
  const { from, fromTimeMs } = facts.settings;
  const what = `${sourceName(facts.settings, "from")}${fromTimeMs === undefined ? "" : ` as of ${timeText(fromTimeMs)}`}`;
  return from === undefined ? [] : [[`${ANNOTATION.from} (${what})`, toRequest(facts, RESTORE_WORD.from)]];
}

export const whyUnread = (facts: GroupFacts, replay: Replay | undefined, pod: string): string =>
  replay?.error ?? `the archiver gives no result. ${toSeeLog(facts, pod)}`;

/** The message of a halt between sources that have diverged. */
export function question(facts: GroupFacts, candidate: StartCandidate, archive: InArchive, why: string): string {
  const { pod } = candidate;
  const rivals = readingOf(facts, "archive").replay?.lineage?.rivals ?? [];
  const choices: Choice[] = [
    ...(hasKeys(candidate) ? [[`the data of ${pod}`, toChoose(facts, pod)] as const] : []),
    ...(archive === "none" || archive === "forked" ? rivals.map((one) => ofHistory(facts, one)) : [ofArchive(facts)]),
    ...ofFrom(facts),
  ];
  return [
    why,
    ...(hasKeys(candidate)
      ? [`A restore discards the data of ${pod}, which may have no other copy`]
      : ["The group starts without the data of the other sources"]),
    ADVICE.seePodsFirst(facts.group).text,
    ...choices.map(([what, command]) => `To start with ${what}: ${command}`),
  ].join(". ");
}

/** The message of a halt between a replaced claim and the data that the group had. */
export function restoreQuestion(facts: GroupFacts, restored: Restored, archive: InArchive, why: string): string {
  const { server, unread, ownServer, ownClaims } = restored;
  const withoutPod = (what: string, claims: readonly string[]): Choice[] =>
    claims.length === 0
      ? []
      : [[`${what} ${listed(claims)}`, "let a pod start on it, and scale the workload up if there is none"]];
  const choices: Choice[] = [
    ...(server === undefined ? withoutPod("the replaced PVC", unread) : [onClaim(facts, "the replaced PVC", server)]),
    ...(ownServer === undefined
      ? withoutPod("the group's own data on", ownClaims)
      : [onClaim(facts, "the group's own data on", ownServer)]),
    ...(archive === "none" ? [] : [ofArchive(facts)]),
  ];
  return volumeQuestion(facts, why, choices);
}

/** The message of a halt between data that was put back and other data. */
export function putBackQuestion(facts: GroupFacts, { putBack, rivals }: Dispute, archive: InArchive): string {
  return volumeQuestion(facts, `the PVC ${putBack.member.pod.volume} may have restored data, and another source differs`, [
    ...[putBack, ...rivals].map((server) => onClaim(facts, "the data on", server)),
    ...(archive === "none" ? [] : [ofArchive(facts)]),
  ]);
}

function volumeQuestion(facts: GroupFacts, situation: string, choices: readonly Choice[]): string {
  return [
    situation,
    "Your choice overwrites the data on all other PVCs",
    ADVICE.seePodsFirst(facts.group).text,
    ...choices.map(([what, command]) => `To start with ${what}: ${command}`),
  ].join(". ");
}

/** Names each source with data that the chosen one may lack. */
export function passedOver(facts: GroupFacts, candidate: StartCandidate, archive: InArchive, outcome: StartOutcome): Notice[] {
  const { has, pod, member } = candidate;
  const name = `${facts.group.namespace}/${facts.group.cluster}`;
  const { replay, player } = readingOf(facts, "archive");
  const { apart = [], own, played } = replay?.lineage ?? {};
  const choices = [
    ...(has === "running" && archive !== "none" && archive !== "behind" ? [ofArchive(facts)] : []),
    ...(outcome === "from" ? [] : ofFrom(facts)),
    ...apart.map((one) => ofHistory(facts, one)),
  ];
  const messages = choices.map(([what, command]) => `${what} is passed over (to replace all data by it: ${command})`);
  if (messages.length > 0) messages.unshift(`the group has chosen its data (${ADVICE.seeStatus(name).text})`);
  for (const one of readingOf(facts, "from").replay?.lineage?.apart ?? [])
    messages.push(`${ofHistory(facts, one)[0]} of ${ANNOTATION.from} is passed over (its option history chooses one)`);
  if (outcome === "archive" && own !== undefined && played !== undefined && own.name !== played.name)
    messages.push(`the group starts with ${ofHistory(facts, played)[0]}, in which another group has continued its own`);
  const isRestored = outcome === "archive" || outcome === "from";
  if (isRestored && hasKeys(candidate)) messages.push(`the archive replaces the data of ${pod}, which is older`);
  else if (isRestored && member === undefined)
    messages.push(`${pod} runs without redis-ha and is empty, so it is not adopted. What clients write to it is not kept`);
  const notices: Notice[] = messages.length === 0 ? [] : [{ reason: REASON.SourcePassedOver, message: messages.join("; ") }];
  if (has !== "saved" || (archive !== "silent" && archive !== "refused")) return notices;
  const message = `the group goes on with the data of ${pod}, although ${ofArchive(facts)[0]} may have later writes: ${whyUnread(facts, replay, player?.pod.name ?? pod)}`;
  return [{ reason: REASON.ArchiveWarning, message }, ...notices];
}

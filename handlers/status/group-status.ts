/**
 * Computes the full status of one group from its `GroupView`, without side effects. The metrics, the web page and the
 * command line all show this status, so they cannot disagree.
 */

import type { GroupFacts, MasterRecord } from "../../model/facts.ts";
import { redisUp } from "../../model/members.ts";
import { LABEL, masterServiceName } from "../../model/names.ts";
import type { Notice } from "../../model/plan.ts";
import { HALTED, isClaim, levelOf, REASON } from "../../model/reasons.ts";
import { announcementOf } from "../../model/servers/announcement.ts";
import type { Candidate, GroupStatus, MasterPeriod, Note } from "../../model/status/status.ts";
import { fileTime } from "../decide/data/files.ts";
import { isLastMaster, unlessReplaced } from "../decide/data/last-master.ts";
import { rankForRecovery } from "../decide/data/rank.ts";
import { findMaster } from "../decide/find-master.ts";
import { handoverCandidates } from "../decide/promotion/successor.ts";
import { archiveStatus, restoreStatus } from "./archive-status.ts";
import { groupSummary, isBlocked, noticesOf, type Seen } from "./group-summary.ts";
import { memberStatus } from "./member-status.ts";
import { runTimeStatus } from "./run-time-status.ts";

export function groupStatus(seen: Seen): GroupStatus {
  const { group, facts, plan, timelines } = seen;
  const summary = groupSummary(seen);
  const halted = summary.state === "halted" ? haltedOf(seen) : undefined;
  const common = {
    ...summary,
    leading: facts?.leading ?? false,
    ...(halted === undefined ? {} : { halted }),
    blocked: isBlocked(seen),
    notes: notesOf(seen, halted),
    changes: timelines,
  };
  if (facts === undefined) {
    return {
      ...common,
      service: { name: masterServiceName(group.cluster), exists: false },
      history: [],
      requests: {},
      settings: { downAfterMs: 0, recovery: "", port: 0 },
      members: [],
      outsiders: [],
      successors: [],
      candidates: [],
    };
  }
  const found = findMaster(facts);
  const master = found.kind === "confirmed" ? found.address : undefined;
  const { record, history = [], requests = {} } = facts.masterService ?? {};
  const { downAfterMs, recovery, port } = facts.settings;
  const lostAt = master === undefined ? plan?.memory.lostAt : undefined;
  return {
    ...common,
    service: serviceOf(facts),
    ...(lostAt === undefined ? {} : { lostAt }),
    ...(record === undefined || isClaim(record) ? {} : { record: periodOf(record) }),
    history: history.filter((one) => !isClaim(one)).map(periodOf),
    requests,
    archive: archiveStatus(facts),
    restore: restoreStatus(facts),
    settings: { downAfterMs, recovery, port },
    runTime: found.kind === "confirmed" ? runTimeStatus(facts, found.redis) : undefined,
    announcement: announcementOf(facts),
    members: facts.members.map((member) => memberStatus(member, facts, found)).sort(byName),
    outsiders: facts.outsiders.map(({ pod }) => pod),
    successors: master === undefined ? [] : handoverCandidates(facts, master).map(({ member }) => member.pod.name),
    candidates: master === undefined ? candidatesOf(facts) : [],
  };
}

const textOf = ({ reason, message }: Notice): string => `${reason}: ${message}`;

/**
 * Returns why the group is halted. Uses the first of these sources that exists:
 * 1. a problem that keeps this handlers pod from managing the group
 * 2. the annotation on the master Service, which all handlers pods see
 * 3. a notice of this round
 */
function haltedOf(seen: Seen): string | undefined {
  if (seen.halted !== undefined && isBlocked(seen)) return textOf(seen.halted);
  const notice = seen.plan?.notices.find(({ reason }) => HALTED.has(reason));
  return seen.facts?.masterService?.halted ?? (notice === undefined ? undefined : textOf(notice));
}

/**
 * Converts the notices to status notes, and adds the reason for a halt (`why`) if it is missing. Only the leader's plan
 * has a notice about the halt, but the other handlers pods must show the reason too.
 */
function notesOf(seen: Seen, why: string | undefined): Note[] {
  // The field `survival` says the same as these two, and is more recent.
  const notices = noticesOf(seen).filter(({ reason }) => reason !== REASON.AtRisk && reason !== REASON.ProtectionLimited);
  const notes = notices.map(({ reason, message }): Note => ({ reason, message, level: levelOf(reason) }));
  if (why === undefined || notes.some(({ level }) => level === "halted")) return notes;
  const [reason = "", ...message] = why.split(": ");
  return [{ reason, message: message.join(": "), level: "halted" }, ...notes];
}

function serviceOf({ masterService: service, members, settings, group }: GroupFacts): GroupStatus["service"] {
  const instance = service?.selector[LABEL.instance];
  const selected = members.find(({ pod }) => pod.instance === instance && !pod.orphan && !pod.ended);
  return {
    name: service?.name ?? settings.masterService ?? masterServiceName(group.cluster),
    exists: service !== undefined,
    ...(selected === undefined ? {} : { leadsTo: selected.pod.name }),
    ...(service?.outside === undefined ? {} : { outside: service.outside }),
  };
}

const periodOf = ({ pod, volume, since, reason, epoch, isEmpty, losses }: MasterRecord): MasterPeriod => ({
  pod,
  ...(volume === undefined ? {} : { volume }),
  since,
  reason,
  epoch,
  ...(isEmpty && { isEmpty }),
  ...(losses && { losses }),
});

function candidatesOf(facts: GroupFacts): Candidate[] {
  const record = facts.masterService?.record;
  return rankForRecovery(redisUp(facts), record && unlessReplaced(facts, record)).map((one) => ({
    pod: one.member.pod.name,
    keys: one.redis.keys,
    offset: one.redis.offset,
    replid: one.redis.replid,
    ...(fileTime(one) === 0 ? {} : { filesAt: fileTime(one) }),
    lastMaster: record !== undefined && isLastMaster(one, record),
  }));
}

/** Compares members by pod name, so that their order stays the same when the master changes. */
const byName = (a: { readonly pod: string }, b: { readonly pod: string }): number => (a.pod < b.pod ? -1 : a.pod > b.pod ? 1 : 0);

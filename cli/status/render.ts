/** Formats the status of groups as lines of text. Pure. */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { nextStep } from "../../model/advice/next-step.ts";
import { isBehind, keepsMasterless } from "../../model/archive/states.ts";
import { levelOf, NAMES_A_CAUSE, REASON, ROUTINE } from "../../model/reasons.ts";
import { workText } from "../../model/servers/work.ts";
import { withHelp } from "../../model/status/causes.ts";
import { mebibytes, memoryText } from "../../model/status/pod-remarks.ts";
import { shownWord } from "../../model/status/shown-word.ts";
import type { MemoryStatus } from "../../model/status/status.ts";
import { meaningOf } from "../../model/status/step-meanings.ts";
import type { Timeline } from "../../model/status/timeline.ts";
import { byUrgency, firstLine, nameOfGroup, type Tone, verdictOf } from "../../model/status/verdict.ts";
import { refusalOf } from "../../model/status/writes.ts";
import { listed } from "../../model/text/short.ts";
import type { Risk } from "../../model/workloads/survival.ts";
import { bytes, type Colors, duration, milliseconds, table } from "../terminal.ts";
import { announcementText } from "./announcement-words.ts";
import { archiveText, restoreText } from "./archive-words.ts";
import { NOT_ASKED } from "./from-kubernetes.ts";
import { guardLines } from "./guard-words.ts";
import type { PrintedGroup, PrintedPod } from "./printed.ts";

const NONE = "-";

const COLOR: Readonly<Record<Tone, keyof Colors>> = {
  bad: "red",
  unknown: "yellow",
  warn: "yellow",
  busy: "yellow",
  ok: "green",
  idle: "dim",
};

function stateText(group: PrintedGroup, colors: Colors): string {
  const { word, tone } = verdictOf(group);
  return colors[COLOR[tone]](word);
}

/** One line for each group. Groups that need attention come first. */
export function renderList(groups: readonly PrintedGroup[], colors: Colors, now: number): string[] {
  const sorted = byUrgency(groups);
  const hasArchives = groups.some(({ archive, restore }) => archive !== undefined || keepsMasterless(restore));
  const rows = sorted.map((group) => [
    group.namespace,
    group.cluster,
    stateText(group, colors),
    group.master ?? group.passing?.lateMaster ?? group.unreached?.pod ?? NONE,
    `${group.replicas.attached}/${group.replicas.all}`,
    group.sentinels === undefined ? NONE : `${group.sentinels.answering}/${group.sentinels.known}`,
    group.masterSince === undefined ? NONE : duration(now - Date.parse(group.masterSince)),
    group.masterReason ?? NONE,
    ...(hasArchives ? [archiveCell(group, colors)] : []),
  ]);
  const head = ["NAMESPACE", "GROUP", "STATE", "MASTER", "REPLICAS", "SENTINELS", "SINCE", "BECAUSE"].map(colors.dim);
  if (hasArchives) head.push(colors.dim("ARCHIVE"));
  const notLive = groups.filter(({ source }) => source === "kubernetes");
  const names = listed(notLive.map(({ namespace, cluster }) => `${namespace}/${cluster}`));
  const which = notLive.length > 0 && notLive.length < groups.length ? [`  This applies only to ${names}`] : [];
  const refusals = sorted
    .filter(({ writes, unreached }) => (unreached ?? refusalOf(writes)) !== undefined)
    .map((group) => `  ${colors.red("!")} ${nameOfGroup(group)}: ${verdictOf(group).answer}`);
  const causes = sorted.flatMap(({ namespace, cluster, notices }) =>
    notices
      .filter(({ reason }) => NAMES_A_CAUSE.has(reason))
      .map(({ reason, message }) => `  ${colors.red("!")} ${namespace}/${cluster} ${colors.bold(reason)}: ${message}`),
  );
  const risks = sorted.flatMap(({ namespace, cluster, survival }) =>
    (survival?.risks ?? [])
      .filter(({ level }) => level === "warning")
      .map((risk) => `  ${colors.yellow("!")} ${namespace}/${cluster}: ${riskText(risk)}`),
  );
  const working = sorted.flatMap(({ namespace, cluster, work = [] }) =>
    work.map((one) => `    ${namespace}/${cluster}: ${workText(one, duration)}`),
  );
  return [
    ...table([head, ...rows]),
    ...sourceLines(notLive[0] ?? groups[0], colors),
    ...which,
    ...refusals,
    ...causes,
    ...risks,
    ...working,
  ];
}

function archiveCell({ archive, restore, seenAt }: PrintedGroup, colors: Colors): string {
  if (keepsMasterless(restore)) return restore?.step === "following" ? "following" : "restoring";
  if (archive === undefined) return NONE;
  if (archive.restorableUntil === undefined) return colors.yellow(archive.stage === "base" ? "first base" : "not recording");
  const text = `until ${duration(seenAt - archive.restorableUntil)} ago`;
  return isBehind(archive, seenAt) ? colors.yellow(text) : text;
}

/** The status of one group: the verdict, the warnings, the master and the pods. `verbose` adds what needs no action. */
export function renderGroup(group: PrintedGroup, colors: Colors, now: number, { verbose = false } = {}): string[] {
  const progress = group.intended === undefined ? [] : [`  progress ${group.intended.progress}`];
  const warnings = [...sourceLines(group, colors), ...problemLines(group, colors, verbose)];
  const overview = [
    ...(group.work ?? []).map((work) => `  work     ${workText(work, duration)}`),
    ...masterLines(verbose || group.restore?.step !== "done" ? group : { ...group, restore: undefined }, now),
    ...versionLines(group.pods, verbose),
  ];
  const lastChange = verbose && group.last !== undefined ? renderTimeline(group.last, colors, now) : [];
  const sections = [
    warnings,
    overview,
    podLines(group.pods, colors, verbose || group.master === undefined),
    failoverLines(group, colors, verbose),
    lastChange,
  ];
  const body = sections.filter((lines) => lines.length > 0).flatMap((lines, index) => (index === 0 ? lines : ["", ...lines]));
  return [firstLine(group, { ...verdictOf(group), word: stateText(group, colors) }), ...progress, ...body];
}

/** What a failover depends on. Without `verbose`, only the number of sentinels, and only if some are missing. */
function failoverLines(group: PrintedGroup, colors: Colors, verbose: boolean): string[] {
  if (group.sentinels === undefined || group.intended !== undefined) return [];
  const { answering, known, needed } = group.sentinels;
  if (!verbose) return answering < Math.max(known, needed) ? [sentinelLine(group, colors)] : [];
  const isUnread = group.source === "conditions" && group.pods.every(({ offset }) => offset === undefined);
  const guards = keepsMasterless(group.restore) || isUnread ? [] : guardLines(group.pods);
  return [sentinelLine(group, colors), ...announcementLines(group), ...guards];
}

const riskText = ({ message, help }: Risk): string => withHelp(message, help);

function unconfirmedMaster({ passing, unreached }: PrintedGroup): string {
  if (unreached !== undefined) return `${unreached.pod}, which does not answer redis-ha`;
  return passing?.lateMaster === undefined ? "none" : `${passing.lateMaster}, whose answer is late`;
}

/** A first master has had nothing to lose. */
function lossLines({ master, masterReason, losses = [] }: PrintedGroup): string[] {
  const isFirst = masterReason === REASON.Bootstrapped && losses[0]?.kind === "nothing";
  return master === undefined || isFirst ? [] : losses.map(({ text, at }) => `  data     at ${at}, ${text}`);
}

function masterLines(group: PrintedGroup, now: number): string[] {
  const since =
    group.masterSince === undefined
      ? ""
      : ` since ${group.masterSince} (${duration(now - Date.parse(group.masterSince))}, ${group.masterReason ?? "?"})`;
  const leads = group.leadsTo.length === 0 ? "none" : group.leadsTo.join(", ");
  const others = group.otherServices?.length ? ` (also by ${listed(group.otherServices)})` : "";
  const route = [
    `  master   ${group.master ?? unconfirmedMaster(group)}${group.master === undefined ? "" : since}`,
    ...lossLines(group),
    `  Service  ${group.service === "" ? "none yet" : `${group.service} → ${leads}${others}`}`,
    ...(group.headlessNames?.length
      ? [`  headless ${listed(group.headlessNames)}: their clients follow when DNS caches expire`]
      : []),
  ];
  return [
    ...(group.master === undefined && group.intended !== undefined ? [] : route),
    ...(group.outside === undefined ? [] : [`  outside  ${group.outside}`]),
    ...(group.archive === undefined ? [] : [`  archive  ${archiveText(group.archive, now)}`]),
    ...(group.restore === undefined ? [] : [`  restore  ${restoreText(group.restore, now)}`]),
    ...(group.requests.length === 0 ? [] : [`  request  ${group.requests.join(", ")}`]),
  ];
}

/** During an upgrade of the servers, says which pods run which version. `verbose` also gives a version that all share. */
function versionLines(pods: readonly PrintedPod[], verbose: boolean): string[] {
  const known = pods.filter(({ version }) => version !== undefined);
  const byVersion = [...Map.groupBy(known, ({ version }) => version)];
  if (byVersion.length === 1 && !verbose) return [];
  const texts = byVersion.map(([version, same]) =>
    byVersion.length === 1 ? version : `${version} in ${listed(same.map(({ name }) => name))}`,
  );
  return texts.length === 0 ? [] : [`  version  ${texts.join("; ")}`];
}

function sourceLines(group: PrintedGroup | undefined, colors: Colors): string[] {
  if (group?.sourceProblem === undefined) return [];
  return [
    colors.yellow(`  ! ${group.sourceProblem}`),
    colors.yellow("    this is the last state in Kubernetes; offsets, links and sentinels are not known"),
  ];
}

/** @param isWide adds the columns that help to choose a master, and the limits of the memory */
function podLines(pods: readonly PrintedPod[], colors: Colors, isWide: boolean): string[] {
  if (pods.length === 0) return ["  no pods"];
  const rank = { master: 0, replica: 1, unknown: 2, sentinel: 3 } as const;
  const sorted = pods.toSorted((a, b) => rank[a.role] - rank[b.role] || (a.name < b.name ? -1 : 1));
  const unless = (usual: string, text: string): string | undefined =>
    text === "" || text === NOT_ASKED ? undefined : text === usual ? text : colors.yellow(text);
  const columns: Record<string, (pod: PrintedPod) => string | number | undefined> = {
    "  POD": ({ name }) => `  ${name}`,
    ROLE: ({ role }) => (role === "master" ? colors.bold(role) : role),
    NODE: ({ node }) => node,
    LINK: ({ link }) => unless("up", shownWord(link)),
    OFFSET: ({ offset }) => (isWide ? offset : undefined),
    LAG: ({ lagBytes }) => (lagBytes === undefined ? undefined : bytes(lagBytes)),
    KEYS: ({ keys }) => keys,
    SENTINEL: ({ sentinel }) => (isWide || sentinel !== "ok" ? unless("ok", sentinel) : undefined),
    "IN SYNC": ({ ready }) => (ready === undefined ? undefined : unless("yes", ready ? "yes" : "no")),
    MEMORY: ({ memory, role }) => memory && (isWide ? memoryText(memory) : shortMemory(memory, role === "master")),
    PVC: ({ claim }) => (isWide ? claim : undefined),
  };
  const shown = Object.entries(columns).filter(([, cell]) => pods.some((pod) => cell(pod) !== undefined));
  const rows = sorted.map((pod) => [...shown.map(([, cell]) => String(cell(pod) ?? NONE)), colors.yellow(pod.note)]);
  return table([[...shown.map(([title]) => colors.dim(title)), ""], ...rows]);
}

/** The figure includes buffers and fragmentation. These count toward the container's limit, but not toward `maxmemory`. */
function shortMemory({ usedBytes, limitBytes }: MemoryStatus, withLimit: boolean): string {
  return withLimit && limitBytes !== undefined ? `${mebibytes(usedBytes)} of ${mebibytes(limitBytes)}` : mebibytes(usedBytes);
}

function sentinelLine({ sentinels }: PrintedGroup, colors: Colors): string {
  const { answering = 0, known = 0, needed = 0 } = sentinels ?? {};
  const text = `  sentinels  ${answering} of ${known} answer, ${needed} are needed to elect a master`;
  return answering >= needed ? text : colors.red(text);
}

const announcementLines = ({ announcement }: PrintedGroup): string[] =>
  announcement === undefined ? [] : [`  promotion  ${announcementText(announcement)}`];

/** One change of master with its steps. */
export function renderTimeline(timeline: Timeline, colors: Colors, now: number): string[] {
  const { kind, startedAt, from, to, cause, outcome, steps } = timeline;
  const ago = duration(now - Date.parse(startedAt));
  return [
    `  last change  ${colors.bold(shownWord(kind))} ${from || "none"} → ${to || "none"}, ${ago} ago (${startedAt}), ${outcome}`,
    `    ${colors.dim("because")}  ${cause}`,
    ...stepLines(steps, colors),
  ];
}

export function stepLines(steps: Timeline["steps"], colors: Colors): string[] {
  return table(steps.map(({ step, ms }) => [`    ${colors.dim(step)}`, milliseconds(ms).padStart(10), meaningOf(step)]));
}

function problemLines(group: PrintedGroup, colors: Colors, verbose: boolean): string[] {
  const saysProgress = (reason: string): boolean => group.intended !== undefined && reason === REASON.WaitingForPods;
  const notices = group.notices.filter(
    ({ reason, message }) =>
      ![message, `${reason}: ${message}`].includes(group.halted ?? "") && reason !== REASON.Following && !saysProgress(reason),
  );
  const isInfo = (reason: string): boolean => levelOf(reason) === "info";
  const isHarmless = (reason: string): boolean => ROUTINE.has(reason) || (group.intended !== undefined && isInfo(reason));
  const problems = [
    ...(group.halted === undefined ? [] : [{ reason: "halted", message: group.halted }]),
    ...notices.filter(({ reason }) => !isInfo(reason)),
    ...notices.filter(({ reason }) => isInfo(reason) && (verbose || !ROUTINE.has(reason))),
  ];
  const risks = group.intended === undefined ? (group.survival?.risks ?? []) : [];
  const next = nextText(group);
  const mark = (reason: string): string => (isHarmless(reason) ? " " : colors.red("!"));
  return [
    ...problems.map(({ reason, message }) => `  ${mark(reason)} ${colors.bold(reason)}: ${message}`),
    ...risks.map((risk) => `  risk     ${riskText(risk)}`),
    ...(next === undefined ? [] : [`  next: ${next}`]),
  ];
}

function nextText(group: PrintedGroup): string | undefined {
  const { reason, advice } = nextStep(group) ?? {};
  const needsHandlers = group.source === "kubernetes" && reason === undefined && group.intended === undefined;
  if (needsHandlers) return ADVICE.runDoctor().text;
  return typeof advice === "object" ? advice.text : advice;
}

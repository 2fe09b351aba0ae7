/** Runs all checks on all facts, sorts the findings by severity, and makes the lines to print. Pure. */

import type { AdviceName } from "../../model/advice/catalogue.ts";
import { nameOfGroup } from "../../model/status/verdict.ts";
import { plural } from "../../model/text/plural.ts";
import { EXIT } from "../exit.ts";
import { type Colors, table } from "../terminal.ts";
import { archiveLines } from "./archive-check.ts";
import { bySeverity, type Facts, type Finding } from "./findings.ts";
import { groupsOf } from "./group-pods.ts";
import { ITEMS, type Item } from "./items.ts";

/** An item that was checked and has no finding. */
export interface Passed {
  readonly item: string;
  readonly message: string;
}

export interface Diagnosis {
  readonly findings: readonly Finding[];
  readonly passed: readonly Passed[];
  /** the items without a finding whose facts are missing */
  readonly notChecked: readonly string[];
  /** how many hints about the installation were left out */
  readonly hiddenHints: number;
}

const findingsOf = ({ checks }: Item, facts: Facts): Finding[] => checks.flatMap((check) => check(facts));

/** The faults and risks, without the items that only production needs. */
export const examine = (facts: Facts): Finding[] =>
  ITEMS.flatMap((item) => (item.isForProduction ? [] : findingsOf(item, facts))).sort(bySeverity);

/** @param isAboutOneGroup leaves out the installation, unless it has a warning or is broken */
export function diagnose(facts: Facts, isAboutOneGroup = false): Diagnosis {
  const hasGroups = groupsOf(facts).length > 0;
  const results = ITEMS.map((item) => {
    const isBackground = isAboutOneGroup && item.about === "installation";
    const all = findingsOf(item, facts);
    const findings = all.filter(({ level }) => !isBackground || level !== "hint");
    const hasSubject = item.about === "installation" || hasGroups || facts.groups.some(({ intended }) => intended === undefined);
    const isClear = hasSubject && !isBackground && all.length === 0 && (item.applies?.(facts) ?? true);
    const isKnown = (item.about === "installation" || hasGroups) && (item.isKnown?.(facts) ?? true);
    return { item, findings, hidden: all.length - findings.length, isClear, isKnown };
  });
  const findings = results.flatMap((result) => result.findings).sort(bySeverity);
  // Another item can report under the same name, as `certificates` does under `tls`.
  const failed = new Set(findings.filter(({ level }) => level !== "hint").map(({ check }) => check));
  const clear = results.filter(({ item, isClear }) => isClear && !failed.has(item.name));
  return {
    findings,
    passed: clear.filter(({ isKnown }) => isKnown).map(({ item }) => ({ item: item.name, message: item.passed })),
    notChecked: clear.filter(({ isKnown }) => !isKnown).map(({ item }) => item.name),
    hiddenHints: results.reduce((sum, { hidden }) => sum + hidden, 0),
  };
}

/**
 * Returns the exit code of the first case that applies: 2 (something is broken), 1 (a warning), 3 (some parts could not
 * be checked), 0 (all is well). Hints do not change the exit code.
 */
export function exitCode(findings: readonly Finding[], isComplete: boolean): number {
  if (findings.some(({ level }) => level === "broken")) return EXIT.broken;
  if (findings.some(({ level }) => level === "warning")) return EXIT.findings;
  return isComplete ? EXIT.ok : EXIT.failed;
}

/** The NAMESPACE/GROUP with which a message about one group begins. */
const SUBJECT = /^[a-z\d-]+\/[a-z\d-]+(?=[ :])/;

/** A line for each finding and its fix, and one for each part that was not checked. What several groups share is said once. */
export function findingLines(findings: readonly Finding[], unread: readonly string[], colors: Colors): string[] {
  const colour = { broken: colors.red, warning: colors.yellow, hint: colors.dim };
  const alike = Map.groupBy(findings, ({ level, check, message }) => `${level} ${check} ${message.replace(SUBJECT, "")}`);
  const lines = [...alike.values()].flatMap((same) => {
    const [{ level, check, message }] = same as [Finding];
    const groups = new Set(same.flatMap((one) => SUBJECT.exec(one.message)?.[0] ?? []));
    const text = groups.size > 1 ? message.replace(SUBJECT, `each of ${[...groups].join(", ")}`) : message;
    return [`${colour[level](level)} ${colors.dim(check)}: ${text}`, ...new Set(same.map(({ mend }) => `  fix: ${mend}`))];
  });
  return [...lines, ...unread.map((what) => `${colors.dim("not checked")}: ${what}`)];
}

/** A hint with one of these fixes is true of most groups or installations, and the choice is often right. */
const OPTIONAL: ReadonlySet<string> = new Set<AdviceName>([
  "addArchive",
  "readAboutTls",
  "enforcePodSecurity",
  "startPodsInParallel",
  "removeCpuLimit",
  "acceptSlowerPromotion",
  "limitNamespaces",
  "installNodeAgent",
  "pinOwnImages",
  "installAlerts",
]);

const isOptional = ({ level, advice }: Finding): boolean => level === "hint" && OPTIONAL.has(advice?.name ?? "");

/** A team's missing rights leave no doubt about its groups, as long as their status is known. */
export const isComplete = ({ passed, findings }: Diagnosis, { unread, forbidden = [], groups }: Facts): boolean =>
  unread.length === 0 && passed.length + findings.length > 0 && (forbidden.length === 0 || groups.length > 0);

/** The findings that are worth an action, and one line for all the rest. With `verbose`, everything. */
export function renderDiagnosis(diagnosis: Diagnosis, facts: Facts, colors: Colors, verbose: boolean): string[] {
  const { findings, passed, hiddenHints } = diagnosis;
  const shown = findings.filter((one) => verbose || !isOptional(one));
  const rows = passed.map(({ item, message }) => [colors.green("passed"), colors.dim(item), message]);
  const subjects = new Set(findings.filter(isOptional).map(({ check }) => check));
  const more = [
    ...(verbose || subjects.size === 0 ? [] : [`--verbose has hints on: ${[...subjects].join(", ")}`]),
    ...(verbose && hiddenHints > 0 ? [`doctor without a group has ${plural(hiddenHints, "hint")} about the installation`] : []),
  ];
  return [
    ...findingLines(shown, notCheckedOf(diagnosis, facts), colors),
    ...(verbose ? [...table(rows), ...archiveLines(facts.groups)] : []),
    [summaryOf(shown, diagnosis, facts, colors), ...more].join(". "),
  ];
}

const whyUnknown = (item: string): string =>
  ITEMS.find(({ name }) => name === item)?.whyUnknown ?? "a server or the cluster gave no answer";

function notCheckedOf({ notChecked, passed, findings }: Diagnosis, { unread, forbidden = [], groups }: Facts): string[] {
  if (passed.length + findings.length + notChecked.length === 0)
    return [...unread, ...groups.map((group) => `${nameOfGroup(group)}, because it has no pods that redis-ha manages`)];
  if (forbidden.length > 0)
    return [...unread, `${["the installation", ...notChecked].join(", ")}, because that needs rights that you do not have`];
  return [
    ...unread,
    ...[...Map.groupBy(notChecked, whyUnknown)].map(([cause, names]) => `${names.join(", ")}, because ${cause}`),
  ];
}

function summaryOf(shown: readonly Finding[], diagnosis: Diagnosis, facts: Facts, colors: Colors): string {
  const count = (level: Finding["level"]): number => shown.filter((one) => one.level === level).length;
  const isTeam = (facts.forbidden ?? []).length > 0;
  const checked = `${plural(facts.groups.length, "group")}${isTeam ? "" : " and the installation"} ${isTeam && facts.groups.length === 1 ? "was" : "were"} checked`;
  if (shown.length > 0)
    return `${checked}. Findings: ${count("broken")} broken, ${plural(count("warning"), "warning")}, ${plural(count("hint"), "hint")}`;
  return isComplete(diagnosis, facts) && (isTeam || diagnosis.notChecked.length === 0)
    ? `${colors.green("ok")}: ${checked}, and no problem was found`
    : "No problem was found, but some parts could not be checked";
}

/**
 * Reports what happens in a group. Each replica of the handlers (a "process" in this file) finds the same conditions,
 * so only the leader writes Events about conditions. The Event about an action normally comes from the process that
 * took the action.
 */
import type { ObjectRef } from "../../kube/types.ts";
import { steadyNow } from "../../model/clock.ts";
import type { Notice } from "../../model/plan.ts";
import { HALTED, REASON, type Reason, WARNING } from "../../model/reasons.ts";
import { short } from "../../model/text/short.ts";
import type { ReportKind } from "../limits/output-budget.ts";
import type { GroupOptions } from "../observe/source.ts";

const BETWEEN = " ";
const keyOf = (reason: Reason, subject: string | undefined): string =>
  subject === undefined ? reason : `${reason}${BETWEEN}${subject}`;

/**
 * A process writes these Events even if it is not the leader. Any process may change the Service's selector, and the
 * leader may never notice the change.
 */
const EVENT_FROM_ANY_PROCESS: ReadonlySet<Reason> = new Set([REASON.SelectorRepaired]);

/** Every process logs these reasons. To avoid duplicates, only the leader writes the Event. */
const EVENT_FROM_LEADER_ONLY: ReadonlySet<Reason> = new Set([
  REASON.ConnectionsCut,
  REASON.GroupCertificateStale,
  REASON.GroupCertificateRenewed,
]);

/**
 * The maximum number of conditions to remember. The limit is needed because each Service name gets its own condition,
 * and users can choose any number of names.
 */
const MAX_REPORTED = 200;

/**
 * The rate limit for reports. It applies to each reason separately, so that frequent reports cannot suppress a report
 * about a change of master.
 */
const RATE = { reports: 100, periodMs: 60_000 } as const;

interface Reported {
  readonly reason: Reason;
  readonly message: string;
  /** this process was the leader when it reported the message, so the Event exists */
  readonly led: boolean;
}

export class GroupNotifier {
  readonly #options: Pick<GroupOptions, "reporter" | "log" | "group" | "source" | "output">;
  /** the conditions that were already reported. The key is the reason, plus the subject if there is one */
  readonly #reported = new Map<string, Reported>();
  /** the number of reports of each kind in the current period of RATE */
  readonly #counts = new Map<ReportKind, number>();
  #periodEndsAt = Number.NEGATIVE_INFINITY;

  constructor(options: Pick<GroupOptions, "reporter" | "log" | "group" | "source" | "output">) {
    this.#options = options;
  }

  /** The Warnings with a subject that were raised and are not cleared. A halt is shown separately. */
  get standing(): Notice[] {
    return [...this.#reported]
      .filter(([key, { reason }]) => key.includes(BETWEEN) && WARNING.has(reason) && !HALTED.has(reason))
      .map(([, { reason, message }]) => ({ reason, message }));
  }

  /**
   * The standing Warnings for the status and the metrics. Many come from work that only the leader does, so a former
   * leader would never clear them.
   */
  get shown(): Notice[] {
    return this.#options.source.leading() ? this.standing : [];
  }

  /** Reports the notices of one round. A notice that disappears and comes back is reported again. */
  reportRound(notices: readonly Notice[]): void {
    const now = new Map<string, Notice>(notices.map((notice) => [notice.reason, notice]));
    for (const key of this.#reported.keys()) if (!key.includes(BETWEEN) && !now.has(key)) this.#reported.delete(key);
    for (const notice of now.values()) this.raise(notice);
  }

  /**
   * Reports a condition once, and again when its text changes. A process that becomes the leader repeats its warnings,
   * because a warning that appeared while there was no leader has no Event yet.
   */
  raise(notice: Notice, subject?: string): void {
    const [reason, message] = [notice.reason, short(notice.message)];
    const key = keyOf(reason, subject);
    const before = this.#reported.get(key);
    const led = this.#options.source.leading();
    if (before?.message === message && (before.led || !led || !WARNING.has(reason))) return;
    // If the report would exceed RATE, do not remember the condition. A later period can then report it.
    if (!this.#admit(reason)) return;
    this.#reported.set(key, { reason, message, led });
    const [oldest] = this.#reported.keys();
    if (oldest !== undefined && this.#reported.size > MAX_REPORTED) this.#reported.delete(oldest);
    this.#send(reason, message, led || EVENT_FROM_ANY_PROCESS.has(reason));
  }

  /** Makes `notices`, by their subjects, the only conditions of a topic. */
  replace(topic: string, notices: ReadonlyMap<string, Notice>): void {
    const byKey = new Map([...notices].map(([subject, notice]) => [keyOf(notice.reason, `${topic}/${subject}`), notice]));
    for (const key of this.#reported.keys())
      if (key.includes(`${BETWEEN}${topic}/`) && !byKey.has(key)) this.#reported.delete(key);
    for (const [subject, notice] of notices) this.raise(notice, `${topic}/${subject}`);
  }

  /** Ends a condition. If it comes back, it is reported again. */
  clear(reason: Reason, subject?: string): void {
    this.#reported.delete(keyOf(reason, subject));
  }

  /** Reports an action. Unlike `raise`, this method does not skip a repeated message. */
  report(reason: Reason, message: string, fields?: Readonly<Record<string, unknown>>): void {
    if (this.#admit(reason))
      this.#send(reason, message, !EVENT_FROM_LEADER_ONLY.has(reason) || this.#options.source.leading(), fields);
  }

  /** Like `report`, with the Event on the object at which the user is looking. */
  reportOn(object: ObjectRef, reason: Reason, message: string): void {
    const { reporter, group } = this.#options;
    if (this.#admit(reason)) reporter.report({ reason, message, ...group, involved: [object] });
  }

  /** Writes a log line, but no Event. Rate-limited, because a malicious server can trigger a line in every round. */
  log(reason: Reason, message: string, fields?: Readonly<Record<string, unknown>>, level: "warn" | "info" = "info"): void {
    const { log, group } = this.#options;
    if (this.#admit(`log ${reason}`)) log[level]({ ...group, ...fields, reason }, short(message));
  }

  /** Logs a failed action. */
  logFailure(message: string, fields: Readonly<Record<string, unknown>>, level: "warn" | "info" = "warn"): void {
    this.log(REASON.ActFailed, message, fields, level);
  }

  /** Counts a report. Returns whether it is within RATE and within the budget of the namespace. */
  #admit(kind: ReportKind): boolean {
    if (steadyNow() >= this.#periodEndsAt) {
      this.#counts.clear();
      this.#periodEndsAt = steadyNow() + RATE.periodMs;
    }
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    return count <= RATE.reports && this.#options.output?.admit(kind) !== false;
  }

  #send(reason: Reason, message: string, event: boolean, fields?: Readonly<Record<string, unknown>>): void {
    const { reporter, group, source } = this.#options;
    const involved = event ? source.involved().slice(0, 1) : [];
    reporter.report({ reason, message, ...group, involved, ...(fields === undefined ? {} : { fields }) });
  }
}

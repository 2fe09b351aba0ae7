/**
 * A timeline lists the steps of one change of master with their times. This file also encodes and decodes the
 * annotation of the master Service that stores the latest timelines.
 */

export interface TimelineStep {
  readonly step: string;
  /** ms since the start */
  readonly ms: number;
}

export interface Timeline {
  readonly kind: "failover" | "handover" | "recovery" | "bootstrap" | "sentinel";
  readonly cause: string;
  /** ISO time */
  readonly startedAt: string;
  readonly from: string;
  readonly to: string;
  readonly outcome: string;
  readonly steps: readonly TimelineStep[];
}

/** At most this many timelines are kept for a group. */
export const TIMELINES = 20;
/**
 * The size limit of the annotation, in bytes. The limit is small because every node receives the whole Service whenever
 * the Service changes.
 */
export const TIMELINES_BYTES = 8192;
const CAUSE_LENGTH = 240;
/** The maximum number of steps to read of one timeline. Real timelines have fewer, but a tenant can forge many more. */
const MAX_STEPS = 24;

const KINDS: ReadonlySet<string> = new Set<Timeline["kind"]>(["failover", "handover", "recovery", "bootstrap", "sentinel"]);
const isKind = (text: unknown): text is Timeline["kind"] => typeof text === "string" && KINDS.has(text);

/**
 * Whether the text is a time as `Date.toISOString` writes it. The pattern is needed because `Date.parse` accepts almost
 * any text that contains a number.
 */
export const isTime = (text: string): boolean =>
  /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/.test(text) && Number.isFinite(Date.parse(text));

/** Joins the lists: newest first, without duplicates, at most TIMELINES. */
export function mergeTimelines(...lists: readonly (readonly Timeline[])[]): Timeline[] {
  const unique = new Map<string, Timeline>();
  for (const timeline of lists.flat()) {
    const key = `${timeline.startedAt} ${timeline.kind} ${timeline.to}`;
    if (!unique.has(key)) unique.set(key, timeline);
  }
  return [...unique.values()].sort((a, b) => (a.startedAt < b.startedAt ? 1 : -1)).slice(0, TIMELINES);
}

/**
 * Encodes each timeline as a JSON array: [kind, startedAt, from, to, outcome, cause, step, ms, step, ms, …]. Drops the
 * oldest timelines until the text fits into TIMELINES_BYTES.
 */
export function packTimelines(list: readonly Timeline[]): string {
  let packed = list.slice(0, TIMELINES).map(({ kind, startedAt, from, to, outcome, cause, steps }) => {
    const short = cause.length > CAUSE_LENGTH ? `${cause.slice(0, CAUSE_LENGTH)}…` : cause;
    return [kind, startedAt, from, to, outcome, short, ...steps.flatMap(({ step, ms }) => [step, ms])];
  });
  while (new TextEncoder().encode(JSON.stringify(packed)).length > TIMELINES_BYTES) packed = packed.slice(0, -1);
  return JSON.stringify(packed);
}

/** Reads what packTimelines wrote, and leaves out invalid entries. */
export function unpackTimelines(text: string | undefined): Timeline[] {
  // A person can write any text of up to 256 KiB into the annotation.
  if (text === undefined || text.length > TIMELINES_BYTES) return [];
  try {
    const parsed: unknown = JSON.parse(text);
    return Array.isArray(parsed) ? parsed.slice(0, TIMELINES).flatMap((one) => unpack(one) ?? []) : [];
  } catch {
    return [];
  }
}

function unpack(one: unknown): Timeline | undefined {
  if (!Array.isArray(one)) return undefined;
  const [kind, ...rest] = one as unknown[];
  const [startedAt, from, to, outcome, cause] = rest.slice(0, 5).map((value) => (typeof value === "string" ? value : undefined));
  if (!isKind(kind) || startedAt === undefined || !isTime(startedAt) || from === undefined || to === undefined) return undefined;
  if (outcome === undefined || cause === undefined) return undefined;
  const steps: TimelineStep[] = [];
  for (let index = 5; index + 1 < rest.length && steps.length < MAX_STEPS; index += 2) {
    const [step, ms] = [rest[index], rest[index + 1]];
    if (typeof step === "string" && typeof ms === "number") steps.push({ step, ms });
  }
  return { kind, startedAt, from, to, outcome, cause, steps };
}

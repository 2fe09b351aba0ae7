/**
 * A timeline lists the steps of one change of master with their times. This file also encodes and decodes the
 * annotation of the master Service that stores the latest timelines.
 */
import * as v from "valibot";
import { matching, type Read, readJson, validItems } from "../limits/schema.ts";

const KINDS = ["failover", "handover", "recovery", "bootstrap", "sentinel"] as const;

export interface TimelineStep {
  readonly step: string;
  /** ms since the start */
  readonly ms: number;
}

export interface Timeline {
  readonly kind: (typeof KINDS)[number];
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

/** A time as `Date.toISOString` writes it. The pattern is needed because `Date.parse` accepts almost any text with a number. */
export const ISO_TIME = v.pipe(
  matching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/),
  v.check((text) => Number.isFinite(Date.parse(text))),
);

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

const PACKED = v.tupleWithRest([v.picklist(KINDS), ISO_TIME, v.string(), v.string(), v.string(), v.string()], v.unknown());
const ALL_PACKED = validItems(v.pipe(PACKED, v.transform(unpack)), 0, TIMELINES);

/** Reads what packTimelines wrote, and leaves out invalid entries. A person can write any text into the annotation. */
export const unpackTimelines = (text: string | undefined): Timeline[] => [...(readJson(ALL_PACKED, text, TIMELINES_BYTES) ?? [])];

function unpack([kind, startedAt, from, to, outcome, cause, ...rest]: Read<typeof PACKED>): Timeline {
  const steps = rest.flatMap((step, index) => {
    const ms = rest[index + 1];
    return index % 2 === 0 && typeof step === "string" && typeof ms === "number" ? [{ step, ms }] : [];
  });
  return { kind, startedAt, from, to, outcome, cause, steps: steps.slice(0, MAX_STEPS) };
}

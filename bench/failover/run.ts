/**
 * Runs one fault under traffic. Measures the steps of the failover, and for each client the lost writes and the gap
 * (the longest time without an acknowledged write). A group is "whole" if it has one master, all replicas in sync, and
 * all sentinels.
 */
import type { Timeline } from "../../handlers/act/keep-timeline.ts";
import type { Window } from "../../scripts/driver/client-pod.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import type { Fault, Victim } from "./faults.ts";
import type { ClientPath, MasterSeen, Solution, Stack } from "./stack.ts";

/** The result of one fault for one client. */
export interface Sample {
  readonly solution: Solution;
  readonly fault: string;
  /** the longest time without an acknowledged write, in ms */
  readonly gapMs: number;
  /** the time from the fault to the beginning of the gap (`gapFromMs`) and to its end (`gapToMs`), in ms */
  readonly gapFromMs: number;
  readonly gapToMs: number;
  /** the longest stall of the client process itself, in ms */
  readonly stallMs: number;
  readonly acked: number;
  readonly lost: number;
  readonly errors: Readonly<Record<string, number>>;
  readonly firstErrors: readonly string[];
  /** the time from the fault until the group was whole again, in ms */
  readonly wholeMs: number;
  /**
   * The time from the fault until the benchmark saw another master, in ms. The benchmark polls every 100 to 500 ms.
   * Undefined if the run did not wait for another master.
   */
  readonly seenMs?: number | undefined;
  readonly from: string;
  readonly to: string;
  /** the steps of the failover, in ms since the fault; the first is `begun` */
  readonly steps: Timeline["steps"];
}

const WHOLE_MS = 120_000;
const OTHER_MASTER_MS = 60_000;
const FLUSH_MS = 5000;
/** Clients count as served again if their last acknowledged write is at most this old, in ms. */
const SERVED_MS = 200;

export async function untilWhole(stack: Stack, when: string): Promise<void> {
  await waitUntil(`a whole group ${when}`, WHOLE_MS, async () => await stack.whole());
}

/** Runs one fault. The group is whole before and after. Each run begins with an empty database. */
export async function sample(stack: Stack, name: string, fault: Fault, writers: number): Promise<Sample[]> {
  await untilWhole(stack, `before ${name}`);
  await startTraffic(stack, writers);
  const before = await stack.master();
  const victim = { stack, ...before };
  for (const { client } of stack.paths) await client.window(true);
  const faultAt = Date.now();
  let seenMs: number | undefined;
  try {
    await fault.make(victim);
    if (!mayStay(stack, fault)) seenMs = (await untilServedByAnother(stack, before)) - faultAt;
  } finally {
    await fault.undo?.(victim);
  }
  await untilWhole(stack, `after ${name}`);
  const wholeMs = Date.now() - faultAt;
  await untilServed(stack);
  const after = await stack.master();
  if (fault.alwaysFsync === true && after.pod !== before.pod) throw new Error(`${after.pod} has replaced ${before.pod}`);
  const timeline = after.pod === before.pod ? undefined : await stack.steps(new Date(faultAt).toISOString());
  const steps = stepsSince(faultAt, timeline);
  const seen = await Promise.all(stack.paths.map(async (path) => ({ path, window: await path.client.stopWriters() })));
  const samples: Sample[] = [];
  for (const { path, window } of seen) {
    const { acked, missing: lost } = await path.client.verify(await stack.addressOf(after));
    const common = { solution: path.solution, fault: name, wholeMs, seenMs, from: before.pod, to: after.pod, steps };
    samples.push({ ...common, ...gapOf(window, faultAt), acked, lost });
  }
  return samples;
}

function gapOf(
  window: Window,
  faultAt: number,
): Omit<Sample, "solution" | "fault" | "wholeMs" | "from" | "to" | "steps" | "acked" | "lost"> {
  const { gapMs, gapStartedAt, stallMs, errors, firstErrors } = window;
  const gapFromMs = Date.parse(gapStartedAt) - faultAt;
  return { gapMs, gapFromMs, gapToMs: Math.round(gapFromMs + gapMs), stallMs, errors, firstErrors };
}

/** The steps of a timeline, in ms since the fault. */
export function stepsSince(faultAt: number, timeline: Timeline | undefined): Timeline["steps"] {
  if (timeline === undefined) return [];
  const begun = Date.parse(timeline.startedAt) - faultAt;
  return [
    { step: "begun", ms: begun },
    ...timeline.steps.map(({ step, ms }) => ({ step, ms: Math.round((begun + ms) * 10) / 10 })),
  ];
}

/** Whether the former master may be the master again after the fault. Then the run does not wait for another master. */
const mayStay = (stack: Stack, fault: Fault): boolean =>
  fault.anyMaster === true || (fault.endsProcess === true && stack.masterMayReturn);

/** Empties the database, starts the writers at full speed, and waits until writes succeed without errors or delays. */
async function startTraffic(stack: Stack, writers: number): Promise<void> {
  await flush(stack);
  for (const { client, where } of stack.paths) await client.startWriters(where, { writers, pauseMs: 0 });
  for (const { client } of stack.paths) await client.calm();
}

async function flush(stack: Stack): Promise<void> {
  await waitUntil("an empty database", FLUSH_MS, async () => {
    await stack.paths[0]?.client.command(await stack.addressOf(await stack.master()), "FLUSHALL", "ASYNC");
  });
}

/** Waits until another master takes writes. Returns the time at which that master was first seen, in ms since 1970. */
async function untilServedByAnother(stack: Stack, before: MasterSeen): Promise<number> {
  await waitUntil("another master", OTHER_MASTER_MS, async () => {
    const { pod } = await stack.master();
    if (pod === before.pod) throw new Error(`${before.pod} is still named as master`);
  });
  const seenAt = Date.now();
  await untilServed(stack);
  return seenAt;
}

async function untilServed(stack: Stack): Promise<void> {
  await Promise.all(
    stack.paths.map(async (path: ClientPath) => {
      await waitUntil(`writes of ${path.solution}`, OTHER_MASTER_MS, async () => {
        const { sinceAckMs, acked } = await path.client.window();
        if (acked === 0 || sinceAckMs > SERVED_MS) throw new Error(`the last acknowledged write was ${sinceAckMs} ms ago`);
      });
    }),
  );
}

export type { Victim };

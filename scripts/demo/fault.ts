/** Causes one fault while clients write. Merges the clients' observations and the handlers' steps into one timeline. */
import type { Timeline } from "../../handlers/act/keep-timeline.ts";
import { meaningOf } from "../../model/status/step-meanings.ts";
import type { Expected, Group } from "../driver/group.ts";
import { timelines } from "../driver/handlers-view.ts";
import { waitUntil } from "../driver/wait.ts";
import type { Window } from "../writer/writers.ts";
import { type Noticed, summarize } from "./noticed.ts";
import type { Moment } from "./output.ts";

export interface Fault extends Noticed {
  readonly from: string;
  readonly to: string;
  /** the time from the fault until every replica follows the new master and every sentinel names it */
  readonly wholeMs: number;
  readonly steps: readonly { readonly step: string; readonly ms: number }[];
}

/**
 * Causes the fault and waits until the group is healthy again. `lostBefore` is the number of writes lost in earlier
 * faults.
 */
export async function observe(
  group: Group,
  what: string,
  expected: Expected,
  lostBefore: number,
  fault: (master: { name: string; ip: string }) => Promise<void>,
): Promise<{ fault: Fault; moments: Moment[] }> {
  const { client } = group;
  const before = await group.master();
  await client.window(true);
  const startedAt = Date.now();
  await fault(before);
  const to = await waitUntil("another master", 60_000, async () => {
    const { name } = await group.master();
    if (name === before.name) throw new Error(`the Service leads to ${name}`);
    return name;
  });
  await waitUntil("the group to be complete again", 90_000, async () => await group.whole(expected, { lists: false }));
  const wholeMs = Date.now() - startedAt;
  const window = await client.window(true);
  const { missing } = await client.verify(await group.throughService());
  const timeline = await timelineSince(group, startedAt);
  const steps = timeline?.steps ?? [];
  return {
    fault: { ...summarize(what, window, missing - lostBefore), from: before.name, to, wholeMs, steps },
    moments: moments(what, startedAt, wholeMs, window, timeline),
  };
}

/** Waits for the timeline, which the handlers publish a moment after the failover. */
async function timelineSince(group: Group, startedAt: number): Promise<Timeline | undefined> {
  const newest = async (): Promise<Timeline> => {
    const all = await timelines(group.k8s, group.namespace, group.cluster);
    const found = all.find((one) => Date.parse(one.startedAt) >= startedAt - 2000);
    if (found === undefined) throw new Error("no timeline yet");
    return found;
  };
  return await waitUntil("the handlers' own timeline", 5000, newest).catch(() => undefined);
}

function moments(what: string, startedAt: number, wholeMs: number, window: Window, timeline: Timeline | undefined): Moment[] {
  const gapAt = Date.parse(window.gapStartedAt) - startedAt;
  const began = timeline === undefined ? 0 : Date.parse(timeline.startedAt) - startedAt;
  return [
    { ms: 0, text: what, strong: true },
    { ms: gapAt, text: "the last acknowledged write before the gap" },
    { ms: gapAt + window.gapMs, text: "writes are acknowledged again", strong: true },
    ...(timeline === undefined ? [] : [{ ms: began, text: `redis-ha acts: ${timeline.cause}` }]),
    ...(timeline?.steps ?? []).map(({ step, ms }) => ({ ms: began + ms, text: meaningOf(step) })),
    { ms: wholeMs, text: "the group is complete again, and every pod is Ready" },
  ];
}

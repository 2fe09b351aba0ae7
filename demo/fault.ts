/** Causes one fault while clients write. Merges the clients' observations and the handlers' steps into one timeline. */
import type { Timeline } from "../handlers/act/keep-timeline.ts";
import type { Expected, Group } from "../scripts/driver/group.ts";
import { timelines } from "../scripts/driver/handlers-view.ts";
import { waitUntil } from "../scripts/driver/wait.ts";
import type { Window } from "../scripts/writer/writers.ts";
import type { Moment } from "./output.ts";

export interface Fault {
  readonly what: string;
  readonly from: string;
  readonly to: string;
  readonly gapMs: number;
  readonly lostWrites: number;
  readonly acknowledged: number;
  /** the time from the fault until every replica follows the new master and every sentinel names it */
  readonly wholeMs: number;
  /** the longest time in which the client's process did not run, because the machine was busy */
  readonly clientStallMs: number;
  readonly errors: Readonly<Record<string, number>>;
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
  await waitUntil("a whole group", 90_000, async () => await group.whole(expected, { lists: false }));
  const wholeMs = Date.now() - startedAt;
  const window = await client.window(true);
  const { missing } = await client.verify(await group.throughService());
  const timeline = await timelineSince(group, startedAt);
  const steps = timeline?.steps ?? [];
  return {
    fault: {
      what,
      from: before.name,
      to,
      gapMs: window.gapMs,
      lostWrites: missing - lostBefore,
      acknowledged: window.acked,
      wholeMs,
      clientStallMs: window.stallMs,
      errors: window.errors,
      steps,
    },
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

const STEPS: Readonly<Record<string, string>> = {
  detected: "the master's failure is confirmed",
  attached: "the other replicas follow the new master",
  paused: "writes to the old master are paused",
  equal: "a replica has every byte of it",
  voted: "a majority of the sentinels has voted",
  promoted: "the replica is master",
  agreed: "a majority of the sentinels names the new master",
  demoted: "the old master follows the new one",
  patched: "the Service's selector names the new master's pod",
  endpoint: "the EndpointSlice has the new address",
  routed: "the EndpointSlice has the new address, and kube-proxy had time to apply it",
  cut: "old connections are closed",
};

function moments(what: string, startedAt: number, wholeMs: number, window: Window, timeline: Timeline | undefined): Moment[] {
  const gapAt = Date.parse(window.gapStartedAt) - startedAt;
  const began = timeline === undefined ? 0 : Date.parse(timeline.startedAt) - startedAt;
  return [
    { ms: 0, text: what, strong: true },
    { ms: gapAt, text: "the last acknowledged write before the gap" },
    { ms: gapAt + window.gapMs, text: "writes are acknowledged again", strong: true },
    ...(timeline === undefined ? [] : [{ ms: began, text: `redis-ha acts: ${timeline.cause}` }]),
    ...(timeline?.steps ?? []).map(({ step, ms }) => ({ ms: began + ms, text: STEPS[step] ?? step })),
    { ms: wholeMs, text: "all replicas attached, all sentinels agree, every pod Ready" },
  ];
}

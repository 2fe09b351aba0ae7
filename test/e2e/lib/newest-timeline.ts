/** Reads the timeline in which the handlers recorded the steps of the last change of master. */
import { expect } from "vitest";
import type { Timeline } from "../../../model/status/timeline.ts";
import type { Group } from "../../../scripts/driver/group.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

/** Waits until the newest timeline describes the change to the current master, and returns that timeline. */
export async function newestTimeline(group: Group): Promise<Timeline | undefined> {
  return await waitUntil("the timeline of the failover", 10_000, async () => {
    const [newest] = await group.timelines();
    if (newest?.to !== (await group.master()).name) throw new Error(`the newest timeline is about a change to ${newest?.to}`);
    return newest;
  });
}

const STEPS = {
  failover: ["detected", "voted", "promoted", "agreed"],
  handover: ["paused", "equal", "voted", "promoted", "agreed"],
};

/** Checks that the handlers made the last change of master, so that the clients did not wait for Sentinel's timeouts. */
export async function expectSteps(group: Group, kind: keyof typeof STEPS): Promise<void> {
  const timeline = await newestTimeline(group);
  const steps = timeline?.steps.map(({ step }) => step).filter((step) => STEPS[kind].includes(step));
  expect({ kind: timeline?.kind, steps }, JSON.stringify(timeline)).toEqual({ kind, steps: STEPS[kind] });
}

/**
 * Kills or stops the leader (the handlers pod with the Lease) before or during a failover or a hand-over. The other
 * handlers pod must complete or revert the change, using only the state of Kubernetes, Redis and Sentinel. By default
 * the test interrupts a few steps. `npm run suite -- crash` (REDIS_HA_CRASH=all) interrupts every step.
 */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, expect } from "vitest";
import { REASON } from "../../model/reasons.ts";
import { type Group, isReady, WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, type K8s, SYSTEM, signal } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { forChosen, isFullRun } from "../full-run.ts";
import { sayRow } from "./lib/crash-row.ts";
import { CONFIRMED, underFault, verdict } from "./lib/fault.ts";
import { allHandlerPods, leader, leadingProcess, podOf } from "./lib/handlers.ts";
import { expectSteps, newestTimeline } from "./lib/newest-timeline.ts";
import { test } from "./lib/scenario.ts";
import type { Moment } from "./lib/stop-at.ts";
import { type LeaderBreakpoint, stopLeaderAt } from "./lib/stop-leader.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const ALL = isFullRun("CRASH");
const EVERY: Readonly<Record<Moment["kind"], readonly string[]>> = {
  handover: ["paused", "equal", "voted", "promoted", "agreed", "patched", "routed", "cut", "demoted"],
  failover: ["detected", "voted", "promoted", "agreed", "patched"],
};
const FEW: typeof EVERY = { handover: ["promoted", "patched"], failover: ["promoted"] };
const BREAKPOINTS: typeof EVERY = { handover: ["voted", "promoted", "agreed", "patched"], failover: EVERY.failover };
const FEW_BREAKPOINTS: typeof EVERY = { handover: ["promoted"], failover: [] };

/**
 * The time limit in ms for another handlers pod to get the Lease. The Lease expires after 3 s, but the takeover is
 * slower on a busy machine.
 */
const TAKEN_OVER_MS = 20_000;
/** Timeout in ms for the first write after the Lease has a new holder. */
const GAP_MS = 9000;
/**
 * Matches a failover's `cause` if the handlers detected the dead master themselves (handlers/decide/failover/proof.ts). Does
 * not match the cause "… sentinels report it as down".
 */
const PROOF = /connections to it are refused, and replica|the kubelet reports that its container ended|its process restarted/;

let breakpoint: LeaderBreakpoint | undefined;
afterEach(() => breakpoint?.close());

/** Waits for exactly two Ready handler pods. Terminating pods must be gone, because they may still hold the Lease. */
async function twoHandlers(k8s: K8s): Promise<void> {
  await waitUntil("two replicas of the handlers", WHOLE_MS, async () => {
    const pods = await allHandlerPods(k8s);
    expect(pods.map((pod) => isReady(pod) && pod.metadata?.deletionTimestamp === undefined)).toEqual([true, true]);
  });
}

async function requestHandover({ k8s, namespace }: Group): Promise<void> {
  await k8s.kubectl(["-n", namespace, "annotate", "--overwrite", "service", "cache-master", "redis-ha.io/handover=any"]);
}

/** The kubelet doubles its delay with each further restart of a container (CrashLoopBackOff), and the tests share one group. */
async function replaceRestartedPods(group: Group): Promise<void> {
  const pods = await group.pods();
  const restarted = pods.filter(({ status }) => status?.containerStatuses?.some(({ restartCount }) => restartCount >= 2));
  for (const { metadata } of restarted) {
    await group.k8s.kubectl(["-n", group.namespace, "delete", "pod", metadata?.name ?? ""]);
    await waitUntil("a whole group with the new pod", WHOLE_MS, async () => await group.whole(EXPECTED));
  }
}

/** Starts a hand-over or a failover, and waits until the leader stops at `moment`. */
async function interrupt(k8s: K8s, group: Group, moment: Moment) {
  await twoHandlers(k8s);
  await replaceRestartedPods(group);
  await group.client.startWriters(await group.throughService(), moment.kind === "failover" ? CONFIRMED : {});
  await group.client.calm();
  breakpoint = await stopLeaderAt(k8s, moment);
  const master = await group.master();
  await group.client.window(true);
  if (moment.kind === "failover") await signal(k8s, group.namespace, master.name, "redis", "SIGKILL");
  else await requestHandover(group);
  const { pod, stop } = await breakpoint.reached(15_000);
  // The Lease of the stopped process may have run out already. A restarted process in its pod has another identity.
  const holder = await leadingProcess(k8s);
  const identity = podOf(holder) === pod ? holder : pod;
  return { pod, stop, untilTakenOver: async () => await takenOver(identity, async () => await leadingProcess(k8s)) };
}

/** Waits until another process holds the Lease; returns how long that took, in ms. */
async function takenOver(from: string, holder: () => Promise<string>): Promise<number> {
  const since = performance.now();
  await waitUntil("another leader", TAKEN_OVER_MS, async () => {
    if ((await holder()) === from) throw new Error(`${from} still holds the Lease`);
  });
  return performance.now() - since;
}

async function finished(group: Group, moment: Moment, how: string, leaseMs: number): Promise<void> {
  const what = `${how} in a ${moment.kind} at: ${moment.step}`;
  await waitUntil(`a whole group after: ${what}`, WHOLE_MS, async () => await group.whole(EXPECTED));
  const window = await group.client.window();
  await group.client.calm(30_000);
  const { name } = await group.master();
  say(`${what}: ${name} is master`);
  const history = await group.history();
  const reasons = history.map(({ reason }) => reason).join(", ");
  const found = await verdict(group);
  sayRow({ what, window, found, leaseMs, reason: await group.reason() });
  expect(found.missing, `${what}; before: ${reasons}`).toBe(0);
}

const moments = (steps: typeof EVERY): Moment[] =>
  (["handover", "failover"] as const).flatMap((kind) => steps[kind].map((step) => ({ kind, step })));

const describeMoments = (every: typeof EVERY, few: typeof EVERY) =>
  forChosen(describe, moments(every), ({ kind, step }) => ALL || few[kind].includes(step));

describeMoments(EVERY, FEW)("the leader dies in a $kind at: $step", (moment) => {
  test("the other replica of the handlers completes the change", async ({ k8s, sharedGroup: group }) => {
    const dead = await interrupt(k8s, group, moment);
    dead.stop.kill();
    const leaseMs = await dead.untilTakenOver();
    await waitUntil("writes", GAP_MS, async () => {
      await group.client.command(await group.throughService(), "SET", "e2e:goes-on", "yes");
    });
    // Delete the pod, because the kubelet would delay each further restart of its container (CrashLoopBackOff).
    await k8s.kubectl(["-n", SYSTEM, "delete", "pod", dead.pod, "--wait=false"]);
    await finished(group, moment, "killed", leaseMs);
  });
});

describe.runIf(ALL).each(["promoted"])("the leader gets SIGTERM in a hand-over at: %s", (step) => {
  test("it completes the hand-over before it ends", async ({ k8s, sharedGroup: group }) => {
    const moment = { kind: "handover", step } as const;
    const events = [
      "get",
      "events",
      "--field-selector=reason=HandedOver,involvedObject.kind=Service",
      "-ocustom-columns=:message",
    ];
    const handedOver = async () => (await k8s.kubectl(["-n", group.namespace, ...events])).stdout.split("\n");
    const before = await handedOver();
    const ending = await interrupt(k8s, group, moment);
    await signal(k8s, SYSTEM, ending.pod, "redis-ha", "SIGTERM");
    ending.stop.resume();
    const leaseMs = await ending.untilTakenOver();
    await k8s.kubectl(["-n", SYSTEM, "delete", "pod", ending.pod, "--wait=false"]);
    await finished(group, moment, "SIGTERM", leaseMs);
    // Only the process that began a hand-over knows its steps.
    expect((await handedOver()).filter((line) => !before.includes(line))).toEqual([expect.stringContaining("demoted")]);
  });
});

/**
 * The cases in which the handlers' leader dies before a failover. `led` says whether a new leader already holds the
 * Lease when the Redis master dies. If not, the handlers can act only after the Lease has expired.
 */
const ALONE = [
  { when: "since longer than its Lease", led: true },
  { when: "as the master dies", led: false },
];

describe.runIf(ALL).each(ALONE)("the replica of the handlers that leads is dead $when", ({ when, led }) => {
  test("the other replica of the handlers fails over and hands over", async ({ k8s, space }) => {
    const group = space.group();
    await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
    await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
    await space.client.startWriters(await group.throughService(), CONFIRMED);
    await twoHandlers(k8s);
    const dead = await leader(k8s);
    // Simulate a dead leader with SIGSTOP, so it cannot release its Lease. A liveness restart comes only after 2 min.
    const stop = async (): Promise<void> => await signal(k8s, SYSTEM, dead, "redis-ha", "SIGSTOP");
    const other = async (): Promise<number> => await takenOver(dead, async () => await leader(k8s));
    try {
      let lease: Promise<number> | undefined;
      if (led) {
        await stop();
        lease = other();
        await lease;
      }
      const killed = await underFault(group, `kill -9, the leading handler dead ${when}`, EXPECTED, async (pod) => {
        if (!led) await stop();
        lease ??= other();
        await Promise.all([lease, signal(k8s, group.namespace, pod, "redis", "SIGKILL")]);
      });
      const leaseMs = (await lease) ?? 0;
      const [timeline, reason] = [await newestTimeline(group), await group.reason()];
      const asked = await underFault(group, "handover, one handler dead", EXPECTED, async () => await requestHandover(group));
      const [askedReason, found] = [await group.reason(), await verdict(group)];
      sayRow({ what: `dead ${when}: kill -9 of the master`, window: killed.window, found, leaseMs, reason });
      sayRow({ what: `dead ${when}: handover after that`, window: asked.window, found, leaseMs: 0, reason: askedReason });
      expect(reason, timeline?.cause).toBe(REASON.FailedOver);
      expect(timeline).toMatchObject({ kind: "failover", cause: expect.stringMatching(PROOF) });
      await expectSteps(group, "handover");
      expect(await group.history(), "one change of master each").toHaveLength(2);
      expect(found.missing).toBe(0);
    } finally {
      await k8s.kubectl(["-n", SYSTEM, "delete", "pod", dead, "--grace-period=1", "--wait=false"]);
      await twoHandlers(k8s);
    }
  });
});

describeMoments(BREAKPOINTS, FEW_BREAKPOINTS)(
  "the leader is stopped in a $kind at: $step, and resumes when another one leads",
  (moment) => {
    test("the former leader stops acting", async ({ k8s, sharedGroup: group }) => {
      const stopped = await interrupt(k8s, group, moment);
      const leaseMs = await stopped.untilTakenOver();
      // Give the new leader time to read the group's state and to begin to act.
      await sleep(1000);
      stopped.stop.resume();
      await finished(group, moment, "stopped", leaseMs);
    });
  },
);

/**
 * Tests hand-overs that are caused by a request, a pod deletion, a cordon or a drain. `npm run suite -- handover`
 * (REDIS_HA_HANDOVER=all) also tests roll-outs of whole workloads, promotions by Sentinel's public commands, and a
 * hand-over without handlers.
 */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { ANNOTATION, REQUEST } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { gapText, servedGapMs } from "../../scripts/driver/client-pod.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, type K8s, signal } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { isFullRun } from "../full-run.ts";
import { CONFIRMED, underFault, verdict } from "./lib/fault.ts";
import { withoutHandlers } from "./lib/handlers.ts";
import { expectSteps } from "./lib/newest-timeline.ts";
import { annotatedQuickstart } from "./lib/quickstart.ts";
import { test } from "./lib/scenario.ts";

const ALL = isFullRun("HANDOVER");
/** The first test requests ROUNDS hand-overs, and causes ROUNDS - 1 more by deleting the master's pod. */
const ROUNDS = ALL ? 4 : 2;
const EXPECTED = { replicas: 2, sentinels: 3 };

async function ask(group: Group, pod = "any"): Promise<void> {
  const annotations = { [REQUEST.handover]: pod };
  await group.k8s.kube.mergePatch(PATH.services(group.namespace, `${group.cluster}-master`), { metadata: { annotations } });
}

const remove = async (k8s: K8s, namespace: string, pod: string): Promise<void> =>
  await k8s.kube.remove(PATH.pods(namespace, pod));

async function another(group: Group, before: string): Promise<string> {
  return await waitUntil("another master", 30_000, async () => {
    const { name } = await group.master();
    if (name === before) throw new Error(`the Service still leads to ${before}`);
    return name;
  });
}

async function whole(group: Group): Promise<void> {
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
}

const uidsOf = (pods: readonly Pod[]): string[] => pods.map(({ metadata }) => metadata?.uid ?? "").toSorted();

test("one second apart, by request and by a deletion, then a cordon and a drain: one promotion each, no lost write", async ({
  k8s,
  space,
}) => {
  const group = space.group();
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  await whole(group);
  await space.client.startWriters(await group.throughService());
  await space.client.calm();
  const gaps: number[] = [];
  const masters = [await group.master()];
  const handOver = async (begin: (master: string) => Promise<void>): Promise<void> => {
    const { name, ip } = await group.master();
    // Ask the pods, because kube-proxy can lead to the former master for another second.
    const old = await group.replicationIds(await group.at(ip));
    await space.client.window(true);
    await begin(name);
    await another(group, name);
    await sleep(1000);
    gaps.push(Math.round(servedGapMs(await space.client.window())));
    const next = await group.master();
    masters.push(next);
    expect((await group.replicationIds(await group.at(next.ip))).before, "promoted once, from the one before").toBe(old.now);
  };
  for (let count = 0; count < ROUNDS; count += 1) await handOver(async () => await ask(group));
  for (let count = 1; count < ROUNDS; count += 1) await handOver(async (name) => await remove(k8s, space.namespace, name));
  await whole(group);
  const cordoned = (await group.master()).pod.spec?.nodeName ?? "";
  const pods = uidsOf(await group.pods());
  try {
    await handOver(async () => void (await k8s.kubectl(["cordon", cordoned])));
  } finally {
    await k8s.kubectl(["uncordon", cordoned]);
  }
  expect((await group.master()).pod.spec?.nodeName, "the master moved before the first eviction").not.toBe(cordoned);
  expect(uidsOf(await group.pods())).toEqual(pods);
  await whole(group);
  const node = (await group.master()).pod.spec?.nodeName ?? "";
  const options = ["--ignore-daemonsets", "--delete-emptydir-data", "--pod-selector=app=cache", "--timeout=60s"];
  try {
    await handOver(async () => void (await k8s.kubectl(["drain", node, ...options])));
  } finally {
    await k8s.kubectl(["uncordon", node]);
  }
  await whole(group);
  say(`hand-overs one second apart, a cordon and a drain: gaps ${gaps.join(", ")} ms`);
  await expectSteps(group, "handover");
  expect(await group.history(), masters.map(({ name }) => name).join(" → ")).toHaveLength(gaps.length);
  expect((await verdict(group)).missing).toBe(0);
});

async function rollOut({ k8s, namespace }: Group, workload: string): Promise<void> {
  await k8s.kubectl(["-n", namespace, "rollout", "restart", workload]);
  await k8s.kubectl(["-n", namespace, "rollout", "status", workload, "--timeout=120s"], { timeoutMs: 130_000 });
}

/** Checks that a roll-out under traffic needs one hand-over and loses no write. */
async function expectOneHandover(group: Group, workload: string): Promise<void> {
  const before = (await group.history()).length;
  await group.client.startWriters(await group.throughService());
  await group.client.calm();
  await group.client.window(true);
  await rollOut(group, workload);
  await whole(group);
  const window = await group.client.window();
  const history = await group.history();
  say(`${workload}: ${history.length - before} hand-overs, ${gapText(window)}`);
  expect(history.map(({ pod }) => pod)).toHaveLength(before + 1);
  await expectSteps(group, "handover");
  expect((await verdict(group)).missing).toBe(0);
}

describe.runIf(ALL).each(["cache"])("the Deployment %s", (name) => {
  test("a roll-out costs one hand-over", async ({ space }) => {
    const group = space.group(name);
    await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
    await whole(group);
    await expectOneHandover(group, `deployment/${name}`);
  });
});

describe.runIf(ALL).each(["store"])("the StatefulSet %s", (name) => {
  test("a roll-out costs one hand-over, unless its last pod is master", async ({ space }) => {
    const group = space.group(name);
    await space.apply({ file: join(EXAMPLES, "statefulset.yaml") });
    await whole(group);
    // Move the master away from the last pod, which a StatefulSet replaces first. Otherwise the roll-out would cause
    // two hand-overs: one at the start, and another when it reaches the new master.
    if ((await group.master()).name === `${name}-2`) {
      await ask(group, `${name}-0`);
      await another(group, `${name}-2`);
      await whole(group);
    }
    await expectOneHandover(group, `statefulset/${name}`);
  });
});

describe.runIf(ALL).each(["sentinel"])("promotion: %s", (promotion) => {
  test("a hand-over and a failover with Sentinel's public commands only", async ({ k8s, space }) => {
    const group = space.group();
    await space.apply({ yaml: annotatedQuickstart(ANNOTATION.promotion, promotion) });
    await whole(group);
    await space.client.startWriters(await group.throughService());
    await underFault(group, "hand-over by Sentinel", EXPECTED, async () => await ask(group));
    expect(await group.reason()).toBe(REASON.HandedOver);
    expect(await group.history()).toHaveLength(1);
    expect((await verdict(group)).missing).toBe(0);

    await space.client.startWriters(await group.throughService(), CONFIRMED);
    await underFault(group, "kill -9, Sentinel promotes", EXPECTED, async (pod) => {
      await signal(k8s, space.namespace, pod, "redis", "SIGKILL");
    });
    expect(await group.history()).toHaveLength(2);
    expect((await verdict(group)).missing).toBe(0);
  });
});

describe.runIf(ALL).each(["deleted"])("without handlers the master's pod is %s", (how) => {
  test("its preStop hook hands over through Sentinel, without a lost write", async ({ k8s, space }) => {
    const group = space.group();
    await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
    await whole(group);
    const before = await group.master();
    await withoutHandlers(k8s, async () => {
      await space.client.startWriters(await group.throughService());
      await space.client.calm();
      await remove(k8s, space.namespace, before.name);
      const after = await waitUntil("another master without handlers", 30_000, async () => {
        const masters = (await group.redises()).filter(({ role }) => role === "master");
        const [one] = masters;
        if (masters.length !== 1 || one === undefined || one.pod === before.name)
          throw new Error(`masters: ${masters.map(({ pod }) => pod).join(", ")}`);
        return one.pod;
      });
      say(`${how} without handlers: ${before.name} → ${after}`);
    });
    // Annotate the ReplicaSet, so that its controller replaces the deleted pod at once. The controller may be in
    // backoff after a failed attempt to create the pod.
    await k8s.kubectl(["-n", space.namespace, "annotate", "replicasets", "--all", "redis-ha-test/again=now"]);
    await whole(group);
    expect((await verdict(group)).missing).toBe(0);
  });
});

/** The leader of the handlers stops during a change of master, and no other handler can take over. */
import { expect } from "vitest";
import { handlerPods } from "../../../cli/handlers.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Lease } from "../../../kube/types.ts";
import { ANNOTATION, LABEL, LEASE, MARK, REQUEST } from "../../../model/names.ts";
import { LEADERSHIP } from "../../../model/timing.ts";
import { type K8s, SYSTEM, signal } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { verdict } from "../lib/fault.ts";
import { leader, leadingProcess } from "../lib/handlers.ts";
import { masters } from "../lib/outage.ts";
import { test } from "../lib/scenario.ts";
import { type Breakpoint, type Moment, stopAt } from "../lib/stop-at.ts";
import { info, ipOf, monitored, podNamed, SENTINEL, votedEpoch } from "./lib/ask.ts";
import { hold, letStart, signalAll } from "./lib/faults.ts";
import { expectKept, write } from "./lib/recovery.ts";
import { A, B, C, request, SERVICE, startStore, untilReplaced, untilWhole } from "./lib/store.ts";

async function leaseAgeMs(k8s: K8s): Promise<number> {
  const { spec } = await k8s.kube.get<Lease>(PATH.leases(SYSTEM, LEASE));
  return Date.now() - Date.parse(String(spec?.renewTime));
}

/** Freezes all handler pods except the leader with SIGSTOP, and runs `work` with a breakpoint in the leader. */
async function withOneHandler(k8s: K8s, moment: Moment, work: (stop: Breakpoint, pod: string) => Promise<void>): Promise<void> {
  const pod = await leader(k8s);
  const others = (await handlerPods({ kube: k8s.kube, system: SYSTEM })).flatMap(({ metadata }) =>
    metadata?.name === undefined || metadata.name === pod ? [] : [metadata.name],
  );
  let stop: Breakpoint | undefined;
  try {
    for (const other of others) await signal(k8s, SYSTEM, other, "redis-ha", "SIGSTOP");
    stop = await stopAt(k8s, pod, moment);
    await waitUntil(`${pod} to renew the Lease`, 20_000, async () => {
      expect(await leader(k8s)).toBe(pod);
      expect(await leaseAgeMs(k8s)).toBeLessThan(LEADERSHIP.renewMs);
    });
    await work(stop, pod);
  } finally {
    stop?.close();
    for (const other of others) await signal(k8s, SYSTEM, other, "redis-ha", "SIGCONT");
  }
}

test("the sentinels keep the master if all handlers stop directly after the pause of a hand-over", async ({ k8s, space }) => {
  const group = await startStore(space);
  const [ip, epoch] = [await ipOf(group, A), await monitored(group, B, "config-epoch")];
  await space.client.startWriters(await group.throughService());
  await withOneHandler(k8s, { kind: "handover", step: "paused" }, async (stop) => {
    await space.client.calm();
    await request(group, "handover", B);
    await stop.reached(15_000);
    await waitUntil("writes to be paused", 10_000, async () => expect((await space.client.window()).gapMs).toBeGreaterThan(1500));
    await space.client.calm(30_000);
    expect(await masters(group)).toEqual([A]);
    for (const pod of [A, B, C])
      expect([await monitored(group, pod, "ip"), await monitored(group, pod, "config-epoch")]).toEqual([ip, epoch]);
  });
  await untilReplaced(group, A);
  await untilWhole(group);
  expect((await verdict(group)).missing).toBe(0);
});

test("a leader that lost the Lease and got it back asks for new votes", async ({ k8s, space }) => {
  // With the default down-after, Sentinel could fail over while the leader is stopped.
  const group = await startStore(space, { annotations: { [ANNOTATION.downAfter]: "60s" } });
  await write(group, "old");
  await hold(group, [A]);
  await withOneHandler(k8s, { kind: "failover", step: "voted" }, async (stop, pod) => {
    const [holder, before] = [await leadingProcess(k8s), await votedEpoch(group, B)];
    await signalAll(group, [A], ["redis"], "SIGKILL");
    await stop.reached(15_000);
    const voted = Math.max(await votedEpoch(group, B), await votedEpoch(group, C));
    expect(voted).toBeGreaterThan(before);
    // Freeze the Redis of pod C. The promotion then waits 1 s for C, which gives the leader time to get the Lease back.
    await signalAll(group, [C], ["redis"], "SIGSTOP");
    await waitUntil("the Lease to expire", 15_000, async () => expect(await leaseAgeMs(k8s)).toBeGreaterThan(LEADERSHIP.leaseMs));
    const since = new Date().toISOString();
    stop.resume();

    await untilReplaced(group, A);
    const record: { epoch?: number } = JSON.parse((await group.service()).metadata?.annotations?.[MARK.master] ?? "{}");
    expect(record.epoch, "the epoch of the new master").toBeGreaterThan(voted);
    expect(await leadingProcess(k8s)).toBe(holder);
    const { stdout } = await k8s.kubectl(["-n", SYSTEM, "logs", pod, `--since-time=${since}`]);
    expect(stdout, "the leader had the Lease again when it gave up").toMatch(/holding the lease.*"promote".*no longer leads/s);
  });
  await signalAll(group, [C], ["redis"], "SIGCONT");
  await letStart(group, [A]);
  await untilWhole(group);
  await expectKept(group, "old");
});

test("the Service stays with a promoted server that the answering sentinels do not know", async ({ k8s, space }) => {
  const group = await startStore(space);
  await write(group, "old");
  const [{ metadata }, former] = [await podNamed(group, B), await ipOf(group, A)];
  const before = JSON.parse((await group.service()).metadata?.annotations?.[MARK.master] ?? "{}");
  await withOneHandler(k8s, { kind: "handover", step: "promoted" }, async (stop) => {
    await request(group, "handover", B);
    await stop.reached(15_000);
    // Simulate a leader that dies after it has announced the new master to only one sentinel. The other handler pod
    // would then move the Service. That step has no breakpoint, so the test changes the Service's selector instead.
    const instance = metadata?.labels?.[LABEL.instance];
    const [ip, replid, epoch] = [await ipOf(group, B), await info(group, B, "master_replid"), await votedEpoch(group, B)];
    await signalAll(group, [B], [SENTINEL], "SIGSTOP");
    const record = JSON.stringify({ ...before, pod: B, uid: metadata?.uid, instance, ip, replid, epoch });
    await k8s.kube.mergePatch(PATH.services(group.namespace, SERVICE), {
      metadata: { annotations: { [MARK.master]: record, [REQUEST.handover]: null } },
      spec: { selector: { [LABEL.instance]: instance } },
    });
    expect([await monitored(group, A, "ip"), await monitored(group, C, "ip")]).toEqual([former, former]);
    stop.kill();
  });
  await waitUntil("one master", 30_000, async () => expect(await masters(group)).toHaveLength(1));
  await signalAll(group, [B], [SENTINEL], "SIGCONT");
  expect(await untilWhole(group)).toBe(B);
  await expectKept(group, "old");
});

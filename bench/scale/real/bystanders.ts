/** Measures what the pods and Services of other applications cost the handlers of one group. */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { handlerPods } from "../../../cli/handlers.ts";
import { ROUTINE } from "../../../model/timing.ts";
import { containerPid, waitFor } from "../../../scripts/cluster/cluster.ts";
import { type K8s, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { addForeignObjects } from "../../../test/e2e/lib/foreign-objects.ts";
import { metricSum } from "../../../test/e2e/lib/installation.ts";
import { askedBy } from "../../../test/e2e/lib/rights.ts";
import { containerCpuMs } from "../cpu.ts";
import type { Results } from "../results.ts";
import { CLUSTER, createGroup } from "./workloads.ts";

const NAMESPACE = "bystanders";
const SETTLE_MS = ROUTINE.calmAfterMs + 30_000;

/** Each Service has a cluster IP and a selector, so it has an EndpointSlice too. */
const serviceOf = (app: string): object => ({ selector: { app }, ports: [{ port: 80 }] });

const privateMebibytes = (pid: number): number =>
  Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;

/** Measures both replicas of the handlers while `work` runs. */
async function measure(results: Results, k8s: K8s, when: string, work: () => Promise<unknown>): Promise<void> {
  const pods = await handlerPods({ kube: k8s.kube, system: SYSTEM });
  const pids = await Promise.all(
    pods.map(({ metadata, spec }) =>
      containerPid(SYSTEM, metadata?.name ?? "", spec?.containers[0]?.name ?? "", { name: CLUSTER }),
    ),
  );
  const cpuMs = (): number => pids.reduce((sum, pid) => sum + containerCpuMs(pid), 0);
  const { used: requestsBefore } = await askedBy(SYSTEM, [CLUSTER]);
  const [cpuBefore, began] = [cpuMs(), performance.now()];
  await work();
  const [usedMs, tookMs] = [cpuMs() - cpuBefore, performance.now() - began];
  const { used: requests } = await askedBy(SYSTEM, [CLUSTER]);
  const perMinute = [...requests].map(
    ([right, count]) => [right, ((count - (requestsBefore.get(right) ?? 0)) * 60_000) / tookMs] as const,
  );
  results.add(`${when}: each replica`, {
    "highest private memory, MiB": Math.max(...pids.map(privateMebibytes)),
    "% of a core": (100 * usedMs) / tookMs / pids.length,
  });
  results.add(`${when}: requests of both replicas a minute`, Object.fromEntries(perMinute.filter(([, rate]) => rate > 0)));
}

/** The foreign objects are in the group's own namespace. Their pods are never scheduled. */
export async function measureBystanders(results: Results, k8s: K8s, count: number, seconds: number): Promise<void> {
  await k8s.kubectl(["create", "namespace", NAMESPACE]);
  await k8s.kubectl(["-n", NAMESPACE, "wait", "--for=create", "serviceaccount/default"]);
  await createGroup(k8s, NAMESPACE, "cache");
  await k8s.kubectl(["-n", NAMESPACE, "rollout", "status", "deployment/cache"], { timeoutMs: 300_000 });
  await sleep(SETTLE_MS);
  await measure(results, k8s, "alone", () => sleep(seconds * 1000));
  await measure(results, k8s, "while they are created", async () => {
    await addForeignObjects(k8s, NAMESPACE, [0, count], serviceOf);
    await waitFor({ what: "their EndpointSlices", timeoutMs: 600_000, everyMs: 5000 }, async () => {
      const { stdout } = await k8s.kubectl(["-n", NAMESPACE, "get", "endpointslices", "-o", "name"], { timeoutMs: 60_000 });
      return stdout.split("\n").length > count ? true : undefined;
    });
  });
  await sleep(SETTLE_MS);
  await measure(results, k8s, `beside ${count} pods and Services`, () => sleep(seconds * 1000));
  if ((await metricSum(k8s, 'redis_ha_groups{state="ok"}')) < 2) throw new Error("each replica should see a group that is ok");
}

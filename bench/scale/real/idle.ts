/** Measures the CPU use of real containers while no client sends commands. */
import { setTimeout as sleep } from "node:timers/promises";
import { handlerPods } from "../../../cli/handlers.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { SENTINEL_PORT } from "../../../model/names.ts";
import { ROUTINE } from "../../../model/timing.ts";
import { containerPid, waitFor } from "../../../scripts/cluster/cluster.ts";
import { type K8s, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { metricSum } from "../../../test/e2e/lib/installation.ts";
import { containerCpuMs } from "../cpu.ts";
import type { Results } from "../results.ts";
import { CLUSTER, createGroup, createPlainGroup, createWaitingGroup, PODS } from "./workloads.ts";

const NAMESPACE = "pods";
/** The scripts of a pod rest only when its group is complete, and they have seen the last change. */
const SETTLE_MS = ROUTINE.calmAfterMs + 30_000;

/** Returns the CPU use by container name, in % of a core. Each value is the mean over these pods. */
async function cpuOf(pods: readonly Pod[], seconds: number): Promise<Record<string, number>> {
  const used: Record<string, number> = {};
  const measure = async ({ metadata }: Pod, container: string): Promise<void> => {
    const pid = await containerPid(metadata?.namespace ?? "", metadata?.name ?? "", container, { name: CLUSTER });
    const before = containerCpuMs(pid);
    await sleep(seconds * 1000);
    used[container] = (used[container] ?? 0) + (containerCpuMs(pid) - before) / seconds / 10 / pods.length;
  };
  await Promise.all(
    pods.flatMap((pod) =>
      [...(pod.status?.containerStatuses ?? []), ...(pod.status?.initContainerStatuses ?? [])]
        .filter(({ state }) => state?.running !== undefined)
        .map(({ name }) => measure(pod, name)),
    ),
  );
  return used;
}

/**
 * Measures the CPU use of three groups in parallel: an idle group, a group that waits for a master, and a group without
 * redis-ha ("plain").
 */
export async function measurePods(results: Results, k8s: K8s, seconds: number, runs: number): Promise<void> {
  const groups = { idle: createGroup, waiting: createWaitingGroup, plain: createPlainGroup };
  const running = async (app: string): Promise<Pod[] | undefined> => {
    const query = { labelSelector: `app=${app}`, fieldSelector: "status.phase=Running" };
    const { items } = await k8s.kube.list<Pod>(PATH.pods(NAMESPACE), { query });
    return items.length === PODS ? items : undefined;
  };
  await k8s.kubectl(["create", "namespace", NAMESPACE]);
  await k8s.kubectl(["-n", NAMESPACE, "wait", "--for=create", "serviceaccount/default"]);
  const created = await Promise.all(
    Object.entries(groups).map(async ([app, create]) => {
      await create(k8s, NAMESPACE, app);
      const pods = await waitFor({ what: `the ${app} pods`, timeoutMs: 90_000, everyMs: 1000 }, () => running(app));
      return { app, pods };
    }),
  );
  await sleep(SETTLE_MS);
  for (let run = 1; run <= runs; run += 1) {
    const unit = runs === 1 ? "% of a core" : `run ${run}, % of a core`;
    await Promise.all(created.map(async ({ app, pods }) => results.add(`${app} pod, ${unit}`, await cpuOf(pods, seconds))));
  }
  const info = ["redis-cli", "-p", String(SENTINEL_PORT), "info", "sentinel"];
  const { stdout } = await k8s.kubectl(["-n", NAMESPACE, "exec", "plain-0", "--", ...info]);
  if (!stdout.includes(`slaves=${PODS - 1},sentinels=${PODS}`)) throw new Error(`the plain group is incomplete: ${stdout}`);
  if ((await metricSum(k8s, 'redis_ha_groups{state="ok"}')) !== 2)
    throw new Error("each replica should see one group that is ok");
  await k8s.kubectl(["delete", "namespace", NAMESPACE, "--wait=false"]);
}

/** Measures each replica of the handlers. */
export async function measureHandlers(results: Results, k8s: K8s, seconds: number): Promise<void> {
  await sleep(SETTLE_MS);
  const pods = await handlerPods({ kube: k8s.kube, system: SYSTEM });
  await Promise.all(pods.map(async (pod, at) => results.add(`idle replica ${at}, % of a core`, await cpuOf([pod], seconds))));
}

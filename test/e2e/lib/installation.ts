/** Scales the redis-ha installation under test, and reads its pods and metrics. */
import { text } from "node:stream/consumers";
import { handlerPods } from "../../../cli/handlers.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { DEPLOYMENT } from "../../../model/names.ts";
import { isReady } from "../../../scripts/driver/group.ts";
import { type K8s, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

const OWN = "app.kubernetes.io/name=redis-ha";

/** Scales both Deployments of redis-ha to `replicas` pods each. Waits until extra pods are gone and all are ready. */
export async function scaleRedisHa(k8s: K8s, replicas: number): Promise<void> {
  await k8s.kubectl(["-n", SYSTEM, "scale", "deployment", "-l", OWN, `--replicas=${replicas}`]);
  await waitUntil(`${replicas} replicas of redis-ha`, 90_000, async () => {
    const { items } = await k8s.kube.list<Pod>(PATH.pods(SYSTEM));
    const ready = items.filter(isReady);
    const wanted = replicas * Object.keys(DEPLOYMENT).length;
    if (items.length !== wanted || ready.length !== wanted) throw new Error(`${ready.length} ready of ${items.length}`);
  });
}

/** The pods of the webhook, including terminating pods. */
export async function webhookPods(k8s: K8s): Promise<Pod[]> {
  const query = { labelSelector: "app.kubernetes.io/component=server" };
  return (await k8s.kube.list<Pod>(PATH.pods(SYSTEM), { query })).items;
}

/** Waits until every pod of the webhook answers. After a node has booted again, its pods still look Ready for a while. */
export async function untilWebhookAnswers(k8s: K8s): Promise<void> {
  await waitUntil("all pods of the webhook", 90_000, async () => {
    for (const pod of await webhookPods(k8s)) {
      const name = pod.metadata?.name;
      await k8s.kubectl(["get", "--raw", `${PATH.pods(SYSTEM, name)}:8080/proxy/readyz`, "--request-timeout=2s"]);
      if (!isReady(pod)) throw new Error(`${name} is not Ready`);
    }
  });
}

/**
 * Returns the value of a metric series, such as `name{label="value"}`, from each handlers pod. The value is NaN for a
 * pod that does not export the series.
 */
export async function metricOfEachReplica(k8s: K8s, series: string): Promise<number[]> {
  return await Promise.all(
    (await handlerPods({ kube: k8s.kube, system: SYSTEM })).map(async ({ metadata }) => {
      const path = `/api/v1/namespaces/${SYSTEM}/pods/${metadata?.name}:8080/proxy/metrics`;
      const metrics = await text(await k8s.kube.open(path));
      const line = metrics.split("\n").find((one) => one.startsWith(`${series} `));
      return Number(line?.slice(series.length));
    }),
  );
}

/** Returns the sum of a metric series over the handlers pods that export it. */
export async function metricSum(k8s: K8s, series: string): Promise<number> {
  const each = await metricOfEachReplica(k8s, series);
  return each.filter((count) => !Number.isNaN(count)).reduce((sum, count) => sum + count, 0);
}

/** Creates many groups at once, and counts what goes wrong meanwhile. */
import { setTimeout as sleep } from "node:timers/promises";
import { PATH } from "../../../kube/paths.ts";
import type { CoreEvent, Lease, Pod } from "../../../kube/types.ts";
import { LEASE } from "../../../model/names.ts";
import { say } from "../../../scripts/cluster/progress.ts";
import { isReady } from "../../../scripts/driver/group.ts";
import { type K8s, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { metricSum } from "../../../test/e2e/lib/installation.ts";
import { counted, type Results } from "../results.ts";
import { createGroup, PODS } from "./workloads.ts";

const NAMESPACE = "default";
const LOOK_MS = 5000;

/** @param waitS the maximum wait for all pods to become Ready, in seconds. Results are recorded after a timeout too. */
export async function measureCreation(results: Results, k8s: K8s, groups: number, waitS: number): Promise<void> {
  const list = async <T>(path: string): Promise<T[]> => (await k8s.kube.list<T>(path, { timeoutMs: 60_000 })).items;
  const from = Date.now();
  const created = await Promise.allSettled(Array.from({ length: groups }, (_, at) => createGroup(k8s, NAMESPACE, `cache-${at}`)));
  results.add("refused Deployments", created.filter(({ status }) => status === "rejected").length);
  let ready = 0;
  while (ready < groups * PODS && Date.now() - from < waitS * 1000) {
    await sleep(LOOK_MS);
    ready = (await list<Pod>(PATH.pods(NAMESPACE))).filter(isReady).length;
    say(`${ready} of ${groups * PODS} pods are Ready`);
  }
  results.add("creation", { "Ready pods": ready, seconds: (Date.now() - from) / 1000 });
  for (const namespace of [SYSTEM, NAMESPACE]) {
    const restarts = (await list<Pod>(PATH.pods(namespace)))
      .flatMap(({ status }) => [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])])
      .flatMap(({ name, restartCount }) => Array<string>(restartCount).fill(name));
    results.add(`restarts in ${namespace}`, counted(restarts));
    // Count the Warning Events. They also reveal pods that the webhook refused (reason FailedCreate).
    const warnings = (await list<CoreEvent>(PATH.events(namespace)))
      .filter(({ type, lastTimestamp }) => type === "Warning" && !(Date.parse(lastTimestamp ?? "") < from))
      .flatMap(({ reason = "", message = "", count = 1 }) =>
        Array<string>(count).fill(/^\w+ probe \w+/.exec(message)?.[0] ?? reason),
      );
    results.add(`warnings in ${namespace}`, counted(warnings));
  }
  results.add("changes of the leader", (await k8s.kube.get<Lease>(PATH.leases(SYSTEM, LEASE))).spec?.leaseTransitions ?? 0);
  results.add("refused slots", await metricSum(k8s, 'redis_ha_acts_total{kind="give-slot",result="refused"}'));
}

/**
 * Installs, upgrades and removes the chart on a real Kubernetes cluster (scripts/cluster). Throws at the first failed
 * expectation.
 */
import { join } from "node:path";
import { PATH } from "../../kube/paths.ts";
import type { Deployment } from "../../kube/types.ts";
import { buildHelm } from "../../scripts/cluster/build/helm.ts";
import { buildProjectImages, down, kubeconfigPath, load, up } from "../../scripts/cluster/cluster.ts";
import { run } from "../../scripts/cluster/process.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { Group } from "../../scripts/driver/group.ts";
import { connectK8s, EXAMPLES, SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";

const SPACE = "chart-test";
const EXPECTED = { replicas: 2, sentinels: 3 };

export async function onCluster(name: string, chart: string): Promise<void> {
  await up({ name });
  const k8s = connectK8s({ cluster: name });
  try {
    const images = await buildProjectImages();
    await load(
      images.map(({ archive }) => archive),
      { name },
    );
    const program = await buildHelm();
    const helm = async (...args: string[]): Promise<void> => {
      await run(program, [...args, "--kubeconfig", kubeconfigPath({ name }), "-n", SYSTEM], { timeoutMs: 180_000 });
    };
    const deployment = async (): Promise<Deployment> => await k8s.kube.get<Deployment>(PATH.deployments(SYSTEM, "redis-ha"));

    await helm("install", "redis-ha", chart, "--create-namespace", "--wait", "--timeout", "150s");
    await k8s.kubectl(["create", "namespace", SPACE]);
    await waitUntil("the service account", 10_000, async () => {
      await k8s.kube.get(`/api/v1/namespaces/${SPACE}/serviceaccounts/default`);
    });
    const group = new Group(k8s, await ClientPod.start(k8s, SPACE), SPACE);
    await k8s.kubectl(["-n", SPACE, "apply", "-f", join(EXAMPLES, "quickstart.yaml")]);
    const { master } = await waitUntil("a whole group", 90_000, async () => await group.whole(EXPECTED));

    await helm("upgrade", "redis-ha", chart, "--set", "logLevel=debug,replicas=3", "--wait", "--timeout", "150s");
    check((await deployment()).status?.readyReplicas === 3, "three replicas are ready after the upgrade");
    // The upgrade must keep the caBundle that redis-ha wrote. Delete a pod to check this: without the caBundle, the API
    // server refuses the replacement pod.
    await k8s.kube.remove(PATH.pods(SPACE, master));
    await waitUntil("a whole group after a hand-over", 120_000, async () => {
      const { master: now } = await group.whole(EXPECTED);
      check(now !== master, "another master");
    });

    const before = (await group.pods()).map(({ metadata }) => metadata?.uid).toSorted();
    const refusal = await helm("uninstall", "redis-ha").catch(String);
    check(refusal?.includes(`still has groups: ${SPACE}/cache`) === true, "the group stops the removal");
    await helm("upgrade", "redis-ha", chart, "--reuse-values");
    await helm("uninstall", "redis-ha", "--no-hooks", "--wait", "--timeout", "120s");
    await group.ready(EXPECTED);
    const after = (await group.pods()).map(({ metadata }) => metadata?.uid).toSorted();
    check(JSON.stringify(before) === JSON.stringify(after), "the same pods run after the removal");
  } finally {
    k8s.close();
    await down({ name });
  }
}

function check(holds: boolean, what: string): void {
  if (!holds) throw new Error(`expected: ${what}`);
}

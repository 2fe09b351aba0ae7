/**
 * Tests that a group's pods are spread across nodes, and that a drain loses no writes. Also tests that redis-ha
 * disables its PodDisruptionBudget while a user's budget exists. The client connects through a NodePort and a load
 * balancer, like a client outside the cluster.
 */
import { expect } from "vitest";
import { NO_ADDRESS } from "../../handlers/observe/services/service-fact.ts";
import { PATH } from "../../kube/paths.ts";
import type { Node, Pod, PodDisruptionBudget } from "../../kube/types.ts";
import { ANNOTATION, budgetName, LABEL, REDIS_PORT, REQUEST } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { type K8s, signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { waitForEvent } from "./lib/events.ts";
import { CONFIRMED, underFault, verdict } from "./lib/fault.ts";
import { expectSteps } from "./lib/newest-timeline.ts";
import { annotatedQuickstart } from "./lib/quickstart.ts";
import { type Space, test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
/** An address from a range for documentation (RFC 5737). */
const BALANCER = "192.0.2.77";
const GROUP_BUDGET = budgetName("cache");
const USER_BUDGET = "mine";

const internalIp = ({ status }: Node): string => status?.addresses?.find(({ type }) => type === "InternalIP")?.address ?? "";

/**
 * Checks that the master is reachable at a load balancer's address. The test cluster has no load balancers, so this
 * function writes the address into the Service's status. kube-proxy then routes that address.
 */
async function loadBalanced({ k8s, group, space }: { k8s: K8s; group: Group; space: Space }): Promise<void> {
  const { run } = commandLine(ownCluster());
  const status = async (): Promise<string> => (await run("status", `${space.namespace}/cache`)).stdout;
  await waitUntil("a load balancer to be asked for", 60_000, async () => expect(await status()).toContain(NO_ADDRESS));
  await k8s.kube.mergePatch(`${PATH.services(space.namespace, "cache-master")}/status`, {
    status: { loadBalancer: { ingress: [{ ip: BALANCER }] } },
  });
  const outside = { ...(await group.throughService()), host: BALANCER };
  await waitUntil("the master at the load balancer's address", 30_000, async () => {
    expect(await status()).toContain(`LoadBalancer: ${BALANCER}:${REDIS_PORT}`);
    expect(JSON.stringify(await space.client.command(outside, "ROLE"))).toContain("master");
  });
}

test("spread, a drain under the budget, and kill -9 and hand-over through a node port", { timeout: 420_000 }, async ({
  k8s,
  space,
}) => {
  const group = space.group();
  await space.apply({ yaml: annotatedQuickstart(ANNOTATION.expose, "NodePort") });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  const { items: nodes } = await k8s.kube.list<Node>(PATH.nodes());
  expect(new Set((await group.pods()).map(({ spec }) => spec?.nodeName)).size, "spread").toBe(Math.min(nodes.length, 3));

  const read = async (): Promise<PodDisruptionBudget> =>
    await k8s.kube.get<PodDisruptionBudget>(PATH.podDisruptionBudgets(space.namespace, GROUP_BUDGET));
  const inForce = async (): Promise<void> => {
    const { spec, status } = await read();
    expect(spec?.maxUnavailable).toBe(1);
    expect(status).toMatchObject({ expectedPods: 3, desiredHealthy: 2, disruptionsAllowed: 1 });
  };
  await waitUntil("the budget in force", 30_000, inForce);
  await k8s.kube.mergePatch(PATH.podDisruptionBudgets(space.namespace, GROUP_BUDGET), { spec: { maxUnavailable: 3 } });
  await waitUntil("the repaired budget", 20_000, inForce);

  // Connect through a node that does not run the client, because kube-proxy treats local clients differently.
  const client = await k8s.kube.get<Pod>(PATH.pods(space.namespace, "client"));
  const otherNode = nodes.find(({ metadata }) => metadata?.name !== client.spec?.nodeName);
  const nodePort = (await group.service()).spec?.ports?.[0]?.nodePort ?? 0;
  expect(nodePort).toBeGreaterThan(0);
  const outside = {
    ...(await group.throughService()),
    host: otherNode === undefined ? "" : internalIp(otherNode),
    port: nodePort,
  };
  await space.client.startWriters(outside, CONFIRMED);
  await underFault(group, "kill -9, seen through a node port", EXPECTED, async (pod) => {
    await signal(k8s, space.namespace, pod, "redis", "SIGKILL");
  });
  await expectSteps(group, "failover");
  expect((await verdict(group)).missing).toBe(0);

  await space.client.startWriters(outside);
  await underFault(group, "hand-over, seen through a node port", EXPECTED, async () => {
    await k8s.kubectl(["-n", space.namespace, "annotate", "service", "cache-master", `${REQUEST.handover}=any`]);
  });
  await expectSteps(group, "handover");
  const node = (await group.master()).pod.spec?.nodeName ?? "";
  const options = ["--ignore-daemonsets", "--delete-emptydir-data", `--pod-selector=${LABEL.cluster}=cache`, "--timeout=90s"];
  try {
    await underFault(group, "kubectl drain under a budget, seen through a node port", EXPECTED, async () => {
      await k8s.kubectl(["drain", node, ...options]);
    });
    await expectSteps(group, "handover");
  } finally {
    await k8s.kubectl(["uncordon", node]);
  }
  expect((await verdict(group)).missing).toBe(0);

  const kubectl = async (...words: string[]): Promise<unknown> => await k8s.kubectl(["-n", space.namespace, ...words]);
  await kubectl("create", "poddisruptionbudget", USER_BUDGET, "--selector=app=cache", "--min-available=1");
  await waitUntil("the group's budget to select no pod", 20_000, async () => {
    const { spec, status } = await read();
    expect(spec?.selector).toBeUndefined();
    expect(status?.expectedPods).toBe(0);
  });
  const containing = `${USER_BUDGET} selects the same pods`;
  await waitForEvent(k8s, space.namespace, "Service", "cache-master", REASON.DisruptionBudgetChanged, { containing });
  await kubectl("delete", "poddisruptionbudget", USER_BUDGET);
  await waitUntil("the group's budget in force again", 30_000, inForce);

  // A group uses the settings of its newest pod. So the test need not wait for the end of the roll-out.
  const expose = async (value: string | null): Promise<void> => {
    const template = { metadata: { annotations: { [ANNOTATION.expose]: value } } };
    await k8s.kube.mergePatch(PATH.deployments(space.namespace, "cache"), { spec: { template } });
  };
  await expose("LoadBalancer");
  await loadBalanced({ k8s, group, space });
  await expose(null);
  await waitUntil("the Service to be ClusterIP again", 60_000, async () => {
    const { spec } = await group.service();
    expect(spec?.type).toBe("ClusterIP");
    expect(spec?.ports?.[0]?.nodePort).toBeUndefined();
  });
});

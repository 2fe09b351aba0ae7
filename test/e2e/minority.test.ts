/** In a group of five pods, the node with the master and one replica is cut off (docs/design/failover.md, simulator seed 750268). */
import { expect } from "vitest";
import { ANNOTATION, REDIS_PORT } from "../../model/names.ts";
import { heal, nodeExec, nodeNames, partition } from "../../scripts/cluster/cluster.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { MISTYPED_IMAGE, untilStuck } from "../../scripts/driver/stuck-pods.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { ownCluster } from "./lib/clusters.ts";
import { test } from "./lib/scenario.ts";

const FIVE = { replicas: 4, sentinels: 5 };

function deploymentOn(nodeName: string, replicas: number): { yaml: string } {
  const labels = { app: nodeName };
  const annotations = { [ANNOTATION.cluster]: "cache" };
  const containers = [{ name: "redis", image: "docker.io/library/redis:7", imagePullPolicy: "IfNotPresent" }];
  const template = { metadata: { labels, annotations }, spec: { nodeName, containers } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { yaml: JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: nodeName }, spec }) };
}

/**
 * Sends a write from the node itself and returns the reply. The client pod is unreachable while its node is cut off.
 */
async function writeFrom(node: string, ip: string, password: string): Promise<string> {
  const send = `exec 3<>/dev/tcp/${ip}/${REDIS_PORT}; printf 'AUTH ${password}\\nSET side ${node}\\n' >&3`;
  // A write gets no reply while the guard pauses the server.
  const script = `${send}; timeout 1 sed -n '2{p;q}' <&3 || true`;
  return (await nodeExec(node, ["bash", "-c", script], { name: ownCluster(), timeoutMs: 5000 })).stdout.trim();
}

test("two of five pods are cut off in a stuck rollout: their master refuses writes, and the other three go on", {
  timeout: 300_000,
}, async ({ space }) => {
  const cluster = { name: ownCluster() };
  const [small = "", large = ""] = nodeNames(cluster);
  const group = space.group();
  await space.apply(deploymentOn(small, 2));
  await waitUntil("a first master", WHOLE_MS, async () => await group.master());
  await space.apply(deploymentOn(large, 3));
  await waitUntil("a group of five", WHOLE_MS, async () => await group.whole(FIVE));
  const password = await group.password();
  const old = await group.master();
  expect(old.pod.spec?.nodeName).toBe(small);
  await waitUntil("the master to need two replicas", WHOLE_MS, async () => {
    expect(await space.client.command(await group.at(old.ip), "CONFIG", "GET", "min-replicas-to-write")).toContain("2");
  });
  const others = (await group.pods()).flatMap(({ spec, status }) => (spec?.nodeName === large ? (status?.podIP ?? []) : []));

  // With a vote for the pod that never starts, the other three would be no majority.
  const kubectl = (...args: string[]): Promise<unknown> => group.k8s.kubectl(["-n", space.namespace, ...args]);
  await kubectl("patch", "deployment", small, "-p", MISTYPED_IMAGE);
  await untilStuck(group);

  await partition(small, cluster);
  try {
    await waitUntil("a master among the three", WHOLE_MS, async () => {
      expect(await Promise.all(others.map((ip) => writeFrom(large, ip, password)))).toContain("+OK");
    });
    // An armed guard makes it a replica. Otherwise min-replicas-to-write stops it.
    await waitUntil("the old master to refuse writes", 15_000, async () => {
      expect(await writeFrom(small, old.ip, password)).toMatch(/^-(READONLY|NOREPLICAS)/);
    });
  } finally {
    await heal(small, cluster);
  }
  await waitUntil("the end of the rollout", WHOLE_MS, () => kubectl("rollout", "undo", "deployment", small));
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(FIVE));
  const master = await group.master();
  expect(await space.client.command(await group.at(master.ip), "GET", "side")).toBe(large);
  // The former master applies replicated writes only after redis-ha has disconnected its clients and lifted its pause.
  await waitUntil("the write on the former master", 10_000, async () => {
    expect(await space.client.command(await group.at(old.ip), "GET", "side")).toBe(large);
  });
});

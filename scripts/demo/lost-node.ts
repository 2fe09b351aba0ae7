/** The demo's step in which a node loses its power, and clients without any setting go on. */

import { handlerPods, readFromPod } from "../../cli/handlers.ts";
import { step } from "../cluster/progress.ts";
import type { Expected, Group } from "../driver/group.ts";
import { SYSTEM } from "../driver/k8s.ts";
import { loseMastersNode, setNodeAgent } from "../driver/lost-node.ts";
import { waitUntil } from "../driver/wait.ts";
import type { Gaps } from "../writer/default-client.ts";
import { bold, green, line } from "./output.ts";

/** Long enough for redis-ha to move a pod from a crowded node. */
const SPREAD_MS = 180_000;

async function untilSpread(group: Group): Promise<void> {
  await waitUntil("one Ready pod on each node", SPREAD_MS, async () => {
    const pods = await group.pods();
    const ready = pods.filter(({ status }) => status?.conditions?.some((one) => one.type === "Ready" && one.status === "True"));
    const nodes = new Set(ready.map(({ spec }) => spec?.nodeName));
    if (nodes.size < pods.length) throw new Error(`they are on ${[...nodes].join(", ")}`);
  });
}

/** Returns undefined in a cluster whose nodes the demo cannot power off. */
export async function showLostNode(group: Group, expected: Expected): Promise<Gaps | undefined> {
  const { k8s } = group;
  if (!("cluster" in k8s.where)) {
    line("skipped: the demo powers off a node only in the project's own cluster (docs/install.md)");
    return undefined;
  }
  await step("kubectl apply -k manifests/overlays/node-agent", () => setNodeAgent(k8s, true));
  await untilSpread(group);
  const gaps = await loseMastersNode(group, k8s.where.cluster);
  const { writer, blpop, subscriber } = gaps;
  line(
    `${green("ioredis went on")}: the writer after ${bold(`${writer} ms`)}, BLPOP after ${blpop} ms, the subscriber after ${subscriber} ms`,
  );
  await waitUntil("the pods of that node", SPREAD_MS, async () => {
    await group.whole(expected, { lists: false });
    // The status page can use any pod of the handlers.
    for (const { metadata } of await handlerPods({ kube: k8s.kube, system: SYSTEM }))
      await readFromPod({ kube: k8s.kube, system: SYSTEM }, metadata?.name ?? "", "/groups");
  });
  line("the node has its power back, and its pod is a replica");
  return gaps;
}

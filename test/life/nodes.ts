/** What happens to the cluster's nodes. Each function leaves its node on and uncordoned, even if it fails. */
import { expect } from "vitest";
import { askHandlers } from "../../cli/handlers.ts";
import { nodeFact } from "../../handlers/observe/watch/nodes.ts";
import { PATH } from "../../kube/paths.ts";
import { claimsOf } from "../../model/volumes/pool.ts";
import { poweroff, poweron } from "../../scripts/cluster/cluster.ts";
import { SYSTEM } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "../e2e/lib/cli.ts";
import { BYSTANDER_LABEL } from "./bystander.ts";
import { type Life, STEP_MS } from "./life.ts";
import { CLIENT_NODE } from "./running-client.ts";
import type { World } from "./world.ts";

export const NODES = ["node-1", "node-2", "node-3"];

export async function drain({ k8s }: World, node: string, meanwhile?: () => Promise<void>): Promise<void> {
  const options = ["--ignore-daemonsets", "--delete-emptydir-data", `--pod-selector=!${BYSTANDER_LABEL}`];
  try {
    await k8s.kubectl(["drain", node, ...options], { timeoutMs: STEP_MS });
    await meanwhile?.();
  } finally {
    await k8s.kubectl(["uncordon", node]);
  }
}

export async function reboot({ k8s, cluster }: World, node: string, whileOff?: () => Promise<unknown>): Promise<void> {
  await poweroff(node, { name: cluster });
  try {
    await whileOff?.();
  } finally {
    await poweron(node, { name: cluster });
  }
  await waitUntil(node, STEP_MS, async () => expect(nodeFact(await k8s.kube.get(PATH.nodes(node))).ready).toBe(true));
}

/** The same machine stands in for the new one. It gets a new Node object, and `deleteVolumes` takes its disk. */
export const replace = (world: World, node: string): Promise<void> =>
  reboot(world, node, () => world.k8s.kube.remove(PATH.nodes(node)));

export async function deleteVolumes(life: Life, node: string): Promise<void> {
  const { k8s } = life.world;
  const { items } = await k8s.kube.list(PATH.persistentVolumeClaims(life.namespace));
  for (const { name, annotations } of items.map(({ metadata }) => metadata)) {
    if (annotations?.["volume.kubernetes.io/selected-node"] !== node) continue;
    const pods = (await life.pods()).filter((pod) => claimsOf(pod).includes(name)).map(({ metadata }) => `pod/${metadata?.name}`);
    await k8s.kubectl(["-n", life.namespace, "delete", "--ignore-not-found", `pvc/${name}`, ...pods], { timeoutMs: STEP_MS });
  }
}

/** Waits until the status of each group passes the check. */
const untilGroups = ({ k8s }: World, what: string, check) =>
  waitUntil(what, STEP_MS, async () => {
    const answer = await askHandlers({ kube: k8s.kube, system: SYSTEM });
    if (!answer.ok) throw new Error(answer.why);
    expect(answer.groups).not.toEqual([]);
    answer.groups.forEach(check);
    return answer.groups;
  });

const nodeOfMaster = ({ master, members }) => members.find(({ pod }) => pod === master)?.node;

/** The clients' node keeps its power, so at least one master must run elsewhere. */
async function untilReadyForFailure(world: World) {
  const groups = await untilGroups(world, "groups that survive any node", ({ survival }) =>
    expect(survival, JSON.stringify(survival)).toMatchObject({ node: true, settled: true }),
  );
  if (groups.some((group) => nodeOfMaster(group) !== CLIENT_NODE)) return groups;
  await commandLine(world.cluster).run("switchover", `${groups[0].namespace}/${groups[0].cluster}`, "--yes");
  return await untilReadyForFailure(world);
}

/**
 * The node with most masters has no power until each group has a master elsewhere, and the open pages show trouble.
 * Returns when it lost its power.
 */
export async function failPower(world: World): Promise<number> {
  const groups = await untilReadyForFailure(world);
  const mastersOn = (node) => groups.filter((group) => nodeOfMaster(group) === node).length;
  const [lost] = NODES.filter((node) => node !== CLIENT_NODE).toSorted((a, b) => mastersOn(b) - mastersOn(a));
  say(`${lost} loses its power, with ${mastersOn(lost)} masters`);
  const others = NODES.filter((node) => node !== lost);
  const failedAt = Date.now();
  await reboot(world, lost, async () => {
    await untilGroups(world, `masters without ${lost}`, (group) => expect(others).toContain(nodeOfMaster(group)));
    for (const page of world.dashboard.openPages)
      await waitUntil("a page that shows trouble", STEP_MS, async () =>
        expect(await page.shown()).toMatchObject({ state: expect.not.stringMatching(/^(ok|unknown)$/), isCurrent: true }),
      );
  });
  return failedAt;
}

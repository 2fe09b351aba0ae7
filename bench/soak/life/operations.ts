/** The ordinary operations of a life run. None of them may lose a write. */
import { randomUUID } from "node:crypto";
import { nodeFact } from "../../../handlers/watch/nodes.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Node, PersistentVolumeClaim } from "../../../kube/types.ts";
import { SECRET_KEY, secretName } from "../../../model/names.ts";
import { claimsOf } from "../../../model/volumes/pool.ts";
import { poweroff, poweron } from "../../../scripts/cluster/cluster.ts";
import { require_ } from "../../../scripts/driver/group-answers.ts";
import { install, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { labelZone } from "../../../test/e2e/lib/zones.ts";
import { type LifeGroup, PATIENCE_MS } from "./groups.ts";
import type { Life, Step } from "./step.ts";

export async function untilNode({ k8s }: Life, node: string, state: "ready" | "unreachable"): Promise<void> {
  await waitUntil(node, PATIENCE_MS, async () =>
    require_(nodeFact(await k8s.kube.get<Node>(PATH.nodes(node)))[state], `not ${state}`),
  );
}

/** Drains the nodes in turn. Only the disruption budgets hold the next drain back, as in a managed upgrade. */
const withEachDrained =
  (work: (life: Life, node: string) => Promise<void>): Step =>
  async (life) => {
    for (const node of life.nodes) {
      try {
        const drain = ["drain", node, "--ignore-daemonsets", "--delete-emptydir-data", `--timeout=${PATIENCE_MS}ms`];
        await life.k8s.kubectl(drain, { timeoutMs: 2 * PATIENCE_MS });
        await work(life, node);
      } finally {
        await life.k8s.kubectl(["uncordon", node]);
      }
    }
  };

async function reboot(life: Life, node: string): Promise<void> {
  await poweroff(node, life);
  await poweron(node, life);
}

/** The same machine stands in for the new one. It gets a new Node object, and its local volumes are deleted. */
async function replace(life: Life, node: string): Promise<void> {
  await poweroff(node, life);
  await life.k8s.kube.remove(PATH.nodes(node)).finally(() => poweron(node, life));
  await untilNode(life, node, "ready");
  await labelZone(life.k8s, node);
  await life.each((group) => deleteVolumes(group, node));
}

async function deleteVolumes(group: LifeGroup, node: string): Promise<void> {
  const { items } = await group.k8s.kube.list<PersistentVolumeClaim>(PATH.persistentVolumeClaims(group.namespace));
  for (const { metadata: { name = "", annotations } = {} } of items) {
    if (annotations?.["volume.kubernetes.io/selected-node"] !== node) continue;
    const pods = (await group.pods()).filter((pod) => claimsOf(pod).includes(name));
    await group.kubectl(["delete", "--ignore-not-found", `pvc/${name}`, ...pods.map(({ metadata }) => `pod/${metadata?.name}`)]);
    // The new volume pins its pod, so the next node must not be cordoned before the pod has its place.
    await group.untilWhole();
  }
}

/** Changes the Secret, then the client, then the pods. */
async function changePassword(life: Life, group: LifeGroup): Promise<void> {
  const password = randomUUID();
  const target = await group.throughService();
  await group.k8s.kube.mergePatch(PATH.secrets(group.namespace, secretName(group.cluster)), {
    stringData: { [SECRET_KEY]: password },
  });
  group.own = { service: target.host, password };
  await group.untilWhole();
  await life.checkWrites(group);
  await group.startWriter();
  await group.restart();
}

const scaleAndBack =
  (servers: number): Step =>
  (life) =>
    life.inTurn((group) => group.scale(servers).finally(() => group.scale(3)));

export const OPERATIONS: Readonly<Record<string, Step>> = {
  "upgrade-nodes": withEachDrained(reboot),
  "replace-nodes": withEachDrained(replace),
  "roll-out": (life) => life.inTurn((group) => group.restart()),
  "scale-up": scaleAndBack(5),
  "scale-down": scaleAndBack(2),
  "apply-again": (life) => life.each((group) => group.apply()),
  "new-password": (life) => life.inTurn((group) => changePassword(life, group)),
  // The same build stands in for a new release. test/install upgrades from the last one.
  "upgrade-redis-ha": async ({ k8s }) => {
    await k8s.kubectl(["-n", SYSTEM, "rollout", "restart", "deployment"]);
    await install(k8s);
  },
};

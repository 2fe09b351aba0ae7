/**
 * Runs the quickstart's group on three nodes of a real cluster. The client programs run on a fourth node. They use the
 * cluster's DNS and that node's kube-proxy.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { FAULTS } from "../../bench/failover/faults.ts";
import type { RedisHaStack } from "../../bench/failover/redis-ha-stack.ts";
import { untilWhole } from "../../bench/failover/run.ts";
import { Site } from "../../bench/failover/site.ts";
import { chooseKubernetes } from "../../scripts/cluster/build/all.ts";
import { down, heal, nodeCommand, partition, poweroff, poweron, up } from "../../scripts/cluster/cluster.ts";
import { fullName } from "../../scripts/cluster/images/catalog.ts";
import { withClusterDns } from "../../scripts/driver/cluster-dns.ts";
import { setNodeAgent, untilGuarded } from "../../scripts/driver/lost-node.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { type Environment, writersIn } from "./environment.ts";

const NODES = 4;
const CUT_OFF_MS = 30_000;
const NODE_OFF = "the master's node loses its power and stays off";
const OTHER_MASTER_MS = 60_000;
const BATCH = 500;

export interface ClusterOptions {
  readonly cluster: string;
  readonly image: string;
  readonly keep: boolean;
}

export async function openCluster({ cluster, image, keep }: ClusterOptions): Promise<Environment> {
  const full = fullName(image);
  await up({ name: cluster, nodes: NODES, images: [full], restartBackoffMaxS: 1 });
  const site = await Site.open(cluster, full);
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-clients-"));
  const off: string[] = [];
  const close = async (): Promise<void> => {
    if (keep) await powerOn(site, off);
    rmSync(folder, { recursive: true, force: true });
    if (keep) await site.close();
    site.k8s.close();
    if (!keep) await down({ name: cluster });
  };
  try {
    const stack = await site.redisHaStack();
    await untilWhole(stack, "at the start");
    return {
      ...(await environmentOf(site, stack, folder, off)),
      about: { image: full, kubernetes: chooseKubernetes(), nodes: NODES },
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

async function powerOn({ cluster }: Site, off: string[]): Promise<void> {
  for (const node of off.splice(0)) await poweron(node, { name: cluster });
}

/** @param off the nodes that a fault has left without power */
async function environmentOf(
  site: Site,
  stack: RedisHaStack,
  folder: string,
  off: string[],
): Promise<Omit<Environment, "about" | "close">> {
  const { group } = stack;
  const { client } = group;
  const target = await group.throughService();
  const ownMounts = withClusterDns(stack.namespace, folder);
  return {
    kind: "cluster",
    target,
    faults: {
      kill9: what("kill9"),
      handover: what("handover"),
      delete: what("delete"),
      rollout: what("rollout"),
      partition: `${what("partition")} for ${CUT_OFF_MS / 1000} s`,
      "node-off": NODE_OFF,
      "node-off-agent": `${NODE_OFF}, with the node agent`,
    },
    place: (command) => nodeCommand(site.clientNode, [...ownMounts, ...command], { name: site.cluster }),
    calm: async (next) => {
      await powerOn(site, off);
      await setNodeAgent(site.k8s, next === "node-off-agent");
      await untilWhole(stack, "before a fault");
      await untilGuarded(group);
    },
    fault: async (name) => {
      if (!name.startsWith("node-off")) return await make(stack, name).then(() => "over");
      const { node } = await stack.master();
      off.push(node);
      await poweroff(node, { name: site.cluster });
      return "stays";
    },
    missing: async (keys) => {
      const lost: string[] = [];
      for (let start = 0; start < keys.length; start += BATCH) {
        const batch = keys.slice(start, start + BATCH);
        const reply = await client.command(target, "MGET", ...batch);
        if (!Array.isArray(reply)) throw new Error(`MGET answered ${String(reply)}`);
        lost.push(...batch.filter((_, index) => reply[index] === null));
      }
      return lost;
    },
    strays: async () => {
      const master = await group.master();
      const found: string[] = [];
      for (const { ip, pod } of await group.redises()) {
        if (ip === master.ip) continue;
        const list = String(await client.command(await group.at(ip), "CLIENT", "LIST"));
        found.push(...writersIn(list).map((line) => `${pod}: ${line}`));
      }
      return found;
    },
    flush: async () => {
      await client.command(target, "FLUSHALL");
    },
  };
}

function what(name: string): string {
  const fault = FAULTS[name];
  if (fault === undefined) throw new Error(`the failover benchmark has no fault ${name}`);
  return fault.what;
}

async function make(stack: RedisHaStack, name: string): Promise<void> {
  const fault = FAULTS[name];
  if (fault === undefined) throw new Error(`no fault is called ${name}`);
  const { pod, node } = await stack.master();
  if (name === "partition") {
    // Keep the node cut off until well after the failover. This reveals clients that hang on their old connection:
    // their writes stop for longer than those of clients that reconnect.
    await partition(node, { name: stack.cluster });
    try {
      await sleep(CUT_OFF_MS);
    } finally {
      await heal(node, { name: stack.cluster });
    }
  } else {
    await fault.make({ stack, pod, node });
  }
  if (fault.anyMaster !== true) {
    await waitUntil(`another master after ${name}`, OTHER_MASTER_MS, async () => {
      if ((await stack.master()).pod === pod) throw new Error(`the Service still leads to ${pod}`);
    });
  }
  await untilWhole(stack, `after ${name}`);
}

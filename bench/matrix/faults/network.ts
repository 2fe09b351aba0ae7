/** Faults of the network and of whole nodes. */
import { SENTINEL_PORT } from "../../../model/names.ts";
import { delay, heal, partition, poweroff, poweron } from "../../../scripts/cluster/cluster.ts";
import { filter, unfilter } from "../../../test/e2e/lib/firewall.ts";
import { voteForRival } from "../../../test/servers/split-vote.ts";
import type { Faults, MatrixFault, Scene } from "../fault.ts";
import { others, seconds, untilAnotherMaster } from "./steps.ts";

function partitioned(time: number, clientWithMaster: boolean): MatrixFault {
  return {
    what: `the master's node cut off for ${time} s, the client ${clientWithMaster ? "with the master" : "on the other side"}`,
    allowed: "isolated",
    clientWithMaster,
    act: async ({ stack, node }) => {
      await partition(node, { name: stack.cluster });
      try {
        await seconds(time);
      } finally {
        await heal(node, { name: stack.cluster });
      }
    },
  };
}

/** Filters packets on the master's node with these rules, for `time` seconds. */
async function filtered({ stack, node }: Scene, rules: readonly string[], time: number): Promise<void> {
  await filter(stack.k8s, node, rules);
  try {
    await seconds(time);
  } finally {
    await unfilter(stack.k8s, node);
  }
}

const otherAddresses = async (scene: Scene): Promise<string[]> => (await others(scene)).map(({ status }) => status?.podIP ?? "");

function rulesToIsolate({ ip }: Scene, from: readonly string[]): string[] {
  const set = `{ ${from.join(", ")} }`;
  return [`ip saddr ${ip} ip daddr ${set} drop`, `ip saddr ${set} ip daddr ${ip} drop`];
}

export const NETWORK: Faults = {
  poweroff: {
    what: "the master's node loses its power, and boots again",
    allowed: "death",
    act: async (scene) => {
      const { node, stack } = scene;
      await poweroff(node, { name: stack.cluster });
      try {
        await untilAnotherMaster(scene);
      } finally {
        await poweron(node, { name: stack.cluster });
      }
    },
  },
  "partition-5": partitioned(5, false),
  "partition-60": partitioned(60, false),
  "partition-5-inside": partitioned(5, true),
  "partition-60-inside": partitioned(60, true),
  "majority-isolated": {
    what: "only the other pods cannot reach the master, for 20 s",
    allowed: "isolated",
    act: async (scene) => await filtered(scene, rulesToIsolate(scene, await otherAddresses(scene)), 20),
  },
  "split-vote": {
    what: "only the other pods cannot reach the master, for 15 s, and the vote is split",
    allowed: "isolated",
    act: async (scene) => {
      const addresses = await otherAddresses(scene);
      const voter = await scene.stack.group.at(addresses[0] ?? "", SENTINEL_PORT);
      const resumeHellos = await voteForRival((...words) => scene.client.command(voter, ...words), scene.ip);
      try {
        await filtered(scene, rulesToIsolate(scene, addresses), 15);
      } finally {
        await resumeHellos();
      }
    },
  },
  "loss-out": {
    what: "30 % of the packets that the master's pod sends are lost for 15 s",
    allowed: "none",
    act: async (scene) => await filtered(scene, [`ip saddr ${scene.ip} numgen random mod 100 < 30 drop`], 15),
  },
  "loss-in": {
    what: "30 % of the packets to the master's pod are lost for 15 s",
    allowed: "none",
    act: async (scene) => await filtered(scene, [`ip daddr ${scene.ip} numgen random mod 100 < 30 drop`], 15),
  },
  "delay-300": {
    what: "every packet to and from the master's pod 300 ms late for 20 s",
    allowed: "none",
    act: async ({ stack, node, ip }) => {
      const end = await delay(node, ip, 300, { name: stack.cluster });
      try {
        await seconds(20);
      } finally {
        await end();
      }
    },
  },
  "deaf-replicas": {
    what: "no packet of the master reaches the other pods, for 20 s",
    allowed: "mute",
    act: async (scene) => {
      const addresses = (await others(scene)).map(({ status }) => status?.podIP ?? "");
      await filtered(scene, [`ip saddr ${scene.ip} ip daddr { ${addresses.join(", ")} } drop`], 20);
    },
  },
};

/** The master's node is lost while the workload is half-finished. The gaps compare with that of `poweroff`. */
import { poweroff, poweron } from "../../../scripts/cluster/cluster.ts";
import { MISTYPED_IMAGE, NO_FITTING_NODE, untilStuck } from "../../../scripts/driver/stuck-pods.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import type { RedisHaStack } from "../../failover/redis-ha-stack.ts";
import type { Faults, MatrixFault } from "../fault.ts";
import { untilAnotherMaster } from "./steps.ts";

const WRITES_MS = 30_000;
const UNDO = ["rollout", "undo"];

const change = ({ k8s, namespace, workload }: RedisHaStack, words: readonly string[]): Promise<unknown> =>
  k8s.kubectl(["-n", namespace, ...words, workload]);

/** `begin` and `end` are the words of kubectl commands for the workload. */
const nodeLostWhile = (state: string, begin: readonly string[], end: readonly string[]): MatrixFault => ({
  what: `the master's node loses its power while ${state}`,
  allowed: "death",
  prepare: async (stack) => {
    await change(stack, begin);
    await untilStuck(stack.group);
  },
  act: async (scene) => {
    const { stack, node, client } = scene;
    await poweroff(node, { name: stack.cluster });
    try {
      await untilAnotherMaster(scene);
      const { acked } = await client.window();
      await waitUntil("writes while the state lasts", WRITES_MS, async () => {
        if ((await client.window()).acked === acked) throw new Error("no write is acknowledged");
      });
    } finally {
      await poweron(node, { name: stack.cluster });
    }
    // The API server may still send its request to the webhook's pod on that node.
    await waitUntil("the end of the state", WRITES_MS, () => change(stack, end));
  },
});

export const LASTING: Faults = {
  "poweroff-no-image": nodeLostWhile("a rollout is stuck on a mistyped image", ["patch", "-p", MISTYPED_IMAGE], UNDO),
  "poweroff-pending": nodeLostWhile("the new pod of a rollout is Pending", ["patch", "-p", NO_FITTING_NODE], UNDO),
  "poweroff-scaling": nodeLostWhile("a scale-up to 7 finds no nodes", ["scale", "--replicas=7"], ["scale", "--replicas=3"]),
};

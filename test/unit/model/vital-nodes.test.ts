/** Which nodes the control plane needs, and which take workloads, by the labels and taints of the distributions. */
import { expect, test } from "vitest";
import { workersOf } from "../../../handlers/decide/placement/losses.ts";
import { CONTROL_PLANE, type Nodes, vitalNodes } from "../../../model/workloads/nodes.ts";

const ETCD = "node-role.kubernetes.io/etcd";
const SERVER = [CONTROL_PLANE, ETCD];

/** Each node has its keys both as labels and as taints. */
function nodesWith(keysOfEach: readonly (readonly string[])[]): Nodes {
  return new Map(
    keysOfEach.map((keys, index) => {
      const name = `n${index}`;
      const labels = Object.fromEntries(keys.map((key) => [key, "true"]));
      const taints = keys.map((key) => ({ key, effect: "NoSchedule" }));
      return [name, { name, zone: undefined, labels, taints, cordoned: false, ready: true, unreachable: false }];
    }),
  );
}

test.for<[string, string[][], string[]]>([
  ["one server", [[CONTROL_PLANE], []], ["n0"]],
  ["MicroK8s", [["node.kubernetes.io/microk8s-controlplane"], []], ["n0"]],
  ["two servers with etcd", [SERVER, SERVER, []], ["n0", "n1"]],
  ["split roles", [[CONTROL_PLANE], [CONTROL_PLANE], [ETCD], []], ["n2"]],
  ["three servers with etcd", [SERVER, SERVER, SERVER, []], []],
  ["two servers with another database", [[CONTROL_PLANE], [CONTROL_PLANE], []], []],
  ["no other node", [SERVER, SERVER], []],
])("vital nodes: %s", ([, keys, vital]) => {
  expect([...vitalNodes(nodesWith(keys))]).toEqual(vital);
});

test("a dedicated server is no worker", () => {
  const nodes = nodesWith([[CONTROL_PLANE], ["node-role.kubernetes.io/master"], ["CriticalAddonsOnly"], ["team"]]);
  expect([...workersOf(nodes).node]).toEqual(["n3"]);
});

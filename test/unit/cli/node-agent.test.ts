import { expect, test } from "vitest";
import { agentCoverage, nodesWithoutAgent } from "../../../cli/doctor/agent-coverage.ts";
import { type Facts, MISSING } from "../../../cli/doctor/findings.ts";
import { nodeAgents } from "../../../cli/doctor/node-agent.ts";
import { manifests } from "../../../cli/install/manifests.ts";
import type { DaemonSet, Node, Pod } from "../../../kube/types.ts";
import { POD_SECURITY } from "../../../model/names.ts";
import { abilitiesOf, type Trials } from "../../../node-agent/abilities.ts";
import { healthy } from "./doctor-facts.ts";

const told = (nodeAgent: Facts["nodeAgent"], level: string = "privileged"): string[] =>
  nodeAgents({ ...healthy(), nodeAgent, systemLabels: { [POD_SECURITY.label]: level } }).map(
    (one) => `${one.level}: ${one.message}`,
  );
const WORKING = { nodes: 1, agents: [{ node: "a", limits: [] }] };

test("the agent is optional, runs in the image of the handlers, and has only the documented privileges", () => {
  expect(JSON.stringify(manifests())).not.toContain("node-agent");
  const objects = manifests({ nodeAgent: true, image: "example.org/redis-ha:1" });
  expect(objects[0]?.metadata?.labels?.[POD_SECURITY.label]).toBe("privileged");
  expect(objects.findLast(({ kind }) => kind === "ClusterRole")).toMatchObject({
    rules: ["pods", "services"].map((kind) => ({ resources: [kind], verbs: ["list", "watch"] })),
  });
  expect((objects.at(-1) as DaemonSet).spec?.template.spec?.containers).toMatchObject([
    { image: "example.org/redis-ha:1", securityContext: { capabilities: { drop: ["ALL"], add: ["NET_ADMIN", "SYS_ADMIN"] } } },
  ]);
});

test("doctor says what a missing agent costs, and nothing about a working one", () => {
  expect(told(MISSING)).toEqual([expect.stringMatching(/^hint: .* not installed, so clients .* can hang/)]);
  expect(told(WORKING)).toEqual([]);
});

test("doctor names the nodes on which the agent cannot work", () => {
  expect(told({ nodes: 3, agents: ["a", "b"].map((node) => ({ node, limits: ["cannot destroy sockets"] })) })).toEqual([
    expect.stringMatching(/^warning: .* missing on 1 of 3 nodes/),
    "warning: the node agent on a, b cannot destroy sockets",
  ]);
});

test("doctor warns after the default installation was applied over the agent's", () => {
  expect(told(WORKING, "restricted")).toEqual([expect.stringMatching(/^warning: .* gets no new pods/)]);
});

const INSTALLED = manifests({ nodeAgent: true });
const DAEMON_SET = INSTALLED.at(-1) as DaemonSet;

test("the agent preempts no pod, and the class of the Deployments keeps its immutable fields", () => {
  const classNamed = (name: string | undefined): object | undefined =>
    INSTALLED.find(({ kind, metadata }) => kind === "PriorityClass" && metadata?.name === name);
  expect(classNamed(DAEMON_SET.spec?.template.spec?.priorityClassName)).toMatchObject({ preemptionPolicy: "Never" });
  expect(classNamed("redis-ha")).toMatchObject({ value: 1_000_000_000 });
  expect(classNamed("redis-ha")).not.toHaveProperty("preemptionPolicy");
});

test("doctor names a node that the agent leaves out, unless it is virtual, dead, or not Linux", () => {
  const node = (name: string, labels: object = {}, status = "True"): Node => ({
    metadata: { name, labels: { "kubernetes.io/os": "linux", ...labels } },
    status: { conditions: [{ type: "Ready", status }] },
  });
  const nodes = [
    ...["served", "full", "tainted"].map((name) => node(name)),
    node("fargate", { "eks.amazonaws.com/compute-type": "fargate" }),
    node("virtual", { type: "virtual-kubelet" }),
    node("windows", { "kubernetes.io/os": "windows" }),
    node("dead", {}, "Unknown"),
  ];
  const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["full"] }] }];
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
  const agents: Pod[] = [{ spec: { containers: [], nodeName: "served" } }, { spec: { containers: [], affinity } }];
  const left = nodesWithoutAgent(DAEMON_SET, nodes, agents);
  expect(left).toEqual(["tainted"]);
  expect(agentCoverage({ ...healthy(), nodesWithoutAgent: left })).toMatchObject([{ level: "hint", check: "node-agent" }]);
});

test("doctor names the nodes on which the agent leaves connections out", () => {
  const good = { readConntrack: undefined, destroySockets: undefined, enterNamespaces: undefined, readServices: undefined };
  const nodes: Record<string, Trials> = {
    a: { ...good, translation: "conntrack" },
    b: { ...good, translation: "socket", readConntrack: new Error("no module") },
    c: { ...good, translation: "hidden" },
    d: { ...good, translation: "hidden", destroySockets: new Error("old kernel") },
    e: { ...good, translation: new Error("no pod") },
  };
  const agents = Object.entries(nodes).map(([node, trials]) => ({ node, ...abilitiesOf(trials) }));
  expect(told({ nodes: agents.length, agents })).toEqual([
    expect.stringMatching(/^warning: .* on d cannot destroy sockets .* clients wait for their own timeouts/),
    expect.stringMatching(/^hint: .* on c ends .* the master's Services.* that of the replicas, stay/),
    expect.stringMatching(/^hint: .* on d ends no connection/),
    expect.stringMatching(/^hint: .* on e ends .* could not test other Services yet \(no pod\)/),
  ]);
});

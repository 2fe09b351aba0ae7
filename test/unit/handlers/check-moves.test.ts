/** Tests which pods can move, with a stand-in for the API server. test/e2e/spread.test.ts uses a real one. */
import { expect, test, vi } from "vitest";
import { checkMoves } from "../../../handlers/observe/lookups/check-moves.ts";
import { nodeFact } from "../../../handlers/observe/watch/nodes.ts";
import type { Kube } from "../../../kube/client.ts";
import { errorFromAnswer } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import type { NodeSelector } from "../../../kube/types.ts";
import type { Taint } from "../../../model/workloads/nodes.ts";
import type { Move } from "../../../model/workloads/survival.ts";

interface Given {
  readonly metadata?: object;
  readonly spec?: object;
  readonly taints?: Taint[];
  readonly volume?: NodeSelector;
  readonly budgetRefuses?: boolean;
  readonly isSeparate?: boolean;
  readonly move?: Partial<Move>;
  /** a further pod on the target node */
  readonly neighbour?: object;
}

const cpu = (amount: string): object => ({ resources: { requests: { cpu: amount } } });
const rack = (operator: string, value: string): NodeSelector => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key: "rack", operator, values: [value] }] }],
});
const required = (kind: string, rule: object): object => ({
  affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: rule } },
});
const CLAIMED = { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] };
const TAINTS = [{ key: "gpu", effect: "NoSchedule" }];
const AVOIDS = required("podAntiAffinity", [
  { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "a" } } },
]);
const LABELLED = { namespace: "shop", labels: { app: "a" } };
const LEAVING = { metadata: { uid: "u" }, spec: { containers: [cpu("500m")] } };
const MOVES = '"to":"n2"';

test.each<readonly [Given, string]>([
  [{}, MOVES],
  [{ metadata: { ownerReferences: [] } }, "lack of a Deployment"],
  [{ metadata: { annotations: { "karpenter.sh/do-not-disrupt": "true" } } }, "do-not-disrupt"],
  [{ taints: TAINTS }, "taints"],
  [{ taints: TAINTS, spec: { tolerations: [{ key: "gpu", operator: "Exists" }] } }, MOVES],
  [{ spec: { nodeSelector: { rack: "1" } } }, "nodeSelector"],
  [{ spec: required("nodeAffinity", rack("Lt", "2")) }, "affinity"],
  [{ spec: required("nodeAffinity", rack("Gt", "1")) }, MOVES],
  [{ spec: required("podAffinity", [{ topologyKey: "rack" }]) }, "affinity"],
  [{ spec: CLAIMED }, MOVES],
  [{ spec: CLAIMED, volume: rack("In", "2") }, MOVES],
  [{ spec: CLAIMED, volume: rack("In", "1") }, "its volume"],
  [{ spec: { containers: [cpu("501m")] } }, "make room"],
  [{ spec: { initContainers: [cpu("100m")] } }, MOVES],
  [{ spec: { initContainers: [{ ...cpu("100m"), restartPolicy: "Always" }] } }, "make room"],
  [{ budgetRefuses: true }, "PodDisruptionBudget"],
  [{ metadata: LABELLED, neighbour: { metadata: { namespace: "shop" }, spec: AVOIDS } }, "make room"],
  [{ metadata: LABELLED, neighbour: { metadata: { namespace: "blog" }, spec: AVOIDS } }, MOVES],
  [{ metadata: { namespace: "shop" }, spec: AVOIDS, neighbour: { metadata: LABELLED } }, "make room"],
  [{ neighbour: LEAVING, metadata: { uid: "u" } }, MOVES],
  [{ neighbour: LEAVING, metadata: { uid: "u" }, move: { isSecondPod: true } }, "make room"],
  [{ budgetRefuses: true, move: { isSecondPod: true } }, MOVES],
  [{ spec: CLAIMED, volume: rack("In", "1"), move: { leavesClaim: "data" } }, MOVES],
  [{ isSeparate: true }, MOVES],
  [{ isSeparate: true, spec: { topologySpreadConstraints: [{ whenUnsatisfiable: "DoNotSchedule" }] } }, "cannot move it"],
])("%j: %s", async (given, expected) => {
  const pod = {
    metadata: { ownerReferences: [{ kind: "ReplicaSet", controller: true }], ...given.metadata },
    spec: { nodeName: "n1", containers: [cpu("500m")], ...given.spec },
  };
  const node = nodeFact({
    metadata: { name: "n2", labels: { rack: "2" } },
    spec: { taints: given.taints ?? [] },
    status: { allocatable: { cpu: "2", pods: "110" } },
  });
  const kube = {
    list: async (path: string): Promise<object> => {
      if (path !== PATH.pods()) return { items: [pod] };
      if (given.isSeparate) throw errorFromAnswer(path, 403, 'it cannot list resource "pods"', undefined);
      return { items: [{ spec: { containers: [cpu("1.5")] } }, ...(given.neighbour ? [given.neighbour] : [])] };
    },
    get: async (): Promise<object> => ({ spec: { volumeName: "pv", nodeAffinity: { required: given.volume } } }),
    create: vi.fn(async (path: string, _body: object): Promise<void> => {
      if (given.budgetRefuses) throw errorFromAnswer(path, 429, "", undefined);
    }),
  };
  const check = await checkMoves(
    kube as unknown as Kube,
    "shop",
    [{ pod: "b", uid: "u", to: ["n2"], ...given.move }],
    new Map([["n2", node]]),
  );
  expect(JSON.stringify(check)).toContain(expected);
  for (const [, body] of kube.create.mock.calls) expect(body).toMatchObject({ deleteOptions: { dryRun: ["All"] } });
});

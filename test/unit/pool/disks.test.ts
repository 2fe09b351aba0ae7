/** The pool on zonal disks, attached disks and file servers. The cluster and its storage drivers are stand-ins. */

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { unusedClaims } from "../../../cli/doctor/claims-check.ts";
import type { Facts } from "../../../cli/doctor/findings.ts";
import { volumeFact } from "../../../handlers/decide/claims/volumes.ts";
import { selects } from "../../../kube/selector.ts";
import type { PersistentVolume } from "../../../kube/types.ts";
import { LABEL } from "../../../model/names.ts";
import { OUT_OF_SERVICE } from "../../../model/workloads/nodes.ts";
import { claimOf, StandIn, type StoredPod } from "./stand-in.ts";

const [ONE, TWO, THREE] = ["cache-1-redis-ha", "cache-2-redis-ha", "cache-3-redis-ha"] as const;
const ZONE = "topology.kubernetes.io/zone";
const MINUTE = 60_000;

beforeEach(() => vi.useFakeTimers({ toFake: ["Date"] }));
afterEach(() => vi.useRealTimers());

const podOn = (cluster: StandIn, claim: string): StoredPod =>
  cluster.opened().find((pod) => claimOf(pod) === claim) ?? expect.unreachable(`no pod on ${claim}`);

/** The node `a2` is in the zone `a`. */
const addNode = (cluster: StandIn, name: string): void =>
  cluster.setNode(name, { zone: name.slice(0, 1), labels: { [ZONE]: name.slice(0, 1) } });

/** Three pods in three zones, with the master on the first sibling. The original is on the node `a`. */
async function zonalGroup(): Promise<StandIn> {
  const cluster = new StandIn();
  for (const name of ["a", "b", "c"]) addNode(cluster, name);
  cluster.volume = (node, claim) => {
    const matchExpressions = [{ key: ZONE, operator: "In", values: [node.slice(0, 1)] }];
    return {
      spec: {
        csi: { driver: "disk", volumeHandle: claim },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    };
  };
  expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
  cluster.promote(podOn(cluster, ONE));
  await cluster.round();
  return cluster;
}

function loseNode(cluster: StandIn, claim: string): void {
  const pod = podOn(cluster, claim);
  cluster.nodes.delete(pod.spec.nodeName ?? "");
  cluster.remove(pod);
}

describe("the only node of a zone is deleted", () => {
  test("a pod stays Pending for the disk, and starts when an autoscaler has added a node", async () => {
    const cluster = await zonalGroup();
    loseNode(cluster, "cache");
    expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
    expect(cluster.said.at(-1)).toMatch(/ClaimAssigned.*no node.*zone.*5 minutes/);
    const pending = podOn(cluster, "cache");
    vi.advanceTimersByTime(4 * MINUTE);
    addNode(cluster, "a2");
    await cluster.settle(3);
    expect([pending.spec.nodeName, cluster.claims.size]).toEqual(["a2", 3]);
  });

  test("after five minutes the pod gets another claim, and later pods do not wait again", async () => {
    const cluster = await zonalGroup();
    loseNode(cluster, "cache");
    await cluster.settle(3);
    vi.advanceTimersByTime(5 * MINUTE);
    expect(await cluster.settle(3)).toEqual([ONE, TWO, THREE]);
    cluster.remove(podOn(cluster, THREE));
    expect(await cluster.settle(3)).toEqual([ONE, TWO, THREE]);
  });

  test("nothing waits if another zone is free", async () => {
    const cluster = await zonalGroup();
    addNode(cluster, "d");
    loseNode(cluster, "cache");
    expect(await cluster.settle(3)).toEqual([ONE, TWO, THREE]);
  });

  test("a group without a majority gets one at once", async () => {
    const cluster = await zonalGroup();
    for (const claim of ["cache", TWO]) loseNode(cluster, claim);
    await cluster.settle(3);
    expect(cluster.opened().filter(({ spec }) => spec.nodeName !== undefined).length).toBeGreaterThanOrEqual(2);
  });
});

describe("a node is lost, and its zone has another", () => {
  async function group(): Promise<StandIn> {
    const cluster = await zonalGroup();
    addNode(cluster, "a2");
    return cluster;
  }

  test("the disk that is still attached is passed over for six minutes", async () => {
    const cluster = await group();
    loseNode(cluster, "cache");
    expect(await cluster.settle(3)).toEqual([ONE, TWO, THREE]);
    vi.advanceTimersByTime(6 * MINUTE);
    cluster.remove(podOn(cluster, THREE));
    expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
  });

  test("the disk with the newest data is not", async () => {
    const cluster = await group();
    cluster.promote(podOn(cluster, "cache"));
    loseNode(cluster, "cache");
    expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
  });

  test("the disk of a node that was drained first is not", async () => {
    const cluster = await group();
    cluster.remove(podOn(cluster, "cache"));
    await cluster.round();
    cluster.nodes.delete("a");
    expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
  });

  test("the disk of a node that is out of service is not", async () => {
    const cluster = await group();
    cluster.setNode("a", { ready: false, taints: [{ key: OUT_OF_SERVICE, effect: "NoExecute" }] });
    cluster.remove(podOn(cluster, "cache"));
    expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
  });
});

describe("storage that an annotation chooses", () => {
  test("siblings get the class of the beta annotation", async () => {
    const cluster = new StandIn();
    const { metadata, spec } = cluster.claims.get("cache") ?? expect.unreachable();
    metadata.annotations = { ...metadata.annotations, "volume.beta.kubernetes.io/storage-class": "encrypted" };
    delete spec.storageClassName;
    await cluster.settle(2);
    expect(cluster.claims.get(ONE)?.spec.storageClassName).toBe("encrypted");
  });

  test.for<[string, (claim: string) => string]>([
    ["the same folder", () => "/export/shop"],
    ["a folder around the original's", (claim) => (claim === "cache" ? "/export/shop/cache" : "/export/shop/")],
  ])("a sibling with %s is never granted, and doctor does not simply advise its deletion", async ([, pathOf]) => {
    const cluster = new StandIn();
    cluster.volume = (_, claim) => ({ spec: { nfs: { server: "files", path: pathOf(claim) } } });
    expect(await cluster.settle(3)).toEqual(["cache"]);
    expect(cluster.said.filter((line) => line.startsWith("ClaimAssigned"))).toHaveLength(1);
    expect(cluster.said.at(-1)).toMatch(
      /^ClaimUnavailable: .*cache-1-redis-ha and cache lead to one folder, \/export\/shop\/.*Retain/,
    );
    expect(cluster.claims.size).toBeLessThanOrEqual(4);
    const claims = [...cluster.claims.values()].map((one) => ({ ...one, metadata: { ...one.metadata, namespace: "shop" } }));
    const advice = unusedClaims({ groups: [], claims, pods: [] } as unknown as Facts).find(({ message }) =>
      message.includes(ONE),
    );
    expect(advice?.mend).toMatch(/patch pv .*Retain.* && .*delete pvc cache-1-redis-ha/);
  });

  test("folders whose names only begin alike are granted together", async () => {
    const cluster = new StandIn();
    cluster.volume = (_, claim) => ({ spec: { nfs: { server: "files", path: `/export/${claim}` } } });
    expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
  });

  test.for<[NonNullable<PersistentVolume["spec"]>, string]>([
    [
      { csi: { driver: "nfs.csi.k8s.io", volumeHandle: "1", volumeAttributes: { server: "f", share: "/e", subdir: "shop" } } },
      "/e/shop/",
    ],
    [
      { csi: { driver: "smb.csi.k8s.io", volumeHandle: "1", volumeAttributes: { source: "//f/e", subDir: "shop" } } },
      "/f/e/shop/",
    ],
    [{ hostPath: { path: "/srv//shop" } }, "/srv/shop/"],
  ])("the volume %j has the folder %s", ([spec, path]) => {
    expect(volumeFact({ spec }).folder?.path).toBe(path);
  });
});

test("a pod keeps away from plain and older pods without a node affinity, which Karpenter may refuse", async () => {
  const cluster = new StandIn();
  cluster.addOutside("cache-old");
  expect(await cluster.settle(1)).toEqual([ONE]);
  const { affinity } = podOn(cluster, ONE).spec;
  expect(affinity?.nodeAffinity).toBeUndefined();
  const terms = affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const avoids = (labels: Record<string, string>): boolean =>
    terms.some(
      ({ podAffinityTerm: term }) => term.topologyKey === "kubernetes.io/hostname" && selects(term.labelSelector ?? {}, labels),
    );
  const older = { "pod-template-hash": "old", [LABEL.cluster]: "cache", [LABEL.redis]: "true" };
  expect([{ app: "cache", "pod-template-hash": "old" }, older, { app: "shop" }].map(avoids)).toEqual([true, true, false]);
});

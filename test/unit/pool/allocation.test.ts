/** The rules of a pool of claims (docs/design/data.md), against a stand-in for the cluster. */
import { setImmediate } from "node:timers/promises";
import fc from "fast-check";
import { expect, test } from "vitest";
import { unusedClaims } from "../../../cli/doctor/claims-check.ts";
import type { Facts } from "../../../cli/doctor/findings.ts";
import { recordReturn } from "../../../handlers/act/claims/claims.ts";
import { POOL } from "../../../model/names.ts";
import { SEED } from "../../seed.ts";
import { claimOf, ORIGINAL, StandIn, type StoredPod } from "./stand-in.ts";

const [ONE, TWO, THREE] = ["cache-1-redis-ha", "cache-2-redis-ha", "cache-3-redis-ha"] as const;
const LOST = { ready: false, unreachable: true } as const;

const podOn = (cluster: StandIn, claim: string): StoredPod =>
  cluster.opened().find((pod) => claimOf(pod) === claim) ?? expect.unreachable(`no pod on ${claim}`);

/** Three pods, with the master on the first sibling. */
async function group(): Promise<StandIn> {
  const cluster = new StandIn();
  expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
  cluster.promote(podOn(cluster, ONE));
  await cluster.round();
  return cluster;
}

const STEPS = [
  "admit",
  "admit",
  "round",
  "round",
  "schedule",
  "terminate",
  "end",
  ...Array<"answer">(14).fill("answer"),
] as const;

test("no two pods ever run on one claim, under concurrent admissions and several leaders", async () => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...STEPS), fc.noBias(fc.nat(99))), { minLength: 300, maxLength: 300 });
  const property = fc.asyncProperty(steps, fc.boolean(), async (all, hasPlainPod) => {
    const cluster = new StandIn();
    if (hasPlainPod) cluster.addOutside("cache-old");
    const requests: (() => void)[] = [];
    cluster.turn = () => new Promise<void>((resolve) => requests.push(resolve));
    const [admissions, rounds] = [new Set<unknown>(), new Set<unknown>()];
    const track = (set: Set<unknown>, work: Promise<void>): unknown => {
      const tracked: unknown = work.finally(() => set.delete(tracked));
      return set.add(tracked);
    };
    const acts: Record<(typeof STEPS)[number], (number: number) => unknown> = {
      admit: () => cluster.members().length + admissions.size < 3 && track(admissions, cluster.admit()),
      round: () => rounds.size < 3 && track(rounds, cluster.round()),
      answer: (number) => requests.splice(number % requests.length, 1)[0]?.(),
      schedule: () => cluster.schedule(),
      terminate: (number) =>
        cluster
          .living()
          .filter((_, index) => index === number % 8)
          .map((pod) => cluster.terminate(pod)),
      end: () =>
        cluster
          .opened()
          .filter(({ metadata }) => metadata.deletionTimestamp)
          .map(cluster.remove),
    };
    for (const [step, number] of all) {
      acts[step](number);
      await setImmediate();
      const claims = cluster.opened().map(claimOf);
      expect(new Set(claims).size, claims.join()).toBe(claims.length);
    }
    cluster.turn = () => Promise.resolve();
    for (const answer of requests) answer();
    await Promise.all([...admissions, ...rounds]);
    acts.end(0);
    expect(new Set(await cluster.settle(3)).size).toBe(3);
    expect(cluster.claims.size).toBeLessThanOrEqual(4);
    expect(cluster.claims.get("cache")).toEqual(ORIGINAL);
  });
  await fc.assert(property, { seed: SEED, numRuns: 40, endOnFailure: true });
});

test("a replacement waits for the claim of a terminating pod", async () => {
  const cluster = await group();
  cluster.terminate(podOn(cluster, TWO));
  expect(await cluster.settle(3)).toEqual(["cache", ONE]);
  cluster.remove(podOn(cluster, TWO));
  expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
});

test("a pod on a lost node keeps its claim, and a crowded pod gets it when the node is back", async () => {
  const cluster = await group();
  cluster.setNode("a", LOST);
  cluster.terminate(podOn(cluster, "cache"));
  expect(await cluster.settle(3)).toEqual([ONE, TWO, THREE]);
  cluster.setNode("a");
  cluster.remove(podOn(cluster, "cache"));
  cluster.terminate(podOn(cluster, THREE));
  expect(await cluster.settle(3)).toEqual(["cache", ONE, TWO]);
});

test("drains make one spare claim and no more", async () => {
  const cluster = await group();
  for (const node of ["a", "b", "c", "a"]) {
    cluster.setNode(node, { cordoned: true });
    for (const pod of cluster.living()) if (pod.spec.nodeName === node) cluster.remove(pod);
    await cluster.settle(3);
    cluster.setNode(node);
    expect(await cluster.settle(3)).toHaveLength(3);
  }
  expect(cluster.claims.size).toBe(4);
});

test("the first pod gets the newest claim, even without a master record and on a lost node", async () => {
  const cluster = await group();
  cluster.setNode(podOn(cluster, ONE).spec.nodeName ?? "", LOST);
  cluster.pods.clear();
  cluster.master = undefined;
  expect(await cluster.settle(1)).toEqual([ONE]);
});

test("a pod that never joined makes way for the newest claim", async () => {
  const cluster = await group();
  for (const claim of [ONE, TWO]) cluster.remove(podOn(cluster, claim));
  expect(await cluster.settle(1)).toEqual([ONE]);
});

test("siblings are like the original, and grow with it", async () => {
  const cluster = await group();
  const resources = { requests: { storage: "1500Mi" } };
  Object.assign(cluster.claims.get("cache")?.spec ?? {}, { resources });
  await cluster.round();
  for (const name of [ONE, TWO])
    expect(cluster.claims.get(name)?.spec).toMatchObject({ resources, storageClassName: "fast", accessModes: ["ReadWriteOnce"] });
});

test.for<[string, (cluster: StandIn) => unknown]>([
  ["exceeded quota", (cluster) => Object.assign(cluster, { quota: 1 })],
  ["uses cache too", (cluster) => cluster.addOutside("shop-abc")],
])("without a sibling the new pod waits, and gets the original after the old pod: %s", async ([why, prepare]) => {
  const cluster = new StandIn();
  const old = cluster.addOutside("cache-old");
  prepare(cluster);
  expect(await cluster.settle(1)).toEqual([]);
  expect(cluster.said.at(-1)).toMatch(
    new RegExp(`^ClaimUnavailable: .*${why}.*adoption=restart.*cache redis-ha.io/empty-dir=data`),
  );
  cluster.remove(old);
  expect(await cluster.settle(1)).toEqual(["cache"]);
});

test("doctor lists the unused siblings, and warns of the newest", async () => {
  const cluster = await group();
  const claims = [...cluster.claims.values()].map((one) => ({ ...one, metadata: { ...one.metadata, namespace: "shop" } }));
  const fixes = (pods: StoredPod[]): string[] =>
    unusedClaims({ groups: [], claims, pods } as unknown as Facts).map(({ mend }) => mend);
  expect(fixes(cluster.living())).toEqual([]);
  expect(fixes([])).toEqual([
    expect.stringMatching(/^start the group again/),
    expect.stringContaining(`kubectl -n shop delete pvc ${TWO}`),
  ]);
  const pending = claims.map((one) => ({ ...one, spec: {}, status: { phase: "Pending" } }));
  expect(unusedClaims({ groups: [], claims: pending, pods: [] } as unknown as Facts).at(-1)?.message).toContain("no data");
});

test("after the way back, a leftover master record does not make a sibling current again", async () => {
  const cluster = await group();
  cluster.pods.clear();
  cluster.addOutside("cache-old");
  await recordReturn(cluster.kube(), "shop", "cache");
  await cluster.settle(1);
  expect(cluster.pool().record.current).toEqual(["cache"]);
});

test("the way back is recorded although the record is written at the same moment", async () => {
  const cluster = await group();
  const kube = cluster.kube();
  let conflicts = 2;
  const mergePatch = async (path, patch) => {
    if (conflicts-- > 0) await kube.mergePatch(path, { metadata: {} });
    return await kube.mergePatch(path, patch);
  };
  await recordReturn({ ...kube, mergePatch }, "shop", "cache");
  expect(cluster.pool().record.current).toEqual(["cache"]);
});

test("a replaced original gets a pod after an outage, and counts as replaced until it has followed a master", async () => {
  const cluster = await group();
  cluster.pods.clear();
  const record = cluster.claims.get(ONE)?.metadata.annotations ?? {};
  record[POOL.record] = JSON.stringify({ current: [ONE, TWO], used: [], uid: "first" });
  Object.assign(cluster.claims.get("cache")?.metadata ?? {}, { uid: "restored" });
  expect(await cluster.settle(2)).toEqual(["cache", ONE]);
  expect(cluster.pool().record).toMatchObject({ current: [ONE, TWO], replaced: true });

  cluster.promote(podOn(cluster, "cache"));
  await cluster.round();
  expect(cluster.pool().record.replaced).toBeUndefined();
});

test("a spare original gets a pod after a stop, because a backup may have been copied onto it", async () => {
  const cluster = await group();
  cluster.pods.clear();
  const record = cluster.claims.get(ONE)?.metadata.annotations ?? {};
  record[POOL.record] = JSON.stringify({ ...JSON.parse(record[POOL.record]), current: [ONE, TWO] });
  expect(await cluster.settle(2)).toEqual(["cache", ONE]);
  expect(cluster.pool().record.replaced).toBeUndefined();
});

test("the record tells the webhook of a second pod for as long as the move lasts", async () => {
  const cluster = await group();
  for (const scaled of ["cache", undefined]) {
    cluster.scaled = scaled;
    await cluster.round();
    expect(cluster.pool().record.scaled).toBe(scaled);
  }
});

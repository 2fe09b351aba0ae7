/** A plain Redis does not start on a volume that its former group has left behind. */
import { expect, test } from "vitest";
import { POOL } from "../../../model/names.ts";
import { poolOf } from "../../../model/volumes/pool.ts";
import { admit } from "../../../webhook/admit.ts";
import { gather } from "../../../webhook/http/gather.ts";
import { parseReview } from "../../../webhook/review.ts";
import { review } from "../webhook/review.ts";
import { contextAt } from "../webhook/support.ts";

const [ON_PVC, ON_HOST, IN_MEMORY] = [
  { persistentVolumeClaim: { claimName: "disk" } },
  { hostPath: { path: "/d" } },
  { emptyDir: {} },
];
const INLINE = "cache.data.inline";

const deployment = (volume, name = "cache") => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: { template: { spec: { containers: [{ name: "redis", image: "redis:7" }], volumes: [{ name: "data", ...volume }] } } },
});

async function refusalOf({
  object = deployment(ON_PVC),
  oldObject,
  original = "disk",
  isCurrent,
  deletionTimestamp,
  isUnreadable,
}) {
  const name = `${original}-1-redis-ha`;
  const record = {
    current: [name, ...(isCurrent ? [original] : [])],
    deployment: "cache",
    annotations: "redis-ha.io/cluster=cache",
  };
  const sibling = { metadata: { name, deletionTimestamp, annotations: { [POOL.record]: JSON.stringify(record) } } };
  const pools = [poolOf(original, [{ metadata: { name: "disk" } }, sibling])];
  const [kind, resource] = [{ kind: "Deployment" }, { resource: "deployments" }].map((one) => ({
    group: "apps",
    version: "v1",
    ...one,
  }));
  const request = parseReview(review(object, { kind, resource, oldObject, operation: oldObject ? "UPDATE" : "CREATE" }));
  const facts = await gather(
    { readPools: () => (isUnreadable ? Promise.reject(new Error("403")) : Promise.resolve(pools)) },
    request,
  );
  return admit(request, { ...contextAt(), pools: facts.pools }).denied?.message;
}

test.for([
  ["a new Deployment", {}],
  ["one of another name", { object: deployment(ON_PVC, "other") }],
  ["an update that mounts the PVC", { oldObject: deployment(IN_MEMORY) }],
  ["the former hostPath", { object: deployment(ON_HOST), original: INLINE }],
])("%s is refused, with both choices", async ([, situation]) => {
  expect(await refusalOf(situation)).toMatch(/outdated data.*redis-ha.io\/cluster=cache.*delete pvc \S+-1-redis-ha/);
});

test.for([
  ["the PVC had a server until the end", { isCurrent: true }],
  ["the newer PVC is being deleted", { deletionTimestamp: "2030-01-01T00:00:00Z" }],
  ["it has mounted the PVC before", { oldObject: deployment(ON_PVC) }],
  ["it mounts another volume", { object: deployment(ON_HOST) }],
  ["the hostPath is another Deployment's", { object: deployment(ON_HOST, "other"), original: INLINE }],
  ["the PVCs cannot be read", { isUnreadable: true }],
])("it passes if %s", async ([, situation]) => {
  expect(await refusalOf(situation)).toBeUndefined();
});

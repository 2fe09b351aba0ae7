/** The rules of a pool of claims (docs/design/data.md) that need a real cluster. */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, HANDLERS_ACCOUNT, LABEL, POOL, SYSTEM_NAMESPACE } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { sizeOfClaim } from "../../model/volumes/pool.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { CLAIM_SPEC } from "../adoption-table.ts";
import { follow } from "../advice/follow.ts";
import { waitForEvent } from "./lib/events.ts";
import { GROUP, STEP_MS } from "./lib/plain.ts";
import { keepOnSibling, PlainOnClaim, pastWebhook } from "./lib/pool.ts";
import { test } from "./lib/scenario.ts";

const LIMIT = { timeout: 1_200_000 };
const THREE = `${ANNOTATION.replicas}=3`;
const workloadIn = (namespace: string) => ({ namespace, kind: "deployment", name: "cache" }) as const;
const PATIENTLY = { withinMs: STEP_MS };

test("ten roll-outs leave at most four claims, and a larger original enlarges them", LIMIT, async ({ k8s, space }) => {
  const plain = new PlainOnClaim(k8s, space);
  await plain.start();
  await plain.losesNothingIn(async () => {
    expect(await plain.kubectl("annotate", "deployment", "cache", GROUP, THREE)).toContain("2 more PVCs of 1Gi");
    await plain.untilGroup(3);
    for (let round = 0; round < 10; round += 1) {
      await plain.kubectl("set", "env", "deployment/cache", `ROUND=${round}`);
      await plain.kubectl("rollout", "status", "deployment/cache");
    }
    await plain.untilGroup(3);
  });
  expect((await plain.pool()).claims.size).toBeLessThanOrEqual(4);
  expect(new Set(await plain.usedClaims()).size).toBe(3);

  await waitUntil("larger claims", STEP_MS, async () => {
    await plain.kubectl("patch", "pvc", "cache", "-p", '{"spec":{"resources":{"requests":{"storage":"2Gi"}}}}');
    expect(new Set([...(await plain.pool()).claims.values()].map(sizeOfClaim))).toEqual(new Set(["2Gi"]));
  });
});

test(
  "a Deployment that is created again from its plain file is refused, and gets the newest data back",
  LIMIT,
  async ({ k8s, space }) => {
    const plain = new PlainOnClaim(k8s, space);
    const yaml = await plain.start();
    await plain.change("annotate", GROUP);
    await keepOnSibling(k8s, space.namespace);
    await waitForEvent(k8s, space.namespace, "group", "cache", REASON.ClaimOutdated, PATIENTLY);
    await plain.untilGroup();
    await plain.keepsWritesOver(async () => {
      await plain.kubectl("delete", "deployment", "cache", "--cascade=foreground");
      expect(await space.apply({ yaml }).catch(messageOf)).toMatch(
        /outdated data: the PVC cache-1-redis-ha .* add these annotations to the Deployment: redis-ha.io\/cluster=cache/,
      );
      const withoutVolume = JSON.parse(yaml).items.at(-1);
      withoutVolume.spec.replicas = 0;
      withoutVolume.spec.template.spec = { containers: [{ name: "redis", image: "docker.io/library/redis:7" }] };
      await space.apply({ yaml: JSON.stringify(withoutVolume) });
      expect(await space.apply({ yaml }).catch(messageOf)).toContain("outdated data");
      await pastWebhook(k8s, space.namespace, () => space.apply({ yaml }));
      const { message } = await waitForEvent(k8s, space.namespace, "Service", "redis", REASON.ClaimUnavailable, PATIENTLY);
      await follow(ADVICE.returnToNewerData(workloadIn(space.namespace), "cache"), message);
      await plain.untilGroup();
    });

    // After the way back, the sibling is the older claim.
    expect(await plain.change("annotate", `${ANNOTATION.cluster}-`)).toBe("");
    await plain.untilPlain();
    await plain.keepsWritesOver(() => plain.adopt());
  },
);

test.for([ANNOTATION.emptyDir, ANNOTATION.adoption])(
  "under a quota the old pod serves, and the command with %s works",
  LIMIT,
  async (key, { k8s, space }) => {
    const plain = new PlainOnClaim(k8s, space);
    await plain.start();
    await plain.kubectl("create", "quota", "claims", "--hard=persistentvolumeclaims=1");
    await plain.kubectl("wait", "quota/claims", "--for=jsonpath={.status.used.persistentvolumeclaims}=1");
    await plain.losesNothingIn(async () => {
      expect(await plain.change("annotate", GROUP, THREE)).toBe("");
      const { message } = await waitForEvent(k8s, space.namespace, "group", "cache", REASON.ClaimUnavailable, PATIENTLY);
      expect(message).toContain("exceeded quota");
      expect(await space.client.command(plain.target, "SET", "k", "v")).toBe("OK");
      if (key === ANNOTATION.emptyDir) await follow(ADVICE.doWithoutClaims(workloadIn(space.namespace), "data"), message);
      else await follow(ADVICE.stayOnePod(workloadIn(space.namespace)), message);
      await plain.untilGroup(key === ANNOTATION.emptyDir ? 3 : 1);
    });
  },
);

test("the handlers can write only claims of groups", LIMIT, async ({ k8s, space }) => {
  const plain = new PlainOnClaim(k8s, space);
  await plain.start();
  await plain.adopt();
  const flags = ["-n", space.namespace, "--dry-run=server", `--as=system:serviceaccount:${SYSTEM_NAMESPACE}:${HANDLERS_ACCOUNT}`];
  const asHandlers = (words: readonly string[], input = ""): Promise<string> =>
    k8s.kubectl([...flags, ...words], { input }).then(() => "allowed", messageOf);
  const create = (name: string, spec: object = {}): Promise<string> => {
    const metadata = { name, labels: { [LABEL.cluster]: "cache", [LABEL.managedBy]: "redis-ha" } };
    return asHandlers(
      ["create", "-f", "-"],
      JSON.stringify({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: { ...CLAIM_SPEC, ...spec } }),
    );
  };
  expect(await create("cache-2-redis-ha")).toBe("allowed");
  expect(await create("other")).toContain("only the PVCs of groups");
  for (const spec of [{ volumeName: "other" }, { dataSource: { kind: "PersistentVolumeClaim", name: "cache" } }])
    expect(await create("cache-2-redis-ha", spec)).toContain("new, empty volumes");
  expect(await asHandlers(["annotate", "pvc", "cache", `${POOL.record}={}`])).toContain("only the PVCs of groups");
  expect(await asHandlers(["delete", "pvc", "cache-1-redis-ha"])).toContain("cannot delete");
});

test("a backup job on the PVC stops the adoption until it is suspended", LIMIT, async ({ k8s, space }) => {
  const plain = new PlainOnClaim(k8s, space);
  await plain.start({ args: ["--save", "3600", "1"] });
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "cache" } }];
  const pod = { restartPolicy: "Never", containers: [{ name: "copy", image: "docker.io/library/redis:7" }], volumes };
  const spec = { schedule: "0 0 29 2 *", jobTemplate: { spec: { template: { spec: pod } } } };
  await space.apply({ yaml: JSON.stringify({ apiVersion: "batch/v1", kind: "CronJob", metadata: { name: "nightly" }, spec }) });
  const adopt = (): Promise<string> => plain.kubectl("annotate", "deployment", "cache", GROUP, THREE);
  const refusal = await adopt().catch(messageOf);
  await follow(ADVICE.suspendJob(space.namespace, "cronjob", "nightly"), refusal);
  await plain.losesNothingIn(async () => {
    await adopt();
    await plain.untilGroup(3);
  });
  await follow(ADVICE.backUp({ namespace: space.namespace, cluster: "cache" }), refusal);
});

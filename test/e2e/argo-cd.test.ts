/** The real Argo CD adopts a Redis by a commit, and redis-ha overrides fields of its manifests (docs/gitops.md). */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, REDIS_PORT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { POD_NAME_LABEL } from "../../model/workloads/stateful-set.ts";
import { CLAIM_SPEC } from "../adoption-table.ts";
import { type Cache, IN_GROUP, onVolume, REDIS_7 } from "../advice/cache.ts";
import { follow } from "../advice/follow.ts";
import { untilPassed, untilPrinted, untilSlowly } from "../advice/printed.ts";
import { LONG, withCache } from "../advice/rows.ts";
import { type ApplicationOptions, ARGO_NAMESPACE, outOfSync } from "./lib/argo-application.ts";
import { type Application, type ArgoCd, downloadArgoCd, startArgoCd } from "./lib/argo-cd.ts";
import { test } from "./lib/scenario.ts";

await downloadArgoCd();

const LABELS = { app: "cache" };
const PODS = 2;

type Manifests = (isGroup: boolean) => object[];

const service = (spec: object = {}): object => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "cache" },
  spec: { selector: LABELS, ports: [{ port: REDIS_PORT }], ...spec },
});

function workload(kind: string, annotations: object, spec: object, { pod, server } = onVolume({ emptyDir: {} })): object {
  const containers = [{ name: "redis", image: REDIS_7, imagePullPolicy: "IfNotPresent", ...server }];
  const template = { metadata: { labels: LABELS }, spec: { containers, ...pod } };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name: "cache", annotations },
    spec: { selector: { matchLabels: LABELS }, template, ...spec },
  };
}

const withRecreate: Manifests = (isGroup) => [
  service(),
  { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "cache" }, spec: CLAIM_SPEC },
  workload(
    "Deployment",
    isGroup ? IN_GROUP : {},
    { replicas: isGroup ? PODS : 1, strategy: { type: "Recreate" } },
    onVolume({ persistentVolumeClaim: { claimName: "cache" } }),
  ),
];

const likeAChart: Manifests = (isGroup) => [
  service({ selector: { ...LABELS, [POD_NAME_LABEL]: "cache-0" }, publishNotReadyAddresses: false }),
  workload("StatefulSet", isGroup ? { ...IN_GROUP, [ANNOTATION.replicas]: String(PODS) } : {}, { replicas: 1 }),
];

const withoutSuchFields: Manifests = (isGroup) => [
  service(),
  workload("Deployment", isGroup ? IN_GROUP : {}, { replicas: isGroup ? PODS : 1 }),
];

const untilSynced = (application: Application): Promise<void> => untilSlowly("Synced and Healthy", application.expectSynced);

async function adopt(
  argo: ArgoCd,
  cache: Cache,
  options: ApplicationOptions["options"],
  manifests: Manifests,
): Promise<Application> {
  const application = await argo.application({ namespace: cache.namespace, options });
  await application.commit(manifests(false));
  await untilSynced(application);
  cache.service = "cache";
  await cache.fill();
  await application.commit(manifests(true));
  await untilSlowly("a replica", async () => expect(await cache.pods("replica")).toHaveLength(PODS - 1));
  await cache.untilRolledOut(PODS);
  return application;
}

async function followTheEvent(cache: Cache, application: Application, fields: string, objects: readonly string[]): Promise<void> {
  const named = { namespace: ARGO_NAMESPACE, name: cache.namespace };
  const advice = ADVICE.compareWithWebhooks(named);
  const events = await untilPrinted(cache.events, `redis-ha has to override ${fields}, and`);
  await untilPrinted(cache.doctor, `fix: ${advice.text}`);
  expect(outOfSync(await application.status())).toEqual(objects);
  await follow(ADVICE.compareWithWebhooks(named), events);
  await untilSynced(application);
  await untilPassed(cache.namespace, "settings");
  await cache.expectMended(advice);
}

async function expectSilence(cache: Cache, application: Application): Promise<void> {
  await untilSynced(application);
  await untilPassed(cache.namespace, "settings");
  expect(await cache.events()).not.toContain(REASON.ArgoCdOutOfSync);
  await cache.expectKeys();
}

// The neighbour runs for as long as the other group needs to get its warning and to lose it, so its silence means something.
test("the advice ends OutOfSync for Recreate, and the recommended options need none", LONG, async ({ k8s, onTestFinished }) => {
  const argo = await startArgoCd(k8s);
  onTestFinished(argo.stop, LONG.timeout);
  await withCache(k8s, (cache) =>
    withCache(k8s, async (neighbour) => {
      const [stuck, synced] = await Promise.all([
        adopt(argo, cache, "defaults", withRecreate),
        adopt(argo, neighbour, "recommended", withRecreate),
      ]);
      await followTheEvent(cache, stuck, "spec.strategy of Deployment cache", ["Deployment/cache"]);
      await expectSilence(neighbour, synced);
      await Promise.all([stuck.remove(), synced.remove()]);
    }),
  );
});

test(
  "the advice ends OutOfSync for replicas and a Service, and a plain manifest needs none",
  LONG,
  async ({ k8s, onTestFinished }) => {
    const argo = await startArgoCd(k8s);
    onTestFinished(argo.stop, LONG.timeout);
    await withCache(k8s, (space) =>
      withCache(k8s, async (neighbour) => {
        const cache = space.other("statefulset");
        const [stuck, synced] = await Promise.all([
          adopt(argo, cache, "defaults", likeAChart),
          adopt(argo, neighbour, "defaults", withoutSuchFields),
        ]);
        const fields =
          "spec.publishNotReadyAddresses of Service cache, spec.replicas of StatefulSet cache, spec.selector of Service cache";
        await followTheEvent(cache, stuck, fields, ["Service/cache", "StatefulSet/cache"]);
        await expectSilence(neighbour, synced);
        await Promise.all([stuck.remove(), synced.remove()]);
      }),
    );
  },
);

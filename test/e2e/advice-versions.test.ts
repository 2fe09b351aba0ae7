/** Follows the advice for an image that cannot read the data (test/advice/README.md). */
import { expect } from "vitest";
import type { Pod } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { LABEL, REQUEST } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { IN_GROUP, ON_CLAIMS, REDIS_7 } from "../advice/cache.ts";
import { follow } from "../advice/follow.ts";
import { STEP_MS } from "../advice/printed.ts";
import { LONG, withCache } from "../advice/rows.ts";
import { waitForEvent } from "./lib/events.ts";
import { test } from "./lib/scenario.ts";

const REDIS_8 = "docker.io/library/redis:8";

const imageOf = ({ spec }: Pod): string | undefined => spec?.containers[0]?.image;
const copyFailed = async (k8s: K8s, namespace: string): Promise<string> =>
  (await waitForEvent(k8s, namespace, "group", "cache", REASON.CopyFailed, { withinMs: STEP_MS })).message;

test.concurrent("a canary that has become the master is taken back", LONG, async ({ k8s }) => {
  await withCache(k8s, async (cache) => {
    const { namespace } = cache;
    await cache.apply({ spec: { replicas: 3 }, annotations: IN_GROUP });
    const old = (await cache.untilPods(3)).map(({ metadata }) => metadata?.name ?? "").sort();
    await cache.fill();
    await cache.kubectl("set", "image", "deployment/cache", `redis=${REDIS_8}`);
    await cache.kubectl("wait", "deployment/cache", "--for=jsonpath={.status.replicas}=4");
    await cache.kubectl("rollout", "pause", "deployment/cache");
    const canary = (await cache.untilPods(4)).find((pod) => imageOf(pod) === REDIS_8)?.metadata?.name;
    await cache.kubectl("annotate", "service", "cache-master", `${REQUEST.handover}=${canary}`);
    const isMaster = `--for=jsonpath={.metadata.labels.${LABEL.role.replaceAll(".", "\\.")}}=master`;
    await cache.kubectl("wait", `pod/${canary}`, isMaster, "--timeout=120s");
    await cache.kubectl("delete", "pod", old[2] ?? "");

    await follow(
      ADVICE.handOverToOlderVersion({ namespace, cluster: "cache" }, "cache-master", old[0] ?? ""),
      await copyFailed(k8s, namespace),
    );
    await cache.untilPods(4);
    await cache.kubectl("set", "image", "deployment/cache", `redis=${REDIS_7}`);
    await cache.kubectl("rollout", "resume", "deployment/cache");
    expect((await cache.untilRolledOut(3)).map(imageOf)).toEqual([REDIS_7, REDIS_7, REDIS_7]);
    await cache.expectKeys();
  });
});

test.concurrent("a roll-out to an older version is ended", LONG, async ({ k8s }) => {
  await withCache(k8s, async (cache) => {
    const { namespace } = cache;
    await cache.apply({ annotations: IN_GROUP, server: { image: REDIS_8 } });
    await cache.untilPods(1);
    await cache.fill();
    await cache.kubectl("set", "image", "deployment/cache", `redis=${REDIS_7}`);
    await follow(ADVICE.useImageOfMaster(cache.workload, "redis", REDIS_8), await copyFailed(k8s, namespace));
    expect((await cache.untilRolledOut(1)).map(imageOf)).toEqual([REDIS_8]);
    await cache.expectKeys();
  });
});

test.concurrent("an image that is too old for its volume is taken back", LONG, async ({ k8s }) => {
  await withCache(k8s, async (space) => {
    const cache = space.other("statefulset");
    await cache.start({ ...ON_CLAIMS, server: { ...ON_CLAIMS.server, image: REDIS_8 } }, 3);
    await cache.change("set image", `redis=${REDIS_7}`);
    await follow(ADVICE.undoOlderImage(cache.workload), cache.events);
    await follow(ADVICE.replaceWaitingPod(cache.namespace, "cache-2"), cache.events);
    expect((await cache.untilRolledOut(3)).map(imageOf)).toEqual([REDIS_8, REDIS_8, REDIS_8]);
    await cache.expectKeys();
  });
});

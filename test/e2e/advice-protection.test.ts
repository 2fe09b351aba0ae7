/** Follows the advice that lets a group survive more (test/advice/README.md). */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, DEPLOYMENT, GUARD_PORT } from "../../model/names.ts";
import { heal, nodeNames, partition } from "../../scripts/cluster/cluster.ts";
import { SYSTEM, signal } from "../../scripts/driver/k8s.ts";
import { type Cache, IN_GROUP, nameOf, ON_CLAIMS } from "../advice/cache.ts";
import { follow, followByHand } from "../advice/follow.ts";
import { untilPassed, untilPrinted, untilSlowly } from "../advice/printed.ts";
import { LONG, sideBySide, withCache } from "../advice/rows.ts";
import { ownCluster } from "./lib/clusters.ts";
import { filter, unfilter } from "./lib/firewall.ts";
import { keepHandlerOutside } from "./lib/handlers.ts";
import { scaleRedisHa, untilWebhookAnswers, webhookPods } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";

const nodes = (): string[] => nodeNames({ name: ownCluster() });

const untilOnePodIsSpare = (cache: Cache): Promise<void> =>
  untilSlowly("no risk from one pod", async () => expect(await cache.status()).not.toContain("if one pod is lost"));

sideBySide("protection", 3, {
  async "too few pods, and a pod that hangs"(cache) {
    const { k8s, namespace } = cache;
    await cache.start({ pod: { terminationGracePeriodSeconds: 15 } });
    const ofOne = await untilPrinted(cache.status, ADVICE.runRedisPods(3).text);
    await cache.scale(2);
    const ofTwo = await untilPrinted(cache.status, ADVICE.runSentinels(3, false).text);
    // All three pieces ask for the same change.
    await followByHand(ADVICE.addPodsForGuard(), cache.doctor, () => cache.scale(3));
    await followByHand(ADVICE.runRedisPods(3), ofOne, () => cache.scale(3));
    await followByHand(ADVICE.runSentinels(3, false), ofTwo, () => cache.scale(3));
    await untilPassed(namespace, "guard");
    await untilOnePodIsSpare(cache);

    const hanging = nameOf((await cache.pods("replica"))[0]);
    await signal(k8s, namespace, hanging, "redis", "SIGSTOP");
    await followByHand(ADVICE.repairPods([hanging]), cache.status, () => cache.kubectl("delete", "pod", hanging));
    await cache.untilPods(3);
    await untilOnePodIsSpare(cache);
    await cache.expectKeys();
  },

  async "no guard, too many replicas for a write, and a closed port"(cache) {
    const { k8s, namespace } = cache;
    const withoutGuard = { ...IN_GROUP, [ANNOTATION.guard]: "disabled" };
    await cache.start({ annotations: { ...withoutGuard, [ANNOTATION.minReplicasToWrite]: "2" } }, 3);
    const printed = await untilPrinted(cache.doctor, ADVICE.addReplica(true).text);
    await followByHand(ADVICE.addReplica(true), printed, () =>
      cache.apply({ annotations: withoutGuard, spec: { replicas: 3, paused: true } }),
    );
    await followByHand(ADVICE.enableGuard(), printed, () => cache.rollOut({}, 3));
    await untilPassed(namespace, "guard");
    await untilOnePodIsSpare(cache);

    const rules = (await cache.pods()).map(
      ({ status }) => `ip daddr ${status?.podIP} tcp dport ${GUARD_PORT} reject with tcp reset`,
    );
    const open = (): Promise<unknown> => Promise.all(nodes().map((node) => unfilter(k8s, node)));
    for (const node of nodes()) await filter(k8s, node, rules);
    await followByHand(ADVICE.openGuardPort(), cache.doctor, open).finally(open);
    await untilPassed(namespace, "guard");
    await cache.expectKeys();
  },

  async "no replica that may be promoted"(cache) {
    const readers = cache.other("deployment", "readers");
    const withPriority = (priority: string): Promise<unknown> =>
      readers.rollOut({ annotations: { ...IN_GROUP, [ANNOTATION.priority]: priority } }, 2);
    await cache.start();
    await withPriority("0");
    await followByHand(ADVICE.allowPromotion(), cache.status, () => withPriority("100"));
    await untilOnePodIsSpare(cache);
    await cache.expectMended();
  },

  async "sentinels in separate pods"(cache) {
    const sentinels = cache.other("deployment", "sentinels");
    await sentinels.apply({ annotations: { ...IN_GROUP, [ANNOTATION.role]: "sentinel" } });
    await cache.start({ annotations: { ...IN_GROUP, [ANNOTATION.sentinel]: "none" } }, 2);
    await followByHand(ADVICE.useSidecarSentinels(), cache.doctor, async () => {
      await cache.rollOut({}, 2);
      await sentinels.scale(0);
    });
    await cache.expectMended();
    expect(await cache.doctor()).not.toContain("separate pods");
  },
});

test("pods on one node", LONG, async ({ k8s }) => {
  const [, second = "", ...others] = nodes();
  const untilApart = (pods: Cache["pods"]): Promise<void> =>
    untilSlowly("pods on two nodes", async () =>
      expect(new Set((await pods()).flatMap(({ spec }) => spec?.nodeName ?? [])).size).toBe(2),
    );
  await k8s.kubectl(["cordon", second, ...others]);
  await withCache(k8s, async (cache) => {
    for (const step of ["restart", "status"])
      await k8s.kubectl(["-n", SYSTEM, "rollout", step, "deployment", DEPLOYMENT.webhook]);
    await cache.start({}, 2);
    const printed = await untilPrinted(cache.doctor, ADVICE.uncordon(second).text);
    await follow(ADVICE.uncordon(second), printed);
    await follow(ADVICE.renewOwnPods(SYSTEM, DEPLOYMENT.webhook), printed);
    await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "deployment", DEPLOYMENT.webhook]);
    await scaleRedisHa(k8s, 2);
    await untilApart(() => webhookPods(k8s));
    await untilApart(() => cache.pods());
    await cache.expectMended();
  }).finally(() => k8s.kubectl(["uncordon", second, ...others]));
});

test("a StatefulSet's pod and volume on a lost node", LONG, async ({ k8s }) => {
  await withCache(k8s, async (space) => {
    const cache = space.other("statefulset");
    const tolerations = [
      { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute", tolerationSeconds: 1 },
    ];
    const byNode = Map.groupBy(await cache.start({ ...ON_CLAIMS, pod: { tolerations } }, 3), ({ spec }) => spec?.nodeName ?? "");
    const [node = "", [lone] = []] = [...byNode].find(([, pods]) => pods.length === 1) ?? [];
    await keepHandlerOutside(k8s, node);
    await partition(node, { name: ownCluster() });
    try {
      await follow(ADVICE.deleteLostClaim(cache.namespace, `data-${nameOf(lone)}`), cache.events);
      await follow(ADVICE.forceDeletePod(cache.namespace, nameOf(lone)), cache.events);
      await cache.untilPods(3);
      await cache.expectMended();
    } finally {
      await heal(node, { name: ownCluster() });
      await untilWebhookAnswers(k8s);
    }
  });
});

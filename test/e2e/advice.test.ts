/** Follows the advice of `doctor` (test/advice/README.md). Pieces that change the pod template share one roll-out. */
import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, MARK } from "../../model/names.ts";
import { MIB } from "../../model/text/amounts.ts";
import { IN_GROUP } from "../advice/cache.ts";
import { follow } from "../advice/follow.ts";
import { doctor, untilAdvised, untilPassed, untilPrinted } from "../advice/printed.ts";
import { LONG, withCache } from "../advice/rows.ts";
import { blocksOf } from "../guides/blocks.ts";
import { test } from "./lib/scenario.ts";

test.concurrent("a careless Deployment becomes a sound one", LONG, async ({ k8s }) => {
  await withCache(k8s, async (cache) => {
    const { namespace, workload } = cache;
    const annotations = {
      ...IN_GROUP,
      [ANNOTATION.promotion]: "sentinel",
      [ANNOTATION.disruptionBudget]: "none",
      [ANNOTATION.quorum]: "1",
      [ANNOTATION.minReplicasToWrite]: "0",
    };
    await cache.apply({
      spec: { replicas: 3 },
      annotations,
      pod: { terminationGracePeriodSeconds: 25 },
      server: { args: ["--maxmemory", "64mb"] },
    });
    await cache.untilPods(3);
    await cache.fill();
    await cache.untilReply("cache-master", "OK", "config", "set", "maxmemory", "100mb");

    const printed = await untilAdvised(namespace, "setServerOption", "removeAnnotation", "removePromotion", "setMinReplicas");
    await cache.kubectl("rollout", "pause", "deployment/cache");
    await follow(ADVICE.setServerOption(workload, { container: 0, hasArgs: true, valueAt: 1 }, "maxmemory", "100mb"), printed);
    await follow(ADVICE.reserveMemory(workload, "redis", 200 * MIB), printed);
    await follow(ADVICE.requestCpu(workload, "redis"), printed);
    await follow(ADVICE.raiseGracePeriod(workload, 30), printed);
    await follow(ADVICE.removePromotion(workload), printed);
    await follow(ADVICE.removeAnnotation(workload, ANNOTATION.quorum), printed);
    await follow(ADVICE.setMinReplicas(workload, 1), printed);
    await follow(ADVICE.addBudget(workload), printed);
    await follow(ADVICE.enforcePodSecurity(namespace), printed);
    await cache.kubectl("rollout", "resume", "deployment/cache");
    await cache.untilRolledOut(3);
    await untilPassed(
      namespace,
      "run-time",
      "memory",
      "cpu",
      "grace-period",
      "promotion",
      "guard",
      "settings",
      "disruption",
      "security",
      "password",
    );

    for (const name of ["first", "second"])
      await cache.applyObject("policy/v1", "PodDisruptionBudget", name, {
        maxUnavailable: 1,
        selector: { matchLabels: { app: "cache" } },
      });
    await untilPrinted(cache.events, "cache-redis-ha selects no pods");
    await cache.kubectl("patch", "service", "cache-master", "-p", '{"spec":{"type":"NodePort","externalTrafficPolicy":"Local"}}');
    const ofObjects = await untilAdvised(namespace, "deleteBudgets", "routeThroughAllNodes");
    await follow(ADVICE.deleteBudgets(namespace, ["second"]), ofObjects);
    await follow(ADVICE.routeThroughAllNodes(namespace, "cache-master"), ofObjects);
    await untilPassed(namespace, "disruption", "services");
    await cache.expectKeys();
  });
});

test.concurrent(
  "an adopted StatefulSet grows and starts its pods in parallel, also after the next apply",
  LONG,
  async ({ k8s }) => {
    await withCache(k8s, async (space) => {
      const cache = space.other("statefulset");
      const { namespace } = cache;
      const claim = {
        metadata: { name: "disk" },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
      };
      const manifest = {
        annotations: {},
        spec: { serviceName: "cache", volumeClaimTemplates: [claim] },
        server: { volumeMounts: [{ name: "disk", mountPath: "/data" }] },
      };
      await cache.startPlain(manifest);
      await cache.kubectl("annotate", "statefulset", "cache", `${ANNOTATION.cluster}=cache`, `${ANNOTATION.auth}=container`);
      await cache.untilRolledOut(2);
      await cache.scale(1);

      // Only the server can tell that this container sets no password.
      const printed = await untilAdvised(namespace, "growToThree", "startPodsInParallel", "addOptionalPassword");
      await follow(ADVICE.growToThree(cache.workload), printed);
      await cache.untilPods(3);
      const uids = async (): Promise<unknown[]> => (await cache.untilRolledOut(3)).map(({ metadata }) => metadata?.uid);
      const before = await uids();
      const page = readFileSync(new URL("../../docs/production.md", import.meta.url), "utf8");
      const commands = blocksOf(page).flatMap((block) => (block.commands.includes("parallel.yaml") ? block.commands : []));
      await follow({ ...ADVICE.startPodsInParallel(), commands }, printed, { words: { NAMESPACE: namespace, NAME: "cache" } });
      await cache.apply(manifest);
      await cache.apply({ ...manifest, spec: { ...manifest.spec, podManagementPolicy: "Parallel" } });
      expect(await uids()).toEqual(before);
      expect(JSON.stringify(await doctor(namespace))).not.toMatch(/startPodsInParallel|growToThree/);
      await cache.expectKeys();
    });
  },
);

test.concurrent("two pods of an earlier release become three of this one", LONG, async ({ k8s }) => {
  await withCache(k8s, async (cache) => {
    const { namespace } = cache;
    await cache.apply({ spec: { replicas: 2 }, annotations: IN_GROUP });
    await cache.untilPods(2);
    await cache.fill();
    // The mark is a stand-in for an earlier release.
    await cache.kubectl("annotate", "pods", "--all", "--overwrite", `${MARK.status}={"version":"0.0.9"}`);
    const printed = await untilAdvised(namespace, "injectAgain", "setReplicas");
    await follow(ADVICE.injectAgain([namespace]), printed, { answer: "y" });
    await follow(ADVICE.setReplicas(cache.workload, 3), printed);
    await cache.untilRolledOut(3);
    await untilPassed(namespace, "version");
    await cache.expectKeys();
  });
});

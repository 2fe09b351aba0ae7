/** Follows the advice of `doctor` (test/advice/README.md). Pieces that change the pod template share one roll-out. */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, DEPLOYMENT, MARK, WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { MIB } from "../../model/pod-remarks.ts";
import { REASON } from "../../model/reasons.ts";
import { SYSTEM } from "../../scripts/driver/k8s.ts";
import { Cache, IN_GROUP } from "../advice/cache.ts";
import { follow } from "../advice/follow.ts";
import { doctor, STEP_MS, untilAdvised, untilPassed } from "../advice/printed.ts";
import { waitForEvent } from "./lib/events.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { test } from "./lib/scenario.ts";

const LONG = { timeout: 3 * STEP_MS };

test.concurrent("a careless Deployment becomes a sound one", LONG, async ({ k8s }) => {
  await inOtherNamespace(k8s, async (namespace) => {
    const cache = new Cache(k8s, namespace, "deployment");
    const { workload } = cache;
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
    await cache.kubectl("wait", "--for=delete", "poddisruptionbudget/cache-redis-ha", "--timeout=60s");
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
    await inOtherNamespace(k8s, async (namespace) => {
      const cache = new Cache(k8s, namespace, "statefulset");
      const claim = {
        metadata: { name: "disk" },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
      };
      const manifest = {
        spec: { serviceName: "cache", volumeClaimTemplates: [claim] },
        server: { volumeMounts: [{ name: "disk", mountPath: "/data" }] },
      };
      await cache.applyObject("v1", "Service", "cache", { selector: { app: "cache" }, ports: [{ port: 6379 }] });
      await cache.apply(manifest);
      await cache.untilPods(1);
      await cache.fill("cache");
      await cache.kubectl("annotate", "statefulset", "cache", `${ANNOTATION.cluster}=cache`, `${ANNOTATION.auth}=container`);
      await cache.untilRolledOut(1);

      // Only the server can tell that this container sets no password.
      const printed = await untilAdvised(namespace, "growToThree", "startPodsInParallel", "readAboutAddingPassword");
      await follow(ADVICE.growToThree(cache.workload), printed);
      await cache.untilPods(3);
      const uids = async (): Promise<unknown[]> => (await cache.untilRolledOut(3)).map(({ metadata }) => metadata?.uid);
      const before = await uids();
      await follow(ADVICE.startPodsInParallel(cache.workload), printed);
      await cache.apply(manifest);
      await cache.apply({ ...manifest, spec: { ...manifest.spec, podManagementPolicy: "Parallel" } });
      expect(await uids()).toEqual(before);
      expect(JSON.stringify(await doctor(namespace))).not.toMatch(/startPodsInParallel|growToThree/);
      await cache.expectKeys("cache");
    });
  },
);

test.concurrent("a StatefulSet whose pods a LimitRange refuses gets them", LONG, async ({ k8s }) => {
  await inOtherNamespace(k8s, async (namespace) => {
    const cache = new Cache(k8s, namespace, "statefulset");
    await cache.applyObject("v1", "LimitRange", "least", { limits: [{ type: "Container", min: { cpu: "150m" } }] });
    await cache.apply({ spec: { serviceName: "cache" }, annotations: IN_GROUP });
    const { message } = await waitForEvent(k8s, namespace, "StatefulSet", "cache", REASON.Stalled, { withinMs: STEP_MS });
    await untilAdvised(namespace, "setInjectedResources");
    await follow(ADVICE.setInjectedResources(cache.workload, "cpu=150m"), message);
    await cache.untilPods(1);
    await cache.fill();
  });
});

test.concurrent("two pods of an earlier release become three of this one", LONG, async ({ k8s }) => {
  await inOtherNamespace(k8s, async (namespace) => {
    const cache = new Cache(k8s, namespace, "deployment");
    await cache.apply({ spec: { replicas: 2 }, annotations: IN_GROUP });
    await cache.untilPods(2);
    await cache.fill();
    // The mark is a stand-in for an earlier release.
    await cache.kubectl("annotate", "pods", "--all", "--overwrite", `${MARK.status}={"version":"0.0.9"}`);
    const printed = await untilAdvised(namespace, "injectAgain", "scale");
    await follow(ADVICE.injectAgain(cache.workload), printed);
    await follow(ADVICE.scale(cache.workload, 3), printed);
    await cache.untilRolledOut(3);
    await untilPassed(namespace, "version");
    await cache.expectKeys();
  });
});

test("a weakened installation is restored", LONG, async ({ k8s }) => {
  await k8s.kubectl(["-n", SYSTEM, "scale", "deployment", DEPLOYMENT.webhook, "--replicas=1"]);
  await follow(ADVICE.scaleOwnDeployment(SYSTEM, DEPLOYMENT.webhook), await untilAdvised("default", "scaleOwnDeployment"));
  await untilPassed("default", "install");
  const ignore = JSON.stringify([{ op: "replace", path: "/webhooks/0/failurePolicy", value: "Ignore" }]);
  await k8s.kubectl(["patch", "mutatingwebhookconfiguration", WEBHOOK_CONFIGURATION, "--type=json", "-p", ignore]);
  await follow(ADVICE.install(), await untilAdvised("default", "install"));
  await untilPassed("default", "install", "webhook");
});

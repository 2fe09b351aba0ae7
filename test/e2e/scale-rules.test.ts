/** Tests the webhook for the subresource `scale` with a real API server. No node runs the pods of these workloads. */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Deployment } from "../../kube/types.ts";
import { ANNOTATION, HANDLERS_ACCOUNT, LABEL, SYSTEM_NAMESPACE } from "../../model/names.ts";
import { messageOf } from "../../model/text/error.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { CLAIM_SPEC } from "../adoption-table.ts";
import { withNamespace } from "./lib/admission-space.ts";
import { test } from "./lib/scenario.ts";

const GROUP = { [ANNOTATION.cluster]: "cache" };
const AS_AUTOSCALER = { query: { fieldManager: "autoscaler" } };

function workload(kind: string, annotations: object, hasClaim = false): object {
  const labels = { app: "cache" };
  const data = hasClaim ? { persistentVolumeClaim: { claimName: "data" } } : { emptyDir: {} };
  const redis = { name: "redis", image: "docker.io/library/redis:7", volumeMounts: [{ name: "data", mountPath: "/data" }] };
  const pod = { nodeSelector: { none: "none" }, containers: [redis], volumes: [{ name: "data", ...data }] };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels, annotations }, spec: pod } };
  return { apiVersion: "apps/v1", kind, metadata: { name: "cache" }, spec };
}

function commandsIn(k8s: K8s, namespace: string, kind: string) {
  const kubectl = (words: string[], input = ""): Promise<string> =>
    k8s.kubectl(["-n", namespace, ...words], { input }).then(({ stdout }) => stdout, messageOf);
  const path = (kind === "Deployment" ? PATH.deployments : PATH.statefulSets)(namespace, "cache");
  return {
    apply: (object: object) => kubectl(["apply", "--server-side", "-f", "-"], JSON.stringify(object)),
    scale: (replicas: number) => kubectl(["scale", kind, "cache", `--replicas=${replicas}`]),
    autoscale: (replicas: number) =>
      k8s.kube.mergePatch(`${path}/scale`, { spec: { replicas } }, AS_AUTOSCALER).then(() => "scaled", messageOf),
    replicas: async () => (await k8s.kube.get<Deployment>(path)).spec?.replicas,
    untilObserved: () =>
      waitUntil("the controller to create the pods", 30_000, async () => {
        const { metadata, spec, status } = await k8s.kube.get<Deployment>(path);
        expect(status).toMatchObject({ observedGeneration: metadata?.generation, updatedReplicas: spec?.replicas });
      }),
  };
}

test.for(["Deployment", "StatefulSet"])(
  "a %s of a group cannot be scaled to several pods on one claim without a class for more",
  async (kind, { k8s }) => {
    await withNamespace(k8s, async (namespace) => {
      const { apply, scale, autoscale, replicas } = commandsIn(k8s, namespace, kind);
      const spec = { ...CLAIM_SPEC, storageClassName: "" };
      await k8s.kube.create(PATH.persistentVolumeClaims(namespace), { metadata: { name: "data" }, spec });
      expect(await apply(workload(kind, { ...GROUP, [ANNOTATION.claimClass]: "absent" }, true))).toContain("serverside-applied");
      for (const change of [scale, autoscale]) expect(await change(3)).toContain('the same folder of volume "data"');
      expect(await replicas()).toBe(1);
      for (const allowed of [0, 1]) expect(await scale(allowed)).toContain("cache scaled");
    });
  },
);

test("a workload without redis-ha is scaled as ever, and kubectl manages its number", async ({ k8s }) => {
  await withNamespace(k8s, async (namespace) => {
    const { apply, scale } = commandsIn(k8s, namespace, "Deployment");
    await apply(workload("Deployment", {}, true));
    expect(await scale(3)).toContain("cache scaled");
    expect(await apply(workload("Deployment", {}, true))).toContain(".spec.replicas");
  });
});

test("server-side apply has no conflict with kubectl scale on a group, but with an autoscaler", async ({ k8s }) => {
  await withNamespace(k8s, async (namespace) => {
    const { apply, scale, autoscale, replicas } = commandsIn(k8s, namespace, "Deployment");
    const manifest = workload("Deployment", { ...GROUP, [ANNOTATION.replicas]: "3" });
    await apply(manifest);
    for (const number of [4, 0]) {
      expect(await scale(number)).toContain("cache scaled");
      expect(await apply(manifest)).toContain("serverside-applied");
      expect(await replicas()).toBe(3);
    }
    expect(await autoscale(4)).toBe("scaled");
    expect(await apply(manifest)).toContain(".spec.replicas");
  });
});

test("a Deployment cannot grow while its pod without redis-ha is being replaced", async ({ k8s }) => {
  await withNamespace(k8s, async (namespace) => {
    const { apply, scale, untilObserved } = commandsIn(k8s, namespace, "Deployment");
    await apply(workload("Deployment", {}));
    await untilObserved();
    expect(await apply(workload("Deployment", GROUP))).toContain("serverside-applied");
    await untilObserved();
    expect(await scale(3)).toContain(`Scale again after: kubectl -n ${namespace} rollout status deployment cache`);
  });
});

test("the handlers can neither grow a Deployment that does not wait for it, nor stop one", async ({ k8s }) => {
  await withNamespace(k8s, async (namespace) => {
    await commandsIn(k8s, namespace, "Deployment").apply(workload("Deployment", {}));
    const kubectl = (...words: string[]): Promise<unknown> => k8s.kubectl(["-n", namespace, ...words]).catch(messageOf);
    const asHandlers = `--as=system:serviceaccount:${SYSTEM_NAMESPACE}:${HANDLERS_ACCOUNT}`;
    const scale = (replicas: number): Promise<unknown> =>
      kubectl("scale", "deployment", "cache", `--replicas=${replicas}`, "--dry-run=server", asHandlers);
    for (const replicas of [0, 3]) expect(await scale(replicas)).toContain("only an annotated Deployment");
    await kubectl("label", "namespace", namespace, `${LABEL.injection}=disabled`);
    await waitUntil("the policy", 30_000, async () => expect(await scale(3)).toContain("a namespace that the webhook checks"));
  });
});

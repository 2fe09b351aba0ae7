/** Finds out with server-side dry runs which objects of a namespace the API server sends to the webhook. */
import { expect } from "vitest";
import { PATH } from "../../../kube/paths.ts";
import { ANNOTATION, LABEL, MARK } from "../../../model/names.ts";
import { messageOf } from "../../../model/text/error.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

/** Timeout in ms for a changed policy, webhook, binding or label to reach the API server's caches. */
const IN_FORCE_MS = 30_000;
const GROUP = { [ANNOTATION.cluster]: "probe" };
/**
 * Invalid annotations that show whether the webhook is called. The webhook runs before the admission policies. So if
 * the webhook is called, the error message comes from the webhook and not from a policy.
 */
const INVALID = { ...GROUP, [ANNOTATION.quorum]: "many" };

/** Returns a pod with these annotations. The fields of `container` are added to the pod's only container. */
export const podWith = (annotations: object, container: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "probe", labels: { app: "probe" }, annotations },
  spec: { containers: [{ name: "redis", image: "docker.io/library/redis:7", ...container }] },
});

/** A pod, a Deployment and a StatefulSet with these annotations. */
function objectsWith(annotations: object): object[] {
  const pod = podWith(annotations);
  const template = { metadata: { labels: pod.metadata.labels, annotations }, spec: pod.spec };
  const spec = { replicas: 3, selector: { matchLabels: pod.metadata.labels }, template };
  const workload = { apiVersion: "apps/v1", metadata: { name: "probe" } };
  return [
    pod,
    { ...workload, kind: "Deployment", spec },
    { ...workload, kind: "StatefulSet", spec: { ...spec, serviceName: "probe" } },
  ];
}

/** The object as the API server would create it, as JSON; or the message of the refusal. */
export async function tryCreate(k8s: K8s, namespace: string, object: object): Promise<string> {
  const create = ["-n", namespace, "create", "-f", "-", "--dry-run=server", "-o", "json"];
  return await k8s.kubectl(create, { input: JSON.stringify(object) }).then(({ stdout }) => stdout, messageOf);
}

/** Creates a Service that the webhook treats as a master Service, and a plain Deployment without pods. */
export async function createProbes(k8s: K8s, namespace: string): Promise<void> {
  await k8s.kube.create(PATH.services(namespace), {
    metadata: { name: "probe", labels: { [LABEL.cluster]: "probe" }, annotations: { [MARK.master]: "{}" } },
    spec: { clusterIP: "None", selector: { [LABEL.cluster]: "probe", [LABEL.instance]: "a" } },
  });
  await k8s.kubectl(["-n", namespace, "create", "deployment", "plain", "--image=docker.io/library/redis:7", "--replicas=0"]);
}

async function keepsSelector(k8s: K8s, namespace: string): Promise<boolean> {
  const change = ["patch", "service", "probe", "-p", '{"spec":{"selector":{"other":"yes"}}}', "-o", "jsonpath={.spec.selector}"];
  return !(await k8s.kubectl(["-n", namespace, ...change, "--dry-run=server"])).stdout.includes("other");
}

/** Waits until a pod of a group is injected in this namespace. */
export async function untilInjected(k8s: K8s, namespace: string): Promise<void> {
  await waitUntil(`an injected pod in ${namespace}`, IN_FORCE_MS, async () =>
    expect(await tryCreate(k8s, namespace, podWith(GROUP))).toContain(`"${LABEL.instance}"`),
  );
}

/** Waits until all three webhooks are called in a namespace that `createProbes` has prepared. */
export async function untilReached(k8s: K8s, namespace: string): Promise<void> {
  await untilInjected(k8s, namespace);
  await waitUntil(`the webhooks in ${namespace}`, IN_FORCE_MS, async () => {
    for (const object of objectsWith(INVALID)) expect(await tryCreate(k8s, namespace, object)).toContain("redis-ha refuses");
    expect(await keepsSelector(k8s, namespace)).toBe(true);
  });
}

/**
 * Waits until the webhooks skip this namespace, and `policy` refuses groups there but allows other objects. Call
 * `createProbes` first. Returns the arguments of the kubectl command in the policy's error message.
 */
export async function untilRefused(k8s: K8s, namespace: string, policy: string): Promise<string[]> {
  const refused = `ValidatingAdmissionPolicy '${policy}'`;
  return await waitUntil(`the policy ${policy} in ${namespace}`, IN_FORCE_MS, async () => {
    for (const object of objectsWith(INVALID)) expect(await tryCreate(k8s, namespace, object)).toContain(refused);
    expect(await keepsSelector(k8s, namespace)).toBe(false);
    for (const object of objectsWith({})) expect(await tryCreate(k8s, namespace, object)).toContain('"uid"');
    const change = (...words: string[]) => k8s.kubectl(["-n", namespace, ...words, "--dry-run=server"]);
    await change("set", "env", "deployment/plain", "A=b");
    const refusal = await change("annotate", "deployment", "plain", `${ANNOTATION.cluster}=plain`).then(String, messageOf);
    expect(refusal).toContain(refused);
    return (/(?:enforce it|this one): kubectl (.+)/.exec(refusal)?.[1] ?? "").split(" ");
  });
}

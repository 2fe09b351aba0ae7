/**
 * Creates the objects of groups in the API server. This cluster has no workload controllers, kubelets or webhook, so
 * this module also creates the ReplicaSets and the injected pods, and writes the status of each pod.
 */
import fastJsonPatch from "fast-json-patch";
import { offlineContext } from "../../cli/inject/inject-command.ts";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import {
  ANNOTATION,
  HANDLERS_LABELS,
  masterName,
  REDIS_PORT,
  SECRET_KEY,
  SYSTEM_NAMESPACE,
  secretName,
} from "../../model/names.ts";
import type { Api } from "../../scripts/cluster/api.ts";
import { injectPod } from "../../webhook/pod/pod.ts";
import type { GroupPlan, ModelPod } from "./model-group.ts";

/** All groups are in one namespace, the worst case for anything that searches a namespace. */
export const NAMESPACE = "default";
type Client = Pick<Api, "call" | "create">;

const PODS = 3;
const NODES = 10;
const PASSWORD = "the-password-of-all-groups";

/** Creates groups with these names. */
export async function createGroups(api: Client, names: readonly string[]): Promise<GroupPlan[]> {
  await api.create("/api/v1/namespaces", { metadata: { name: SYSTEM_NAMESPACE } });
  await api.create(`/api/v1/namespaces/${NAMESPACE}/serviceaccounts`, { metadata: { name: "default" } });
  const status = { addresses: [{ type: "InternalIP", address: "127.0.0.1" }] };
  for (let at = 0; at < NODES; at += 1) await api.create(PATH.nodes(), { metadata: { name: nodeName(at) }, status });
  return await Promise.all(names.map((name, number) => createGroup(api, name, number)));
}

/**
 * Creates two Pod objects for the handlers, so that the redis-ha CLI can find them. Both pod IPs lead to the same local
 * process, because api-server.ts routes all pod IPs to the loopback interface.
 */
export async function createHandlerPods(api: Client): Promise<void> {
  await api.create(`/api/v1/namespaces/${SYSTEM_NAMESPACE}/serviceaccounts`, { metadata: { name: "default" } });
  for (const number of [1, 2]) {
    const metadata = { name: `redis-ha-${number}`, labels: HANDLERS_LABELS };
    const spec = { containers: [{ name: "redis-ha", image: "redis-ha" }], nodeName: nodeName(number) };
    await run(api, await createObject(api, PATH.pods(SYSTEM_NAMESPACE), { metadata, spec }), `10.244.255.${number}`);
  }
}

/** Creates an object and returns it. Throws if the API server refuses it. */
export async function createObject<T>(api: Client, path: string, object: object): Promise<T> {
  const { status, body } = await api.call("POST", path, object);
  if (status !== 201) throw new Error(`POST ${path}: ${status} ${body.slice(0, 300)}`);
  return JSON.parse(body) as T;
}

/** Returns the IP address of a pod. `group` and `pod` are zero-based indexes. */
export function podIp(group: number, pod: number): string {
  const number = group * PODS + pod;
  return `10.244.${Math.floor(number / 250)}.${(number % 250) + 1}`;
}

const nodeName = (at: number): string => `node-${at % NODES}`;

async function createGroup(api: Client, name: string, number: number): Promise<GroupPlan> {
  const labels = { app: name };
  const annotations = { [ANNOTATION.cluster]: name };
  const containers = [{ name: "redis", image: "redis:8", ports: [{ containerPort: REDIS_PORT }] }];
  const spec = { containers, automountServiceAccountToken: false };
  const workload = { selector: { matchLabels: labels }, template: { metadata: { labels, annotations }, spec }, replicas: PODS };
  const create = <T>(path: string, object: object): Promise<T> => createObject(api, path, object);
  const owned = async (path: string, kind: string, owner: object[]): Promise<object[]> => {
    const metadata = { name, ownerReferences: owner, labels };
    const made = await create<{ metadata: { uid: string } }>(path, { metadata, spec: workload });
    return [{ apiVersion: "apps/v1", kind, name, uid: made.metadata.uid, controller: true }];
  };
  const deployment = await owned(PATH.deployments(NAMESPACE), "Deployment", []);
  const ownerReferences = await owned(PATH.replicaSets(NAMESPACE), "ReplicaSet", deployment);
  const data = { [SECRET_KEY]: Buffer.from(PASSWORD).toString("base64") };
  await create(PATH.secrets(NAMESPACE), { metadata: { name: secretName(name) }, data });

  const pods: ModelPod[] = [];
  for (let at = 0; at < PODS; at += 1) {
    const ip = podIp(number, at);
    const metadata = { name: `${name}-${at}`, ownerReferences, labels: { ...labels, "pod-template-hash": "1" }, annotations };
    const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: { ...spec, nodeName: nodeName(number + at) } };
    const { operations, errors } = injectPod(pod, offlineContext(NAMESPACE, {}));
    if (errors.length > 0) throw new Error(errors.join("; "));
    const injected = fastJsonPatch.applyPatch(pod, structuredClone(operations) as fastJsonPatch.Operation[]).newDocument;
    const made = await create<Pod>(PATH.pods(NAMESPACE), injected);
    await run(api, made, ip);
    pods.push({ uid: made.metadata?.uid ?? "", ip });
  }
  return { name: masterName(NAMESPACE, name), password: PASSWORD, pods };
}

/** Writes the status that a kubelet writes when all containers run. */
async function run(api: Client, { metadata, spec }: Pod, ip: string): Promise<void> {
  const startedAt = new Date().toISOString().replace(/\.\d+/, "");
  const running = ({ name, image }: { name: string; image?: string }): object => ({
    ...{ name, image, imageID: "", ready: true, started: true, restartCount: 0 },
    state: { running: { startedAt } },
  });
  const status = {
    phase: "Running",
    podIP: ip,
    podIPs: [{ ip }],
    startTime: startedAt,
    conditions: ["Initialized", "ContainersReady", "PodScheduled", "Ready"].map((type) => ({ type, status: "True" })),
    containerStatuses: spec?.containers.map(running),
    initContainerStatuses: spec?.initContainers?.map(running),
  };
  await writeStatus(api, metadata, status);
}

/** Writes the status of a pod. Throws if the API server refuses it. */
export async function writeStatus(api: Client, metadata: Pod["metadata"], status: object): Promise<void> {
  const path = PATH.pods(metadata?.namespace, metadata?.name, "status");
  const answer = await api.call("PATCH", path, { status });
  if (answer.status !== 200) throw new Error(`PATCH ${path}: ${answer.status} ${answer.body.slice(0, 300)}`);
}

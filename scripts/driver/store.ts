/** Runs a real S3 store in a test cluster. It has its own namespace, so it outlives the namespace of a group. */
import { SECRET_FILES } from "../../model/settings/archive-settings.ts";
import { kubectl, load } from "../cluster/cluster.ts";
import { MINIO_IMAGE } from "../cluster/object-store.ts";
import type { K8s } from "./k8s.ts";

const [NAMESPACE, NAME, PORT, BUCKET] = ["storage", "minio", 9000, "backups"] as const;
export const [KEY_ID, SECRET_KEY] = ["test-key-id", "test-secret-key"] as const;
export const STORE_SECRET = "s3-login";

export const storeUrl = (path: string): string => `s3://${BUCKET}/${path}?endpoint=http://${NAME}.${NAMESPACE}:${PORT}`;

/** Starts the store in this cluster unless it runs, and waits until it answers. */
export async function startStore(name: string): Promise<void> {
  const { stdout } = await kubectl(["-n", NAMESPACE, "get", "deployment", NAME, "--ignore-not-found"], { name });
  if (stdout === "") {
    await load([MINIO_IMAGE], { name });
    await kubectl(["apply", "-f", "-"], { name, input: JSON.stringify({ apiVersion: "v1", kind: "List", items: objects() }) });
  }
  await kubectl(["-n", NAMESPACE, "rollout", "status", "deployment", NAME, "--timeout=120s"], { name, timeoutMs: 130_000 });
}

/** Creates the Secret STORE_SECRET. */
export async function giveStoreLogin(k8s: K8s, namespace: string): Promise<void> {
  await k8s.kube.create(`/api/v1/namespaces/${namespace}/secrets`, {
    metadata: { name: STORE_SECRET },
    stringData: { [SECRET_FILES.accessKeyId]: KEY_ID, [SECRET_FILES.secretAccessKey]: SECRET_KEY },
  });
}

function objects(): object[] {
  const [metadata, labels] = [{ name: NAME, namespace: NAMESPACE }, { app: NAME }];
  const container = {
    name: NAME,
    image: MINIO_IMAGE,
    args: ["server", "/data", "--address", `:${PORT}`],
    // The runtime creates this folder, and MinIO takes each folder for a bucket.
    workingDir: `/data/${BUCKET}`,
    env: [
      { name: "MINIO_ROOT_USER", value: KEY_ID },
      { name: "MINIO_ROOT_PASSWORD", value: SECRET_KEY },
    ],
    startupProbe: { httpGet: { path: "/minio/health/cluster", port: PORT }, periodSeconds: 1, failureThreshold: 120 },
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  const template = { metadata: { labels }, spec: { containers: [container], volumes: [{ name: "data", emptyDir: {} }] } };
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: NAMESPACE } },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: PORT }] } },
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { selector: { matchLabels: labels }, template } },
  ];
}

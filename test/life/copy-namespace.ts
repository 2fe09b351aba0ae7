/**
 * A stand-in for a backup tool that restores a running namespace under another name. As Velero does, it restores pods too,
 * drops owners and addresses, adds a label, and skips what exists. A copy of a volume's folder stands in for its snapshot.
 */
import { run } from "../../scripts/cluster/process.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";

const VOLUMES = "/api/v1/persistentvolumes";
/** In Velero's order. */
const KINDS = "pvc,secrets,configmaps,pods,replicasets,services,controllerrevisions,deployments,networkpolicies,pdb,statefulsets";

export async function copyNamespace(k8s: K8s, from: string, to: string): Promise<void> {
  const { items } = JSON.parse((await k8s.kubectl(["-n", from, "get", KINDS, "-o", "json"])).stdout);
  const copies = items.map(withoutIdentity);
  for (const pvc of copies.filter(({ kind, spec }) => kind === "PersistentVolumeClaim" && spec.volumeName !== undefined))
    pvc.spec.volumeName = await copyVolume(k8s, pvc.spec.volumeName, { namespace: to, name: pvc.metadata.name });
  const input = JSON.stringify({ apiVersion: "v1", kind: "List", items: copies });
  const { stderr } = await k8s.kubectl(["-n", to, "create", "-f", "-"], { input, allowFailure: true });
  const errors = stderr.split("\n").filter((line) => line !== "" && !/^Warning:|\(AlreadyExists\)/.test(line));
  if (errors.length > 0) throw new Error(`the copy of ${from} is refused:\n${errors.join("\n")}`);
}

function withoutIdentity({ status, metadata: { name, labels, annotations = {} }, ...object }) {
  const kept = Object.entries(annotations).filter(([key]) => !key.startsWith("pv.kubernetes.io/"));
  const metadata = { name, labels: { ...labels, "velero.io/restore-name": "staging" }, annotations: Object.fromEntries(kept) };
  if (object.spec === undefined) return { ...object, metadata };
  const { nodeName, ephemeralContainers, clusterIP, clusterIPs, ...spec } = object.spec;
  return { ...object, metadata, spec: clusterIP === "None" ? { ...spec, clusterIP } : spec };
}

async function copyVolume(k8s: K8s, original: string, claimRef): Promise<string> {
  const { metadata, spec } = await k8s.kube.get(`${VOLUMES}/${original}`);
  const name = `${original}-${claimRef.namespace}`;
  const path = `${spec.local.path}-${claimRef.namespace}`;
  await run("cp", ["--archive", spec.local.path, path]);
  await k8s.kube.create(VOLUMES, {
    metadata: { name, annotations: metadata.annotations },
    spec: { ...spec, claimRef, local: { path } },
  });
  return name;
}

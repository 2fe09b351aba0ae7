/**
 * A stand-in for a backup tool that restores a running namespace under another name. As Velero does, it restores pods too,
 * drops owners and addresses, adds a label, and skips what exists. A copy of a volume's folder stands in for its snapshot.
 * The emptyDir of redis-ha is restored too, as from a backup of pods that did not exclude it.
 */
import { access, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { INJECTED } from "../../model/names.ts";
import { nodeOf } from "../../scripts/cluster/layout.ts";
import { run } from "../../scripts/cluster/process.ts";
import { runningLayout } from "../../scripts/cluster/state.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";

const RESTORED = ".restored";
const VOLUMES = "/api/v1/persistentvolumes";
/** In Velero's order. */
const KINDS = "pvc,secrets,configmaps,pods,replicasets,services,controllerrevisions,deployments,networkpolicies,pdb,statefulsets";

export async function copyNamespace(k8s: K8s, from: string, to: string): Promise<void> {
  const { items } = JSON.parse((await k8s.kubectl(["-n", from, "get", KINDS, "-o", "json"])).stdout);
  const copies = items.map(withoutIdentity);
  for (const pvc of copies.filter(({ kind, spec }) => kind === "PersistentVolumeClaim" && spec.volumeName !== undefined))
    pvc.spec.volumeName = await copyVolume(k8s, pvc.spec.volumeName, { namespace: to, name: pvc.metadata.name });
  for (const pod of copies.filter(hasOurEmptyDir)) pod.spec.initContainers = [restoreWait(pod), ...pod.spec.initContainers];
  const input = JSON.stringify({ apiVersion: "v1", kind: "List", items: copies });
  const { stderr } = await k8s.kubectl(["-n", to, "create", "-f", "-"], { input, allowFailure: true });
  const errors = stderr.split("\n").filter((line) => line !== "" && !/^Warning:|\(AlreadyExists\)/.test(line));
  if (errors.length > 0) throw new Error(`the copy of ${from} is refused:\n${errors.join("\n")}`);
  await Promise.all(items.filter(hasOurEmptyDir).map((pod) => restoreEmptyDir(k8s, pod, to)));
}

const bootContainerOf = (pod) => pod.spec.initContainers?.find(({ name }) => name === INJECTED.bootContainer);
const hasOurEmptyDir = (object): boolean => object.kind === "Pod" && bootContainerOf(object) !== undefined;

/** Velero's first init container holds the others back until the volumes are filled. */
function restoreWait(pod): object {
  const { env, args, ...boot } = bootContainerOf(pod);
  const wait = `until [ -e ${INJECTED.mountPath}/${RESTORED} ]; do sleep 0.1; done`;
  return { ...boot, name: "restore-wait", command: ["/boot/busybox", "sh", "-c", wait] };
}

function emptyDirOf({ where }: K8s, { metadata, spec }): string {
  if (!("cluster" in where)) throw new Error("an emptyDir can be copied only in a cluster of the cluster tool");
  const { dir } = nodeOf(runningLayout(where.cluster), spec.nodeName);
  return join(dir, "kubelet/pods", metadata.uid, "volumes/kubernetes.io~empty-dir", INJECTED.volume);
}

async function restoreEmptyDir(k8s: K8s, original, namespace: string): Promise<void> {
  const { name } = original.metadata;
  await waitUntil(`the emptyDir of ${name} to be restored`, 120_000, async () => {
    const { stdout } = await k8s.kubectl(["-n", namespace, "get", "pod", name, "-o", "json", "--ignore-not-found"]);
    // A controller may have replaced the restored pod.
    if (!stdout.includes("restore-wait")) return;
    const folder = emptyDirOf(k8s, JSON.parse(stdout));
    await access(folder);
    await run("cp", ["--archive", `${emptyDirOf(k8s, original)}/.`, folder]);
    await writeFile(join(folder, RESTORED), "");
  });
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

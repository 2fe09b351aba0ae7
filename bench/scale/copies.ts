/**
 * Creates many groups by copying the objects of one group that redis-ha has set up. This lets the benchmark measure how
 * redis-ha starts with thousands of existing groups. The copies go straight into etcd, where the API server also reads
 * JSON. Through the API server, each group would take longer than the one before.
 */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { PATH } from "../../kube/paths.ts";
import type { KubeList, Service } from "../../kube/types.ts";
import { masterName } from "../../model/names.ts";
import type { Api } from "../../scripts/cluster/api.ts";
import { ETCD } from "../../scripts/cluster/controlplane.ts";
import { insideMachine } from "../../scripts/cluster/daemons.ts";
import type { Layout } from "../../scripts/cluster/layout.ts";
import type { GroupPlan } from "./model-group.ts";
import { NAMESPACE, podIp } from "./objects.ts";

/** Each kind with its folder in etcd. The Services come last, or the EndpointSlice controller would try each on each pod. */
const FOLDERS = {
  deployments: "deployments",
  replicaSets: "replicasets",
  secrets: "secrets",
  podDisruptionBudgets: "poddisruptionbudgets",
  pods: "pods",
  endpointSlices: "endpointslices",
  services: "services/specs",
} as const;

interface Original {
  readonly folder: string;
  readonly object: Service;
}

/**
 * Copies the objects of one group. The first name in the list is the original group, and each further name gets a
 * copy. Returns the name, password and pods of each copy.
 */
export async function copyGroup(
  layout: Layout,
  api: Api,
  plan: GroupPlan,
  [from = "", ...names]: readonly string[],
): Promise<GroupPlan[]> {
  const originals = await objectsOf(api, from);
  const clusterIps = originals.flatMap(({ object: { spec } }) => (spec?.clusterIP?.includes(".") ? spec.clusterIP : []));
  const copies = names.map((name, at) => {
    const changes = new Map([
      [from, name],
      ...plan.pods.map(({ ip }, pod) => [ip, podIp(at + 1, pod)] as const),
      ...clusterIps.map((ip, index) => [ip, clusterIp(at * clusterIps.length + index)] as const),
      ...originals.map(({ object }) => [object.metadata?.uid ?? "", randomUUID()] as const),
    ]);
    const pattern = new RegExp([...changes.keys()].join("|").replaceAll(".", "\\."), "g");
    return { name, changed: (text: string): string => text.replaceAll(pattern, (old) => changes.get(old) ?? old) };
  });
  function* lines(): Generator<string> {
    for (const original of originals)
      for (const line of entriesOf(original)) for (const { changed } of copies) yield `${changed(line)}\n`;
  }
  const [program = "", ...args] = insideMachine(layout.controlPlane, [
    process.execPath,
    join(import.meta.dirname, "etcd-writer.ts"),
    ETCD,
  ]);
  const writer = spawn(program, args, { stdio: ["pipe", "inherit", "inherit"] });
  const [, [code]] = await Promise.all([pipeline(lines(), writer.stdin), once(writer, "exit")]);
  if (code !== 0) throw new Error("the copies could not be written to etcd");
  return copies.map(({ name, changed }) => ({
    ...plan,
    name: masterName(NAMESPACE, name),
    pods: plan.pods.map(({ uid, ip }) => ({ uid: changed(uid), ip: changed(ip) })),
  }));
}

const clusterIp = (number: number): string => `10.96.${100 + Math.floor(number / 250)}.${(number % 250) + 1}`;

/** The lines `KEY JSON` of one object. A cluster IP has an object of its own, which the API server would otherwise repair. */
function entriesOf({ folder, object }: Original): string[] {
  const { name } = object.metadata ?? {};
  // The API server deletes an address that is a minute old and has no Service.
  const creationTimestamp = new Date(Date.now() + 3_600_000).toISOString();
  const own = `/registry/${folder}/${NAMESPACE}/${name} ${JSON.stringify(object)}`;
  const ip = object.spec?.clusterIP;
  if (!ip?.includes(".")) return [own];
  const labels = { "ipaddress.kubernetes.io/ip-family": "IPv4", "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io" };
  const spec = { parentRef: { group: "", resource: "services", namespace: NAMESPACE, name } };
  const address = {
    apiVersion: "networking.k8s.io/v1",
    kind: "IPAddress",
    metadata: { name: ip, labels, creationTimestamp },
    spec,
  };
  return [`/registry/ipaddresses/${ip} ${JSON.stringify(address)}`, own];
}

async function objectsOf(api: Api, group: string): Promise<Original[]> {
  const found: Original[] = [];
  for (const [kind, folder] of Object.entries(FOLDERS)) {
    const path = PATH[kind as keyof typeof FOLDERS];
    for (const { metadata } of (await api.get<KubeList<Service>>(path(NAMESPACE)))?.items ?? []) {
      // Unlike the item of a list, this has its kind.
      const object = metadata?.name?.includes(group) ? await api.get<Service>(path(NAMESPACE, metadata.name)) : undefined;
      if (object !== undefined)
        found.push({ folder, object: { ...object, metadata: { ...object.metadata, resourceVersion: undefined } } });
    }
  }
  return found;
}

/**
 * Creates many groups by copying the objects of one group that redis-ha has set up. This lets the benchmark measure how
 * redis-ha starts with 1,000 existing groups. Copying also needs far fewer API writes than setting up each group.
 */
import { PATH } from "../../kube/paths.ts";
import type { KubeList, Pod, Service } from "../../kube/types.ts";
import { masterName } from "../../model/names.ts";
import type { Api } from "../../scripts/cluster/api.ts";
import { say } from "../../scripts/cluster/progress.ts";
import type { GroupPlan } from "./model-group.ts";
import { createObject, NAMESPACE, podIp, writeStatus } from "./objects.ts";

/** The order of creation: an object that refers to another object's UID comes after that object. */
const KINDS = ["deployments", "replicaSets", "secrets", "pods", "services", "podDisruptionBudgets"] as const;
const AT_ONCE = 16;

interface Original {
  readonly kind: (typeof KINDS)[number];
  readonly uid: string;
  /** JSON, without the fields that the API server sets */
  readonly text: string;
}

/**
 * Copies the objects of one group. The first name in the list is the original group, and each further name gets a
 * copy. Returns the name, password and pods of each copy.
 */
export async function copyGroup(api: Api, plan: GroupPlan, [from = "", ...names]: readonly string[]): Promise<GroupPlan[]> {
  const originals = await objectsOf(api, from);
  const plans: GroupPlan[] = [];
  const waiting = names.entries();
  const work = async (): Promise<void> => {
    for (const [at, name] of waiting) {
      const changes = new Map([[from, name], ...plan.pods.map(({ ip }, pod) => [ip, podIp(at + 1, pod)] as const)]);
      const changed = (text: string): string =>
        text.replaceAll(new RegExp([...changes.keys()].join("|").replaceAll(".", "\\."), "g"), (old) => changes.get(old) ?? old);
      for (const { kind, uid, text } of originals) {
        const { status, ...object } = JSON.parse(changed(text)) as { status: object };
        const { metadata } = await createObject<Pod>(api, PATH[kind](NAMESPACE), object);
        changes.set(uid, metadata?.uid ?? "");
        if (kind === "pods") await writeStatus(api, metadata, status);
      }
      const pods = plan.pods.map(({ uid, ip }) => ({ uid: changed(uid), ip: changed(ip) }));
      if (plans.push({ ...plan, name: masterName(NAMESPACE, name), pods }) % 100 === 0) say(`${plans.length} copies exist`);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return plans;
}

async function objectsOf(api: Api, group: string): Promise<Original[]> {
  const found: Original[] = [];
  for (const kind of KINDS)
    for (const object of (await api.get<KubeList<Service>>(PATH[kind](NAMESPACE)))?.items ?? []) {
      const { name = "", uid = "", labels, annotations, ownerReferences } = object.metadata ?? {};
      if (!name.includes(group)) continue;
      const hasAddress = kind === "services" && object.spec?.clusterIP !== "None";
      const spec = hasAddress ? { ...object.spec, clusterIP: undefined, clusterIPs: undefined } : object.spec;
      found.push({
        kind,
        uid,
        text: JSON.stringify({ ...object, spec, metadata: { name, labels, annotations, ownerReferences } }),
      });
    }
  return found;
}

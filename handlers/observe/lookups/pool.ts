/** Reads the claims of a pool, with their storage classes and volumes. */
import type { Kube, RequestOptions } from "../../../kube/client.ts";
import { lacksRight, undefinedIfUnreadable } from "../../../kube/error.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../kube/types.ts";
import { originalOf, type Pool, poolOf, siblingsOf } from "../../../model/volumes/pool.ts";
import { lacksModel } from "../../../model/volumes/sibling-spec.ts";
import type { NodeFact, Nodes } from "../../../model/workloads/nodes.ts";
import type { PoolState, VolumeFact } from "../../decide/claims/state.ts";
import { volumeFact } from "../../decide/claims/volumes.ts";
import { matchesNode } from "../watch/scheduling.ts";

const PAGE = 100;

const DEFAULT_CLASS = /^storageclass\.(beta\.)?kubernetes\.io\/is-default-class$/;

/** The provisioner of a class whose volumes are made by hand. */
const NO_PROVISIONER = "kubernetes.io/no-provisioner";

export async function readPool(kube: Kube, namespace: string, original: string, options: RequestOptions = {}): Promise<Pool> {
  const found: PersistentVolumeClaim[] = [];
  const readWriteMany: string[] = [];
  const visit = (claim: PersistentVolumeClaim): void => {
    const name = claim.metadata?.name ?? "";
    if (originalOf(name) === original) found.push(claim);
    if (claim.spec?.accessModes?.includes("ReadWriteMany") === true) readWriteMany.push(name);
  };
  for await (const _ of pagesOf(kube, PATH.persistentVolumeClaims(namespace), PAGE, options, visit));
  return { ...poolOf(original, found), readWriteMany };
}

/** All pools of a namespace that have a sibling. */
export async function readPools(kube: Kube, namespace: string, options: RequestOptions): Promise<Pool[]> {
  const all: PersistentVolumeClaim[] = [];
  for await (const _ of pagesOf(kube, PATH.persistentVolumeClaims(namespace), PAGE, options, (claim: PersistentVolumeClaim) =>
    all.push(claim),
  ));
  const families = Map.groupBy(all, ({ metadata }) => originalOf(metadata?.name ?? ""));
  return [...families].map(([original, claims]) => poolOf(original, claims)).filter((pool) => siblingsOf(pool).length > 0);
}

/** Adds the storage classes if a first sibling needs one. With rights in single namespaces only, they stay unknown. */
export async function withClasses(kube: Kube, pool: Pool, options: RequestOptions = {}): Promise<Pool> {
  if (!lacksModel(pool)) return pool;
  const list = await kube.list<StorageClass>(PATH.storageClasses(), options).catch((error: unknown) => {
    if (!lacksRight(error)) throw error;
  });
  if (list === undefined) return pool;
  const provisioning = list.items.filter(({ provisioner }) => provisioner !== NO_PROVISIONER);
  const isDefault = ({ metadata }: StorageClass): boolean =>
    Object.entries(metadata?.annotations ?? {}).some(([key, value]) => DEFAULT_CLASS.test(key) && value === "true");
  const names = provisioning.flatMap(({ metadata }) => metadata?.name ?? []);
  return { ...pool, classes: { names, hasDefault: provisioning.some(isDefault) } };
}

/** Reads the volumes of the bound claims, and finds the nodes that reach each one that is local or in one zone. */
export async function readVolumes(kube: Kube, { claims }: Pool, nodes: Nodes): Promise<Pick<PoolState, "reach" | "volumes">> {
  const reach = new Map<string, NodeFact[]>();
  const volumes = new Map<string, VolumeFact>();
  for (const [name, { spec }] of claims) {
    if (!spec?.volumeName) continue;
    const volume = await kube.get<PersistentVolume>(PATH.persistentVolumes(spec.volumeName)).catch(undefinedIfUnreadable);
    volumes.set(name, volumeFact(volume ?? {}));
    const required = volume?.spec?.nodeAffinity?.required;
    if (required !== undefined)
      reach.set(
        name,
        [...nodes.values()].filter((node) => matchesNode(required, node)),
      );
  }
  return { reach, volumes };
}

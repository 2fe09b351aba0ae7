/** Reads and writes the claims of a pool. The original is only read. */

import type { Kube, RequestOptions } from "../../../kube/client.ts";
import { isNotFound, lacksRight } from "../../../kube/error.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../kube/types.ts";
import type { GroupId } from "../../../model/facts.ts";
import { LABEL, MANAGED_BY, POOL } from "../../../model/names.ts";
import { thousandths } from "../../../model/settings/quantity.ts";
import {
  originalOf,
  type Pool,
  type PoolRecord,
  poolOf,
  poolRecordText,
  siblingsOf,
  sizeOfClaim,
} from "../../../model/volumes/pool.ts";
import { type ClaimSettings, lacksModel, siblingSpec } from "../../../model/volumes/sibling-spec.ts";
import type { NodeFact, Nodes } from "../../../model/workloads/nodes.ts";
import type { PoolState, VolumeFact } from "../../decide/claims/state.ts";
import { volumeFact } from "../../decide/claims/volumes.ts";
import { matchesNode } from "../../observe/watch/scheduling.ts";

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
    const volume = await kube.get<PersistentVolume>(PATH.persistentVolumes(spec.volumeName)).catch((error: unknown) => {
      if (!isNotFound(error) && !lacksRight(error)) throw error;
    });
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

/** The sibling has no owner, so that no deletion of another object takes its data along. */
export function siblingFor(pool: Pool, name: string, { cluster }: GroupId, settings: ClaimSettings = {}): PersistentVolumeClaim {
  const spec = siblingSpec(pool, settings);
  const labels = { [LABEL.cluster]: cluster, [LABEL.managedBy]: MANAGED_BY };
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, labels }, spec };
}

/** Readers take the record of the first sibling. The others have copies, because a user may delete any of them. */
export async function writeRecord(kube: Kube, namespace: string, pool: Pool, record: PoolRecord): Promise<void> {
  const text = poolRecordText(pool, record);
  for (const [index, name] of siblingsOf(pool).entries()) {
    const { annotations, resourceVersion } = pool.claims.get(name)?.metadata ?? {};
    const metadata = { ...(index === 0 && { resourceVersion }), annotations: { [POOL.record]: text } };
    if (annotations?.[POOL.record] !== text) await kube.mergePatch(PATH.persistentVolumeClaims(namespace, name), { metadata });
  }
}

/** Records that a plain pod on the original has taken over, so that a later adoption may overwrite the siblings. */
export async function recordReturn(kube: Kube, namespace: string, original: string): Promise<void> {
  const pool = await readPool(kube, namespace, original);
  await writeRecord(kube, namespace, pool, { ...pool.record, current: [original] });
}

/** The siblings that are smaller than `wanted`. Kubernetes enlarges only a bound claim. */
export function tooSmall(pool: Pool, wanted: string | undefined): string[] {
  const size = (name: string): number => thousandths(sizeOfClaim(pool.claims.get(name)));
  return siblingsOf(pool).filter((name) => pool.claims.get(name)?.status?.phase === "Bound" && size(name) < thousandths(wanted));
}

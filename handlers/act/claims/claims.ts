/** Writes the claims of a pool. The original is never written. */

import type { Kube } from "../../../kube/client.ts";
import { isConflict } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import type { PersistentVolumeClaim } from "../../../kube/types.ts";
import type { GroupId } from "../../../model/facts.ts";
import { LABEL, MANAGED_BY, POOL } from "../../../model/names.ts";
import { thousandths } from "../../../model/settings/quantity.ts";
import { type Pool, type PoolRecord, poolRecordText, siblingsOf, sizeOfClaim } from "../../../model/volumes/pool.ts";
import { type ClaimSettings, siblingSpec } from "../../../model/volumes/sibling-spec.ts";
import { readPool } from "../../observe/lookups/pool.ts";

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

/**
 * Records that a plain pod on the original has taken over, so that a later adoption may overwrite the siblings. The pool's
 * keeper may write the record at the same moment, and nothing would make up for this write later.
 */
export async function recordReturn(kube: Kube, namespace: string, original: string, tries = 5): Promise<void> {
  const pool = await readPool(kube, namespace, original);
  await writeRecord(kube, namespace, pool, { ...pool.record, current: [original] }).catch((error: unknown) => {
    if (!isConflict(error) || tries === 1) throw error;
    return recordReturn(kube, namespace, original, tries - 1);
  });
}

/** Tells the webhook of the second pod before it exists, because a GitOps tool can reset `replicas` at once. The keeper ends the entry. */
export async function recordSecondPod(kube: Kube, namespace: string, original: string, deployment: string): Promise<void> {
  const pool = await readPool(kube, namespace, original);
  await writeRecord(kube, namespace, pool, { ...pool.record, scaled: deployment });
}

/** The siblings that are smaller than `wanted`. Kubernetes enlarges only a bound claim. */
export function tooSmall(pool: Pool, wanted: string | undefined): string[] {
  const size = (name: string): number => thousandths(sizeOfClaim(pool.claims.get(name)));
  return siblingsOf(pool).filter((name) => pool.claims.get(name)?.status?.phase === "Bound" && size(name) < thousandths(wanted));
}

/** Finds the PersistentVolumeClaims that may have data of a group. */
import type { Kube } from "../../../kube/client.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { PersistentVolumeClaim } from "../../../kube/types.ts";
import type { ClaimFact } from "../../../model/facts.ts";

const PAGE = 100;

/** The claims of one template of a StatefulSet differ only in their ordinal. */
const stemOf = (claim: string): string => claim.replace(/-\d{1,4}$/, "");

export const claimFact = ({ metadata, spec }: PersistentVolumeClaim): ClaimFact => ({
  name: metadata?.name ?? "",
  createdAt: new Date(metadata?.creationTimestamp ?? 0).getTime(),
  ...(Boolean(spec?.dataSource ?? spec?.dataSourceRef) && { hasDataSource: true }),
  ...(!spec?.volumeName && spec?.selector === undefined && { isUnbound: true }),
  ...(metadata?.deletionTimestamp !== undefined && { isDeleted: true }),
});

/** The claims with these names, and those of the same templates. */
export async function claimsLike(
  kube: Kube,
  namespace: string,
  names: readonly string[],
  signal: AbortSignal,
): Promise<ClaimFact[]> {
  const stems = new Set(names.map(stemOf));
  const found: ClaimFact[] = [];
  const visit = (claim: PersistentVolumeClaim): void => {
    if (stems.has(stemOf(claim.metadata?.name ?? ""))) found.push(claimFact(claim));
  };
  for await (const _ of pagesOf(kube, PATH.persistentVolumeClaims(namespace), PAGE, { signal }, visit));
  return found;
}

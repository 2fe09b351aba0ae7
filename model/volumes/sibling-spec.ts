/** Says which class and size a new sibling gets (docs/design/data.md). Pure. */
import type { PersistentVolumeClaim } from "../../kube/types.ts";
import type { GroupSettings } from "../settings/settings.ts";
import { isInline, type Pool, siblingsOf, sizeOfClaim } from "./pool.ts";

export type ClaimSettings = Pick<GroupSettings, "claimSize" | "claimClass">;
type ClaimSpec = NonNullable<PersistentVolumeClaim["spec"]>;

/** The older way to name a storage class. Kubernetes still prefers it to `spec.storageClassName`. */
const BETA_CLASS = "volume.beta.kubernetes.io/storage-class";

/** Whether a person has made the claim's volume, so that no provisioner would make one for a claim like it. */
function isHandMade({ metadata, spec }: PersistentVolumeClaim): boolean {
  const isProvisioned = Object.keys(metadata?.annotations ?? {}).some((key) => key.endsWith("kubernetes.io/storage-provisioner"));
  const namesVolume = Boolean(spec?.volumeName) || spec?.selector !== undefined || spec?.storageClassName === "";
  return namesVolume && !isProvisioned;
}

/** The claim whose spec a new sibling copies: the original if it was provisioned, or else the first sibling. */
function modelOf(pool: Pool): PersistentVolumeClaim | undefined {
  const original = pool.claims.get(pool.original);
  return original !== undefined && !isHandMade(original) ? original : pool.claims.get(siblingsOf(pool)[0] ?? "");
}

/** Whether the template has a hand-made volume or no claim at all, and no sibling shows yet what the next one looks like. */
export const lacksModel = (pool: Pool): boolean =>
  modelOf(pool) === undefined && (isInline(pool.original) || pool.claims.has(pool.original));

export const siblingSize = (pool: Pool, { claimSize }: ClaimSettings): string | undefined =>
  claimSize ?? sizeOfClaim(pool.claims.get(pool.original)) ?? sizeOfClaim(modelOf(pool));

/** Without a class, the API server fills in the cluster's default class. */
export function siblingSpec(pool: Pool, settings: ClaimSettings): ClaimSpec {
  const model = modelOf(pool);
  // Every class can make a volume for one node. A hand-made volume may have modes that the default class lacks.
  const modelSpec: ClaimSpec = model?.spec ?? { accessModes: ["ReadWriteOnce"] };
  const { volumeName, selector, dataSource, dataSourceRef, ...spec } = modelSpec;
  const storageClassName = settings.claimClass ?? model?.metadata?.annotations?.[BETA_CLASS] ?? spec.storageClassName;
  const storage = siblingSize(pool, settings);
  return {
    ...spec,
    ...(storageClassName !== undefined && { storageClassName }),
    ...(storage !== undefined && { resources: { ...spec.resources, requests: { storage } } }),
  };
}

/** What a person must still name before a first sibling can be made. An unread list of classes is taken to have a default. */
export function missingForSibling(pool: Pool, settings: ClaimSettings): ("size" | "class")[] {
  if (!lacksModel(pool)) return [];
  const { classes } = pool;
  const { claimClass } = settings;
  const hasClass = classes === undefined || (claimClass === undefined ? classes.hasDefault : classes.names.includes(claimClass));
  return [...(siblingSize(pool, settings) === undefined ? (["size"] as const) : []), ...(hasClass ? [] : (["class"] as const))];
}

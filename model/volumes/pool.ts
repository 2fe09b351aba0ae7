/** The pool of claims from which the pods of a Deployment with one claim get their own (docs/design/data.md). Pure. */

import * as v from "valibot";
import type { PersistentVolumeClaim, Pod } from "../../kube/types.ts";
import { jsonIn } from "../limits/long-values.ts";
import { fields, ifValid, type Read, read, validItems } from "../limits/schema.ts";
import { MAX_NAME_LENGTH, POOL } from "../names.ts";

/** What the handlers keep in the annotation POOL.record of the siblings. */
export interface PoolRecord {
  /** the claims with the newest data; that of the master comes first */
  readonly current: readonly string[];
  /** the claims on which a pod of the group may run */
  readonly used: readonly string[];
  /** the original was deleted and created again, and has not followed a master since */
  readonly replaced?: true | undefined;
  /** the claim for the next pod */
  readonly offer?: string | undefined;
  /** by claim: the node to which its disk is, or may still be, attached */
  readonly attached?: Readonly<Record<string, Attachment>>;
  /** by claim: since when the zone of its disk has had no living node, in ms since 1970 */
  readonly zoneLostAt?: Readonly<Record<string, number>>;
  /** the claims that lead to the folder of another claim, so that deleting their volume may delete that folder */
  readonly sharingFolder?: readonly string[];
  /** when a pod was last granted the original, and when one could not start on it, in ms since 1970 */
  readonly grantedAt?: number | undefined;
  readonly failedAt?: number | undefined;
  /** a copy of `MoveRecord.scaled` for the webhook, which keeps that Deployment's second pod */
  readonly scaled?: string | undefined;
  /** the name of the Deployment, and its settings as `KEY=VALUE …`, for webhook/outdated-volume.ts */
  readonly deployment?: string | undefined;
  readonly annotations?: string | undefined;
}

const ATTACHMENT = fields({
  node: v.pipe(v.string(), v.maxLength(MAX_NAME_LENGTH)),
  /** when its pod was first found gone from that node, in ms since 1970; absent: the pod is there */
  freedAt: ifValid(v.number()),
});
export type Attachment = Read<typeof ATTACHMENT>;

export interface Pool {
  /** the claim that the pod template names */
  readonly original: string;
  /** the claims that exist, by name: the original, and then its siblings by number */
  readonly claims: ReadonlyMap<string, PersistentVolumeClaim>;
  readonly record: PoolRecord;
  /** the claims of the namespace that pods on several nodes can mount at once */
  readonly readWriteMany?: readonly string[];
  /** the storage classes that provision volumes. Read only by the webhook, and only if no claim shows which class to use */
  readonly classes?: { readonly names: readonly string[]; readonly hasDefault: boolean } | undefined;
}

/** A pool has at most this many claims, whatever a tenant asks for. */
export const MAX_CLAIMS = 64;
const CLAIM_NAMES = validItems(v.string(), 0, MAX_CLAIMS);

/**
 * The original of a template whose data volume is inline, such as a `hostPath`. No claim has this name. It gives the siblings
 * theirs, and stands for that volume in the record.
 */
export const inlineOriginal = (cluster: string, volume: string): string => `${cluster}.${volume}.inline`;
export const isInline = (original: string): boolean => original.endsWith(".inline");

export const siblingName = (original: string, number: number): string => `${original}-${number}-redis-ha`;
export const originalOf = (claim: string): string => claim.replace(/-[1-9]\d?-redis-ha$/, "");
export const isSibling = (claim: string | undefined): claim is string => claim !== undefined && originalOf(claim) !== claim;
export const siblingsOf = ({ claims }: Pick<Pool, "claims">): string[] => [...claims.keys()].filter(isSibling);

export const claimsOf = ({ spec }: Pod): string[] =>
  spec?.volumes?.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []) ?? [];

/** Whether the pod cannot run anything on its claim yet. */
export const awaitsGrant = ({ metadata: { annotations = {} } = {}, status }: Pod): boolean =>
  annotations[POOL.claim] !== undefined && annotations[POOL.granted] === undefined && status?.phase !== "Running";

export const isPlaceholder = ({ spec }: Pod): boolean => spec?.schedulingGates?.some(({ name }) => name === POOL.gate) === true;

export const sizeOfClaim = (claim: PersistentVolumeClaim | undefined): string | undefined =>
  claim?.spec?.resources?.requests?.storage;

/** @param all claims of the namespace */
export function poolOf(original: string, all: readonly PersistentVolumeClaim[]): Pool {
  const claims = new Map(
    all
      .map((claim) => [claim.metadata?.name ?? "", claim] as const)
      .filter(([name]) => originalOf(name) === original)
      .sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1)),
  );
  const [text] = siblingsOf({ claims }).flatMap((name) => claims.get(name)?.metadata?.annotations?.[POOL.record] ?? []);
  if (text === undefined) return { original, claims, record: { current: [original], used: [original] } };
  const stored: Record<string, unknown> = Object(jsonIn(text));
  const existing = (value: unknown): string[] =>
    v.parse(CLAIM_NAMES, value).filter((name) => claims.has(name) || (name === original && isInline(original)));
  // An original that was deleted and created again has none of the group's data. It is empty, or restored by the user.
  const isReplaced = stored.uid !== claims.get(original)?.metadata?.uid && !areAllRestored(stored.siblingUids, claims);
  const current = existing(stored.current).filter((name) => name !== original || !isReplaced);
  const record = {
    current,
    used: existing(stored.used),
    offer: existing([stored.offer])[0],
    attached: entriesOf(stored.attached, claims, ATTACHMENT),
    zoneLostAt: entriesOf(stored.zoneLostAt, claims, v.number()),
    sharingFolder: existing(stored.sharingFolder),
    grantedAt: read(v.number(), stored.grantedAt),
    failedAt: read(v.number(), stored.failedAt),
    scaled: read(v.string(), stored.scaled),
    deployment: read(v.string(), stored.deployment),
    annotations: read(v.string(), stored.annotations),
  };
  const wasReplaced = (isReplaced || stored.replaced === true) && claims.has(original);
  return { original, claims, record: { ...record, ...(wasReplaced && { replaced: true }) } };
}

/** A backup tool creates all claims anew, with their annotations. The record then describes them as it did their sources. */
function areAllRestored(storedUids: unknown, claims: Pool["claims"]): boolean {
  const recorded = Object.entries(entriesOf(storedUids, claims, v.unknown()));
  const isRestored = ([name, uid]: [string, unknown]): boolean => {
    const metadata = claims.get(name)?.metadata;
    return metadata?.uid !== uid && metadata?.annotations?.[POOL.record] !== undefined;
  };
  return recorded.length > 0 && recorded.every(isRestored);
}

export const poolRecordText = (
  { original, claims, record }: Pool,
  { current, used, offer, attached, zoneLostAt, sharingFolder, grantedAt, failedAt, scaled, deployment, annotations }: PoolRecord,
): string =>
  JSON.stringify({
    current,
    used,
    offer,
    attached,
    zoneLostAt,
    sharingFolder,
    grantedAt,
    failedAt,
    scaled,
    uid: claims.get(original)?.metadata?.uid,
    siblingUids: byClaim(siblingsOf({ claims }), (name) => claims.get(name)?.metadata?.uid),
    replaced: current.includes(original) ? undefined : record.replaced,
    deployment,
    annotations,
  });

/** The valid entries of a stored map by claim. */
function entriesOf<T>(stored: unknown, claims: Pool["claims"], entry: v.GenericSchema<unknown, T>): Record<string, T> {
  return byClaim(claims.keys(), (claim) =>
    Object.hasOwn(Object(stored), claim) ? read(entry, Object(stored)[claim]) : undefined,
  );
}

/** A map with an entry for each claim for which `entryOf` has a value. */
export function byClaim<T>(claims: Iterable<string>, entryOf: (claim: string) => T | undefined): Record<string, T> {
  const map: Record<string, T> = Object.create(null);
  for (const claim of claims) {
    const value = entryOf(claim);
    if (value !== undefined) map[claim] = value;
  }
  return map;
}

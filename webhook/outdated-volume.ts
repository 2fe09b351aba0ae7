/**
 * Refuses a plain Redis that would start on a volume which its former group has left behind, because its clients would get old
 * data. No pod of a group runs on a `hostPath` or `nfs` volume, and a PVC can be out of reach when the Deployment is deleted. Pure.
 */
import { ADVICE } from "../model/advice/catalogue.ts";
import { isInline, type Pool } from "../model/volumes/pool.ts";
import { asString, at, field, objects } from "./json.ts";
import type { ReviewRequest } from "./review.ts";
import { readWorkload } from "./workload/workload-reader.ts";

/** Whether the request needs the pools of its namespace. manifests/base/webhook.yaml has narrowed these requests down. */
export const isPlainDeployment = ({ kind, object, oldObject }: ReviewRequest): boolean =>
  kind.kind === "Deployment" && [object, oldObject].every((one) => one == null || !readWorkload(one).optsIn);

function mountsOriginal(deployment: unknown, { original, record }: Pool): boolean {
  const hasSameName = at(deployment, "metadata", "name") === record.deployment;
  return objects(at(deployment, "spec", "template", "spec", "volumes")).some(({ object: volume }) => {
    if (!isInline(original)) return at(volume, "persistentVolumeClaim", "claimName") === original;
    const isLasting = (field(volume, "hostPath") ?? field(volume, "nfs")) !== undefined;
    return hasSameName && isLasting && original.endsWith(`.${asString(field(volume, "name"))}.inline`);
  });
}

export function outdatedVolumeErrors({ object, oldObject, namespace = "" }: ReviewRequest, pools: readonly Pool[]): string[] {
  return pools.flatMap((pool) => {
    const { current, annotations } = pool.record;
    const newer = current.filter((claim) => pool.claims.get(claim)?.metadata?.deletionTimestamp === undefined);
    if (annotations === undefined || newer.length === 0 || current.includes(pool.original)) return [];
    if (!mountsOriginal(object, pool) || mountsOriginal(oldObject, pool)) return [];
    return (
      `it has no annotation of redis-ha, and would start on a volume with outdated data: the PVC ${newer[0]} of its former group ` +
      `has newer data. To go on with that data, add these annotations to the Deployment: ${annotations} ; ` +
      ADVICE.giveUpNewerData(namespace, newer).text
    );
  });
}

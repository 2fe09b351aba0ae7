/**
 * Warns if the new image of a workload cannot read the data of the running pods. The roll-out would stop at the first
 * new pod. The versions come only from the tags of the images.
 */
import { canRead, isKnown, type Release, writtenBy } from "../../model/servers/rdb-format.ts";
import type { PodTemplate } from "../pod/template-reader.ts";
import { releaseName, releaseOf } from "./release-tag.ts";

export function checkImages(old: PodTemplate | undefined, next: PodTemplate): string[] {
  return [...next.images].flatMap(([container, image]) => {
    const [from, to] = [releaseOf(old?.images.get(container)), releaseOf(image)];
    if (from === undefined || to === undefined) return [];
    if (canRead(to, from.product, writtenBy(from)))
      return isUnknownDowngrade(from, to)
        ? [`container ${container}: ${releaseName(to)} may not read the data of the newer ${releaseName(from)} (docs/upgrade.md)`]
        : [];
    return [
      `container ${container}: ${releaseName(to)} cannot read the data of ${releaseName(from)}, so new pods get no data (docs/upgrade.md)`,
    ];
  });
}

/** Any release after the last known one may have a new format. A tag without a minor version counts as the last known. */
const isUnknownDowngrade = (from: Release, to: Release): boolean =>
  !isKnown(from) && from.product === to.product && from.major === to.major && (to.minor ?? Infinity) < (from.minor ?? 0);

import { createHash } from "node:crypto";

/**
 * The ID that the boot script gives a sentinel (`id_of` in docker/boot/sentinel).
 * @param masterName the group's unique name, from `masterName` in names.ts
 * @param source the pod's slot, or its UID if it got no slot in time
 */
export const sentinelIdOf = (masterName: string, source: string): string =>
  createHash("sha1").update(`${masterName}/${source}`).digest("hex");

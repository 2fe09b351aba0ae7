/** The Secrets that only the archiver mounts. */
import { ARCHIVER, hasArchiver, sourceSecret } from "../../model/settings/archive-settings.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import type { JsonObject } from "../json.ts";

export const needsArchiver = (settings: GroupSettings): boolean => settings.role !== "sentinel" && hasArchiver(settings);

interface MountedSecret {
  readonly volume: string;
  readonly path: string;
  readonly secretName: string;
}

export function secretsOf(settings: GroupSettings): MountedSecret[] {
  if (!needsArchiver(settings)) return [];
  const all = [
    [ARCHIVER.archiveSecretVolume, ARCHIVER.archiveSecretPath, settings.archive && settings.archiveSecret],
    [ARCHIVER.fromSecretVolume, ARCHIVER.fromSecretPath, sourceSecret(settings)],
  ] as const;
  return all.flatMap(([volume, path, secretName]) => (secretName === undefined ? [] : [{ volume, path, secretName }]));
}

/** The Secrets are optional, because a missing volume would keep the whole pod from starting. */
export const archiverVolumes = (settings: GroupSettings): JsonObject[] =>
  secretsOf(settings).map(({ volume, secretName }) => ({
    name: volume,
    secret: { secretName, optional: true, defaultMode: 0o444 },
  }));

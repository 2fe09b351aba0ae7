/** Doctor's check that the Secret of each archive exists. Its volume is optional, so no pod shows that it is missing. */
import type { Kube } from "../../kube/client.ts";
import type { Pod } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ARCHIVER } from "../../model/settings/archive-settings.ts";
import { lacksSecret } from "../install/pull-secrets.ts";
import { type Check, finding } from "./findings.ts";
import { groupsOf, ofNewestPods } from "./group-pods.ts";

const secretOf = ({ spec }: Pod): string | undefined =>
  spec?.volumes?.find(({ name }) => name === ARCHIVER.archiveSecretVolume)?.secret?.secretName;

/** A Secret that the user may not read counts as present. The handlers still report an archive that fails. */
export async function readMissingArchiveSecrets(kube: Kube, pods: readonly Pod[]): Promise<string[]> {
  const reads = groupsOf({ pods }).flatMap(({ namespace, redis }) =>
    [...new Set(redis.flatMap(({ pod }) => secretOf(pod) ?? []))].map(async (secret) => {
      const isMissing = await lacksSecret(kube, namespace, secret);
      return isMissing ? [`${namespace}/${secret}`] : [];
    }),
  );
  return (await Promise.all(reads)).flat();
}

export const archiveSecrets: Check = (facts) =>
  ofNewestPods(facts, ({ group: { name, namespace }, pod }) => {
    const secret = secretOf(pod);
    if (secret === undefined || !facts.missingArchiveSecrets?.includes(`${namespace}/${secret}`)) return [];
    const message = `${name}: Secret ${secret} does not exist, so new pods cannot log in to the archive's store`;
    return [finding("warning", "archive", message, ADVICE.createArchiveSecret(namespace, secret))];
  });

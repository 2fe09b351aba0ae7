/** This check of `redis-ha doctor` lists the claims that redis-ha has made and no pod uses. Pure. */

import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { LABEL, POOL } from "../../model/names.ts";
import { claimsOf, isSibling, originalOf, type Pool, poolOf, siblingsOf, sizeOfClaim } from "../../model/volumes/pool.ts";
import { type Check, finding } from "./findings.ts";
import { awaitedBy, statusOf, whileWaiting } from "./passing.ts";

export const unusedClaims: Check = (facts) =>
  [...Map.groupBy(facts.claims ?? [], ({ metadata }) => metadata?.namespace ?? "")].flatMap(([namespace, all]) => {
    const used = facts.pods.filter(({ metadata }) => metadata?.namespace === namespace).flatMap(claimsOf);
    const siblings = all.map(({ metadata }) => metadata?.name).filter(isSibling);
    return [...new Set(siblings.map(originalOf))].flatMap((original) => {
      const pool = poolOf(original, all);
      const found = siblingsOf(pool)
        .filter((name) => !used.includes(name))
        .map((name) => {
          const unused = `no pod uses the PVC ${namespace}/${name} (${sizeOfClaim(pool.claims.get(name))})`;
          const remove = toDelete(pool, namespace, name);
          const claim = pool.claims.get(name);
          const isUnbound = claim?.status?.phase === "Pending" && claim.spec?.volumeName === undefined;
          if (isUnbound) return finding("hint", "claims", `${unused}, which has no volume yet, and so no data`, remove);
          // The claims of a StatefulSet have no record, so nothing shows that their data is old.
          const hasRecord = claim?.metadata?.annotations?.[POOL.record] !== undefined;
          return !hasRecord || pool.record.current.includes(name)
            ? finding("hint", "claims", `${unused}, which may have the newest data`, ADVICE.startOrGiveUpClaim(remove))
            : finding("hint", "claims", `${unused}, whose data is old`, remove);
        });
      // Between two steps of a roll-out, a claim waits for its next pod.
      const cluster = pool.claims.get(siblingsOf(pool)[0] ?? "")?.metadata?.labels?.[LABEL.cluster] ?? "";
      return whileWaiting(awaitedBy(statusOf(facts, { namespace, cluster })), found);
    });
  });

/** A provisioner may delete the folder of a deleted claim. If another claim has its data there, the volume must be kept. */
function toDelete({ record, claims }: Pool, namespace: string, name: string): Advice {
  if (!record.sharingFolder?.includes(name)) return ADVICE.deleteClaim(namespace, name);
  return ADVICE.deleteClaimKeepVolume(namespace, name, claims.get(name)?.spec?.volumeName ?? "");
}

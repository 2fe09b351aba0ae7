/** This check of `redis-ha doctor` repeats that an Application of Argo CD stays OutOfSync because of a group. Pure. */
import { REASON } from "../../model/reasons.ts";
import { splitHelp } from "../../model/status/causes.ts";
import { type Check, finding } from "./findings.ts";

export const argoCd: Check = ({ groups }) =>
  groups.flatMap(({ namespace, cluster, notices }) =>
    notices
      .filter(({ reason }) => reason === REASON.ArgoCdOutOfSync)
      .map(({ message }) => {
        const { cause, help = "" } = splitHelp(message);
        return finding("warning", "settings", `${namespace}/${cluster}: ${cause}`, help);
      }),
  );

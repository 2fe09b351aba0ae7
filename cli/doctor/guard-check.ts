/** Reports guards that are not armed. These are hints, because Sentinel still replaces a lost master. Pure. */
import { unarmedGuards } from "../status/guard-words.ts";
import { type Check, finding } from "./findings.ts";

export const guards: Check = ({ groups }) =>
  groups.flatMap(({ namespace, cluster, pods = [] }) =>
    unarmedGuards(pods).map(({ pods, why, help }) =>
      finding(
        "hint",
        "guard",
        `${namespace}/${cluster}: the guard is not armed in ${pods}: ${why}. A lost master is replaced only after down-after`,
        `${help} (docs/guard.md)`,
      ),
    ),
  );

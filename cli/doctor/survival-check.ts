/** This check of `redis-ha doctor` repeats what the handlers say that a group would not survive. Pure. */
import type { Risk } from "../../model/workloads/survival.ts";
import type { PrintedGroup } from "../status/printed.ts";
import { type Check, finding } from "./findings.ts";

/** Other checks report archives, refused writes, guards and small groups, with more detail. */
const isReported = ({ kind }: Risk, { replicas, sentinels }: PrintedGroup): boolean =>
  ["archive", "route", "guard"].includes(kind) ||
  (kind === "size" && (replicas.all === 0 || [1, 2].includes(sentinels?.known ?? 0)));

const OF_ALL_GROUPS: ReadonlySet<Risk["kind"]> = new Set(["cluster", "handlers", "webhook"]);

export const survival: Check = ({ groups }) => {
  const found = groups.flatMap((group) =>
    (group.survival?.risks ?? [])
      .filter((risk) => !isReported(risk, group))
      .map(({ kind, level, message, help }) => {
        const text = OF_ALL_GROUPS.has(kind) ? message : `${group.namespace}/${group.cluster}: ${message}`;
        return finding(level === "warning" ? "warning" : "hint", "survival", text, help);
      }),
  );
  const alike = Map.groupBy(found, ({ message }) => message);
  return [...alike.values()].flatMap((same) => same.find(({ level }) => level === "warning") ?? same.slice(0, 1));
};

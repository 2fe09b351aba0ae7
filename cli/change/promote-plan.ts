/** Describes the effects of a promotion that a user requests, or explains why it is not possible. Pure. */

import type { Candidate, GroupStatus } from "../../model/status/status.ts";
import { plural } from "../../model/text/plural.ts";
import { bytes, table } from "../terminal.ts";

export interface PromotePlan {
  readonly pod: string;
  readonly service: string;
  readonly lines: readonly string[];
}

/** @returns a sentence instead of a plan if the promotion is not possible now */
export function planPromote(status: GroupStatus, pod: string): PromotePlan | string {
  const { master, service, candidates } = status;
  const name = `${status.namespace}/${status.cluster}`;
  if (master !== undefined)
    return `${master} is the master of ${name} and works. To move the role: redis-ha switchover ${name} --to ${pod}`;
  if (!service.exists) return `${name} has no master Service yet`;
  const chosen = candidates.find((one) => one.pod === pod);
  if (chosen === undefined) {
    const running = candidates.map((one) => one.pod).join(", ") || "none";
    return `no running redis of ${name} is called ${pod}; running: ${running}`;
  }
  return {
    pod,
    service: service.name,
    lines: [`${name}: ${pod} becomes master`, ...table([HEAD, ...candidates.map(row)]), ...losses(status, chosen)],
  };
}

const HEAD = ["  POD", "KEYS", "OFFSET", "HISTORY", "FILES SAVED", ""];

const row = ({ pod, keys, offset, replid, filesAt, lastMaster }: Candidate): string[] => [
  `  ${pod}`,
  String(keys),
  String(offset),
  replid.slice(0, 8),
  filesAt === undefined ? "-" : new Date(filesAt).toISOString(),
  lastMaster ? "last master" : "",
];

/**
 * Returns one line for each possible loss if `chosen` becomes master, such as newer writes on another server, on an
 * unreachable pod or on the last master.
 */
function losses({ record, candidates, members }: GroupStatus, chosen: Candidate): string[] {
  const lines: string[] = [];
  const freshest = candidates[0];
  if (freshest !== undefined && freshest !== chosen) {
    const behind = freshest.offset - chosen.offset;
    lines.push(
      freshest.replid === chosen.replid
        ? `lost: ${bytes(Math.max(0, behind))} of writes that ${chosen.pod} does not have. ${freshest.pod} has ${plural(freshest.keys, "key")}, ${chosen.pod} has ${chosen.keys}`
        : `lost: everything that only ${freshest.pod} has (${plural(freshest.keys, "key")}; another replication history, so the loss cannot be measured)`,
    );
  }
  const unreachable = members.filter(({ redis, ended }) => redis !== undefined && redis.state !== "up" && !ended);
  if (unreachable.length > 0)
    lines.push(`possibly lost: newer data on ${unreachable.map(({ pod }) => pod).join(", ")}, which redis-ha cannot read now`);
  if (record !== undefined && !candidates.some(({ lastMaster }) => lastMaster))
    lines.push(
      `possibly lost: data that only the last master ${record.pod} had (master since ${record.since}). ${record.volume === undefined ? "This pod is not available" : `Neither this pod nor its volume ${record.volume} is available`}`,
    );
  if (chosen.keys === 0) lines.push(`lost: everything: ${chosen.pod} is empty, and a full sync will empty the replicas too`);
  return lines.length === 0
    ? [`lost: probably nothing: ${chosen.pod} has the freshest data, and all running pods answer`]
    : lines;
}

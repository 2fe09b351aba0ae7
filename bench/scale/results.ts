/** The results of a run, and their summary as text. */
import { circumstances, table } from "../markdown.ts";
import { quantile } from "../quantile.ts";

export interface Idle {
  readonly seconds: number;
  /** of each replica of redis-ha */
  readonly replicas: readonly {
    /** CPU time, as a share of one core */
    readonly cores: number;
    readonly residentMiB: number;
    readonly roundsPerSecond: number;
  }[];
  /** number of requests to the API server, by verb and kind of object, without watches */
  readonly requests: Readonly<Record<string, number>>;
}

export interface Results {
  readonly about: Readonly<Record<string, string | number>>;
  readonly groups: number;
  /** from the start of redis-ha until all groups were ok */
  readonly wholeMs: number;
  readonly idle: Idle;
  /** how long the status of all groups took */
  readonly statusMs: number;
  readonly failoverMs: { readonly alone: readonly number[]; readonly together: readonly number[] };
}

export function summary({ about, groups, wholeMs, idle, statusMs, failoverMs }: Results): string {
  const each = (value: (one: Idle["replicas"][number]) => string): string => idle.replicas.map(value).join(" and ");
  const { leases = 0, others = 0 } = sums(idle);
  const ms = (value: number): string => `${Math.round(value)} ms`;
  const spread = (all: readonly number[]): string =>
    `best ${ms(Math.min(...all))}, median ${ms(quantile(all, 0.5))}, worst ${ms(Math.max(...all))}`;
  const rows = [
    ["CPU of each replica, idle", each(({ cores }) => `${(cores * 100).toFixed(1)} % of a core`)],
    ["a group's part of it", each(({ cores }) => `${((cores * 100) / groups).toFixed(3)} %`)],
    ["rounds a second", each(({ roundsPerSecond }) => roundsPerSecond.toFixed(0))],
    ["resident memory", each(({ residentMiB }) => `${residentMiB.toFixed(0)} MiB`)],
    ["requests to the API server, idle", `${others.toFixed(1)} a second, and ${leases.toFixed(1)} for the Lease`],
    ["failover of one group", spread(failoverMs.alone)],
    [`${failoverMs.together.length} failovers together`, spread(failoverMs.together)],
    ["status of all groups", ms(statusMs)],
    ["start until all groups are ok", `${(wholeMs / 1000).toFixed(1)} s`],
  ];
  return `${circumstances(about)}\n\n${table([`${groups} groups`, "measured"], rows)}`;
}

/** Requests a second, for the Lease and for everything else. */
function sums({ requests, seconds }: Idle): { leases: number; others: number } {
  const found = { leases: 0, others: 0 };
  for (const [what, count] of Object.entries(requests)) found[what.endsWith(" leases") ? "leases" : "others"] += count / seconds;
  return found;
}

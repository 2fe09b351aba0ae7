/** The results of `bench:throughput` as a table. */
import { circumstances, table } from "../../scripts/site/markdown.ts";
import { median } from "../quantile.ts";
import type { Sample } from "./load.ts";
import { KINDS, type KindName } from "./setups.ts";

export interface Results {
  readonly about: Readonly<Record<string, string | number>>;
  readonly samples: readonly Sample[];
}

const TITLES: Readonly<Record<KindName, string>> = {
  plain: "one plain Redis",
  bare: "bare replication with Sentinel",
  "redis-ha": "redis-ha",
};

/** Compares the samples of the same round, because the machine's speed changes between rounds. */
function againstBare(samples: readonly Sample[], bare: readonly Sample[]): number {
  const bareWrites = new Map(bare.map(({ round, writesPerSecond }) => [round, writesPerSecond]));
  return median(samples.map(({ round, writesPerSecond }) => writesPerSecond / (bareWrites.get(round) ?? Number.NaN)));
}

function rowsOf(limit: string | undefined, all: readonly Sample[]): string[][] {
  const samplesOf = (kind: KindName): Sample[] => all.filter((sample) => sample.kind === kind && sample.limit === limit);
  return (Object.keys(KINDS) as KindName[]).map((kind) => {
    const samples = samplesOf(kind);
    return [
      limit ?? "none",
      TITLES[kind],
      Math.round(median(samples.map(({ writesPerSecond }) => writesPerSecond))).toLocaleString("en-US"),
      againstBare(samples, samplesOf("bare")).toFixed(2),
      `${median(samples.map(({ cpuPerWriteUs }) => cpuPerWriteUs)).toFixed(1)} µs`,
      `${(median(samples.map(({ besideServer }) => besideServer)) * 100).toFixed(1)} %`,
    ];
  });
}

export function resultsText({ about, samples }: Results): string {
  const head = ["CPU limit", "set-up", "writes a second", "against bare", "CPU for a write", "of which not the server"];
  const limits = [...new Set(samples.map(({ limit }) => limit))];
  const rows = limits.flatMap((limit) => rowsOf(limit, samples));
  return `${table(head, rows)}\n\n${circumstances(about)}`;
}

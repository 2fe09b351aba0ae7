/** The results of `bench:size` as two tables for each size. */
import { circumstances, splitTable } from "../../scripts/site/markdown.ts";
import { median } from "../quantile.ts";
import type { KindName } from "../throughput/setups.ts";
import { STEPS } from "./steps.ts";
import type { Work } from "./work.ts";

export interface Sample extends Work {
  readonly megabytes: number;
  readonly kind: KindName;
  readonly step: string;
  readonly wholeMs: number;
  /** the longest time without an acknowledged write */
  readonly gapMs: number;
  readonly longestForkMs: number;
  /** the acknowledged writes of this step and of all before it */
  readonly acked: number;
  /** those of them that went missing in this step */
  readonly lostWrites: number;
  readonly missingKeys: number;
}

type Figure = Exclude<keyof Sample, "kind" | "step">;

export interface Results {
  readonly about: Readonly<Record<string, string | number>>;
  readonly samples: readonly Sample[];
}

const HEAD = [
  "step",
  "set-up",
  "healthy after",
  "longest gap",
  "lost",
  "forks",
  "full syncs",
  "loads",
  "own load",
  "before start",
];
const TIMES = ["step", "set-up", "healthy after", "longest gap", "lost"];
const WORK = ["step", "set-up", "forks", "full syncs", "loads", "own load", "before start"];

const seconds = (ms: number): string => (ms === 0 ? "" : `${(ms / 1000).toFixed(1)} s`);

/** One row for all runs of a step with one set-up: the sum of the losses, and the median of each other figure. */
function rowOf(what: string, kind: KindName, runs: readonly Sample[]): string[] {
  const medianOf = (figure: Figure): number => median(runs.map((run) => run[figure]));
  const lost = runs.reduce((sum, { lostWrites, missingKeys }) => sum + lostWrites + missingKeys, 0);
  const counts = [lost, medianOf("masterForks"), medianOf("fullCopies"), medianOf("loads")];
  const times = [medianOf("wholeMs"), medianOf("gapMs")].map(seconds);
  return [what, kind, ...times, ...counts.map(String), seconds(medianOf("ownLoadMs")), seconds(medianOf("beforeServerMs"))];
}

export function resultsText({ about, samples }: Results): string {
  const tables = [...Map.groupBy(samples, ({ megabytes }) => megabytes)].map(([megabytes, ofSize]) => {
    const rows = Object.entries(STEPS).flatMap(([name, { what }]) => {
      const ofStep = ofSize.filter(({ step }) => step === name);
      return [...Map.groupBy(ofStep, ({ kind }) => kind)].map(([kind, runs], at) => rowOf(at === 0 ? what : "", kind, runs));
    });
    const size = `${megabytes.toLocaleString("en-US")} MB`;
    return splitTable(HEAD, rows, { [`Times with ${size}`]: TIMES, [`Work with ${size}`]: WORK });
  });
  return [...tables, circumstances(about)].join("\n\n");
}

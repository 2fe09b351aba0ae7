/** The results of `bench:size` as two tables for each size. */
import { circumstances, splitTable } from "../../scripts/markdown.ts";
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

export interface Results {
  readonly about: Readonly<Record<string, string | number>>;
  readonly samples: readonly Sample[];
}

const HEAD = ["step", "set-up", "whole after", "longest gap", "lost", "forks", "copies", "loads", "own load", "before start"];
const TIMES = ["step", "set-up", "whole after", "longest gap", "lost"];
const WORK = ["step", "set-up", "forks", "copies", "loads", "own load", "before start"];

const seconds = (ms: number): string => (ms === 0 ? "" : `${(ms / 1000).toFixed(1)} s`);

function rowOf(sample: Sample, what: string): string[] {
  const counts = [sample.lostWrites + sample.missingKeys, sample.masterForks, sample.fullCopies, sample.loads];
  const times = [sample.wholeMs, sample.gapMs].map(seconds);
  return [what, sample.kind, ...times, ...counts.map(String), seconds(sample.ownLoadMs), seconds(sample.beforeServerMs)];
}

export function resultsText({ about, samples }: Results): string {
  const tables = [...Map.groupBy(samples, ({ megabytes }) => megabytes)].map(([megabytes, ofSize]) => {
    const rows = Object.entries(STEPS).flatMap(([name, { what }]) =>
      ofSize.filter(({ step }) => step === name).map((sample, at) => rowOf(sample, at === 0 ? what : "")),
    );
    const size = `${megabytes.toLocaleString("en-US")} MB`;
    return splitTable(HEAD, rows, { [`Times with ${size}`]: TIMES, [`Work with ${size}`]: WORK });
  });
  return [...tables, circumstances(about)].join("\n\n");
}

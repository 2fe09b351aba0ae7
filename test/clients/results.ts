/** Reads and writes the JSON file with the results of the client tests. */
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import { commit, withCommit } from "../e2e/lib/commit.ts";
import type { Environment } from "./environment.ts";
import type { Config } from "./programs.ts";
import type { Sample, Trial } from "./trial.ts";

export interface Results {
  readonly about: Readonly<Record<string, string | number>>;
  readonly trials: Trial[];
}

/** Read before the cluster starts, so that it shows the machine's other work. */
const LOAD_AT_START = Math.round(loadavg()[0] ?? 0);

/** The circumstances of a run. `note` is free text, like "the machine did other work". */
export function about(environment: Environment, note: string | undefined): Results["about"] {
  return {
    date: new Date().toISOString().slice(0, 10),
    commit: commit(),
    ...environment.about,
    cores: availableParallelism(),
    "load at the start": LOAD_AT_START,
    ...(note === undefined ? {} : { note }),
  };
}

/** Reads a file of results. Throws if it does not exist. */
export function readResults(file: string): Results {
  return JSON.parse(readFileSync(file, "utf8")) as Results;
}

/** Returns the file's results, so that the caller can add trials. Returns empty results if the file is missing. */
export function continued(file: string, circumstances: Results["about"]): Results {
  if (!existsSync(file)) return { about: circumstances, trials: [] };
  const { about: before, trials } = readResults(file);
  return { about: withCommit(before), trials };
}

/** Replaces the file in one step, so that an interruption cannot leave half of it. */
export function writeResults(file: string, results: Results): void {
  writeFileSync(`${file}.new`, `${JSON.stringify(results, null, 1)}\n`);
  renameSync(`${file}.new`, file);
}

/** Returns all samples of one client with one configuration and one fault. */
export function samplesOf({ trials }: Results, client: string, config: Config, fault: string): Sample[] {
  return trials
    .filter((trial) => trial.fault === fault)
    .flatMap(({ samples }) => samples)
    .filter((sample) => sample.client === client && sample.config === config);
}

/** Decides which clients run together, and which trials a run consists of. */
import { type Config, PROGRAMS, type Program, programOf } from "./programs.ts";
import { type Results, samplesOf } from "./results.ts";

export interface Planned {
  readonly fault: string;
  /** counts from 1 */
  readonly run: number;
  readonly clients: readonly string[];
}

const ofKind = (kind: Program["kind"], names: readonly string[] = Object.keys(PROGRAMS)): string[] =>
  names.filter((name) => programOf(name).kind === kind);

/** Reads the value of `--only`. Throws if a name is unknown. */
export function clientsIn(list: string): string[] {
  const sets: Readonly<Record<string, string[]>> = {
    libraries: ofKind(undefined),
    queues: ofKind("queue"),
    frameworks: ofKind("framework"),
  };
  const names = list.split(",").flatMap((name) => sets[name] ?? name);
  for (const name of names) programOf(name);
  return [...new Set(names)];
}

/** In these faults a client mostly waits for its own timeouts, and a trial takes a minute or more. */
const SHARED_FAULTS: readonly string[] = ["partition", "node-off", "node-off-agent"];

/**
 * Each client gets its own trials, because clients that share the processors measure each other. In SHARED_FAULTS the
 * libraries run together, and so do the job queues.
 */
export function plan(clients: readonly string[], faults: readonly string[], runs: number): Planned[] {
  const alone = (names: readonly string[]): string[][] => names.map((name) => [name]);
  const byKind = [
    ofKind(undefined, clients),
    ofKind("queue", clients),
    ofKind("framework", clients),
    ...alone(ofKind("benchmark", clients)),
  ];
  const batchesOf = (fault: string): string[][] =>
    SHARED_FAULTS.includes(fault) ? byKind.filter((batch) => batch.length > 0) : alone(clients);
  const numbers = Array.from({ length: runs }, (_, index) => index + 1);
  return faults.flatMap((fault) => numbers.flatMap((run) => batchesOf(fault).map((batch) => ({ fault, run, clients: batch }))));
}

/** Whether the results have this trial already. */
export function isDone({ fault, run, clients }: Planned, configs: readonly Config[], results: Results): boolean {
  return clients.every((client) => configs.every((config) => samplesOf(results, client, config, fault).length >= run));
}

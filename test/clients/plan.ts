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
  const sets: Readonly<Record<string, string[]>> = { libraries: ofKind(undefined), queues: ofKind("queue") };
  const names = list.split(",").flatMap((name) => sets[name] ?? name);
  for (const name of names) programOf(name);
  return [...new Set(names)];
}

/** Libraries, job queues and each benchmark get their own trials. Together they would starve each other of CPU time. */
export function plan(clients: readonly string[], faults: readonly string[], runs: number): Planned[] {
  const alone = ofKind("benchmark", clients).map((name) => [name]);
  const batches = [ofKind(undefined, clients), ofKind("queue", clients), ...alone].filter((batch) => batch.length > 0);
  const numbers = Array.from({ length: runs }, (_, index) => index + 1);
  return faults.flatMap((fault) => numbers.flatMap((run) => batches.map((batch) => ({ fault, run, clients: batch }))));
}

/** Whether the results have this trial already. */
export function isDone({ fault, run, clients }: Planned, configs: readonly Config[], results: Results): boolean {
  return clients.every((client) => configs.every((config) => samplesOf(results, client, config, fault).length >= run));
}

/** Counts forks, copies and loads in the servers' logs. The counters of INFO end with their process. */
import { readFileSync, statSync } from "node:fs";
import { podLogs } from "../../scripts/cluster/cluster.ts";

export interface Work {
  readonly masterForks: number;
  readonly fullCopies: number;
  /** completed loads, from a volume or from a copy */
  readonly loads: number;
  /** the longest time that a server needed to load its own volume */
  readonly ownLoadMs: number;
  /** the longest time from the start of a container to that of its server */
  readonly beforeServerMs: number;
}

/** The log of one run of a container. Each line begins with its time. */
export interface Log {
  readonly pod: string;
  readonly startedAt: number;
  readonly lines: readonly string[];
}

const MASTER_FORK = / \d+:M .* Background (saving|RDB transfer|append only file rewriting) started/;
const FULL_COPY = /Full resync from (master|primary)/;
const LOAD = /Done loading RDB, keys loaded: [1-9]/;
const OWN_LOAD = /DB loaded from (?:append only file|disk): ([\d.]+) seconds/;
const SERVER_START = /is starting oO0Oo/;

const timeOf = (line: string): number => Date.parse(line.slice(0, line.indexOf(" ")));

export function workSince(logs: readonly Log[], since: number): Work {
  const lines = logs.flatMap((log) => log.lines).filter((line) => timeOf(line) >= since);
  const count = (pattern: RegExp): number => lines.filter((line) => pattern.test(line)).length;
  const ownLoads = lines.map((line) => Number(OWN_LOAD.exec(line)?.[1] ?? 0) * 1000);
  const waits = logs.flatMap((log) => {
    const start = log.lines.find((line) => SERVER_START.test(line));
    return start === undefined || log.startedAt < since ? [] : [timeOf(start) - log.startedAt];
  });
  return {
    masterForks: count(MASTER_FORK),
    fullCopies: count(FULL_COPY),
    loads: count(LOAD),
    ownLoadMs: Math.round(Math.max(0, ...ownLoads)),
    beforeServerMs: Math.round(Math.max(0, ...waits)),
  };
}

/** All lines in the order of their times, each with its pod: the profile of a run. */
export function timeline(logs: readonly Log[]): string {
  const lines = logs.flatMap(({ pod, lines }) => lines.map((line) => line.replace(/ std(out|err) . /, ` ${pod} `)));
  return `${lines.sort((one, other) => timeOf(one) - timeOf(other)).join("\n")}\n`;
}

/** Keeps the logs of a namespace's servers, because the kubelet removes them with their pod. */
export class ServerLogs {
  readonly #cluster: string;
  readonly #namespace: string;
  readonly #byPath = new Map<string, Log>();

  constructor(cluster: string, namespace: string) {
    this.#cluster = cluster;
    this.#namespace = namespace;
  }

  read(): Log[] {
    for (const { namespace, pod, container, path } of podLogs({ name: this.#cluster })) {
      if (namespace !== this.#namespace || container !== "redis") continue;
      try {
        const lines = readFileSync(path, "utf8").split("\n").slice(0, -1);
        this.#byPath.set(path, { pod, startedAt: statSync(path).birthtimeMs, lines });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      }
    }
    return [...this.#byPath.values()];
  }
}

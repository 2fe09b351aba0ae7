/**
 * Collects the logs of all containers of the group and of the handlers during a run, sorted by time. Keeps the log
 * files open, so that they stay readable after the kubelet deletes them with their pod.
 */
import { closeSync, fstatSync, openSync, readSync, writeFileSync } from "node:fs";
import { podLogs } from "../../scripts/cluster/cluster.ts";

const LOOK_EVERY_MS = 200;

interface Open {
  readonly from: string;
  readonly file: number;
  /** the position in the file at the start of the run, in bytes */
  readonly start: number;
}

export class Logs {
  readonly #cluster: string;
  readonly #namespaces: ReadonlySet<string>;
  readonly #open = new Map<string, Open>();
  readonly #looking: NodeJS.Timeout;

  /** Ignores log lines that were written before this call. */
  constructor(cluster: string, namespaces: readonly string[]) {
    this.#cluster = cluster;
    this.#namespaces = new Set(namespaces);
    this.#look(true);
    this.#looking = setInterval(() => this.#look(false), LOOK_EVERY_MS);
  }

  /** Stops collecting. If `path` is given, writes the log there. Each line has the form `TIME POD/CONTAINER TEXT`. */
  end(path: string | undefined): void {
    clearInterval(this.#looking);
    this.#look(false);
    if (path !== undefined) {
      const lines = [...this.#open.values()].flatMap(linesOf);
      writeFileSync(path, `${lines.sort((one, other) => (one < other ? -1 : 1)).join("\n")}\n`);
    }
    for (const { file } of this.#open.values()) closeSync(file);
    this.#open.clear();
  }

  #look(first: boolean): void {
    for (const { namespace, pod, container, path } of podLogs({ name: this.#cluster })) {
      if (!this.#namespaces.has(namespace) || this.#open.has(path)) continue;
      try {
        const file = openSync(path, "r");
        this.#open.set(path, { from: `${pod}/${container}`, file, start: first ? fstatSync(file).size : 0 });
      } catch {
        // The pod was deleted after podLogs() listed its file.
      }
    }
  }
}

/** The container runtime writes lines as `TIME stdout|stderr F|P TEXT`. */
function linesOf({ from, file, start }: Open): string[] {
  const bytes = Buffer.alloc(Math.max(0, fstatSync(file).size - start));
  readSync(file, bytes, 0, bytes.length, start);
  return bytes
    .toString()
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const [time = "", , , ...text] = line.split(" ");
      return `${time} ${from} ${text.join(" ")}`;
    });
}

/** Collects the results of a run. Prints and saves each result at once, so that a later failure does not lose it. */
import { writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { say } from "../../scripts/cluster/progress.ts";
import { circumstances, table } from "../../scripts/site/markdown.ts";
import { commit } from "../../test/e2e/lib/commit.ts";
import { quantile } from "../quantile.ts";

/** One result: a single number, or several named numbers. */
export type Figure = number | Readonly<Record<string, number>>;

const rounded = (value: number): number => Number(value.toFixed(value < 10 ? 2 : value < 100 ? 1 : 0));

function textOf(figure: Figure): string {
  if (typeof figure === "number") return String(rounded(figure));
  const parts = Object.entries(figure).map(([name, value]) => `${name}: ${rounded(value)}`);
  return parts.join(", ") || "none";
}

export class Results {
  readonly #about: Readonly<Record<string, string | number>>;
  readonly #figures: Record<string, Figure> = {};
  readonly #file: string | undefined;

  /** @param file the file to which all results are written as JSON */
  constructor(groups: number, file: string | undefined) {
    this.#about = { date: new Date().toISOString().slice(0, 10), commit: commit(), cores: availableParallelism(), groups };
    this.#file = file;
  }

  /**
   * Prints and stores a result.
   * @param what the result's name, such as "highest memory, MiB". Put the unit here or in the keys of `figure`
   */
  add(what: string, figure: Figure): void {
    this.#figures[what] = figure;
    say(`${what} = ${textOf(figure)}`);
    if (this.#file !== undefined)
      writeFileSync(this.#file, `${JSON.stringify({ about: this.#about, figures: this.#figures }, null, 2)}\n`);
  }

  /** All results as Markdown. */
  summary(): string {
    const rows = Object.entries(this.#figures).map(([what, figure]) => [what, textOf(figure)]);
    return `${circumstances(this.#about)}\n\n${table(["what", "measured"], rows)}`;
  }
}

/** The lowest value, the median and the highest value. */
export const spread = (all: readonly number[]): Figure => ({
  least: Math.min(...all),
  median: quantile(all, 0.5),
  most: Math.max(...all),
});

/**
 * Counts how often each name occurs.
 * @param per divides each count; pass a number of seconds to get a rate
 */
export const counted = (names: readonly string[], per = 1): Figure =>
  Object.fromEntries([...Map.groupBy(names, (name) => name)].map(([name, all]) => [name, all.length / per]));

/** Runs `work`, and returns its duration in ms. */
export async function timed(work: () => Promise<unknown>): Promise<number> {
  const from = performance.now();
  await work();
  return performance.now() - from;
}

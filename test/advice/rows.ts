/** Gives each test of advice its own namespace. Most of them wait for a state to last, so they can share that minute. */
import { describe } from "vitest";
import { messageOf } from "../../model/text/error.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { inOtherNamespace } from "../e2e/lib/namespace.ts";
import { test } from "../e2e/lib/scenario.ts";
import { Cache } from "./cache.ts";
import { STEP_MS } from "./printed.ts";

type Row = (cache: Cache) => Promise<void>;

export const LONG = { timeout: 5 * STEP_MS };

/** Runs a row with the Deployment `cache`. After a failure, prints what a user would see. */
export async function withCache(k8s: K8s, row: Row): Promise<void> {
  await inOtherNamespace(k8s, async (namespace) => {
    const cache = new Cache(k8s, namespace, "deployment");
    try {
      await row(cache);
    } catch (error) {
      const outputs = [cache.kubectl("get", "pods", "-o", "wide"), cache.events(), cache.status(), cache.doctor()];
      const seen = await Promise.all(outputs.map((output) => output.catch(messageOf)));
      say([`failed in ${namespace}: ${messageOf(error)}`, ...seen].join("\n"));
      throw error;
    }
  });
}

/** Declares a test for each row. Vitest's own limit of concurrent tests holds for all files, and is too low for rows that wait. */
export function sideBySide(title: string, atOnce: number, rows: Readonly<Record<string, Row>>): void {
  const results = new Map(Object.keys(rows).map((name) => [name, Promise.withResolvers<void>()]));
  // A row may fail before its test asks for the result.
  void Promise.allSettled([...results.values()].map(({ promise }) => promise));
  const work = async (k8s: K8s, queue: Iterable<[string, Row]>): Promise<void> => {
    for (const [name, row] of queue) await withCache(k8s, row).then(results.get(name)?.resolve, results.get(name)?.reject);
  };
  describe(title, () => {
    for (const [name, { promise }] of results)
      test(name, LONG, async ({ k8s, task }) => {
        const chosen = task.suite?.tasks.filter(({ mode }) => mode === "run").map((one) => one.name) ?? [];
        if (name === chosen[0]) {
          const queue = Object.entries(rows)
            .filter(([one]) => chosen.includes(one))
            .values();
          for (let worker = 0; worker < atOnce; worker += 1) void work(k8s, queue);
        }
        await promise;
      });
  });
}

/**
 * `scripts/node test/stored/record.ts VERSION COMMIT` runs the code of a release, and saves what it has stored as VERSION.json.
 * test/unit/stored-state.test.ts reads these files. It needs what the boot tests need, and no cluster.
 */
import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { checkOut } from "../../bench/earlier.ts";
import { PREFIX } from "../../model/names.ts";
import type { Snapshot, StoredState } from "./stored-state.ts";

const [version, commit] = process.argv.slice(2);
if (version === undefined || commit === undefined) throw new Error("usage: scripts/node test/stored/record.ts VERSION COMMIT");

const SEEDS = 60;

/** Makes the simulator's API server log each version of a Service, with the Secrets of that moment. */
const LOG_SERVICES = `
import { appendFileSync as appendToLog } from "node:fs";
const { put } = ApiServer.prototype;
ApiServer.prototype.put = function (plural, thing) {
  const service = put.call(this, plural, thing);
  if (plural === "services") appendToLog("services.jsonl", JSON.stringify({ service, secrets: this.list("secrets") }) + "\\n");
  return service;
};`;

const folder = checkOut(commit);
const node = (...words: string[]): string => execFileSync("scripts/node", words, { cwd: folder, encoding: "utf8" });

/** The annotations of redis-ha that the Service has, their fields, and the step of a restore. */
function shapesIn({ service }: Snapshot): string[] {
  const own = Object.entries(service.metadata?.annotations ?? {}).filter(([key]) => key.startsWith(PREFIX));
  return own.flatMap(([key, text]) => {
    const fields = /\/(master|restoration)$/.test(key) ? (text.match(/"(step|phase)":"[\w-]+"|"\w+":/g) ?? []) : [];
    return [key, ...fields.map((field) => `${key} ${field}`)];
  });
}

/** A few snapshots that together have every shape. */
function fewest(snapshots: readonly Snapshot[]): Snapshot[] {
  const missing = new Set(snapshots.flatMap(shapesIn));
  const gain = (one: Snapshot): number => shapesIn(one).filter((shape) => missing.has(shape)).length;
  const chosen: Snapshot[] = [];
  while (missing.size > 0) {
    const best = snapshots.reduce((one, other) => (gain(other) > gain(one) ? other : one));
    for (const shape of shapesIn(best)) missing.delete(shape);
    chosen.push(best);
  }
  return chosen;
}

appendFileSync(join(folder, "test/simulation/cluster/api.ts"), LOG_SERVICES);
console.log(node("test/simulation/main.ts", "--seeds", String(SEEDS), "--jobs", "1"));
const lines = readFileSync(join(folder, "services.jsonl"), "utf8").trim().split("\n");
const state: StoredState = {
  commit,
  snapshots: fewest(lines.map((line) => JSON.parse(line))),
  ...JSON.parse(node(join(import.meta.dirname, "unsimulated.ts"))),
};
writeFileSync(join(import.meta.dirname, `${version}.json`), `${JSON.stringify(state, undefined, 2)}\n`);

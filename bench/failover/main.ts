/**
 * `npm run bench:failover -- [OPTIONS]`: causes the faults of faults.ts on a real cluster. Measures how long clients
 * cannot write and how many writes are lost, for redis-ha and for the compared solutions (sentinel-stack/README.md).
 */
import { arch, availableParallelism, totalmem } from "node:os";
import { parseArgs } from "node:util";
import { down, up } from "../../test/cluster/cluster.ts";
import { fullName } from "../../test/cluster/images/catalog.ts";
import { DEFAULT_KUBERNETES } from "../../test/cluster/versions.ts";
import { commit } from "../../test/e2e/lib/commit.ts";
import { messageOf, say } from "../../test/e2e/lib/wait.ts";
import { FAULTS } from "./faults.ts";
import { force, forcedText } from "./forced.ts";
import { continued, readResults, samplesOf, summarize, writeResults } from "./results.ts";
import { type Sample, sample, untilWhole } from "./run.ts";
import { Site } from "./site.ts";
import type { Solution, Stack } from "./stack.ts";
import { writeTable } from "./table.ts";
import { installCommit, memoryText } from "./versions.ts";

const FORCED = "forced";
const SOLUTIONS: readonly Solution[] = ["redis-ha", "sentinel", "haproxy"];
const NODES = 4;

const { values } = parseArgs({
  options: {
    /**
     * names of faults; `forced` causes many failovers in quick succession, and each must promote exactly one replica
     */
    only: { type: "string" },
    /** the compared solutions */
    solutions: { type: "string", default: SOLUTIONS.join(",") },
    runs: { type: "string", default: "20" },
    /** limits `--runs` for the solutions `sentinel` and `haproxy` */
    "sentinel-runs": { type: "string", default: "5" },
    /** measure this commit first, on the same cluster; its results are only printed */
    before: { type: "string" },
    json: { type: "string" },
    /** add the runs to those in --json */
    append: { type: "boolean", default: false },
    /** run no test; write the results from --json into this file, between its markers */
    table: { type: "string" },
    writers: { type: "string", default: "8" },
    image: { type: "string", default: "redis:7" },
    cluster: { type: "string", default: "bench" },
    /** keep the cluster */
    keep: { type: "boolean", default: false },
  },
});

const standard = Object.entries(FAULTS).flatMap(([name, { extra }]) => (extra === true ? [] : [name]));
const names = values.only?.split(",") ?? standard;
const unknown = names.filter((name) => name !== FORCED && FAULTS[name] === undefined);
if (unknown.length > 0)
  throw new Error(`--only ${unknown.join(",")}: unknown fault; use ${Object.keys(FAULTS).join(", ")}, ${FORCED}`);
if (values.before !== undefined && values.append) throw new Error("--before does not go with --append");
const solutions = values.solutions.split(",");
if (!solutions.every((name) => SOLUTIONS.some((known) => known === name)))
  throw new Error(`--solutions ${values.solutions}: unknown solution; use ${SOLUTIONS.join(", ")}`);
const runs = Number(values.runs);
const sentinelRuns = Math.min(runs, Number(values["sentinel-runs"]));

if (values.table !== undefined) {
  if (values.json === undefined) throw new Error("--table needs --json, the results of a benchmark");
  writeTable(values.table, readResults(values.json));
  process.exit();
}

const about = {
  date: new Date().toISOString().slice(0, 10),
  commit: commit(),
  image: fullName(values.image),
  kubernetes: DEFAULT_KUBERNETES,
  nodes: NODES,
  cores: availableParallelism(),
  memoryGiB: Math.round(totalmem() / 2 ** 30),
  architecture: arch(),
  writers: Number(values.writers),
};
const results = continued(values.append ? values.json : undefined, about);

let stopping = false;
const stop = (signal: NodeJS.Signals): void => {
  if (stopping) process.exit(130);
  stopping = true;
  say(`${signal}: stops after this run and keeps all results; a second signal stops at once`);
};
process.on("SIGINT", stop);
process.on("SIGTERM", stop);

const image = fullName(values.image);
await up({
  name: values.cluster,
  nodes: NODES,
  images: [image, "docker.io/library/haproxy:2.6"],
  restartBackoffMaxS: 1,
});
const { before } = values;
let site = await Site.open(
  values.cluster,
  image,
  before === undefined ? undefined : (k8s, name) => installCommit(k8s, name, before),
);
const startedAt = performance.now();
try {
  if (before !== undefined) {
    const stack = await site.redisHaStack();
    await untilWhole(stack, "at the start");
    say(`== version ${before}`);
    await measure(stack, names, runs);
    say(await memoryText(site.k8s, values.cluster).catch(messageOf));
    results.samples.length = results.failures.length = 0;
    await site.close();
    site.k8s.close();
    site = await Site.open(values.cluster, image);
    say(`== version ${about.commit}`);
  }
  if (solutions.includes("redis-ha")) {
    const stack = await site.redisHaStack();
    await untilWhole(stack, "at the start");
    await measure(stack, names, runs);
    say(await memoryText(site.k8s, values.cluster).catch(messageOf));
    if (names.includes(FORCED)) {
      results.forced = await force(
        stack,
        runs,
        () => stopping,
        (forced) => writeResults(values.json, { ...results, forced }),
      );
    }
    await site.close();
  }
  const others = solutions.filter((solution) => solution !== "redis-ha");
  if (others.length > 0 && names.some((name) => name !== FORCED) && !stopping) {
    const stack = await site.sentinelStack();
    await untilWhole(stack, "at the start");
    await measure(stack, names, sentinelRuns);
  }
} finally {
  // Stop the writers also after a failed run: they write at full speed.
  await site.close();
  site.k8s.close();
  writeResults(values.json, results);
  if (!values.keep) await down({ name: values.cluster });
}
for (const name of new Set([...standard, ...names])) for (const solution of SOLUTIONS) print(name, solution);
if (results.forced !== undefined) say(forcedText(results.forced));
if (results.failures.length > 0) say(`${results.failures.length} runs failed: ${JSON.stringify(results.failures)}`);

async function measure(stack: Stack, faults: readonly string[], count: number): Promise<void> {
  const who = stack.paths.map(({ solution }) => solution).join("+");
  for (const name of faults) {
    const fault = FAULTS[name];
    if (fault === undefined) continue;
    for (let run = 0; run < count && !stopping; run += 1) {
      try {
        const samples = await sample(stack, name, fault, Math.floor(Number(values.writers) / stack.paths.length));
        results.samples.push(...samples);
        for (const one of samples) say(`${clock()} ${name} ${run + 1}/${count} ${text(one)}`);
      } catch (error) {
        results.failures.push({ stack: who, fault: name, error: messageOf(error) });
        say(`${clock()} ${name} ${run + 1}/${count} ${who}: FAILED: ${messageOf(error)}`);
        await site.explain();
        if (
          await untilWhole(stack, "after a failed run").then(
            () => false,
            () => true,
          )
        )
          return;
      }
      writeResults(values.json, results);
    }
    for (const { solution } of stack.paths) print(name, solution);
  }
}

function text({ solution, gapMs, lost, acked, wholeMs, steps, errors, stallMs, gapFromMs }: Sample): string {
  const stall = stallMs > 50 ? ` (the client did not run for ${Math.round(stallMs)} ms)` : "";
  const path = steps.map(({ step, ms }) => `${step} ${Math.round(ms)}`).join(", ");
  return (
    `${solution}: no writes for ${Math.round(gapMs)} ms, beginning ${Math.round(gapFromMs)} ms after the fault${stall}, lost ${lost} of ${acked}, whole after ${wholeMs} ms` +
    `${path === "" ? "" : `; ${path}`}; ${JSON.stringify(errors)}`
  );
}

function print(fault: string, solution: Solution): void {
  const summary = summarize(samplesOf(results, fault, solution));
  if (summary === undefined) return;
  const { n, p50, p99, worst, lost, lostRuns, acked, wholeP50 } = summary;
  const [a, b, c] = [p50, p99, worst].map((ms) => String(Math.round(ms)).padStart(6));
  say(
    `== ${fault.padEnd(10)} ${solution.padEnd(8)} n ${n}  gap p50 ${a} p99 ${b} worst ${c} ms  lost ${lost} of ${acked} in ${lostRuns} runs  whole ${wholeP50} ms`,
  );
}

function clock(): string {
  const s = Math.round((performance.now() - startedAt) / 1000);
  return `[${Math.floor(s / 60)}:${String(s % 60).padStart(2, "0")}]`;
}

/**
 * `npm run bench:failover -- [OPTIONS]`: causes the faults of faults.ts on a real cluster. Measures how long clients
 * cannot write and how many writes are lost, for redis-ha and for the compared solutions (sentinel-stack/README.md).
 */
import { arch, availableParallelism, totalmem } from "node:os";
import { messageOf } from "../../model/text/error.ts";
import { chooseKubernetes } from "../../scripts/cluster/build/all.ts";
import { down, up } from "../../scripts/cluster/cluster.ts";
import { fullName } from "../../scripts/cluster/images/catalog.ts";
import { untilGuarded } from "../../scripts/driver/lost-node.ts";
import { say } from "../../scripts/driver/wait.ts";
import { readOptions } from "../../scripts/options.ts";
import { commit } from "../../test/e2e/lib/commit.ts";
import { FAULTS, type Fault } from "./faults.ts";
import { force, forcedText } from "./forced.ts";
import { RedisHaStack } from "./redis-ha-stack.ts";
import { continued, failedRuns, type Results, readResults, samplesOf, summarize, writeResults } from "./results.ts";
import { type Sample, sample, untilWhole } from "./run.ts";
import { Site } from "./site.ts";
import type { Solution, Stack } from "./stack.ts";
import { writeTable } from "./table.ts";
import { installCommit, memoryText } from "./versions.ts";

const FORCED = "forced";
const SOLUTIONS: readonly Solution[] = ["redis-ha", "sentinel", "haproxy", "plain"];
const NODES = 4;

const values = readOptions("bench:failover", "Measures the gap and the lost writes of each fault, beside other solutions.", {
  only: { type: "string", help: "the faults, separated by commas; `forced` causes many failovers in quick succession" },
  solutions: { type: "string", default: SOLUTIONS.join(","), help: "the compared solutions" },
  runs: { type: "string", default: "20", help: "how often each fault is caused" },
  "sentinel-runs": { type: "string", default: "5", help: "limits `--runs` for the solutions `sentinel` and `haproxy`" },
  before: {
    type: "string",
    help: "a commit to measure for comparison, in a second cluster; its results are printed but not saved",
  },
  json: { type: "string", help: "write the results to this file" },
  append: { type: "boolean", default: false, help: "add the runs to those in --json" },
  table: { type: "string", help: "run nothing; write the results of --json between the markers of this file" },
  writers: { type: "string", default: "8", help: "the number of writers" },
  image: { type: "string", default: "redis:7", help: "the server image" },
  cluster: { type: "string", default: "bench", help: "the name of the test cluster" },
  keep: { type: "boolean", default: false, help: "keep the cluster" },
});

const standard = Object.entries(FAULTS).flatMap(([name, { extra }]) => (extra === true ? [] : [name]));
const names = values.only?.split(",") ?? standard;
const unknown = names.filter((name) => name !== FORCED && FAULTS[name] === undefined);
if (unknown.length > 0)
  throw new Error(`--only ${unknown.join(",")}: unknown fault; use ${Object.keys(FAULTS).join(", ")}, ${FORCED}`);
if (values.before !== undefined && values.append) throw new Error("--before does not go with --append");
const solutions = values.solutions.split(",");
const withFsync = names.filter((name) => FAULTS[name]?.alwaysFsync === true);
const usual = names.filter((name) => !withFsync.includes(name));
// --before starts a second cluster, which would slow down the other solutions and the forced failovers.
if (values.before !== undefined && (values.solutions !== "redis-ha" || names.includes(FORCED)))
  throw new Error(`--before needs --solutions redis-ha, and does not go with --only ${FORCED}`);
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
  kubernetes: chooseKubernetes(),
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

/** A version of redis-ha in its own cluster. */
interface Version {
  readonly commit: string;
  readonly cluster: string;
  readonly site: Site;
  readonly results: Results;
}
type Measured = Version & { readonly stack: Stack };

const versions: Version[] = [];
const startedAt = performance.now();
try {
  const present = await open(values.cluster);
  const { site } = present;
  if (solutions.includes("redis-ha") && usual.length > 0) {
    const stack = await site.redisHaStack();
    const compared: Measured[] = [{ ...present, stack }];
    if (values.before !== undefined) {
      const earlier = await open(`${values.cluster}-old`, values.before);
      compared.push({ ...earlier, stack: await earlier.site.redisHaStack() });
    }
    await measure(compared, usual, runs);
    for (const one of compared) say(await memoryText(one.site.k8s, one.cluster).catch(messageOf));
    if (names.includes(FORCED)) {
      await stack.refuseHellos(false);
      results.forced = await force(
        stack,
        runs,
        () => stopping,
        (forced) => writeResults(values.json, { ...results, forced }),
      );
    }
  }
  const hasRivals = solutions.includes("sentinel") || solutions.includes("haproxy");
  if (hasRivals && usual.some((name) => name !== FORCED) && !stopping) {
    await site.close();
    await measure([{ ...present, stack: await site.sentinelStack() }], usual, sentinelRuns);
  }
  if (withFsync.length > 0 && !stopping) {
    await site.close();
    const stacks: Stack[] = [];
    if (solutions.includes("redis-ha")) stacks.push(await site.redisHaStack({ alwaysFsync: true }));
    if (solutions.includes("plain")) stacks.push(await site.plainStack());
    await measure(
      stacks.map((stack) => ({ ...present, stack })),
      withFsync,
      runs,
    );
  }
} finally {
  writeResults(values.json, results);
  for (const { site, cluster } of versions) {
    // Stop the writers also after a failed run: they write at full speed.
    if (values.keep) await site.close();
    site.k8s.close();
    if (!values.keep) await down({ name: cluster });
  }
}
for (const name of new Set([...standard, ...names])) print(name);
if (results.forced !== undefined) say(forcedText(results.forced));
for (const version of versions) {
  for (const failure of failedRuns(version.results)) {
    say(`FAILED ${version.commit} ${failure}`);
    process.exitCode = 1;
  }
}

/**
 * Starts a cluster and installs redis-ha.
 * @param before the commit to install; default: this checkout
 */
async function open(cluster: string, before?: string): Promise<Version> {
  await up({ name: cluster, nodes: NODES, images: [image, "docker.io/library/haproxy:2.6"], restartBackoffMaxS: 1 });
  const site = await Site.open(
    cluster,
    image,
    before === undefined ? undefined : async (k8s) => void (await installCommit(k8s, cluster, before)),
  );
  const version = {
    commit: before ?? about.commit,
    cluster,
    site,
    results: before === undefined ? results : continued(undefined, about),
  };
  versions.push(version);
  return version;
}

/**
 * Causes each fault `count` times. Alternates between the versions, so that changes in the machine's speed affect both
 * versions equally.
 */
async function measure(compared: readonly Measured[], faults: readonly string[], count: number): Promise<void> {
  for (const { stack } of compared) await untilWhole(stack, "at the start");
  for (const name of faults) {
    const fault = FAULTS[name];
    if (fault === undefined) continue;
    if (fault.withoutHello === true && !compared.every(({ stack }) => stack instanceof RedisHaStack)) continue;
    for (let run = 0; run < count && !stopping; run += 1) {
      for (const one of compared) if (!(await runOnce(one, name, fault, `${run + 1}/${count}`))) return;
      writeResults(values.json, results);
    }
    print(name);
  }
}

/** Causes the fault once, and records the result. Returns whether the group is fully healthy afterwards. */
async function runOnce({ stack, site, results, commit }: Measured, name: string, fault: Fault, run: string): Promise<boolean> {
  try {
    if (stack instanceof RedisHaStack) await stack.refuseHellos(fault.withoutHello === true);
    // An earlier commit may have no guard, and both versions must be treated alike.
    if (fault.kind === "silent" && stack instanceof RedisHaStack && values.before === undefined) await untilGuarded(stack.group);
    const samples = await sample(stack, name, fault, Math.floor(Number(values.writers) / stack.paths.length));
    results.samples.push(...samples);
    for (const one of samples) say(`${clock()} ${commit} ${name} ${run} ${text(one)}`);
    return true;
  } catch (error) {
    const who = stack.paths.map(({ solution }) => solution).join("+");
    results.failures.push({ stack: who, fault: name, error: messageOf(error) });
    say(`${clock()} ${commit} ${name} ${run} ${who}: FAILED: ${messageOf(error)}`);
    await site.explain();
    return await untilWhole(stack, "after a failed run").then(
      () => true,
      () => false,
    );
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

function print(fault: string): void {
  for (const solution of SOLUTIONS) for (const version of versions) printSummary(version, fault, solution);
}

function printSummary({ commit, results }: Version, fault: string, solution: Solution): void {
  const summary = summarize(samplesOf(results, fault, solution));
  if (summary === undefined) return;
  const { n, p50, p99, worst, lost, lostRuns, acked, wholeP50 } = summary;
  const [a, b, c] = [p50, p99, worst].map((ms) => String(Math.round(ms)).padStart(6));
  say(
    `== ${commit} ${fault.padEnd(10)} ${solution.padEnd(8)} n ${n}  gap p50 ${a} p99 ${b} worst ${c} ms  lost ${lost} of ${acked} in ${lostRuns} runs  whole ${wholeP50} ms`,
  );
}

function clock(): string {
  const s = Math.round((performance.now() - startedAt) / 1000);
  return `[${Math.floor(s / 60)}:${String(s % 60).padStart(2, "0")}]`;
}

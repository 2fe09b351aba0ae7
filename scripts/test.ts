/**
 * `npm test` runs the core of the stages below, from the quick static checks to the real cluster. `--all` runs every
 * stage in full, and `--only lint,types` runs the named stages in full.
 * The last line is `N passed, N failed`. The exit code is 1 if a test failed or none passed.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { env } from "node:process";
import { parseArgs } from "node:util";
import { IMAGES } from "./cluster/images/preloaded.ts";
import { both, program, type Result, ROOT, type Run, seconds, vitest } from "./stage-runners.ts";

interface Stage {
  readonly what: string;
  readonly limitMinutes: number;
  /** The name of a later stage. If set, this stage runs in the background, and the named stage waits for it. */
  readonly inBackgroundUntil?: string;
  /** true: in the background, the stage gets only the CPU time that the other stages do not use */
  readonly lowestPriority?: boolean;
  readonly run: Run;
  /** What a plain `npm test` runs: the whole stage, or a part of it. Default: nothing. */
  readonly core?: "whole" | Pick<Stage, "what" | "run">;
}

const TSC = "node_modules/typescript/bin/tsc";
/** A machine-readable file with the test counts and the duration in seconds of each stage. */
const RESULTS = join(ROOT, "results", "test.json");

const { values } = parseArgs({
  options: { only: { type: "string" }, all: { type: "boolean" }, help: { type: "boolean", short: "h" } },
});
const onlyCore = values.all !== true && values.only === undefined;

const CORE_SEEDS = "300";
/** The files of test/e2e in the core: install, failover and hand-over, adoption, outage. */
const CORE_ON_CLUSTER = ["quickstart", "cli", "failover", "adoption", "total-outage"];
/** They need only this server image. Each other image would take most of a minute to make. */
const CORE_IMAGE = "docker.io/library/redis:7";
if (onlyCore) env.REDIS_HA_E2E_IMAGES = CORE_IMAGE;

const buildParts = (images: readonly string[]): Run =>
  program(["scripts/cluster/main.ts", "build", "--project", ...images.flatMap((image) => ["--image", image])], true);

const STAGES: Readonly<Record<string, Stage>> = {
  lint: {
    what: "Biome on all files",
    limitMinutes: 5,
    run: program(["node_modules/@biomejs/biome/bin/biome", "check", "."]),
    core: "whole",
  },
  shell: { what: "ShellCheck on new shell files", limitMinutes: 5, run: program(["scripts/shellcheck.ts"]) },
  types: {
    what: "the TypeScript compiler, for the program and for the page",
    limitMinutes: 5,
    run: both(program([TSC, "--noEmit"]), program([TSC, "--noEmit", "-p", "page/browser"])),
    core: "whole",
  },
  hostile: { what: "servers that misbehave on purpose", limitMinutes: 10, run: vitest("hostile", "verbose") },
  // This stage can run beside the others: the simulator has its own clock, so load does not change its results.
  simulation: {
    what: "2,000 simulated groups with faults",
    limitMinutes: 40,
    inBackgroundUntil: "parts",
    lowestPriority: true,
    run: vitest("simulation", "verbose"),
    core: {
      what: `${CORE_SEEDS} simulated groups with faults`,
      run: program(["test/simulation/main.ts", "--seeds", CORE_SEEDS]),
    },
  },
  unit: { what: "unit tests, scenarios", limitMinutes: 10, run: vitest("unit", "default"), core: "whole" },
  // The next four stages use little CPU, so they run two at a time (docs/design/build.md).
  conformance: {
    what: "the simulator's models compared with real servers",
    limitMinutes: 10,
    inBackgroundUntil: "protocol",
    run: vitest("conformance", "verbose"),
  },
  process: { what: "the server under load, as a process", limitMinutes: 10, run: vitest("process", "verbose") },
  protocol: {
    what: "the protocol of the sentinels, with every supported version",
    limitMinutes: 10,
    inBackgroundUntil: "boot",
    run: vitest("protocol", "verbose"),
  },
  page: { what: "the page in a real Chromium", limitMinutes: 10, run: vitest("page", "verbose") },
  boot: {
    what: "the boot scripts with real servers",
    limitMinutes: 20,
    run: vitest("boot", "verbose"),
    core: { what: "groups of real servers with the boot scripts", run: vitest("boot", "verbose", ["test/boot/group.test.ts"]) },
  },
  archive: { what: "the archiver with real servers and real stores", limitMinutes: 20, run: vitest("archive", "verbose") },
  parts: {
    what: "the cluster's programs and images, downloaded or built once for each machine",
    limitMinutes: 40,
    run: buildParts(IMAGES),
    core: { what: "the cluster's programs and images, downloaded once for each machine", run: buildParts([CORE_IMAGE]) },
  },
  cluster: {
    what: "everything on a real Kubernetes cluster",
    limitMinutes: 60,
    run: vitest("cluster", "verbose"),
    core: {
      what: "install, failover, hand-over, adoption and outage on a real Kubernetes cluster",
      run: vitest(
        "cluster",
        "verbose",
        CORE_ON_CLUSTER.map((name) => `test/e2e/${name}.test.ts`),
      ),
    },
  },
  install: {
    what: "the npm package, and the upgrade from the last release",
    limitMinutes: 20,
    run: vitest("install", "verbose"),
  },
};

function chosen(): string[] {
  const names = Object.keys(STAGES);
  if (values.help === true) {
    console.log(`npm test -- [--all | --only ${names.join(",")}]`);
    console.log("Without an option, only the core runs: the stages with *, some of them in part.");
    for (const name of names)
      console.log(`${STAGES[name]?.core === undefined ? " " : "*"} ${name.padEnd(11)} ${STAGES[name]?.what}`);
    process.exit(0);
  }
  if (onlyCore) return names.filter((name) => STAGES[name]?.core !== undefined);
  const wanted = values.only === undefined ? names : values.only.split(",");
  const unknown = wanted.filter((name) => !names.includes(name));
  if (unknown.length > 0) throw new Error(`--only ${unknown.join(",")}: unknown stage; use ${names.join(", ")}`);
  return names.filter((name) => wanted.includes(name));
}

type Finished = Result & { readonly tookMs: number };

const summaryOf = ({ passed, failed, skipped, tookMs }: Finished): string =>
  `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""} in ${seconds(tookMs)}`;

async function runStage(name: string, stage: Stage, inBackground: boolean): Promise<Finished> {
  console.log(`\n== ${name}: ${stage.what}${inBackground ? " (in the background)" : ""}`);
  const began = performance.now();
  const result = await stage
    .run({ timeMs: stage.limitMinutes * 60_000, inBackground, lowestPriority: inBackground && stage.lowestPriority === true })
    .catch((error: unknown): Result => ({ passed: 0, failed: 1, skipped: 0, notes: [`${name}: ${String(error)}`] }));
  const finished = { ...result, tookMs: performance.now() - began };
  console.log(`== ${name}: ${summaryOf(finished)}`);
  return finished;
}

/** Runs the stages with these names in the order of STAGES, and returns their results by name. */
async function runStages(wanted: readonly string[]): Promise<Map<string, Finished>> {
  const started = new Map<string, Promise<Finished>>();
  for (const [name, stage] of Object.entries(STAGES)) {
    for (const [earlier, running] of started) if (STAGES[earlier]?.inBackgroundUntil === name) await running;
    if (!wanted.includes(name)) continue;
    const inBackground = stage.inBackgroundUntil !== undefined && name !== wanted.at(-1);
    const running = runStage(
      name,
      onlyCore && typeof stage.core === "object" ? { ...stage, ...stage.core } : stage,
      inBackground,
    );
    started.set(name, running);
    if (!inBackground) await running;
  }
  return new Map(await Promise.all([...started].map(async ([name, running]) => [name, await running] as const)));
}

function store(results: ReadonlyMap<string, Finished>): void {
  const stages = [...results].map(([name, { passed, failed, skipped, tookMs }]) => [
    name,
    { passed, failed, skipped, seconds: Math.round(tookMs / 100) / 10 },
  ]);
  mkdirSync(join(ROOT, "results"), { recursive: true });
  writeFileSync(RESULTS, `${JSON.stringify(Object.fromEntries(stages), undefined, 2)}\n`);
}

const results = await runStages(chosen());
store(results);
console.log("");
for (const name of Object.keys(STAGES)) {
  const finished = results.get(name);
  console.log(
    `${name.padEnd(11)} ${finished === undefined ? `not selected${onlyCore ? " (npm test -- --all)" : ""}` : summaryOf(finished)}`,
  );
}
console.log(`${"in all".padEnd(11)} ${seconds(performance.now())}`);
for (const note of [...results.values()].flatMap(({ notes }) => notes)) console.log(`  ${note}`);
const total = (kind: "passed" | "failed" | "skipped"): number => [...results.values()].reduce((sum, one) => sum + one[kind], 0);
if (total("skipped") > 0) console.log(`${total("skipped")} skipped`);
process.exitCode = total("failed") > 0 || total("passed") === 0 ? 1 : 0;
console.log(`${total("passed")} passed, ${total("failed")} failed`);

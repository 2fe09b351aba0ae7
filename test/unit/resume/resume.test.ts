/** `npm test -- --resume`, with a real Vitest and real programs in a small project of their own. */
import { execFile } from "node:child_process";
import {
  appendFileSync,
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { describeUntested, SUITES_OF_RELEASE } from "../../../scripts/release/untested.ts";
import { type Continued, continueStage } from "../../../scripts/resume/continue.ts";
import { checksumOfVariables, fingerprintOf } from "../../../scripts/resume/fingerprint.ts";
import { reachedFrom } from "../../../scripts/resume/imports.ts";
import { checkOfFile, hasPassed, JOURNAL, lineOf, outcomeOfExit, record, standingsOf } from "../../../scripts/resume/journal.ts";
import { describeRounds } from "../../../scripts/testing/failures.ts";
import { both, checkoutAt, program, ROOT, type Run, vitest } from "../../../scripts/testing/stage-runners.ts";
import { runAt, STAGES } from "../../../scripts/testing/stages.ts";
import { SUITES } from "../../../scripts/testing/suite.ts";
import { FULL_RUN } from "../../full-run.ts";

const LIMITS = { timeMs: 250_000, inBackground: true, lowestPriority: false, logs: "results/logs" };
let root: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

/** Writes a file that notes each of its runs. */
const writeNoting = (path: string, code: string): void =>
  write(path, `import * as fs from "node:fs"; fs.appendFileSync("ran.log", "${path} "); ${code}`);

/** Returns the files that have run since the last call. */
function ran(): string[] {
  const log = join(root, "ran.log");
  const names = existsSync(log) ? readFileSync(log, "utf8").trim().split(" ") : [];
  rmSync(log, { force: true });
  return names.sort();
}

const resume = async (run: Run): Promise<Continued> => await continueStage(run, checkoutAt(root), LIMITS);
const openIn = async (run: Run): Promise<string[]> =>
  standingsOf(root, await run.checks(checkoutAt(root)))
    .filter((standing) => !hasPassed(standing))
    .map(({ check }) => check.name);

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "redis-ha-resume-"));
  write("handlers/main.ts", "1");
  const inOrder =
    "class { async shard(files) { return files } async sort(files) { return files.toSorted((a, b) => a.moduleId.localeCompare(b.moduleId)) } }";
  write(
    "vitest.config.mjs",
    `export default { test: { name: "small", globals: true, testTimeout: 200_000, maxWorkers: 1, sequence: { sequencer: ${inOrder} } } }`,
  );
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  vi.spyOn(console, "log").mockReturnValue();
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(root, { recursive: true });
});

test("only the files that have not passed run again, and the counts are those of the whole stage", async () => {
  const mended = 'fs.existsSync("mended.log")';
  writeNoting("good.test.js", 'test("a", () => {}); test("b", () => {}); test.skip("c", () => {});');
  writeNoting("hook.test.js", `test("a", () => {}); afterAll(() => { expect(${mended}).toBe(true) });`);
  writeNoting(
    "uncaught.test.js",
    `test("a", async () => { if (!${mended}) Promise.reject(new Error("late")); await new Promise(setImmediate) });`,
  );
  writeNoting("wrong.test.js", `test("a", () => {}); test("b", () => { expect(${mended}).toBe(true) });`);
  const stage = vitest("small", "dot");

  expect((await stage.start(checkoutAt(root), LIMITS)).failures.map(({ name }) => name)).toEqual([
    "hook.test.js",
    "wrong.test.js: b",
  ]);
  expect(ran()).toHaveLength(4);

  write("mended.log", "");
  const second = await resume(stage);
  expect(ran()).toEqual(["hook.test.js", "uncaught.test.js", "wrong.test.js"]);
  expect(second).toMatchObject({ passed: 6, failures: [], skipped: 1 });
  expect(second.standings.map(lineOf)[0]).toMatch(/^passed +\d+\.\d s {2}good\.test\.js$/);

  expect(await resume(stage)).toMatchObject({ passed: 6, failures: [], skipped: 1 });
  expect(ran()).toEqual([]);

  write("docs/page.md", "new");
  expect(await openIn(stage)).toEqual([]);
  expect(await openIn(vitest("small", "dot", ["good"], { REDIS_HA_SEEDS: "9" }))).toEqual(["good.test.js"]);
  writeNoting("good.test.js", 'test("other", () => {});');
  expect(await openIn(stage)).toEqual(["good.test.js"]);
  write("handlers/main.ts", "2");
  expect(await openIn(stage)).toHaveLength(4);
  await expect(resume(vitest("small", "dot", ["no-such-file"]))).rejects.toThrow("there is no test");
});

test("a run that is killed keeps the files that had ended", async () => {
  writeNoting("a.test.js", 'test("a", () => {});');
  const firstIsRecorded = `await vi.waitUntil(() => fs.existsSync("${JOURNAL}"), 200_000);`;
  writeNoting(
    "b.test.js",
    `test("a", async () => { ${firstIsRecorded} process.kill(process.ppid, "SIGKILL"); process.kill(process.pid, "SIGKILL") });`,
  );
  const result = await resume(vitest("small", "dot"));
  expect(result).toMatchObject({ passed: 0, failures: [{ name: "small" }] });
  expect(result.standings.map(lineOf)).toEqual([
    expect.stringMatching(/^passed .* a\.test\.js$/),
    "not run             b.test.js",
  ]);
});

test("of two programs only the failed one runs again, and both after a change of any file", async () => {
  writeNoting("good.mjs", "");
  writeNoting("bad.mjs", "process.exit(3)");
  const stage = both(program(["good.mjs"]), program(["bad.mjs"]));
  const result = { passed: 1, failures: [{ name: "bad.mjs", reason: "ended with 3" }] };
  expect(await resume(stage)).toMatchObject(result);
  expect(ran()).toEqual(["bad.mjs", "good.mjs"]);
  expect(await resume(stage)).toMatchObject(result);
  expect(ran()).toEqual(["bad.mjs"]);
  expect(await stage.start(checkoutAt(root), LIMITS)).toMatchObject(result);
  expect(ran()).toEqual(["bad.mjs", "good.mjs"]);
  write("test/new.ts", "");
  expect(await openIn(stage)).toEqual(["good.mjs", "bad.mjs"]);
});

test("the newest result counts, also after a line that was cut short", () => {
  const check = { name: "a", inputs: "1" };
  record(root, check, outcomeOfExit(0, 0));
  appendFileSync(join(root, JOURNAL), '\n{"name":"a","inp');
  expect(standingsOf(root, [check]).map(hasPassed)).toEqual([true]);
  record(root, check, outcomeOfExit(1, 1234));
  expect(standingsOf(root, [check]).map(lineOf)).toEqual(["FAILED       1.2 s  a"]);
});

test.for([
  ["docker/boot/prestop", true],
  ["manifests/base/role.yaml", true],
  ["package-lock.json", true],
  ["manifests/chart/README.md", false],
  ["test/e2e/lib/data.ts", false],
  ["dist/redis-ha.cjs", false],
] as const)("%s belongs to the product: %s", ([path, belongs]) => {
  const before = fingerprintOf(root).product;
  write(path, "new");
  expect(fingerprintOf(root).product !== before).toBe(belongs);
});

test.for([
  ["cli/status/other.ts", false],
  ["handlers/page/browser/style.css", false],
  ["cli/status/imported.ts", true],
  ["handlers/page/content/imported-by-that.ts", true],
  ["docker/boot/prestop", true],
  ["handlers/main.ts", true],
] as const)("a change of %s voids the result of a cluster test, and that of a boot test: %s", ([path, voids]) => {
  const [boot, cluster] = ["test/boot/a.test.ts", "test/e2e/a.test.ts"];
  write(boot, 'import "./helper.ts";');
  write("test/boot/helper.ts", 'await import("../../cli/status/imported.ts");');
  write("cli/status/imported.ts", 'export * from "../../handlers/page/content/imported-by-that.ts";');
  write("handlers/page/content/imported-by-that.ts", 'import "../../../cli/status/imported.ts";');
  write(cluster, "");
  const inputsOf = (file: string): string => checkOfFile(root, file, { ...fingerprintOf(root), variables: "" }).inputs;
  const before = { boot: inputsOf(boot), cluster: inputsOf(cluster) };
  write(path, "new");
  expect(inputsOf(boot) !== before.boot).toBe(voids);
  expect(inputsOf(cluster)).not.toBe(before.cluster);
});

test("the boot tests reach the command line and the page only by imports, as their results assume", () => {
  const reached = globSync("test/boot/*.test.ts", { cwd: ROOT }).flatMap((file) => reachedFrom(ROOT, file));
  const files = [...new Set(reached)];
  expect(files).toContain("handlers/group/loop.ts");
  expect(files).not.toContain("scripts/bundle/bundle.ts");
  const namesProgram = (file: string): boolean =>
    /["`](cli|handlers\/page|dist)["/]/.test(readFileSync(join(ROOT, file), "utf8"));
  expect(files.filter((file) => file.startsWith("test/") && namesProgram(file))).toEqual([]);
});

test("a failure names its logs, and a command that runs only that test with the same variables", async () => {
  const awkward = `it's "1.5" (or $HOME)`;
  const note = (name: string): string => `fs.appendFileSync("ran.log", "${name}=" + process.env.REDIS_HA_SEEDS + " ")`;
  write(
    "a.test.js",
    `import * as fs from "node:fs";
    describe("group", () => {
      test(${JSON.stringify(awkward)}, () => { ${note("failed")}; console.log("a clue"); throw new Error("wrong") });
      test(${JSON.stringify(`${awkward} too`)}, () => { ${note("other")} });
    });`,
  );
  const { failures } = await vitest("small", "dot", [], { REDIS_HA_SEEDS: "9" }).start(checkoutAt(root), LIMITS);
  expect(failures).toMatchObject([{ name: `a.test.js: group ${awkward}`, reason: expect.stringContaining("wrong") }]);
  const [{ command, logs }] = failures;
  expect(readFileSync(join(root, logs, "output.log"), "utf8")).toContain("a clue");
  expect(ran()).toEqual(["failed=9", "other=9"]);

  write("scripts/node", `#!/bin/sh\nexec ${process.execPath} "$@"`);
  chmodSync(join(root, "scripts/node"), 0o755);
  mkdirSync(join(root, "node_modules"), { recursive: true });
  symlinkSync(join(ROOT, "node_modules/vitest"), join(root, "node_modules/vitest"));
  await expect(promisify(execFile)("sh", ["-c", command], { cwd: root })).rejects.toMatchObject({ code: 1 });
  expect(ran()).toEqual(["failed=9"]);
});

test("the reason of a timeout says so", async () => {
  write("a.test.js", 'test("hangs", () => new Promise(() => {}), 1);');
  const { failures } = await vitest("small", "dot").start(checkoutAt(root), LIMITS);
  expect(failures.map(({ reason }) => reason)).toEqual([expect.stringContaining("ran out of time")]);
});

test("a repeated run lists each test that did not always pass", () => {
  const [broken, unstable] = ["broken", "unstable"].map((name) => ({ name, reason: "" }));
  expect(describeRounds([[broken, unstable], [broken], [unstable, broken]]).split("\n")).toEqual([
    "These did not always pass:",
    "  failed in every round: broken",
    "  failed in round 1, 3 of 3: unstable",
  ]);
  expect(describeRounds([[], []])).toBe("Every test that ran passed in all 2 rounds.");
});

test("a release asks for each suite, unless --all runs its files with the same inputs", async () => {
  const checkout = checkoutAt(ROOT);
  const ofAll = (await Promise.all(Object.values(STAGES).map((stage) => runAt("all", stage).checks(checkout)))).flat();
  const inFull = { ...checkout, variables: checksumOfVariables({ ...process.env, ...FULL_RUN }) };
  const isRun = (path: string): boolean => {
    const checks = ofAll.filter(({ name }) => name.startsWith(path));
    const isFull = ({ name, inputs }): boolean => !name.endsWith(".test.ts") || inputs === checkOfFile(ROOT, name, inFull).inputs;
    return checks.length > 0 && checks.every(isFull);
  };
  const outsideAll = Object.entries(SUITES).filter(([, { command }]) => {
    const paths = command.filter((word) => word.startsWith("test/"));
    return paths.length === 0 || !paths.every(isRun);
  });
  expect(SUITES_OF_RELEASE).toEqual(outsideAll.map(([name]) => name));
});

test("the number of clusters does not change what is tested, but the images do", () => {
  expect(checksumOfVariables({ REDIS_HA_E2E_CLUSTERS: "1", HOME: "/" })).toBe(checksumOfVariables({}));
  expect(checksumOfVariables({ REDIS_HA_E2E_IMAGES: "redis:7" })).not.toBe(checksumOfVariables({}));
});

test("a release names what failed, what has not run, and the commands for both", () => {
  const checks = ["good", "bad", "c", "d", "e", "f"].map((name) => ({ name, inputs: "1" }));
  record(root, { name: "good", inputs: "1" }, outcomeOfExit(0, 0));
  record(root, { name: "bad", inputs: "1" }, outcomeOfExit(1, 0));
  const standings = standingsOf(root, checks);
  const passed = new Map([["lint", standings.slice(0, 1)]]);
  const stages = new Map([...passed, ["boot", standings.slice(2, 4)], ["cluster", standings]]);
  expect(describeUntested({ stages, openSuites: ["guides"] }).split("\n")).toEqual([
    "These tests have not passed with this code in this checkout:",
    "  boot        not run: c, d",
    "  cluster     FAILED: bad; not run: 4 of 6 files",
    "  suites      guides",
    "Before you publish a new version, run:",
    "  npm test -- --all --resume",
    "  npm run suite -- guides",
  ]);
  expect(describeUntested({ stages: passed, openSuites: [] })).toBe("All tests of a release have passed with this code.");
});

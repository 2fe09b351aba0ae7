/**
 * `npm run suite` runs the tests that `npm test -- --all` leaves out, because they need a large outside system or hours.
 * `npm run suite -- NAME [ARGUMENTS]` runs one of these suites.
 */
import { join } from "node:path";
import { argv, execArgv, execPath } from "node:process";
import { Command } from "commander";
import { runAttached } from "../cluster/process.ts";
import { ROOT, type ScriptCall, seconds, vitestCall } from "./stage-runners.ts";

interface Suite {
  readonly what: string;
  readonly call: ScriptCall;
}

const vitest = (project: string, ...filter: string[]): ScriptCall => [...vitestCall(project, filter), "--reporter=verbose"];

/** In the order in which they run: those without a cluster come first. */
export const SUITES: Readonly<Record<string, Suite>> = {
  npm: { what: "a new clone with npm 9 and npm 10", call: vitest("npm") },
  fuzz: { what: "100,000 mutated reviews, then raw bytes over TLS", call: ["test/unit/webhook/fuzz/run.ts"] },
  hostile: { what: "servers that misbehave on purpose", call: vitest("hostile") },
  simulation: { what: "2,000 simulated groups with faults", call: ["test/simulation/main.ts", "--seeds", "2000"] },
  mutants: { what: "break one rule at a time, until the simulator finds it", call: ["test/simulation/try-mutants.ts"] },
  "file-mutants": {
    what: "break one rule of the real scripts or the guard at a time, until its test fails",
    call: ["test/boot/try-mutants.ts"],
  },
  // It repeats the files of `--all`, because only a whole run shows that each right of the roles is used.
  cluster: {
    what: "every file of test/e2e, also Argo CD, charts and the fire drill; a part of a path chooses files",
    call: vitest("cluster"),
  },
  install: { what: "the npm package, `npm run deploy`, and starts beside running groups", call: vitest("install") },
  life: {
    what: "a cache, a job queue and a session store live through a year; -t NAME chooses applications or steps",
    call: vitest("life", "test/life/year.test.ts"),
  },
  guides: { what: "every command of the guides", call: ["test/guides/main.ts"] },
  "own-chart": { what: "the Helm chart of redis-ha", call: ["test/chart/main.ts", "--cluster", "chart"] },
  "cert-manager": { what: "the overlay with the real cert-manager, and a renewal under load", call: vitest("cert-manager") },
  release: { what: "a whole release, from its build to a running group", call: vitest("release") },
  clients: { what: "real client libraries during faults", call: ["test/clients/main.ts"] },
  soak: { what: "half an hour of random faults under traffic", call: ["bench/soak/main.ts"] },
  fresh: {
    what: "the README's commands in a minimal Debian 12 and 13; --system and --command choose some",
    call: ["test/fresh/main.ts"],
  },
};

/** Returns the exit code. */
const runScript = async ([script, ...args]: ScriptCall): Promise<number> =>
  await runAttached(execPath, [...execArgv, join(ROOT, script), ...args]);

/** Runs one suite after the other, also after a failure, and prints a summary. Returns true if all have passed. */
export async function runSuites(suites: Readonly<Record<string, Suite>>, run = runScript): Promise<boolean> {
  // The running suite gets Ctrl-C from the terminal, and cleans up. No other begins after that.
  let stopped = false;
  const stop = (): void => {
    stopped = true;
  };
  process.on("SIGINT", stop);
  const outcomes = new Map<string, string>();
  let passed = 0;
  for (const [name, { what, call }] of Object.entries(suites)) {
    if (stopped) break;
    console.log(`\n== ${name}: ${what}`);
    const began = performance.now();
    const code = await run(call);
    const took = seconds(performance.now() - began);
    if (code === 0) passed += 1;
    outcomes.set(name, code === 0 ? `passed in ${took}` : `FAILED in ${took}; run it: npm run suite -- ${name}`);
  }
  process.off("SIGINT", stop);
  const names = Object.keys(suites);
  console.log("");
  for (const name of names) console.log(`${name.padEnd(13)} ${outcomes.get(name) ?? "not run"}`);
  console.log(`${passed} of ${names.length} suites passed`);
  return passed === names.length;
}

if (import.meta.main) {
  const program = new Command("npm run suite --")
    .description("Runs all suites of a release, which takes hours, or the named one. Further arguments go to that suite.")
    .enablePositionalOptions()
    .helpCommand(false)
    .showHelpAfterError();
  for (const [name, { what, call }] of Object.entries(SUITES)) {
    program
      .command(`${name} [arguments...]`)
      .description(what)
      .addHelpText("after", `\nThe arguments go to ${call.join(" ")}`)
      .allowUnknownOption()
      .passThroughOptions()
      .action(async (given: string[]) => {
        process.exitCode = await runScript([...call, ...given]);
      });
  }
  // With an action of the program itself, Commander would call a wrong name "too many arguments".
  if (argv.length > 2) await program.parseAsync(argv);
  else process.exitCode = (await runSuites(SUITES)) ? 0 : 1;
}

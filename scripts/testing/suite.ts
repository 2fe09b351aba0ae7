/** `npm run suite -- NAME [ARGUMENTS]` runs one of the long test suites in full. `npm test` runs them only in part, or not at all. */
import { join } from "node:path";
import { argv, env, execArgv, execPath } from "node:process";
import { Command } from "commander";
import { FULL_RUN } from "../../test/full-run.ts";
import { ROOT } from "../bundle/bundle.ts";
import { runAttached } from "../cluster/process.ts";
import { checksumOf, checksumOfVariables } from "../resume/fingerprint.ts";
import { type Check, outcomeOfExit, record } from "../resume/journal.ts";
import { type Checkout, checkoutAt } from "./stage-runners.ts";

interface Suite {
  readonly what: string;
  /** a script of this repository, and its arguments */
  readonly command: readonly [string, ...string[]];
  /** true: `npm test -- --all` runs it too. A release asks for each other suite by its name. */
  readonly partOfAll?: true;
}

const vitest = (project: string, ...files: string[]): Suite["command"] => [
  "node_modules/vitest/vitest.mjs",
  "run",
  `--project=${project}`,
  "--reporter=verbose",
  ...files,
];

export const SUITES: Readonly<Record<string, Suite>> = {
  life: {
    what: "a cache, a job queue and a session store live through a year; -t NAME chooses applications or steps",
    command: vitest("life", "test/life/year.test.ts"),
    partOfAll: true,
  },
  crash: {
    what: "kill or stop the leading handler at each step of a failover and a hand-over",
    command: vitest("cluster", "test/e2e/crash.test.ts"),
    partOfAll: true,
  },
  handover: {
    what: "every kind of hand-over, also by Sentinel's commands and without handlers",
    command: vitest("cluster", "test/e2e/handover.test.ts"),
    partOfAll: true,
  },
  tls: {
    what: "groups with TLS, and a change of the CA under load",
    command: vitest("cluster", "test/e2e/tls.test.ts"),
    partOfAll: true,
  },
  charts: {
    what: "Helm charts of Redis and Valkey with the annotations",
    command: vitest("cluster", "test/e2e/charts.test.ts"),
    partOfAll: true,
  },
  images: {
    what: "groups on all stand-ins for the official images",
    command: vitest("cluster", "test/e2e/stand-ins.test.ts"),
    partOfAll: true,
  },
  findings: {
    what: "faults that the simulator found, on the real cluster",
    command: vitest("cluster", "test/e2e/findings"),
    partOfAll: true,
  },
  names: {
    what: "clients on the name of an adopted pod, through each kind of change of master",
    command: vitest("cluster", "test/e2e/pod-name.test.ts"),
    partOfAll: true,
  },
  "cert-manager": { what: "the overlay with the real cert-manager, and a renewal under load", command: vitest("cert-manager") },
  release: { what: "a whole release, from its build to a running group", command: vitest("release") },
  fresh: {
    what: "the README's commands in a minimal Debian 12 and 13; --system and --command choose some",
    command: ["test/fresh/main.ts"],
  },
  guides: { what: "every command of the guides", command: ["test/guides/main.ts"] },
  "own-chart": { what: "the Helm chart of redis-ha", command: ["test/chart/main.ts"] },
  monitoring: { what: "the alert rules, with promtool", command: ["test/monitoring/main.ts"], partOfAll: true },
  alerts: {
    what: "the fire drill: faults, a real Prometheus and Alertmanager, and the runbooks' commands; -t NAME chooses rows",
    command: vitest("cluster", "test/e2e/alerts.test.ts"),
    partOfAll: true,
  },
  fuzz: { what: "100,000 mutated reviews, then raw bytes over TLS", command: ["test/unit/webhook/fuzz/run.ts"] },
  mutants: { what: "break one rule at a time, until the simulator finds it", command: ["test/simulation/try-mutants.ts"] },
  files: {
    what: "damaged, unfinished and large data files, with every server",
    command: vitest("boot", "test/boot/aof-tools.test.ts", "test/boot/check.test.ts", "test/boot/first-rewrite.test.ts"),
    partOfAll: true,
  },
  "file-mutants": {
    what: "break one rule of the real scripts or the guard at a time, until its test fails",
    command: ["test/boot/try-mutants.ts"],
  },
};

export const checkOfSuite = (name: string, { product }: Checkout): Check => ({
  name: `suite ${name}`,
  inputs: checksumOf(product, checksumOfVariables({ ...env, ...FULL_RUN })),
});

if (import.meta.main) {
  const program = new Command("npm run suite --")
    .description("Runs one long test suite. Further arguments go to the suite.")
    .enablePositionalOptions()
    .helpCommand(false)
    .showHelpAfterError();
  for (const [name, { what, command }] of Object.entries(SUITES)) {
    const [script, ...own] = command;
    program
      .command(`${name} [arguments...]`)
      .description(what)
      .addHelpText("after", `\nThe arguments go to ${command.join(" ")}`)
      .allowUnknownOption()
      .passThroughOptions()
      .action(async (given: string[]) => {
        // With arguments, only a part of the suite may run.
        const check = given.length === 0 ? checkOfSuite(name, checkoutAt(ROOT)) : undefined;
        const began = performance.now();
        const code = await runAttached(execPath, [...execArgv, join(ROOT, script), ...own, ...given], {
          ...env,
          ...FULL_RUN,
        });
        if (check !== undefined) record(ROOT, check, outcomeOfExit(code, performance.now() - began));
        process.exitCode = code;
      });
  }
  await program.parseAsync(argv);
}

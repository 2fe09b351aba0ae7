/** `npm run suite -- fresh` runs the README's commands in minimal systems, each in a new clone of the last commit. */
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Command, Option } from "commander";
import { messageOf } from "../../model/text/error.ts";
import { down } from "../../scripts/cluster/lifecycle.ts";
import { CACHE, PROJECT } from "../../scripts/cluster/paths.ts";
import { HOST_OF_CLUSTER, requirePrerequisites } from "../../scripts/cluster/prerequisites.ts";
import { run, runAttached } from "../../scripts/cluster/process.ts";
import { step } from "../../scripts/cluster/progress.ts";
import { listClusters } from "../../scripts/cluster/state.ts";
import { inSystem, makeSystem, removeSystem, type User } from "./system.ts";

const SYSTEMS = { "debian-12": "bookworm", "debian-13": "trixie" } as const;
type System = keyof typeof SYSTEMS;

/** `check` comes first, because the others install a compiler. `prints` is a pattern for a line of the output. */
const COMMANDS = {
  check: { user: "user", line: "npm run check", prints: "^[0-9]* passed, 0 failed" },
  demo: { user: "root", line: "npm run demo -- --name $CLUSTER", prints: "What the writers noticed" },
  test: { user: "root", line: "REDIS_HA_E2E_CLUSTER=$CLUSTER npm test", prints: "^cluster .* passed, 0 failed" },
} as const satisfies Record<string, { user: User; line: string; prints: string }>;
type CommandName = keyof typeof COMMANDS;
const COMMAND_NAMES = Object.keys(COMMANDS) as CommandName[];
const BUNDLE = "/srv/redis-ha.bundle";

interface Options {
  system: System[];
  command: CommandName[];
  keep?: boolean;
  reuse?: boolean;
  json?: string;
}

interface Outcome {
  readonly system: System;
  readonly command: CommandName;
  readonly passed: boolean;
  readonly seconds: number;
}

async function runCommand(system: System, root: string, command: CommandName): Promise<Outcome> {
  const { user, line, prints } = COMMANDS[command];
  const cluster = `fresh-${process.pid}`;
  const script = `CLUSTER=${cluster}
    rm -rf ${command}
    git -c init.defaultBranch=main -c advice.detachedHead=false clone --quiet ${BUNDLE} ${command}
    cd ${command}
    echo "== ${system}, Node $(node --version), npm $(npm --version), as ${user}: ${line}"
    ${line} 2>&1 | tee ../${command}.log
    grep --quiet '${prints}' ../${command}.log`;
  const began = performance.now();
  const code = await runAttached("unshare", inSystem(root, user, script));
  const seconds = Math.round((performance.now() - began) / 1000);
  for (const { name } of listClusters()) if (`${name}-`.startsWith(`${cluster}-`)) await down({ name });
  if (code === 130) throw new Error(`interrupted; ${root} is left`);
  return { system, command, passed: code === 0, seconds };
}

async function testSystem(system: System, { command: wanted, keep, reuse }: Options): Promise<Outcome[]> {
  const root = join(CACHE, "fresh", system);
  if (!reuse || !existsSync(root)) {
    const unfinished = `${root}.part`;
    for (const folder of [root, unfinished]) removeSystem(folder);
    mkdirSync(dirname(root), { recursive: true });
    await step(`make a minimal ${system} with git, nodejs and npm`, () => makeSystem(SYSTEMS[system], unfinished));
    renameSync(unfinished, root);
  }
  await run("git", ["bundle", "create", join(root, BUNDLE), "HEAD"], { cwd: PROJECT });
  const outcomes: Outcome[] = [];
  for (const name of COMMAND_NAMES.filter((one) => wanted.includes(one))) outcomes.push(await runCommand(system, root, name));
  if (keep || outcomes.some(({ passed }) => !passed))
    console.log(`The system stays in ${root}, with the logs in its home folders.`);
  else removeSystem(root);
  return outcomes;
}

async function main(options: Options): Promise<void> {
  await requirePrerequisites(HOST_OF_CLUSTER);
  const outcomes: Outcome[] = [];
  for (const system of options.system) outcomes.push(...(await testSystem(system, options)));
  for (const { system, command, passed, seconds } of outcomes)
    console.log(`${system}  ${command.padEnd(5)}  ${passed ? "passed" : "FAILED"} in ${seconds} s`);
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(outcomes, null, 2)}\n`);
  process.exitCode = outcomes.every(({ passed }) => passed) ? 0 : 1;
}

await new Command("npm run suite -- fresh")
  .addOption(new Option("--system <names...>", "only these systems").choices(Object.keys(SYSTEMS)).default(Object.keys(SYSTEMS)))
  .addOption(new Option("--command <names...>", "only these commands").choices(COMMAND_NAMES).default(COMMAND_NAMES))
  .option("--keep", "keep the systems, also if all has passed")
  .option("--reuse", "go on in a system that was kept, with its packages and caches")
  .option("--json <file>", "write the results to this file")
  .action(main)
  .parseAsync()
  .catch((error: unknown) => {
    console.error(`fresh: ${messageOf(error)}`);
    process.exitCode = 1;
  });

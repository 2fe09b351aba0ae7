/** Makes the pages of docs/reference from the program's own commands, metrics and reasons. */

import { writeFileSync } from "node:fs";
import type { Command, Option } from "commander";
import { exampleLines } from "../../cli/examples.ts";
import { EXIT, EXIT_MEANING } from "../../cli/exit.ts";
import { globalOptions } from "../../cli/global-flags.ts";
import { createProgram } from "../../cli/program.ts";
import { registerGroupMetrics } from "../../handlers/status/group-metrics.ts";
import { levelOf, REASON, ROUTINE } from "../../model/reasons.ts";
import { registerAgentMetrics } from "../../node-agent/metrics.ts";
import { createMetrics } from "../../report/metrics.ts";
import { registerWebhookMetrics } from "../../webhook/metrics.ts";
import { table } from "./markdown.ts";
import { MEANING } from "./reason-meanings.ts";

export const FOLDER = new URL("../../docs/reference/", import.meta.url);

const code = (text: string): string => `\`${text.replaceAll("|", "\\|")}\``;
const prose = (text: string): string => text.replaceAll(/\s+/g, " ").replaceAll(/[|<*]/g, "\\$&");
const page = (title: string, ...blocks: string[]): string =>
  `${[`# ${title}`, "<!-- Made by `npm run docs -- --reference`. -->", ...blocks].join("\n\n")}\n`;

/** A flag of this many commands is listed once, and not under each of them. */
const SHARED_BY = 3;
const hasRow = (rows: readonly string[][], row: string[]): boolean => rows.some((one) => one.join() === row.join());
const program = await createProgram();

function commands(): string {
  const help = program.createHelp();
  const rowOf = (option: Option): string[] => [code(option.flags), prose(help.optionDescription(option))];
  const shared = globalOptions().map(rowOf);
  const visible = help.visibleCommands(program).filter((one) => program.commands.includes(one));
  const flagsOf = (command: Command): string[][] =>
    command.options
      .filter(({ hidden }) => !hidden)
      .map(rowOf)
      .filter((row) => !hasRow(shared, row));
  const usersOf = (row: string[]): string[] => visible.filter((one) => hasRow(flagsOf(one), row)).map((one) => one.name());
  const repeated = visible
    .flatMap(flagsOf)
    .filter((row, at, all) => usersOf(row).length >= SHARED_BY && !hasRow(all.slice(0, at), row));
  const section = (command: Command): string[] => {
    const rows = [
      ...help.visibleArguments(command).map((one) => [code(one.name()), prose(help.argumentDescription(one))]),
      ...flagsOf(command).filter((row) => !hasRow(repeated, row)),
    ];
    const usage = `${code(help.commandUsage(command))}: ${prose(command.description())}`;
    const examples = ["```sh", ...exampleLines(command.name()), "```"].join("\n");
    return [`## ${command.name()}`, usage, ...(rows.length > 0 ? [table(["argument or flag", "meaning"], rows)] : []), examples];
  };
  return page(
    "Commands",
    "## Exit codes",
    table(
      ["code", "meaning"],
      Object.values(EXIT).map((exit) => [String(exit), EXIT_MEANING[exit]]),
    ),
    "## Global flags",
    "Put them before or after the command.",
    table(["flag", "meaning"], shared),
    "## Flags of several commands",
    ...[...Map.groupBy(repeated, (row) => usersOf(row).map(code).join(", "))].flatMap(([names, rows]) => [
      `For ${names}:`,
      table(["flag", "meaning"], rows),
    ]),
    ...visible.flatMap(section),
  );
}

function metrics(): string {
  const { registry } = createMetrics();
  registerGroupMetrics(registry, () => []);
  registerWebhookMetrics(registry);
  registerAgentMetrics(registry);
  const rows = registry.getMetricsAsArray().map((metric) => {
    const { labelNames = [] } = metric as { labelNames?: string[] };
    return [code(metric.name), String(metric.type), labelNames.map(code).join(", "), prose(metric.help)];
  });
  return page(
    "Metrics",
    "The pods of redis-ha serve these at `/metrics`. Timestamps are Unix time. The [runbooks](../runbooks.md) explain the alerts.",
    table(["name", "type", "labels", "meaning"], rows.sort()),
  );
}

function reasons(): string {
  return page(
    "Reasons",
    "A reason is the same word in an Event, the log, `redis_ha_events_total` and `redis-ha status`. Routine work makes no Event.\n" +
      "The [runbooks](../runbooks.md) say what to do about each warning and halt.",
    table(
      ["reason", "level", "meaning"],
      Object.values(REASON)
        .sort()
        .map((reason) => [code(reason), ROUTINE.has(reason) ? "routine" : levelOf(reason), MEANING[reason]]),
    ),
  );
}

export const PAGES: Readonly<Record<string, () => string>> = {
  "commands.md": commands,
  "metrics.md": metrics,
  "reasons.md": reasons,
};

export function writeReference(): void {
  for (const [name, text] of Object.entries(PAGES)) writeFileSync(new URL(name, FOLDER), text());
}

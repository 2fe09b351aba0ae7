/** What people expect after kubectl and its plugins: `-o json`, examples in the help, and a hint for a familiar command. */
import { type Command, InvalidArgumentError, Option } from "commander";
import { exampleLines } from "./examples.ts";
import { globalOptions } from "./global-flags.ts";

/** Adds `-o json` if the command has `--json`, lists its own flags before the global ones, and adds its examples. */
export function withKubectlHabits(command: Command): Command {
  if (command.options.some(({ long }) => long === "--json")) {
    command.addOption(new Option("-o, --output <format>", "json: the same as --json").argParser(outputFormat));
    command.on("option:output", () => command.setOptionValue("json", true));
  }
  const globalFlags = new Set(globalOptions().map(({ flags }) => flags));
  const isGlobal = ({ flags }: Option): boolean => globalFlags.has(flags);
  for (const option of command.options.filter(isGlobal)) option.helpGroup("Global options:");
  command.configureHelp({ groupItems: ownGroupFirst });

  const examples = exampleLines(command.name()).map((line) => `  ${line}`.trimEnd());
  // A user who has typed a wrong form needs the right ones.
  const usage = `Usage: redis-ha ${command.name()} ${command.usage()}`;
  command.showHelpAfterError(["", usage, ...examples, `(see redis-ha ${command.name()} --help)`].join("\n"));
  return examples.length === 0 ? command : command.addHelpText("after", ["", "Examples:", ...examples].join("\n"));
}

function outputFormat(text: string): string {
  // Commander leaves the "=" of `-o=json` in the value.
  if (text.replace(/^=/, "") === "json") return "json";
  throw new InvalidArgumentError("the only format is json. To pick fields, pipe it into jq.");
}

/** Commander orders the groups of the help as their first options were added, and the global ones are added first. */
function ownGroupFirst<T>(_all: T[], visible: T[], headingOf: (item: T) => string): Map<string, T[]> {
  const groups = [...Map.groupBy(visible, headingOf)];
  return new Map(groups.toSorted(([a], [b]) => Number(a.startsWith("Global")) - Number(b.startsWith("Global"))));
}

/** Commands of similar tools, and what to use instead. A search by spelling would not find these. */
const INSTEAD: readonly (readonly [words: readonly string[], advice: string])[] = [
  [["failover", "handover"], "To move the master role: redis-ha switchover GROUP"],
  [["check", "health", "diagnose", "analyze"], "To check the installation and the groups: redis-ha doctor"],
  [["get", "list", "ls", "describe"], "To show groups: redis-ha status [GROUP]"],
  [["exec", "connect", "shell", "psql", "redis-cli", "valkey-cli"], "To open a client on the master: redis-ha cli GROUP"],
  [["events"], "To see what happened: redis-ha logs GROUP, or redis-ha history GROUP"],
  [["bug-report", "support-bundle"], "To write a file for a bug report: redis-ha report GROUP"],
  [["dump", "snapshot"], "To save the data: redis-ha backup GROUP FILE"],
  [["upgrade"], "To upgrade redis-ha in the cluster: redis-ha install"],
  [["rollout", "renew"], "To replace the pods one by one, without losing a write: redis-ha restart GROUP"],
  [
    ["hibernate", "stop"],
    "To stop a group: kubectl scale KIND/NAME --replicas=0. Its data survives only on volumes or in an archive",
  ],
];

export const adviceForUnknown = (word: string): string | undefined => INSTEAD.find(([words]) => words.includes(word))?.[1];

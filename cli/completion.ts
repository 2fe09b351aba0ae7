/**
 * `redis-ha completion SHELL` prints a completion script for bash, zsh or fish. The script gets group names from the
 * cluster. If SHELL is `kubectl`, the output is the program `kubectl_complete-redis_ha`, which kubectl runs from PATH.
 */
import { Argument, Command } from "commander";
import { runCommand } from "./exit.ts";
import { print } from "./terminal.ts";

export const SHELLS = ["bash", "zsh", "fish", "kubectl"] as const;
type Shell = (typeof SHELLS)[number];

/** If a command's first argument has this name, the script completes the argument with the names of groups. */
const GROUP_ARGUMENT = "group";

export function completionCommand(): Command {
  return new Command("completion")
    .addArgument(new Argument("<shell>").choices([...SHELLS]))
    .action((shell: Shell, _flags: object, command: Command) =>
      runCommand(async () => print(completionScript(shell, command.parent ?? command))),
    );
}

interface Entry {
  readonly name: string;
  readonly description: string;
  readonly options: readonly { readonly flag: string; readonly description: string }[];
  readonly takesGroup: boolean;
  /** a file name may follow the group */
  readonly takesFile: boolean;
  /** the possible values of the first argument, if they are fixed */
  readonly choices: readonly string[];
}

function entries(program: Command): Entry[] {
  const visible = program.createHelp().visibleCommands(program);
  return program.commands
    .filter((command) => visible.includes(command))
    .map((command) => ({
      name: command.name(),
      description: command.description(),
      options: command.options.flatMap(({ long, description }) => (long == null ? [] : [{ flag: long, description }])),
      takesGroup: command.registeredArguments[0]?.name() === GROUP_ARGUMENT,
      takesFile: command.registeredArguments[1]?.name() === "file" || command.options.some(({ long }) => long === "--file"),
      choices: command.registeredArguments[0]?.argChoices ?? [],
    }));
}

/** Generates the completion script from the commands and options of `program`. Has no side effects. */
export function completionScript(shell: Shell, program: Command): string {
  const name = program.name();
  const all = entries(program);
  if (shell === "fish") return fish(name, all);
  if (shell === "kubectl") return kubectl(name, all);
  const script = bash(name, all);
  return shell === "bash" ? script : `autoload -U +X bashcompinit && bashcompinit\n${script}`;
}

/**
 * Returns a shell command that lists the group names from `status --json`, or prints nothing if there is no cluster.
 * The sed pattern accepts only DNS labels. This prevents command injection, because the shell expands the names.
 */
const groupsOf = (name: string): string =>
  `${name} status --json 2>/dev/null | sed -n 's/^    "cluster": "\\([-a-z0-9]*\\)",$/\\1/p'`;

function bash(name: string, all: readonly Entry[]): string {
  const cases = all.map(({ name: command, options, takesGroup, takesFile, choices }) => {
    const flags = options.map(({ flag }) => flag).join(" ");
    const first = takesGroup ? `$(${groupsOf(name)})` : choices.join(" ");
    const files = takesGroup && takesFile ? `[[ $COMP_CWORD == 2 ]] || files=-f; ` : "";
    return `    ${command}) ${files}if [[ $word == -* ]]; then words="${flags}"; else words="${first}"; fi ;;`;
  });
  return [
    `_${name.replaceAll("-", "_")}() {`,
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is shell syntax
    '  local word="${COMP_WORDS[COMP_CWORD]}" words="" files=""',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is shell syntax
    '  case "${COMP_WORDS[1]}" in',
    ...cases,
    "  esac",
    `  if [[ $COMP_CWORD == 1 ]]; then words="${all.map((one) => one.name).join(" ")}"; fi`,
    '  COMPREPLY=($(compgen $files -W "$words" -- "$word"))',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is shell syntax
    '  if [[ ${#COMPREPLY[@]} == 0 && $COMP_CWORD -gt 1 ]]; then COMPREPLY=($(compgen -f -- "$word")); fi',
    "}",
    `complete -F _${name.replaceAll("-", "_")} ${name}`,
  ].join("\n");
}

/**
 * Returns the completion script for the kubectl plugin. Its arguments are the words typed after `kubectl redis-ha`.
 * The final output `:0` is a directive for kubectl: complete file names if nothing else matches.
 */
const kubectl = (name: string, all: readonly Entry[]): string =>
  [
    "#!/usr/bin/env bash",
    bash(name, all).replaceAll(`$(${name} `, `$(kubectl ${name} `),
    `COMP_WORDS=(${name} "$@") COMP_CWORD=$#`,
    `_${name.replaceAll("-", "_")}`,
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is shell syntax
    "[[ ${#COMPREPLY[@]} == 0 ]] || printf '%s\\n' \"${COMPREPLY[@]}\"",
    "echo :0",
  ].join("\n");

const quoted = (text: string): string => `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;

function fish(name: string, all: readonly Entry[]): string {
  return all
    .flatMap(({ name: command, description, options, takesGroup, takesFile, choices }) => [
      `complete -c ${name} -n __fish_use_subcommand -f -a ${command} -d ${quoted(description)}`,
      ...(takesGroup
        ? [
            `complete -c ${name} -n '__fish_seen_subcommand_from ${command}' ${takesFile ? "-F" : "-f"} -a '(${groupsOf(name).replaceAll("'", "\\'")})'`,
          ]
        : []),
      ...(choices.length > 0
        ? [`complete -c ${name} -n '__fish_seen_subcommand_from ${command}' -f -a '${choices.join(" ")}'`]
        : []),
      ...options.map(
        ({ flag, description: text }) =>
          `complete -c ${name} -n '__fish_seen_subcommand_from ${command}' -l ${flag.slice(2)} -d ${quoted(text)}`,
      ),
    ])
    .join("\n");
}

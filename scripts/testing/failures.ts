/** How `npm test` tells of a failure: why it failed, the command that runs just that test, and where its logs are. */

export interface Failure {
  /** the same in each run: a file and a test in it, a file, a program or a stage */
  readonly name: string;
  readonly reason: string;
  /** a shell command, to be run in the checkout */
  readonly command?: string;
  /** a folder, relative to the checkout */
  readonly logs?: string;
}

const REASON_LINES = 12;
const REASON_COLUMNS = 300;

const quoted = (word: string): string => (/^[\w./=:,@-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`);

/** Returns the shell command that runs a script of the repository with the variables that choose what is tested. */
export function shellCommand(words: readonly string[], variables: NodeJS.ProcessEnv): string {
  const assignments = Object.entries(variables)
    .filter(([name]) => name.startsWith("REDIS_HA_"))
    .map(([name, value = ""]) => `${name}=${quoted(value)}`);
  return [...assignments, "scripts/node", ...words.map(quoted)].join(" ");
}

/** Returns the pattern for Vitest's option `-t` that matches only this name. */
export const exactly = (testName: string): string => `^${testName.replace(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)}$`;

/** The summary repeats the first lines of the reason, because CI may show only the end of the output. */
export function describeFailure({ name, reason, command, logs }: Failure): string {
  const reasonLines = reason
    .split("\n")
    .filter((line) => line.trim() !== "" && !/^ +at .*node_modules/.test(line))
    .slice(0, REASON_LINES);
  return [
    `FAILED ${name}`,
    ...reasonLines.map((line) => `      ${line.slice(0, REASON_COLUMNS)}`),
    ...(command === undefined ? [] : [`  run it: ${command}`]),
    ...(logs === undefined ? [] : [`  logs:   ${logs}`]),
  ].join("\n");
}

/** Lists each test that did not always pass, with the rounds in which it failed. */
export function describeRounds(rounds: readonly (readonly Failure[])[]): string {
  const names = new Set(rounds.flat().map(({ name }) => name));
  if (names.size === 0) return `Every test that ran passed in all ${rounds.length} rounds.`;
  const lines = [...names].map((name) => {
    const failedIn = rounds.flatMap((failures, at) => (failures.some((one) => one.name === name) ? [at + 1] : []));
    const when = failedIn.length === rounds.length ? "every round" : `round ${failedIn.join(", ")} of ${rounds.length}`;
    return `  failed in ${when}: ${name}`;
  });
  return ["These did not always pass:", ...lines].join("\n");
}

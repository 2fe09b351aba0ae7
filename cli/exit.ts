/** Defines the exit codes of the commands, and prints their errors. */

import { messageOf } from "../model/text/error.ts";
import { visible } from "./terminal.ts";

/** The exit codes of all commands. */
export const EXIT = { ok: 0, findings: 1, broken: 2, failed: 3, refused: 4 } as const;

export const EXIT_MEANING: Readonly<Record<(typeof EXIT)[keyof typeof EXIT], string>> = {
  [EXIT.ok]: "the command has done its work",
  [EXIT.findings]: "`doctor` has warnings, or the command line is wrong",
  [EXIT.broken]: "`doctor` found something that does not work, or `archive` found damage or nothing to restore",
  [EXIT.failed]: "an error occurred",
  [EXIT.refused]: "redis-ha or the user refused the action, or a change timed out",
};

/** An error with an exit code. Its message says what is wrong, with which object, and what to do. */
export class Problem extends Error {
  readonly code: number;

  constructor(message: string, code: number = EXIT.failed) {
    super(message);
    this.code = code;
  }
}

/** The exit code of a command. None stands for EXIT.ok. */
export type Ending = Promise<number | undefined> | Promise<void>;

/** Runs a command. Any error becomes a message on standard error and an exit code. */
export async function runCommand(work: () => Ending): Promise<void> {
  try {
    process.exitCode = (await work()) ?? EXIT.ok;
  } catch (error) {
    process.stderr.write(`redis-ha: ${visible(messageOf(error)).replaceAll("\n", "\n  ")}\n`);
    process.exitCode = error instanceof Problem ? error.code : EXIT.failed;
  }
}

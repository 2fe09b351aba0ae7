/** What the archive's commands print. With --json, the standard output has only the result. */
import { statSync } from "node:fs";
import { stderr, stdin } from "node:process";
import type { ReplayProgress } from "../../model/archive/archiver.ts";
import { EXIT, Problem } from "../exit.ts";
import { bytes, colorsFor, confirm, duration, print, visibleLine } from "../terminal.ts";

export interface OutputFlags {
  json?: boolean;
}

export interface AskingFlags extends OutputFlags {
  yes?: boolean;
  dryRun?: boolean;
}

export function say({ json }: OutputFlags, lines: readonly string[]): void {
  if (json !== true) print(lines);
  else for (const line of lines) stderr.write(`${visibleLine(line)}\n`);
}

export function warn(text: string): void {
  stderr.write(`${colorsFor(stderr).yellow("warning")}: ${visibleLine(text)}\n`);
}

export function printResult({ json }: OutputFlags, result: object, lines: readonly string[]): void {
  print(json === true ? JSON.stringify(result, undefined, 2) : lines);
}

/**
 * Shows what will happen, and asks. Returns false after a dry run.
 * @throws Problem if the user does not agree
 */
export async function agreed(flags: AskingFlags, plan: object, lines: readonly string[], question: string): Promise<boolean> {
  if (flags.dryRun === true) {
    printResult(flags, { ...plan, outcome: "planned" }, lines);
    return false;
  }
  say(flags, lines);
  if (flags.yes === true || (await confirm(question))) return true;
  throw new Problem("not confirmed, so nothing was changed (--yes skips the question)", EXIT.refused);
}

/**
 * On a terminal, asks before an existing file is replaced. A script is not asked, because a nightly backup may reuse a name.
 * @throws Problem if the user does not agree
 */
export async function agreeToOverwrite(file: string, { yes }: AskingFlags): Promise<void> {
  if (yes === true || stdin.isTTY !== true || file === "-") return;
  const existing = statSync(file, { throwIfNoEntry: false });
  if (existing?.isFile() !== true) return;
  const details = `${bytes(existing.size)}, written ${duration(Date.now() - existing.mtimeMs)} ago`;
  if (!(await confirm(`${visibleLine(file)} exists (${details}). Overwrite it?`)))
    throw new Problem(`not confirmed, so ${file} is unchanged (--yes skips the question)`, EXIT.refused);
}

export const progressText = (progress: ReplayProgress | undefined): string | undefined =>
  progress && `${bytes(progress.done)}${progress.total === undefined ? "" : ` of ${bytes(progress.total)}`}`;

const LONGEST_TIMER_MS = 2 ** 31 - 1;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Aborts `work` at the time limit or the first Ctrl-C, so that it can clean up. A second Ctrl-C ends the process.
 * @param result what an abort means for the user
 */
export async function interruptible<T>(seconds: number, result: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const stop = new AbortController();
  const interrupt = (): void => stop.abort(new Problem(`interrupted; ${result}`));
  const late = new Problem(`not complete after ${seconds} s (--timeout); ${result}`, EXIT.refused);
  const timer = setTimeout(() => stop.abort(late), Math.min(seconds * 1000, LONGEST_TIMER_MS));
  for (const name of SIGNALS) process.once(name, interrupt);
  try {
    return await work(stop.signal);
  } finally {
    clearTimeout(timer);
    for (const name of SIGNALS) process.off(name, interrupt);
  }
}

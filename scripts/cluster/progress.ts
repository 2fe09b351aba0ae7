import { AsyncLocalStorage } from "node:async_hooks";
import { stderr } from "node:process";

const start = performance.now();

function seconds(since: number): string {
  return ((performance.now() - since) / 1000).toFixed(1);
}

/** Prints a line with the time since the start of the command. */
export function say(text: string): void {
  stderr.write(`${stderr.isTTY ? "\r\u001b[K" : ""}[${seconds(start).padStart(6)} s] ${text}\n`);
}

/** The names of the steps that run inside the outermost step at present. */
const innerSteps = new AsyncLocalStorage<Set<string>>();
const TERMINAL_TICK_MS = 500;
const LOG_TICK_MS = 20_000;

/**
 * Runs one step, and prints a line when it ends. Until then, a terminal shows a line with the elapsed seconds, and a log gets
 * a line at the start. Steps inside it, such as the downloads for an image, have no lines: the progress names one of them.
 */
export async function step<T>(what: string, work: () => Promise<T>): Promise<T> {
  const began = performance.now();
  const siblings = innerSteps.getStore();
  try {
    if (siblings !== undefined) return await asInnerStep(siblings, what, work);
    const result = await withProgress(what, began, work);
    say(`${what}: done in ${seconds(began)} s`);
    return result;
  } catch (error) {
    say(`${what}: FAILED after ${seconds(began)} s`);
    throw error;
  }
}

async function asInnerStep<T>(running: Set<string>, what: string, work: () => Promise<T>): Promise<T> {
  running.add(what);
  try {
    return await work();
  } finally {
    running.delete(what);
  }
}

async function withProgress<T>(what: string, began: number, work: () => Promise<T>): Promise<T> {
  const running = new Set<string>();
  const tick = (): void => {
    const [inner] = running;
    // A line that is wider than the terminal wraps, and could not be overwritten.
    if (stderr.isTTY) stderr.write(`\r\u001b[K${`  ${seconds(began)} s: ${inner ?? what}`.slice(0, stderr.columns - 1)}`);
    else if (inner !== undefined) say(`  still working: ${inner}`);
  };
  if (!stderr.isTTY) say(`${what} …`);
  const ticking = setInterval(tick, stderr.isTTY ? TERMINAL_TICK_MS : LOG_TICK_MS);
  try {
    return await innerSteps.run(running, work);
  } finally {
    clearInterval(ticking);
  }
}

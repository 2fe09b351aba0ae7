/** Prints the demo's output, in colour if it goes to a terminal. */
import { env, stdout } from "node:process";

const colours = (stdout.isTTY || env.FORCE_COLOR === "1") && env.NO_COLOR === undefined;
const paint =
  (code: number) =>
  (text: string): string =>
    colours ? `\u001b[${code}m${text}\u001b[0m` : text;

export const bold = paint(1);
export const dim = paint(2);
export const green = paint(32);
export const red = paint(31);

const TIME_WIDTH = 9;
/** Matches one output line: as many whole words as fit into 100 characters. */
const WRAPPED = /\S.{0,99}(?= |$)|\S+/gm;

export function headline(text: string): void {
  stdout.write(`\n${bold(text)}\n`);
}

export function line(text: string): void {
  stdout.write(`  ${text}\n`);
}

/** Shows a command as the reader would type it. */
export function command(text: string): void {
  line(`$ ${bold(text)}`);
}

export const wrapped = (text: string): string[] => text.match(WRAPPED) ?? [];

export interface Moment {
  /** milliseconds since the fault */
  readonly ms: number;
  readonly text: string;
  readonly strong?: boolean;
}

/** Prints the entries of a timeline in chronological order, each with its time since the fault. */
export function timeline(moments: readonly Moment[]): void {
  for (const { ms, text, strong } of [...moments].sort((one, other) => one.ms - other.ms)) {
    for (const [index, part] of wrapped(text).entries()) {
      const time = index === 0 ? `${Math.round(ms)} ms` : "";
      line(`${dim(time.padStart(TIME_WIDTH))}  ${strong === true ? bold(part) : part}`);
    }
  }
}

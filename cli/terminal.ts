/** Formats colours, tables, times and sizes for a terminal. Also asks for confirmation and shows progress. */
import { env, stderr, stdin, stdout } from "node:process";
import { createInterface } from "node:readline/promises";
import { stripVTControlCharacters, styleText } from "node:util";
import { INVISIBLE, withoutInvisible } from "../model/text/invisible.ts";

export { bytes, duration, milliseconds } from "../model/text/amounts.ts";

export type Colors = Readonly<Record<"bold" | "dim" | "green" | "yellow" | "red", (text: string) => string>>;

function colorsBy(paint: (style: keyof Colors, text: string) => string): Colors {
  const by = (style: keyof Colors) => (text: string) => text && paint(style, text);
  return { bold: by("bold"), dim: by("dim"), green: by("green"), yellow: by("yellow"), red: by("red") };
}

/** Without colours: for pipes, files and tests. */
export const PLAIN: Colors = colorsBy((_, text) => text);
/** Node's own test of the stream would also obey FORCE_COLOR and CI. */
const COLORED: Colors = colorsBy((style, text) => styleText(style, text, { validateStream: false }));

/** The colours that the stream can show (https://no-color.org). */
export const colorsFor = (stream: { isTTY?: boolean } = stdout): Colors =>
  stream.isTTY === true && env.NO_COLOR === undefined && env.TERM !== "dumb" ? COLORED : PLAIN;

const width = (text: string): number => stripVTControlCharacters(text).length;

/** Formats rows as lines without trailing spaces. Columns are as wide as their widest cell, and two spaces apart. */
export function table(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  for (const row of rows) for (const [at, cell] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, width(cell));
  return rows.map((row) =>
    row
      .map((cell, at) => cell + " ".repeat((widths[at] ?? 0) - width(cell)))
      .join("  ")
      .trimEnd(),
  );
}

/**
 * Matches every character that can change what a terminal shows, except line breaks and tabs. An escape sequence of
 * `Colors` is matched as a whole, so that `visible` can keep it.
 */
const CONTROLS = new RegExp(`\u001b\\[(?:0|1|2|22|31|32|33|39)m|(?![\\n\\t])${INVISIBLE.source}`, "gu");

/**
 * Makes a text safe for a terminal, because names and messages from the cluster may contain escape sequences. Replaces
 * control characters with "?", but keeps line breaks, tabs and this program's colour codes.
 */
export const visible = (text: string): string =>
  text.replaceAll(CONTROLS, (found) => (found.startsWith("\u001b[") ? found : "?"));

/** The text as one line. Line breaks and tabs are replaced, so that a name or a message cannot imitate a new line. */
export const visibleLine = (text: string): string => visible(text.replaceAll(/[\n\t]/g, "?"));

/**
 * Makes a text from the cluster or a file safe to print. Replaces characters that can hide text, move the cursor or
 * change colours. Shortens runs of spaces, because a long run could wrap and imitate a new line of output.
 */
export const harmless = (text: string): string => (MAY_HARM.test(text) ? withoutInvisible(text).replaceAll(BLANKS, "  ") : text);

/** A run of characters that a terminal shows as spaces. U+2800 is the empty Braille pattern. */
const BLANKS = /[\p{Zs}\p{Default_Ignorable_Code_Point}\u2800]{3,}/gu;

/** A fast pre-check that lets `harmless` skip plain ASCII strings. 1,000 groups have millions of strings. */
const MAY_HARM = /[^ -~]| {3}/;

/** Returns the value with `harmless` applied to all its strings, also to the keys of objects. */
export const harmlessValue = <T>(value: T): T => (mayHarm(value) ? harmlessCopy(value) : value);

function mayHarm(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return typeof value === "string" && MAY_HARM.test(value);
  if (Array.isArray(value)) return value.some(mayHarm);
  return Object.keys(value).some((key) => MAY_HARM.test(key) || mayHarm(Reflect.get(value, key)));
}

function harmlessCopy<T>(value: T): T {
  if (typeof value === "string") return harmless(value) as T;
  if (Array.isArray(value)) return value.map(harmlessCopy) as T;
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [harmless(key), harmlessCopy(one)])) as T;
}

/**
 * Prints a text, or a list of lines. Line breaks inside an item of the list are replaced, so that text from the
 * cluster cannot imitate a line of output.
 */
export function print(lines: readonly string[] | string): void {
  const text = typeof lines === "string" ? visible(lines) : lines.map(visibleLine).join("\n");
  if (text !== "") stdout.write(`${text}\n`);
}

/** Asks a yes/no question. Returns false without a terminal. The caller should then tell the user about `--yes`. */
export async function confirm(question: string): Promise<boolean> {
  if (stdin.isTTY !== true) return false;
  const asking = createInterface({ input: stdin, output: stderr });
  try {
    const answer = await asking.question(`${question} [y/N] `);
    return /^y(es)?$/i.test(answer.trim());
  } finally {
    asking.close();
  }
}

/** Waits for `work`. Meanwhile prints `what` and the elapsed time to standard error: after 2 s, then every 5 s. */
export async function progress<T>(what: string | (() => string), work: Promise<T>): Promise<T> {
  const start = performance.now();
  let next = 2;
  const ticking = setInterval(() => {
    const seconds = Math.round((performance.now() - start) / 1000);
    if (seconds < next) return;
    next = seconds + 5;
    stderr.write(`  ${typeof what === "string" ? what : what()} (${seconds} s)\n`);
  }, 500);
  try {
    return await work;
  } finally {
    clearInterval(ticking);
  }
}

/** The type of a piece of advice, and the functions with which the files of this folder write one. */

/**
 * What following a piece does.
 * - "wait": nothing, because the state passes by itself.
 * - "look": it only reads, or points to a page.
 * - "change": it changes something, so a test must follow it (test/advice/README.md).
 */
export type Effect = "wait" | "look" | "change";

export interface Wording {
  /** what the user reads, with the commands in it */
  readonly text: string;
  /** the commands of `text`, in their order */
  readonly commands: readonly string[];
}

export interface Advice extends Wording {
  /** its key in the catalogue */
  readonly name: string;
  readonly effect: Effect;
  /** see `risky` */
  readonly isRisky?: true;
}

/** Joins parts into one command. Build each part that has a name from the cluster with `shell`. */
export function command(...parts: readonly string[]): Wording {
  const text = parts.join(" ");
  return { text, commands: [text] };
}

/** Builds a text around commands, such as say`delete the pod: ${command(…)}`. So a test runs what the user reads. */
export const say = (parts: TemplateStringsArray, ...values: readonly (string | number | Wording)[]): Wording => ({
  text: String.raw({ raw: parts }, ...values.map((value) => (typeof value === "object" ? value.text : value))),
  commands: values.flatMap((value) => (typeof value === "object" ? value.commands : [])),
});

export const joined = (parts: readonly Wording[], separator: string): Wording => ({
  text: parts.map(({ text }) => text).join(separator),
  commands: parts.flatMap(({ commands }) => commands),
});

export interface Piece<Facts extends unknown[]> {
  readonly effect: Effect;
  readonly isRisky?: true;
  /** a plain string has no commands */
  readonly word: (...facts: Facts) => Wording | string;
}

const withEffect =
  (effect: Effect) =>
  <Facts extends unknown[]>(word: Piece<Facts>["word"]): Piece<Facts> => ({ effect, word });

export const wait = withEffect("wait");
export const look = withEffect("look");
export const change = withEffect("change");

/**
 * A change that can lose data, or lock clients out. A message gives a harmless command before it, and says what is lost.
 * test/advice/risky.ts checks both.
 */
export const risky = <Facts extends unknown[]>(word: Piece<Facts>["word"]): Piece<Facts> => ({ ...change(word), isRisky: true });

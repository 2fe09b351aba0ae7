/** Helpers for scenario files: they split lines into words, parse durations, and map pod names to IP addresses. */

/** The time 0 of every scenario. */
export const START = Date.parse("2026-01-01T00:00:00Z");

/** Maps each pod's name to the line that describes the pod. null removes the line that an earlier round has set. */
export type Lines = Readonly<Record<string, string | null>>;

/** Converts a duration such as `250ms`, `12s` or `2m` to ms. A number without a unit is already in ms. */
export function ms(text: string): number {
  const found = /^(-?[\d.]+)(ms|s|m)?$/.exec(text);
  if (found === null) throw new Error(`not a time: ${text}`);
  return Number(found[1]) * (found[2] === "s" ? 1000 : found[2] === "m" ? 60_000 : 1);
}

/** Splits a line into plain words and `key=value` words. */
export class Words {
  readonly plain: readonly string[];
  readonly #fields: ReadonlyMap<string, string>;

  constructor(line: string) {
    const words = line.split(/\s+/).filter((word) => word !== "");
    this.plain = words.filter((word) => !word.includes("="));
    this.#fields = new Map(words.flatMap((word) => (word.includes("=") ? [split(word)] : [])));
  }

  has = (word: string): boolean => this.plain.includes(word);
  text = (key: string): string | undefined => this.#fields.get(key);
  number = (key: string, otherwise: number): number => Number(this.#fields.get(key) ?? otherwise);
  time = (key: string): number | undefined => {
    const found = this.#fields.get(key);
    return found === undefined ? undefined : ms(found);
  };
}

export function split(word: string): [string, string] {
  const at = word.indexOf("=");
  return [word.slice(0, at), word.slice(at + 1)];
}

/** Pod a has the address 10.0.0.1, b has 10.0.0.2, … */
export function ipOf(name: string): string {
  return `10.0.0.${name.charCodeAt(name.length - 1) - 96}`;
}

export const nameAt = (ip: string): string => {
  const last = /^10\.0\.0\.(\d+)$/.exec(ip)?.[1];
  return last === undefined ? ip : String.fromCharCode(96 + Number(last));
};

/**
 * Collects one line (one event) of a watch. Keeps only the beginning of a large line if its namespace has used up its
 * byte budget. Processing the whole line would be slow, and would delay all other namespaces on the same stream.
 */
import { AnswerText, MAX_BYTES } from "./answer-text.ts";
import type { ByteBudget } from "./limits/byte-budget.ts";
import { DEPTH } from "./parse.ts";

/** The event's type and the object's name and namespace are within this many bytes of the start of a line. */
const BEGINNING_BYTES = 4096;
/** Finds the namespace of the object. A tenant cannot forge a match inside a string, because JSON escapes quotes. */
const NAMESPACE = /"namespace":"([^"]*)"/;

export class EventLine {
  readonly #budget: ByteBudget | undefined;
  readonly #text: AnswerText;
  /** set only for a large line */
  #namespace: string | undefined;
  /** the beginning of a line whose other bytes are skipped */
  #beginning: string | undefined;

  /** @param budget undefined: keep all bytes */
  constructor(budget: ByteBudget | undefined) {
    this.#budget = budget;
    this.#text = new AnswerText(budget === undefined ? undefined : DEPTH.inEvent);
  }

  /** false: `toString` returns only the beginning of the line. */
  get isWhole(): boolean {
    return this.#beginning === undefined;
  }

  add(piece: Buffer): void {
    const budget = this.#budget;
    if (budget !== undefined && this.#namespace === undefined && this.#text.received + piece.length > MAX_BYTES.fields) {
      const beginning = this.#text.beginning(BEGINNING_BYTES);
      this.#namespace = NAMESPACE.exec(beginning)?.[1] ?? "";
      if (budget.waitMs(this.#namespace) > 0) this.#beginning = beginning;
      else budget.take(this.#namespace, this.#text.received);
    }
    if (!this.isWhole) return;
    if (this.#namespace !== undefined) budget?.take(this.#namespace, piece.length);
    this.#text.add(piece);
  }

  toString(): string {
    return this.#beginning ?? this.#text.toString();
  }
}

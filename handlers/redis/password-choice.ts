/** Chooses the password each time a `Link` connects to its Redis or sentinel. */
import type { Credential } from "./redis-client.ts";

export class PasswordChoice {
  /** the password of the newest connection */
  last: Credential | undefined;
  /** the passwords refused since the server last accepted a password */
  readonly #refused = new Set<Credential>();
  readonly #all: () => readonly Credential[];

  constructor(all: () => readonly Credential[]) {
    this.#all = all;
  }

  /**
   * Returns the password of the previous connection, unless the server refused it or the group no longer has it.
   * Otherwise returns the first password that was not refused. If all were refused, returns the first password.
   */
  next(): Credential | undefined {
    const all = this.#all();
    const usable = all.filter((one) => !this.#refused.has(one));
    this.last = usable.find((one) => one === this.last) ?? usable[0] ?? all[0];
    return this.last;
  }

  /** Records that the server accepted `last`. */
  accepted(): void {
    this.#refused.clear();
  }

  /** Records that the server refused `last`. Returns whether there is another password to try. */
  refused(): boolean {
    if (this.last !== undefined) this.#refused.add(this.last);
    if (this.#all().some((one) => !this.#refused.has(one))) return true;
    this.#refused.clear();
    return false;
  }
}

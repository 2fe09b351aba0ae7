/** Chooses the password for each connection of a link. */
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
   * The password of the last connection, unless the server refused it or the group no longer has it. Otherwise the
   * first password that was not refused.
   */
  next(): Credential | undefined {
    const all = this.#all();
    const usable = all.filter((one) => !this.#refused.has(one));
    this.last = usable.find((one) => one === this.last) ?? usable[0] ?? all[0];
    return this.last;
  }

  /** Notes that the last password was accepted. */
  accepted(): void {
    this.#refused.clear();
  }

  /** Notes that the last password was refused. Returns whether there is another password to try. */
  refused(): boolean {
    if (this.last !== undefined) this.#refused.add(this.last);
    if (this.#all().some((one) => !this.#refused.has(one))) return true;
    this.#refused.clear();
    return false;
  }
}

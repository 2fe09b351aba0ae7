/** The connection to a plain Redis, of which redis-ha does not know whether it speaks TLS (docs/design/security.md). */
import type { Link } from "../../redis/link.ts";

export class OutsiderLink {
  /** undefined after the server has answered with TLS */
  #plaintext: Link | undefined;
  #link: Link;

  constructor(plaintext: Link) {
    this.#plaintext = plaintext;
    this.#link = plaintext;
  }

  /** The connection that works, or else the one whose failure says most. */
  get link(): Link {
    return this.#link;
  }

  get hasTls(): boolean {
    return this.#link !== this.#plaintext;
  }

  /**
   * Tries TLS beside plaintext while the server refuses plaintext. Both are tried, because a server that is only
   * starting refuses it too.
   * @param openTls undefined: the group has no certificate
   */
  choose(openTls: (() => Link) | undefined): void {
    const plaintext = this.#plaintext;
    if (plaintext === undefined) return;
    if (!this.hasTls) {
      if (openTls !== undefined && (plaintext.state === "refused" || plaintext.state === "invalid")) this.#link = openTls();
    } else if (this.#link.state === "up") {
      // A TLS server logs each attempt without TLS.
      plaintext.close();
      this.#plaintext = undefined;
    } else if (plaintext.state === "up" || plaintext.state === "denied") {
      this.#link.close();
      this.#link = plaintext;
    }
  }

  close(): void {
    this.#plaintext?.close();
    this.#link.close();
  }
}

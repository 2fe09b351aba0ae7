/**
 * Remembers what was tried to carry over to a server. A server does not say which settings it can change, so its refusal
 * is the only source of that fact. The memory also keeps a value that the server prints in other words from being sent again.
 */
import { createHash } from "node:crypto";
import type { Attempt, Difference } from "../../../model/adoption/comparison.ts";
import type { Link } from "../../redis/link.ts";

/** More than a server has settings and users. */
const MAX_ATTEMPTS = 4096;

export class CarryAttempts {
  readonly runId: string;
  /** for each setting, module or user: a checksum of the value that was tried last, and the result */
  readonly #attempts = new Map<string, { readonly value: string; readonly attempt: Attempt }>();

  constructor(runId: string) {
    this.runId = runId;
  }

  of(difference: Difference): Attempt | undefined {
    const known = this.#attempts.get(keyOf(difference));
    return known?.value === wantedBy(difference) ? known.attempt : undefined;
  }

  note(difference: Difference, attempt: Attempt): void {
    this.#attempts.set(keyOf(difference), { value: wantedBy(difference), attempt });
    const [oldest = ""] = this.#attempts.keys();
    if (this.#attempts.size > MAX_ATTEMPTS) this.#attempts.delete(oldest);
  }
}

const digest = (text: string): string => createHash("sha256").update(text).digest("base64");
const keyOf = ({ kind, name }: Difference): string => digest(`${kind} ${name}`);

function wantedBy(difference: Difference): string {
  if (difference.kind === "setting") return digest(difference.old);
  return difference.kind === "user" && difference.rules !== undefined ? digest(difference.rules) : "";
}

const byLink = new WeakMap<Link, CarryAttempts>();

/** The attempts at the server behind this link. A restarted server has none. */
export function attemptsAt(link: Link, runId: string): CarryAttempts {
  const known = byLink.get(link);
  if (known?.runId === runId) return known;
  const attempts = new CarryAttempts(runId);
  byLink.set(link, attempts);
  return attempts;
}

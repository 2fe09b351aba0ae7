/**
 * Keeps background loops from piling up. Some actions start such a loop, and a malicious server can trigger the same
 * action in every round.
 */

/** The link to one server, or all links of a group. */
interface Owner {
  readonly isClosed: boolean;
}

const started = new WeakMap<Owner, Map<string, number>>();

/**
 * Registers a loop, and returns a function that tells the loop whether to continue. That function returns false once
 * the owner is closed or has a newer loop of the same kind.
 * The caller must ensure that the new loop does all the work of the loop that it replaces.
 */
export function replaceLoop(owner: Owner, kind: string): () => boolean {
  const counts = started.get(owner) ?? new Map<string, number>();
  const own = (counts.get(kind) ?? 0) + 1;
  started.set(owner, counts.set(kind, own));
  return () => !owner.isClosed && counts.get(kind) === own;
}

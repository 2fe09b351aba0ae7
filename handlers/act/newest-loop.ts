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
 * Registers a loop, and returns a function that tells whether the loop must go on. The loop must end when its owner is
 * closed, or when a newer loop of the same kind has started. The newer loop must do all the work of the older one.
 */
export function newestLoop(owner: Owner, kind: string): () => boolean {
  const counts = started.get(owner) ?? new Map<string, number>();
  const own = (counts.get(kind) ?? 0) + 1;
  started.set(owner, counts.set(kind, own));
  return () => !owner.isClosed && counts.get(kind) === own;
}

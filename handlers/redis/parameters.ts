/** Reads several parameters of a Redis at once. Before Redis 7, CONFIG GET takes only one name. */
import type { Link } from "./link.ts";

type Commands = readonly (readonly string[])[];

/** The links whose server has refused several names. One name at a time works with every later server too. */
const oneAtATime = new WeakSet<Link>();

/**
 * Sends CONFIG GET for `names` in one pipeline with `before` and `after`.
 * @returns the replies to `before`, one flat list of names and values (or an error), and the replies to `after`
 */
export async function withParameters(
  link: Link,
  before: Commands,
  names: readonly string[],
  after: Commands = [],
): Promise<unknown[]> {
  if (!oneAtATime.has(link)) {
    const replies = await link.all([...before, ["CONFIG", "GET", ...names], ...after]);
    const reply = replies[before.length];
    if (!(reply instanceof Error && /wrong number of arguments/i.test(reply.message))) return replies;
    oneAtATime.add(link);
  }
  const replies = await link.all([...before, ...names.map((name) => ["CONFIG", "GET", name]), ...after]);
  const parts = replies.slice(before.length, before.length + names.length);
  return replies.toSpliced(before.length, names.length, parts.find((part) => part instanceof Error) ?? parts.flat());
}

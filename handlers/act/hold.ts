/**
 * Holds the writes of a master without an error reply, and lifts the hold (model/hold.ts). A pause alone is not enough:
 * Redis checks min-replicas-to-write first, so a paused master without replicas answers NOREPLICAS.
 */
import type { Address } from "../../model/facts.ts";
import { HELD, MAX_LAG } from "../../model/hold.ts";
import { memberAt } from "../../model/members.ts";
import { TRANSFER } from "../../model/timing.ts";
import type { Link } from "../redis/link.ts";
import type { ActContext } from "./context.ts";
import { pauseFor } from "./demote.ts";

export interface Holdable {
  readonly link: Link;
  /** the usual value of MAX_LAG. It is undefined for a plain Redis, whose settings stay as they are */
  readonly maxLagS?: number | undefined;
}

export function holdable<T extends { readonly link: Link; readonly address: Address }>(
  { facts }: ActContext,
  server: T,
): T & Holdable {
  return { ...server, maxLagS: memberAt(facts, server.address)?.pod.settings.minReplicasMaxLagS };
}

/** Returns whether the server has confirmed the pause. */
export async function hold({ link, maxLagS }: Holdable): Promise<boolean> {
  // The setting comes first here and last in `lift`, so that no lost command leaves a pause that nobody can see.
  const setting = maxLagS === undefined ? [] : [["CONFIG", "SET", MAX_LAG, HELD]];
  const answers = await link.all([...setting, pauseFor(TRANSFER.holdMs)]);
  return !(answers.at(-1) instanceof Error);
}

/** Lifts a hold or a pause. Returns whether the server has confirmed it. Redis runs both commands before any write. */
export async function lift({ link, maxLagS }: Holdable): Promise<boolean> {
  const setting = maxLagS === undefined ? [] : [["CONFIG", "SET", MAX_LAG, String(maxLagS)]];
  const answers = await link.all([["CLIENT", "UNPAUSE"], ...setting], TRANSFER.answerMs);
  return !answers.some((answer) => answer instanceof Error);
}

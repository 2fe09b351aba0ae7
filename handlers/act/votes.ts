/**
 * Lets the handlers take part in a Sentinel election as a candidate. SENTINEL IS-MASTER-DOWN-BY-ADDR with a candidate's
 * ID asks for a vote (sentinel.c, sentinelVoteLeader). A sentinel that has voted starts no election for 2 ×
 * failover-timeout.
 */
import { randomBytes } from "node:crypto";
import type { MemberFact } from "../../model/facts.ts";
import { FAILOVER } from "../../model/timing.ts";
import { type ActContext, sentinelLink } from "./context.ts";
import { firstAnswers } from "./first-answers.ts";

export type Election =
  | { readonly won: true; readonly epoch: number }
  /** `electing`: a sentinel voted for another candidate in this epoch or a later one */
  | { readonly won: false; readonly electing: boolean; readonly granted: number; readonly epoch: number };

const MAX_ATTEMPTS = 4;

/** Asks all sentinels to vote in `epoch`. Retries with a higher epoch if enough answer but too few grant a vote. */
export async function winVotes(
  context: ActContext,
  sentinels: readonly MemberFact[],
  needed: number,
  epoch: number,
): Promise<Election> {
  const candidate = randomBytes(20).toString("hex");
  let nextEpoch = epoch;
  let ahead = false;
  let granted = 0;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const thisEpoch = nextEpoch;
    const votes = (ballots: readonly (Ballot | undefined)[]): number =>
      ballots.filter((ballot) => ballot?.leader === candidate && ballot.epoch === thisEpoch).length;
    const asking = sentinels.map((member) => askVote(context, member, thisEpoch, candidate));
    const ballots = await firstAnswers(asking, (received) => votes(received) >= needed);
    granted = votes(ballots);
    if (granted >= needed) return { won: true, epoch: thisEpoch };
    const answered = ballots.filter((ballot) => ballot !== undefined);
    // Give up if a sentinel votes for another candidate after this loop has raised the epoch (`ahead`): another
    // election is running. In the initial epoch, such a vote is usually left over from an old election.
    const foreign = answered.some((ballot) => ballot.leader !== candidate && ballot.leader !== "*" && ballot.epoch >= thisEpoch);
    if (foreign && ahead) return { won: false, electing: true, granted, epoch: thisEpoch };
    // Too few sentinels answered, so retry in the same epoch. A sentinel whose answer was late repeats its vote.
    if (answered.length < needed) continue;
    // Too few votes, so retry with a higher epoch. The sentinels do not report their current epoch, and failed
    // elections may have raised it a lot. The step therefore grows exponentially.
    nextEpoch = Math.max(thisEpoch, ...answered.map((ballot) => ballot.epoch)) + 16 ** attempt;
    ahead = true;
  }
  return { won: false, electing: false, granted, epoch: nextEpoch };
}

export interface Ballot {
  readonly leader: string;
  readonly epoch: number;
}

/** Asks one sentinel for its vote. Returns undefined if the sentinel is unavailable or gives no valid reply in time. */
export async function askVote(
  context: ActContext,
  member: MemberFact,
  epoch: number,
  candidate: string,
): Promise<Ballot | undefined> {
  const sentinel = member.sentinel;
  const link = sentinelLink(context, member);
  if (sentinel?.state !== "up" || sentinel.master === undefined || link === undefined) return undefined;
  const { ip, port } = sentinel.master.address;
  try {
    const reply = await link.call(
      ["SENTINEL", "IS-MASTER-DOWN-BY-ADDR", ip, String(port), String(epoch), candidate],
      FAILOVER.voteMs,
    );
    if (!Array.isArray(reply)) return undefined;
    return { leader: String(reply[1]), epoch: Number(reply[2]) };
  } catch {
    return undefined;
  }
}

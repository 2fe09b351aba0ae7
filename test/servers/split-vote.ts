/**
 * Causes an election that nobody wins. In a real split vote two sentinels begin theirs at the same moment, which no test
 * can arrange. So here a stand-in is the second candidate. It needs Redis 7 or newer.
 */
import { REDIS_PORT } from "../../model/names.ts";

type CallSentinel = (...words: string[]) => Promise<unknown>;

const RIVAL = "f".repeat(40);
const PUBLISH_PERIOD_MS = { usual: "2000", never: "3600000" } as const;
/** Further than any failed elections have raised the epoch of the other sentinels. */
const EPOCHS_AHEAD = 1000;

/**
 * Makes a sentinel vote for the rival in a later epoch, so that it refuses its peers and begins no election itself. It
 * sends no hello until the returned function is called, because its peers would learn that epoch.
 */
export async function voteForRival(voter: CallSentinel, masterIp: string): Promise<() => Promise<unknown>> {
  const vote = async (epoch: number): Promise<readonly unknown[]> =>
    (await voter("SENTINEL", "IS-MASTER-DOWN-BY-ADDR", masterIp, String(REDIS_PORT), String(epoch), RIVAL)) as unknown[];
  await voter("SENTINEL", "DEBUG", "publish-period", PUBLISH_PERIOD_MS.never);
  const [, , lastVoteEpoch] = await vote(0);
  const [, leader] = await vote(Number(lastVoteEpoch) + EPOCHS_AHEAD);
  if (leader !== RIVAL) throw new Error(`the sentinel has voted for ${leader}, not for the rival`);
  return () => voter("SENTINEL", "DEBUG", "publish-period", PUBLISH_PERIOD_MS.usual);
}

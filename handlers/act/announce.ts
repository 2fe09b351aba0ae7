/** Makes the sentinels agree on a new master: by a hello message (hello.ts), or else by public commands. */
import type { Address, MemberFact } from "../../model/facts.ts";
import { livingSentinels, nameAt, ownRedis, sameAddress } from "../../model/members.ts";
import type { PromoteAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { FAILOVER, SENTINELS } from "../../model/timing.ts";
import { wantedSettings } from "../decide/rules/sentinel-settings.ts";
import { type Announced, announceByFailover } from "./announce-by-failover.ts";
import { type ActContext, NOT_LEADING, sentinelLink } from "./context.ts";
import { makeAgree } from "./hello.ts";
import { monitor } from "./sentinel-commands.ts";

/**
 * Announces the master, and waits up to FAILOVER.agreeMs until enough sentinels (`needed`) agree. Returns how many
 * agree.
 */
export async function announceMaster(
  context: ActContext,
  sentinels: readonly MemberFact[],
  master: Address,
  epoch: number,
  needed: number,
): Promise<number> {
  // A sentinel without peers gets SENTINEL REMOVE and MONITOR, because a hello message needs a known peer as its
  // sender. MONITOR is safe here: no peer can switch this sentinel back to the old master.
  const alone = sentinels.filter(({ sentinel }) => sentinel?.state === "up" && sentinel.master?.sentinels.length === 0);
  const others = sentinels.filter((member) => !alone.includes(member));
  const [byHello, byMonitor] = await Promise.all([
    others.length === 0 ? 0 : makeAgree(context, others, master, epoch, Math.max(1, needed - alone.length), FAILOVER.agreeMs),
    remonitor(context, alone, master),
  ]);
  return byHello + byMonitor;
}

/**
 * Sends SENTINEL REMOVE and MONITOR, and returns how many of these sentinels watch the new master now.
 * MONITOR resets the epoch to 0, so the hello of a peer that still names the old master would restore that master
 * (sentinel.c, sentinelProcessHelloMessage; docs/design/failover.md). The caller must therefore update those peers too.
 */
export async function remonitor(context: ActContext, sentinels: readonly MemberFact[], master: Address): Promise<number> {
  const settings = wantedSettings(context.facts);
  const results = await Promise.all(
    sentinels.map((member) => {
      const replace = member.sentinel?.state === "up" && member.sentinel.master !== undefined;
      return monitor(context, { kind: "monitor", member, master, settings, replace });
    }),
  );
  return results.filter(({ outcome }) => outcome === "done").length;
}

/**
 * Announces a promoted server to sentinels that refuse the hello. Returns what went wrong, or undefined.
 * SENTINEL FAILOVER comes first, because its epoch also convinces a sentinel that is silent now. MONITOR needs no
 * knowledge of the replicas, which the sentinels may have lost in an outage.
 */
export async function announceByCommands(
  context: ActContext,
  announced: Announced,
  cause: PromoteAction["cause"] | "handover",
): Promise<string | undefined> {
  const { sentinels, master } = announced;
  const reachesAll = livingSentinels(context.facts).every(({ pod }) => sentinels.some((one) => one.pod.uid === pod.uid));
  const isOutage = cause !== "failover" && cause !== "handover";
  const report = (command: string): undefined => {
    const message = `a sentinel refuses the hello message of redis-ha, so SENTINEL ${command} announced the new master ${nameAt(context.facts, master)}`;
    context.say(REASON.AnnouncedWithoutHello, message);
  };
  if (!(isOutage && reachesAll)) {
    const problem = await announceByFailover(context, announced);
    if (problem === undefined) return report("FAILOVER");
    // A hand-over can go back to the old master instead.
    const mayMonitor = cause !== "handover" && problem.obstacle !== "busy";
    if (!mayMonitor || !(reachesAll || isOutage || problem.obstacle === "unknown")) return problem.why;
  }
  if (!context.leading()) return NOT_LEADING;
  // All forget the old master first. Otherwise the hello of the last one could bring it back to the first.
  const remove = ["SENTINEL", "REMOVE", context.links.masterName];
  await Promise.all(sentinels.map((member) => sentinelLink(context, member)?.all([remove], SENTINELS.commandMs)));
  const watching = await remonitor(context, sentinels, master);
  const isEnough = sentinels.length === 0 || watching * 2 > sentinels.length;
  return isEnough ? report("MONITOR") : `only ${watching} of ${sentinels.length} sentinels watch it`;
}

/** Runs after a promotion without votes. Sends MONITOR to the sentinels for which a hello message is not enough. */
export async function announceRecoveredMaster(
  context: ActContext,
  action: PromoteAction,
  master: Address,
  epoch: number,
): Promise<void> {
  const wasReplica = action.candidates.every((member) => ownRedis(member)?.role !== "master");
  const needsMonitor = ({ sentinel }: MemberFact): boolean => {
    const watched = sentinel?.state === "up" ? sentinel.master : undefined;
    // A sentinel ignores the hello if it has no master, no peer, or an equal or higher epoch.
    if (watched === undefined || watched.sentinels.length === 0 || watched.configEpoch >= epoch) return true;
    // A hello with the same address does not reset how long the master has been silent or a replica. The sentinel could
    // declare it down and start an election before it notices the promotion, which can take 8 s.
    return sameAddress(watched.address, master) && (wasReplica || watched.flags.includes("s_down"));
  };
  await remonitor(context, action.sentinels.filter(needsMonitor), master);
  context.log(REASON.SentinelConfigured, "the recovered master was announced to the sentinels");
}

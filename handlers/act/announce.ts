/** Makes the sentinels agree on a new master: by a hello message (hello.ts), or else by SENTINEL MONITOR. */
import type { Address, MemberFact } from "../../model/facts.ts";
import { sameAddress } from "../../model/members.ts";
import type { PromoteAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { wantedSettings } from "../../model/sentinel-settings.ts";
import { FAILOVER } from "../../model/timing.ts";
import type { ActContext } from "./context.ts";
import { makeAgree } from "./hello.ts";
import { monitor } from "./sentinel-commands.ts";

/**
 * Announces the master, and waits up to FAILOVER.agreeMs until `needed` sentinels agree. Returns how many agree.
 * A hello must name a known peer as its sender, so a sentinel without peers gets REMOVE and MONITOR instead. That is
 * safe, because no peer can tell that sentinel the old master.
 */
export async function announceMaster(
  context: ActContext,
  sentinels: readonly MemberFact[],
  master: Address,
  epoch: number,
  needed: number,
): Promise<number> {
  const alone = sentinels.filter(({ sentinel }) => sentinel?.state === "up" && sentinel.master?.sentinels.length === 0);
  const others = sentinels.filter((member) => !alone.includes(member));
  const [byHello, byMonitor] = await Promise.all([
    others.length === 0 ? 0 : makeAgree(context, others, master, epoch, Math.max(1, needed - alone.length), FAILOVER.agreeMs),
    remonitor(context, alone, master),
  ]);
  return byHello + byMonitor;
}

/**
 * Sends REMOVE and MONITOR, and returns how many of these sentinels watch the master now. MONITOR resets the epoch
 * to 0. So `sentinels` must include every sentinel that could still send a hello for the old master: that hello has a
 * higher epoch, and would restore the old master (sentinel.c, sentinelProcessHelloMessage; ADR 0018).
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
 * After a recovery, sends MONITOR to each sentinel that would ignore a hello: it has no master, it has no peer, or its
 * config epoch is `epoch` or higher. A sentinel that reports the new master as down gets MONITOR too. That sentinel
 * might not reconnect for another 8 s, and could start an election meanwhile.
 */
export async function announceRecoveredMaster(
  context: ActContext,
  action: PromoteAction,
  master: Address,
  epoch: number,
): Promise<void> {
  const needsMonitor = ({ sentinel }: MemberFact): boolean => {
    const watched = sentinel?.state === "up" ? sentinel.master : undefined;
    if (watched === undefined || watched.sentinels.length === 0 || watched.configEpoch >= epoch) return true;
    return watched.flags.includes("s_down") && sameAddress(watched.address, master);
  };
  await remonitor(context, action.sentinels.filter(needsMonitor), master);
  context.log(REASON.SentinelConfigured, "the recovered master was announced to the sentinels");
}

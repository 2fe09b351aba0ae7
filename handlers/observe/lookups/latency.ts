/** Measures the master's latency after it has answered a round or a pulse late, and for as long as it is slow. */
import type { GroupFacts } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { sentinelsUp } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import type { Latency } from "../../../model/servers/latency.ts";
import { LATENCY } from "../../../model/timing.ts";
import type { GroupLinks } from "../servers/group-links.ts";
import { measureLatency } from "../servers/latency.ts";
import type { GroupOptions } from "../source.ts";
import { Lookup } from "./lookup.ts";

export interface LatencyOptions extends Pick<GroupOptions, "log"> {
  readonly links: Pick<GroupLinks, "redisLink" | "sentinelLink" | "wasLate">;
  readonly wake: () => void;
}

export function lookUpLatency({ log, links, wake }: LatencyOptions): (facts: GroupFacts, memory: Memory) => Latency | undefined {
  const lookup = new Lookup<Latency | undefined>("the master's latency", log);
  return (facts, memory) => {
    const uid = memory.master?.uid ?? "";
    const wasSlow = memory.slow?.uid === uid;
    const link = facts.leading && (wasSlow || links.wasLate(uid)) ? links.redisLink(uid) : undefined;
    if (link === undefined) return ifRead(lookup.of(undefined));
    const read = async (): Promise<Latency | undefined> => {
      // The sentinel of the same pod is behind the same network path.
      const sentinel = links.sentinelLink(uid) ?? links.sentinelLink(sentinelsUp(facts)[0]?.member.pod.uid ?? "");
      const latency = await measureLatency(link, sentinel, wasSlow);
      // Among many groups, the next round of a calm one is up to a minute away.
      if (latency !== undefined) wake();
      return latency;
    };
    return ifRead(lookup.of({ occasion: uid, maxAgeMs: LATENCY.everyMs, read }));
  };
}

/** Warns of a master whose clients have waited for a while, and names the likely cause. Plans no actions. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { lastAnswer } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { appendfsyncOf } from "../../../model/servers/data-state.ts";
import type { Latency, SlowCommand } from "../../../model/servers/latency.ts";
import { type RepeatedMessage, type SlowSpell, withHelp } from "../../../model/status/causes.ts";
import { CAUSES, LATENCY } from "../../../model/timing.ts";
import type { Policy } from "../policy.ts";

/** A server that uses this share of a core, or of its CPU limit, has no more to give. Probes and scripts share that limit. */
const EXHAUSTED = { core: 0.8, limit: 0.4 } as const;
/** The share of the clients' wait from which commands or a fork count as its cause. SLOWLOG is read only in part. */
const EXPLAINS = 0.2;

interface Cause {
  readonly kind: string;
  readonly words: string;
  readonly help: string;
}

const sumOf = (commands: readonly SlowCommand[]): number => commands.reduce((sum, { ms }) => sum + ms, 0);

/** The longest run of the command that has taken the most time, if slow commands explain the wait. */
function worstCommand({ commands, waitedMs }: Latency, isThrottled: boolean): SlowCommand | undefined {
  const slow = commands.filter(({ ms }) => !isThrottled || ms > LATENCY.throttledMs);
  if (sumOf(slow) < waitedMs * EXPLAINS) return undefined;
  const [worst = []] = [...Map.groupBy(slow, ({ name }) => name).values()].sort((a, b) => sumOf(b) - sumOf(a));
  return worst.sort((a, b) => b.ms - a.ms)[0];
}

function causeOf({ group }: GroupFacts, master: MemberFact, latency: Latency): Cause {
  const { cores, forkMs, hasChild, isFsyncLate, waitedMs } = latency;
  const { cpuLimit = Number.POSITIVE_INFINITY } = master.pod;
  const cause = (kind: string, words: string, help: string): Cause => ({ kind, words, help });
  const isThrottled = (cores ?? 0) >= cpuLimit * EXHAUSTED.limit && cpuLimit < 1;
  const command = worstCommand(latency, isThrottled);
  if (command !== undefined) {
    const words = `The command ${command.name} of client ${command.client} takes ${Math.round(command.ms)} ms`;
    return cause(
      command.name,
      words,
      `make that client do less in one command. See: ${ADVICE.askMaster(group, "slowlog get").text}`,
    );
  }
  if (isThrottled)
    return cause(
      "throttled",
      `It is throttled at its CPU limit of ${Math.round(cpuLimit * 1000)}m`,
      ADVICE.removeCpuLimit().text,
    );
  const forFork = "save less often (save, auto-aof-rewrite-percentage), and leave its child process a CPU of its own";
  if (forkMs >= waitedMs * EXPLAINS)
    return cause("fork", `The fork for a save or a rewrite takes ${Math.round(forkMs)} ms`, forFork);
  if ((cores ?? 0) >= EXHAUSTED.core)
    return cause("busy", "It uses a whole CPU core", `send it less. See: ${ADVICE.askMaster(group, "info commandstats").text}`);
  const redis = lastAnswer(master);
  // With `always`, the main thread calls fsync itself, and no counter rises.
  if (isFsyncLate || (redis !== undefined && appendfsyncOf(redis) === "always"))
    return cause("disk", `It ${isFsyncLate ? "waits" : "probably waits"} for its disk (fsync)`, "give it a faster volume");
  if (hasChild) return cause("fork", "A save or a rewrite runs in a fork", forFork);
  const help = `${ADVICE.checkDiskAndCpu().text}. If its node is overloaded, ${ADVICE.moveMasterAway(group).text}`;
  return cause("unknown", "The server shows no cause", help);
}

/** Each new text is another Event, so it changes only with the cause, and not at once. */
function messageOf(facts: GroupFacts, master: MemberFact, latency: Latency, before?: RepeatedMessage): RepeatedMessage {
  const { kind, words, help } = causeOf(facts, master, latency);
  if (before !== undefined && (before.subject === kind || facts.at - before.seenAt < CAUSES.lingerMs)) return before;
  const wait = `clients wait ${Math.round(latency.share * 100)}% of the time, for up to ${Math.round(latency.longestMs)} ms`;
  return { message: withHelp(`the master ${master.pod.name} is slow: ${wait}. ${words}`, help), subject: kind, seenAt: facts.at };
}

function continued(facts: GroupFacts, master: MemberFact, before: SlowSpell | undefined): SlowSpell | undefined {
  const { latency } = facts;
  const { uid } = master.pod;
  const spell = before?.uid === uid && facts.at - before.at < LATENCY.quietMs ? before : undefined;
  if (latency === undefined || latency.at === before?.at) return spell;
  const since = spell?.since ?? latency.at;
  const said = latency.at - since >= LATENCY.warnAfterMs ? messageOf(facts, master, latency, spell?.said) : undefined;
  return { uid, since, at: latency.at, share: latency.share, said };
}

export const slowMaster: Policy = ({ facts, memory }) => {
  // A slow master misses some rounds, so it need not be confirmed in this one.
  const master = facts.members.find(({ pod }) => pod.uid === memory.master?.uid);
  const slow = master && continued(facts, master, memory.slow);
  const notices = slow?.said === undefined ? [] : [{ reason: REASON.MasterSlow, message: slow.said.message }];
  return { actions: [], notices, memory: { slow } };
};

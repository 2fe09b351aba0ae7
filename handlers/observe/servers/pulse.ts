/** Reads a server between two rounds, with one command. That keeps its offset fresh, and shows whether a round is needed. */
import { steadyNow } from "../../../model/clock.ts";
import type { RedisUp } from "../../../model/facts.ts";
import { copyOf } from "../../../model/text/short.ts";
import { parseAndChargeCpu } from "../../limits/cpu-budget.ts";
import { withLastWrite, writeCountOf } from "./last-write.ts";
import { type Member, noteIfLate, wasLate } from "./read-member.ts";

export const PULSE_SECTIONS = ["replication", "persistence", "commandstats", "errorstats"];

/** What stays the same in a calm group, however many writes it takes. Redis 6.2 does not count subcommands. */
const STEADY = new RegExp(
  [
    /^(role|master_replid|master_link_status|slave_priority|rdb_last_bgsave_status|aof_last_write_status):.*/,
    /^slave\d+:.*state=\w+/,
    /^cmdstat_(config|acl)(\|(set|resetstat|setuser|deluser|setrole|delrole|load|save))?:calls=\d+/,
    /^errorstat_(OOM|MISCONF|NOREPLICAS|READONLY|NOSCRIPT|NOAUTH|WRONGPASS):.*/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gm",
);
const MOVING = /^(master_replid|master_repl_offset|rdb_changes_since_last_save|rdb_last_save_time):(.*)/gm;
const MAX_STEADY_LENGTH = 2000;

export interface Pulse {
  readonly hasChanged: boolean;
  /** absent: the server is no master, or has another replication ID than in the last round */
  readonly master?: RedisUp;
}

/** Never rejects. A link that fails starts a round by itself. */
export async function readPulse(member: Member): Promise<Pulse> {
  const { redis: link, lastRedis: last } = member;
  if (link?.state !== "up" || last === undefined) return { hasChanged: false };
  const [askedAt, wasLateBefore] = [steadyNow(), wasLate(member)];
  // Redis 6.2 takes only one section.
  const [info] = await link.all([["INFO", ...(last.version.startsWith("redis 6.") ? ["all"] : PULSE_SECTIONS)]]);
  // One late answer is not worth a round: a pause of this process makes the answers of many groups late at once.
  const isLateAgain = noteIfLate(member, askedAt) && wasLateBefore;
  if (typeof info !== "string" || member.lastRedis !== last) return { hasChanged: false };
  return parseAndChargeCpu(link.options.cpu, () => {
    const steady = String(info.match(STEADY)).slice(0, MAX_STEADY_LENGTH);
    const hasChanged = steady !== member.steady || isLateAgain;
    if (steady !== member.steady) {
      member.steady = copyOf(steady);
      member.settings.readAgain();
    }
    const fields = new Map([...info.matchAll(MOVING)].map(([, name = "", value = ""]) => [name, value]));
    const [offset, count] = [Number(fields.get("master_repl_offset")), writeCountOf(fields)];
    if (
      last.role !== "master" ||
      fields.get("master_replid") !== last.replid ||
      !Number.isSafeInteger(offset) ||
      count === undefined
    )
      return { hasChanged };
    member.lastRedis = withLastWrite({ ...last, offset, lastWrite: { count, offset } }, last);
    return { hasChanged, master: member.lastRedis };
  });
}

/**
 * Models docker/guard/standing.c, which keeps a server out of elections, and its task in docker/boot/standing.sh. The
 * methods have the names of the functions there. The guard's own connection is not simulated: this model reads and
 * changes its server directly while that server answers.
 */

import { PLACEHOLDER, REDIS_PORT, SENTINEL_PORT } from "../../../model/names.ts";
import { GUARD_REPORT_PARAMETER, type GuardReport } from "../../../model/servers/guard.ts";
import { GUARD, SENTINELS } from "../../../model/timing.ts";
import type { RedisServer } from "../servers/redis.ts";
import {
  askSentinels,
  call,
  entries,
  hasCaughtUp,
  hasResigned,
  info,
  roleOf,
  type SentinelAnswer,
  type Target,
} from "./answers.ts";
import type { Pod } from "./boot.ts";

const PRIORITY = "replica-priority";
const MIN_REPLICAS = "min-replicas-to-write";
/** The start-up time of the task, in ms. */
const START_MS = 30;

export interface Situation {
  readonly isApart: boolean;
  readonly needed: number;
  readonly connected: number;
  readonly state: GuardReport["state"];
}

interface Seen {
  readonly isMaster: boolean;
  readonly isLinked: boolean;
  readonly master: string | undefined;
  /** the replicas that have their copy, and those of them that have acknowledged it */
  readonly online: number;
  readonly acknowledging: number;
}

interface Out {
  isCutOff?: boolean;
  isCopying?: boolean;
  hasResigned?: boolean;
  mustResign?: boolean;
  mustResume?: boolean;
  mustNoteEpoch?: boolean;
  mustWakeHandlers?: boolean;
  formerMaster?: string | undefined;
  formerEpoch?: number | undefined;
}

type Question = "epoch" | "wake" | "resume" | "rejoin" | "copying";
type Verdict = "copying" | "unchanged" | "replaced" | "caught-up" | undefined;

export class Standing {
  readonly #pod: Pod;
  readonly #server: RedisServer;
  #seen: Seen = { isMaster: false, isLinked: false, master: PLACEHOLDER.host, online: 0, acknowledging: 0 };
  #out: Out = {};
  #target: Target = {};
  #savedPriority: string | undefined;
  #now = 0;
  #readAt = 0;
  #changedAt = 0;
  #masterSince = 0;
  #apartMs = 0;
  #connected = 0;
  #task = { startedAt: 0, isRunning: false, isOutdated: false };
  #reported = "";

  constructor(pod: Pod, server: RedisServer) {
    this.#pod = pod;
    this.#server = server;
  }

  get hasResigned(): boolean {
    return this.#out.hasResigned === true;
  }

  get #isOut(): boolean {
    return this.#out.isCutOff === true || this.#out.isCopying === true;
  }

  keepStanding({ isApart, needed, connected, state }: Situation): void {
    this.#now += GUARD.tickMs;
    const answers = !this.#server.proc.frozen;
    const checkMs = this.#seen.isMaster && !this.#isOut ? 1000 : GUARD.replicaCheckMs;
    if (answers && this.#now - this.#readAt >= checkMs) this.#noteReplication(needed);
    if (connected !== this.#connected) this.#changedAt = this.#now;
    this.#connected = connected;
    this.#apartMs = isApart && this.#seen.isMaster ? this.#apartMs + GUARD.tickMs : 0;
    if (isApart) this.#stepDown();
    const send = (): void => {
      this.#sendCommands(needed);
      this.#report(state, connected);
    };
    if (answers) send();
    // The commands wait in the guard's socket, which the server reads before the sentinels' new connections (direct.h).
    else if (isApart) this.#server.proc.firstAfterThaw = send;
    this.#askTask(isApart);
  }

  #report(state: GuardReport["state"], connected: number): void {
    const { hasResigned, isCopying, isCutOff } = this.#out;
    const word = hasResigned ? "resigned" : isCopying ? "copying" : isCutOff ? "cut-off" : "good";
    const aborts = this.#server.abortedCopies === undefined ? "" : ` aborts=${this.#server.abortedCopies}`;
    if (this.#reported === state + word + aborts) return;
    this.#reported = state + word + aborts;
    this.#server.parameters.set(
      GUARD_REPORT_PARAMETER,
      ` guard=${state} peers=${connected}/${connected} pauses=0${aborts} standing=${word}`,
    );
  }

  #noteChange(): void {
    this.#changedAt = this.#now;
    this.#task.isOutdated = true;
  }

  #rejoin(): void {
    if (this.#isOut) this.#pod.log("the guard lets this server take part in elections again");
    this.#out = {};
    this.#noteChange();
  }

  #noteReplication(needed: number): void {
    const { isMaster, following, followers } = this.#server;
    const before = this.#seen;
    const seen = { isMaster, isLinked: following.up, master: following.master?.ip, ...countReplicas(followers.infoLines()) };
    this.#seen = seen;
    this.#readAt = this.#now;
    if (isMaster && !before.isMaster) {
      this.#masterSince = this.#now;
      this.#rejoin();
    }
    if (!isMaster) this.#out.mustResign = false;
    if (!isMaster && following.master?.port !== PLACEHOLDER.port) this.#out.hasResigned = false;
    if (seen.isLinked !== before.isLinked || seen.master !== before.master) {
      this.#target = {};
      this.#noteChange();
    }
    const hasGained = seen.online + seen.acknowledging > before.online + before.acknowledging && before.acknowledging < needed;
    if (isMaster && hasGained && this.#now - this.#masterSince >= GUARD.settledMs) this.#checkMinimum(needed);
  }

  #checkMinimum(needed: number): void {
    const wanted = Math.min(this.#seen.online, needed);
    if (Number(this.#server.parameters.get(MIN_REPLICAS)) >= wanted) return;
    this.#server.parameters.set(MIN_REPLICAS, String(wanted));
    this.#pod.log(`the guard raises min-replicas-to-write to ${wanted}`);
  }

  #stepDown(): void {
    const out = this.#out;
    if (this.#apartMs > GUARD.resignAfterMs) out.mustResign = true;
    out.mustResume = false;
    this.#noteChange();
    if (out.isCutOff) return;
    out.isCutOff = true;
    this.#pod.log("the guard keeps this server out of elections, because it is stopped or cut off");
    if (out.isCopying) return;
    out.formerMaster = this.#seen.isMaster ? this.#pod.ip : this.#seen.master;
    out.mustNoteEpoch = true;
  }

  #sendCommands(needed: number): void {
    const out = this.#out;
    if (out.mustResign) {
      out.hasResigned = true;
      this.#withdraw();
      this.#pod.log("the guard makes this master a replica");
      this.#server.replicaOf("guard", PLACEHOLDER.host, String(PLACEHOLDER.port));
      this.#noteReplication(needed);
    } else if (out.mustResume && out.hasResigned) {
      out.mustResume = false;
      this.#pod.log("the guard makes this server the master again");
      this.#server.replicaOf("guard", "NO", "ONE");
      this.#noteReplication(needed);
    } else if (!this.#seen.isMaster && (out.isCutOff || (out.isCopying && !this.#seen.isLinked))) {
      this.#withdraw();
    } else if (!this.#isOut && this.#savedPriority !== undefined) {
      this.#server.parameters.set(PRIORITY, this.#savedPriority);
      this.#savedPriority = undefined;
    }
  }

  #withdraw(): void {
    const priority = this.#server.parameters.get(PRIORITY);
    if (priority !== "0") this.#savedPriority = priority;
    this.#server.parameters.set(PRIORITY, "0");
  }

  #nextQuestion(isApart: boolean): Question | undefined {
    const [out, seen] = [this.#out, this.#seen];
    if (out.mustNoteEpoch) return "epoch";
    if (out.mustWakeHandlers) return "wake";
    if (isApart || (out.isCopying && !seen.isLinked)) return undefined;
    if (this.#isOut) return out.hasResigned ? "resume" : "rejoin";
    return seen.isMaster || seen.isLinked || seen.master === PLACEHOLDER.host ? undefined : "copying";
  }

  #askTask(isApart: boolean): void {
    const question = this.#nextQuestion(isApart);
    if (question === undefined || this.#task.isRunning) return;
    const isUrgent = question === "epoch" || question === "wake";
    const intervalMs = Math.min(GUARD.verdictMaxMs, GUARD.repeatMs + (this.#now - this.#changedAt) / 8);
    if (!isUrgent && this.#now - this.#task.startedAt < intervalMs) return;
    const task = { startedAt: this.#now, isRunning: true, isOutdated: false };
    this.#task = task;
    if (question === "epoch") this.#out.mustNoteEpoch = false;
    if (question === "wake") this.#out.mustWakeHandlers = false;
    const run = async (): Promise<void> => {
      const verdict = await this.#standing(question);
      task.isRunning = false;
      if (!task.isOutdated) this.#takeVerdict(verdict);
    };
    this.#pod.proc.after(START_MS, () => void run());
  }

  #takeVerdict(verdict: Verdict): void {
    const out = this.#out;
    if (verdict === "copying" && !out.isCopying) {
      this.#pod.log("the guard keeps this server out of elections until its full sync is complete");
      Object.assign(out, { isCopying: true, mustWakeHandlers: true, formerEpoch: undefined });
      this.#noteChange();
    }
    if (verdict === "replaced" && this.#seen.isMaster) out.mustResign = true;
    if (verdict === "unchanged" && out.hasResigned) out.mustResume = true;
    else if (verdict === "unchanged" || verdict === "caught-up") this.#rejoin();
  }

  async #standing(question: Question): Promise<Verdict> {
    const pod = this.#pod;
    if (question === "epoch" || question === "wake") {
      const [own] = await askSentinels(pod, [pod.ip]);
      const syncs = own?.fields.get("parallel-syncs");
      if (question === "epoch" && own?.ip === this.#out.formerMaster) this.#out.formerEpoch = own?.epoch;
      if (question === "wake" && syncs !== undefined)
        await call(pod, pod.ip, SENTINEL_PORT, [["SENTINEL", "SET", pod.group, "parallel-syncs", syncs]]);
      return undefined;
    }
    if (question === "resume") return judgeMaster(pod);
    const [role, master = "", port, state] = await roleOf(pod, pod.ip);
    const isUnlinked = role === "slave" && state !== "connected" && Number(port) === REDIS_PORT;
    if (isUnlinked && (await isCopying(pod, master, state))) return "copying";
    if (question !== "rejoin" || role === undefined) return undefined;
    return role === "master" ? judgeMaster(pod) : this.#judgeReplica(master, state);
  }

  async #judgeReplica(master: string, state: string | undefined): Promise<Verdict> {
    const pod = this.#pod;
    const named = await namedMaster(pod);
    if (named?.ip !== master) return undefined;
    if (master === this.#out.formerMaster && named.epoch <= (this.#out.formerEpoch ?? -1) && named.isCalm)
      return (await hasResigned(pod, master)) ? undefined : "unchanged";
    if (state !== "connected" || (await roleOf(pod, master))[0] !== "master") return undefined;
    return (await hasCaughtUp(pod, master, this.#target)) ? "caught-up" : undefined;
  }
}

/** An archiver has a negative port, and is not counted. */
function countReplicas(infoLines: readonly string[]): Pick<Seen, "online" | "acknowledging"> {
  const offsets = infoLines.flatMap((line) => /,port=\d+,state=online,offset=(\d+)/.exec(line)?.[1] ?? []);
  return { online: offsets.length, acknowledging: offsets.filter((offset) => offset !== "0").length };
}

async function isCopying(pod: Pod, master: string, state: string | undefined): Promise<boolean> {
  const fields = await info(pod, master);
  if (fields.get("role") !== "master") return false;
  return state === "sync" || [...fields.values()].some((line) => line.startsWith(`ip=${pod.ip},`) && !line.includes("=online"));
}

async function judgeMaster(pod: Pod): Promise<Verdict> {
  const named = await namedMaster(pod);
  if (named === undefined) return undefined;
  if (named.ip !== pod.ip) return "replaced";
  return named.isCalm && named.isReached ? "unchanged" : undefined;
}

async function namedMaster(pod: Pod): Promise<{ ip: string; epoch: number; isCalm: boolean; isReached: boolean } | undefined> {
  const peers = new Set((await entries(pod, pod.ip, "SENTINELS")).map(({ ip }) => ip));
  const answers = await askSentinels(pod, [pod.ip, ...peers]);
  const voters = Math.max(...answers.map(({ others }) => others + 1));
  const isMajority = (some: readonly SentinelAnswer[]): boolean => some.length * 2 > voters;
  const naming = [...Map.groupBy(answers, ({ ip }) => ip).values()].find(isMajority) ?? [];
  const ip = naming[0]?.ip;
  if (ip === undefined) return undefined;
  const isCalm = !answers.some(({ fields }) => fields.get("flags")?.includes("failover_in_progress"));
  const epoch = Math.max(...naming.map((one) => one.epoch));
  if (answers.some((one) => one.ip !== ip && one.epoch >= epoch)) return undefined;
  const reaching = naming.filter(({ fields }) => Number(fields.get("last-ping-sent")) < SENTINELS.unansweredMs);
  return { ip, epoch, isCalm, isReached: isMajority(reaching) };
}

/**
 * A short model of the boot scripts: docker/boot/server.sh with watch.sh, and docker/boot/sentinel. The methods of
 * `Watcher` have the names of the functions in watch.sh and lib.sh.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { HELD, MAX_LAG } from "../../../handlers/decide/rules/hold.ts";
import { flatFields } from "../../../handlers/redis/reply-fields.ts";
import { PLACEHOLDER, REDIS_PORT, SENTINEL_PORT } from "../../../model/names.ts";
import { GUARD_REPORT_PARAMETER, parseGuardReport } from "../../../model/servers/guard.ts";
import { minReplicasFor } from "../../../model/settings/settings.ts";
import { GUARD } from "../../../model/timing.ts";
import type { SentinelFile } from "../servers/sentinel.ts";
import {
  askEach,
  askSentinels,
  type Best,
  bestAnswer,
  call,
  entries,
  hasCaughtUp,
  hasKeys,
  hasResigned,
  isGroupMaster,
  isReached,
  replicasOf,
  roleOf,
  type SentinelAnswer,
  type Target,
} from "./answers.ts";
import { answerSentinels, disconnectClients, endHold, goodReplicas, type HeldPod, handlersAreAway, own } from "./hold.ts";

export interface Pod extends HeldPod {
  readonly downAfterMs: number;
  /** REDIS_HA_MIN_REPLICAS_TO_WRITE, which `durability: replicated` sets */
  readonly leastReplicas: number | undefined;
  /** true: an annotation fixes the number at `leastReplicas` (min_replicas_may_rise in standing.sh) */
  readonly hasFixedMinimum?: boolean;
  /** the files that outlast the pod (lasting_files in final-save.sh) */
  readonly lastingFiles: "none" | "rdb" | "aof";
  /** whether the preStop hook has begun */
  isStopping(): boolean;
  log(text: string): void;
}

/**
 * Models usual_down_after in lib.sh. The guard (guard.ts) temporarily overrides a sentinel's down-after. If `ms` is an
 * override, returns the pod's configured down-after. Otherwise returns `ms`.
 */
export const usualDownAfter = (pod: Pod, ms: number): number =>
  ms === GUARD.downAfterMs.lost || ms === GUARD.downAfterMs.busy ? pod.downAfterMs : ms;

const otherSentinels = (pod: Pod): string[] => pod.sentinels().filter((address) => address !== pod.ip);

const isPlaceholder = (ip: string): boolean => ip === PLACEHOLDER.host;

/**
 * Models server.sh: returns the address from which a starting server replicates. A server never starts as a master (law
 * 1 of docs/architecture.md). If no master confirms its role, the result is a placeholder address, at which nothing
 * answers.
 */
export async function chooseMaster(pod: Pod): Promise<{ ip: string; port: number }> {
  const answers = await askSentinels(pod, pod.sentinels());
  const best = bestAnswer(answers);
  const isMaster = best !== undefined && best.ip !== pod.ip && (await isGroupMaster(pod, best.ip));
  if (isMaster && isReached(answers, best.ip, otherSentinels(pod))) return { ip: best.ip, port: REDIS_PORT };
  return { ip: PLACEHOLDER.host, port: PLACEHOLDER.port };
}

/**
 * Models watch.sh, which runs beside Redis. It attaches a disconnected replica to the master that most sentinels have
 * reported for 3 s. It also handles a master that has restarted as a replica: if the sentinels have not replaced that
 * master within down-after, it requests a failover.
 */
export class Watcher {
  readonly #pod: Pod;
  #settled = false;
  #restored = false;
  #target: Target = {};
  #fact = "";
  #factSince = 0;
  #askedAt = Number.NEGATIVE_INFINITY;
  #answers: readonly SentinelAnswer[] = [];
  #best: Best | undefined;
  #restMs = 0;
  #heldSince: number | undefined;
  #highest = 0;
  #quickRounds = 15;

  constructor(pod: Pod) {
    this.#pod = pod;
  }

  async run(): Promise<void> {
    for (;;) {
      this.#restMs = 10_000;
      await this.actOnRole();
      await sleep(this.#settled ? this.#restMs : 1000);
    }
  }

  /** Returns for how many ms `fact` has been unchanged. A call with a different `fact` restarts the timer. */
  #timeObservation(fact: string): number {
    if (this.#fact !== fact) {
      this.#fact = fact;
      this.#factSince = Date.now();
    }
    return Date.now() - this.#factSince;
  }

  async #ask(): Promise<void> {
    this.#answers = await askSentinels(this.#pod, this.#pod.sentinels());
    this.#best = bestAnswer(this.#answers);
  }

  get #majority(): boolean {
    return this.#best !== undefined && this.#best.agreeing * 2 > this.#best.voters;
  }

  async actOnRole(): Promise<void> {
    const pod = this.#pod;
    const [role, ip = "", port, state] = await roleOf(pod, pod.ip);
    if (role === undefined) return;
    if (role === "master") this.#restMs = 2000;
    if (role === "master" || state === "connected")
      return this.#settle(Number(port) === REDIS_PORT ? ip : undefined).then(() => this.#protectWrites(role));
    this.#settled = false;
    this.#target = {};
    if (!isPlaceholder(ip) && state === "sync") {
      this.#fact = "";
      return;
    }
    if (!isPlaceholder(ip)) await this.#restorePriority();
    await this.#ask();
    const named = this.#best?.ip;
    if (named === undefined) this.#fact = "";
    else if (named === pod.ip) {
      if (isPlaceholder(ip) && !(await hasResigned(pod, pod.ip))) await this.#askFailover();
      else this.#fact = "";
    } else if (named === ip) this.#fact = "";
    else await this.#attach(named);
  }

  async #restorePriority(): Promise<void> {
    const pod = this.#pod;
    if (!this.#restored || pod.lastingFiles !== "aof") return;
    const values = flatFields(await own(pod, "CONFIG", "GET", "replica-priority", GUARD_REPORT_PARAMETER));
    const standing = parseGuardReport(values.get(GUARD_REPORT_PARAMETER) ?? "")?.standing ?? "good";
    if (values.get("replica-priority") === "0" && standing === "good" && (await handlersAreAway(pod)))
      await own(pod, "CONFIG", "SET", "replica-priority", "100");
  }

  async #protectWrites(role: string): Promise<void> {
    if (this.#pod.isStopping()) return;
    const values = flatFields(await own(this.#pod, "CONFIG", "GET", MAX_LAG, "min-replicas-to-write"));
    if (values.size !== 2) return;
    if (values.get(MAX_LAG) === HELD) return this.#finishHold(role);
    this.#heldSince = undefined;
    await this.#raiseMinReplicas(role, Number(values.get("min-replicas-to-write")));
    if (Number(values.get(MAX_LAG)) > this.#pod.maxLagS) await this.#restoreMaxLag();
  }

  async #restoreMaxLag(): Promise<void> {
    const pod = this.#pod;
    const title = flatFields(await own(pod, "CONFIG", "GET", GUARD_REPORT_PARAMETER)).get(GUARD_REPORT_PARAMETER);
    if (parseGuardReport(title ?? "")?.state === "armed") return;
    if ((await handlersAreAway(pod)) && !pod.isStopping()) await own(pod, "CONFIG", "SET", MAX_LAG, String(pod.maxLagS));
  }

  async #finishHold(role: string): Promise<void> {
    const pod = this.#pod;
    this.#restMs = 1000;
    if (this.#heldSince === undefined) this.#fact = "";
    this.#heldSince ??= Date.now();
    if (role === "master" && Date.now() - this.#heldSince <= 20_000) await answerSentinels(pod);
    if (!(await handlersAreAway(pod))) return;
    if (role === "master") {
      await this.#ask();
      if (this.#best !== undefined && this.#best.ip !== pod.ip) return this.#attach(this.#best.ip);
      if (Date.now() - this.#heldSince <= 5000) return;
    } else await disconnectClients(pod);
    if (await endHold(pod)) pod.log("ended the hold of writes");
  }

  async #raiseMinReplicas(role: string, value: number): Promise<void> {
    const pod = this.#pod;
    if (pod.hasFixedMinimum) return;
    this.#highest = Math.max(this.#highest, value);
    if (this.#highest === 0 && this.#quickRounds > 0) {
      this.#quickRounds -= 1;
      this.#restMs = 2000;
    }
    if (role !== "master") return;
    const half = minReplicasFor((await goodReplicas(pod, 1)).length + 1, {});
    if (half <= value || (half <= this.#highest && !(await handlersAreAway(pod)))) return;
    if ((await own(pod, "CONFIG", "SET", "min-replicas-to-write", String(half))) !== "OK") return;
    this.#highest = Math.max(this.#highest, half);
    pod.log(`raised min-replicas-to-write to ${half}`);
  }

  async #settle(master: string | undefined): Promise<void> {
    this.#settled = true;
    if (this.#restored) return;
    if (master !== undefined && !(await hasCaughtUp(this.#pod, master, this.#target))) {
      if (this.#target.offset !== undefined) this.#restMs = 1000;
      return;
    }
    for (const parameter of [
      ["replica-priority", "100"],
      ["replica-serve-stale-data", "yes"],
    ]) {
      const reply = await call(this.#pod, this.#pod.ip, REDIS_PORT, [["CONFIG", "SET", ...parameter]], 2000);
      if (reply?.[0] !== "OK") return;
    }
    this.#restored = true;
  }

  async #attach(named: string): Promise<void> {
    const pod = this.#pod;
    if (this.#timeObservation(`named ${named}`) < 3000 || !this.#majority) return;
    if (!(await isGroupMaster(pod, named)) || !isReached(this.#answers, named, otherSentinels(pod))) return;
    pod.log(`attaching to ${named}`);
    await call(pod, pod.ip, REDIS_PORT, [["REPLICAOF", named, String(REDIS_PORT)]], 2000);
    this.#fact = "";
  }

  async #failoverIsSafe(sentinel: string): Promise<boolean> {
    const pod = this.#pod;
    let [having, lacking, absent] = [0, 0, 0];
    for (const { ip, flags } of await replicasOf(pod, sentinel)) {
      if (/s_down|disconnected/.test(flags)) absent += 1;
      else if (await hasKeys(pod, ip)) having += 1;
      else lacking += 1;
    }
    if (having > 0) return lacking === 0;
    return lacking > 0 && absent === 0 && !(await hasKeys(pod, pod.ip));
  }

  /** Returns whether any sentinel reports a failover in progress. Asks the sentinels one at a time. */
  async #failoverIsOn(): Promise<boolean> {
    for (const address of this.#pod.sentinels()) {
      const [answer] = await askSentinels(this.#pod, [address]);
      if (answer?.fields.get("flags")?.includes("failover_in_progress") === true) return true;
    }
    return false;
  }

  async #askFailover(): Promise<void> {
    const pod = this.#pod;
    const held = this.#timeObservation("own");
    if (held < pod.downAfterMs || Date.now() - this.#askedAt < 2 * pod.downAfterMs + 1000) return;
    await this.#ask();
    if (this.#best?.ip !== pod.ip || !this.#majority) return;
    this.#askedAt = Date.now();
    const top = this.#answers.filter(({ epoch }) => epoch === this.#best?.epoch);
    const sentinel = (top.find(({ from }) => from !== pod.ip) ?? top[0])?.from;
    if (sentinel === undefined || !(await this.#failoverIsSafe(sentinel))) return;
    // Check again, because Sentinel may have started or finished its own failover meanwhile. A second failover would
    // replace the new master.
    if (await this.#failoverIsOn()) return;
    const [answer] = await askSentinels(pod, [sentinel]);
    if (answer === undefined || answer.epoch !== this.#best.epoch || answer.ip !== pod.ip) return;
    if ((await roleOf(pod, pod.ip))[0] !== "slave") return;
    const reply = await call(pod, sentinel, SENTINEL_PORT, [["SENTINEL", "FAILOVER", pod.group]], 2000);
    pod.log(`asked the sentinel ${sentinel} for a failover: ${String(reply?.[0] ?? "no answer")}`);
  }
}

const SLOT_WAIT_MS = 15_000;

/**
 * Models docker/boot/sentinel: returns the configuration file of a new sentinel. The master and the epochs in the file
 * come from the other sentinels.
 * @param slot returns the pod's slot, a number from the handlers that determines the sentinel's ID
 */
export async function makeSentinelFile(
  pod: Pod,
  slot: () => string | undefined,
  identity: (of: string) => string,
  uid: string,
): Promise<SentinelFile> {
  const from = Date.now();
  while (slot() === undefined && Date.now() - from < SLOT_WAIT_MS) await sleep(100);
  const myId = identity(slot() ?? uid);
  const replies = await askEach(pod, otherSentinels(pod));
  const answers = replies.filter((reply) => typeof reply === "object");
  const best = bestAnswer(answers);
  const peer = answers.find(({ epoch, ip }) => epoch === best?.epoch && ip === best.ip);
  if (best === undefined || peer === undefined) return { myId, currentEpoch: 0, master: undefined };
  const mayVote =
    best.agreeing * 2 > best.voters ||
    !replies.includes(undefined) ||
    (await call(pod, best.ip, REDIS_PORT, [["PING"]])) !== undefined;
  if (!mayVote) return { myId, currentEpoch: 0, master: undefined };
  // Prevent a double vote: this sentinel reuses the ID of the sentinel that it replaces, which may have voted already.
  // Ask the peers for the latest election, and start as if this sentinel had voted in it.
  let voted = best.epoch;
  for (const { from: address, ip, port } of answers) {
    const reply = await call(pod, address, SENTINEL_PORT, [["SENTINEL", "IS-MASTER-DOWN-BY-ADDR", ip, String(port), "0", myId]]);
    const ballot = reply?.[0];
    if (Array.isArray(ballot)) voted = Math.max(voted, Number(ballot[2]));
    for (const { voted: seen } of await entries(pod, address, "SENTINELS")) voted = Math.max(voted, seen);
  }
  const number = (name: string): number => Number(peer.fields.get(name));
  const living = ({ flags }: { flags: string }): boolean => !/s_down|disconnected/.test(flags);
  const replicas = (await replicasOf(pod, peer.from))
    .filter((one) => living(one) && one.ip !== best.ip)
    .map(({ ip }) => ({ ip, port: REDIS_PORT }));
  const peerId = String((await call(pod, peer.from, SENTINEL_PORT, [["SENTINEL", "MYID"]]))?.[0] ?? "");
  const others = (await entries(pod, peer.from, "SENTINELS")).filter((one) => living(one) && one.runId !== myId);
  return {
    myId,
    currentEpoch: voted,
    master: {
      ip: best.ip,
      port: REDIS_PORT,
      quorum: number("quorum"),
      downAfter: usualDownAfter(pod, number("down-after-milliseconds")),
      failoverTimeout: number("failover-timeout"),
      parallelSyncs: number("parallel-syncs"),
      configEpoch: best.epoch,
      leaderEpoch: voted,
      replicas,
      sentinels: [
        ...(peerId === "" ? [] : [{ ip: peer.from, port: SENTINEL_PORT, runId: peerId }]),
        ...others.map(({ ip, runId }) => ({ ip, port: SENTINEL_PORT, runId })),
      ],
    },
  };
}

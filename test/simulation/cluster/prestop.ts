/**
 * Models the preStop hook (docker/boot/prestop). The hook keeps a terminating master running until another server is
 * the master. If the handlers do not move the master role in time, the hook asks Sentinel for a failover.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { hasEveryByte } from "../../../handlers/act/offsets.ts";
import { AWAITED_PARAMETER } from "../../../handlers/decide/rules/stopping.ts";
import { flatFields } from "../../../handlers/redis/reply-fields.ts";
import { REDIS_PORT, SENTINEL_PORT } from "../../../model/names.ts";
import { askEach, askSentinels, bestAnswer, call, hasResigned, info, infoValue, replicasOf, roleOf } from "./answers.ts";
import type { Pod } from "./boot.ts";
import {
  announceEnding,
  announceHandOver,
  isSaveDue,
  isToldToSave,
  prepareFinalSave,
  type Successor,
  successorState,
} from "./final-save.ts";
import { disconnectClients, endHold, goodReplicas, hold, own } from "./hold.ts";

/**
 * How long preStop waits for the handlers, in ms, before it hands over through Sentinel. If the handlers are connected
 * to the server, preStop waits up to five times as long.
 */
const HANDLERS_MS = 2000;
/** Connected handlers get all of a long grace period, except this time in ms. */
const OWN_ATTEMPTS_MS = 20_000;
/** Time in ms for which the server keeps running after it has become a replica. */
const ROUTED_MS = 3000;
/** Time in ms for which the server stays a held master after a hand-over by the hook. */
const RETIRE_MS = 3500;

/** The variables of the script that outlast a try. */
export interface Hook {
  /** the sentinel that was asked for a failover, until it has said that it runs none */
  askedSentinel?: string | undefined;
  keptAt: number | undefined;
  replicas: readonly string[];
  unfinishedSince: number | undefined;
}

export async function preStop(pod: Pod, graceMs: number): Promise<void> {
  const started = Date.now();
  const elapsed = (): number => Date.now() - started;
  const bound = Math.max(1000, graceMs - 5000);
  const mayGoOn = (): boolean => elapsed() < bound;
  let waits = await chooseWaits(pod, bound);
  const hook: Hook = { keptAt: undefined, replicas: [], unfinishedSince: undefined };
  // Only a master with lasting files reads the marks of the other pods, so the model saves these commands elsewhere.
  const keepsFiles = pod.lastingFiles !== "none";
  const mayExpectPods = !keepsFiles && !(await handlersAreThere(pod)) && (await goodReplicas(pod, 6)).length > 0;
  const savesFirst = (successor: Successor): Promise<boolean> =>
    endIfSaveComesFirst(pod, successor, hook, { elapsedMs: elapsed(), graceMs, mayGoOn });
  let isAnnounced = false;
  let areHandlersTold = false;
  let wasBusy = false;
  let busyMs = 0;
  let aloneSince: number | undefined;
  let attemptedAt: number | undefined;
  let followingSince: number | undefined;
  while (elapsed() < bound) {
    const askedAt = Date.now();
    if (!isAnnounced) isAnnounced = await announceEnding(pod);
    const [role] = await roleOf(pod, pod.ip);
    if (role === "slave") {
      const isResigned = await hasResigned(pod, pod.ip);
      if (keepsFiles && (await (isResigned ? savesFirst("unfinished") : isToldToSave(pod)))) return;
      followingSince = isResigned ? Date.now() : (followingSince ?? Date.now());
      if (Date.now() - followingSince >= ROUTED_MS) return;
    } else if (role === "master") {
      followingSince = undefined;
      if (isAnnounced && !areHandlersTold) {
        areHandlersTold = true;
        await tellHandlers(pod);
      }
      if (wasBusy && elapsed() - busyMs >= HANDLERS_MS) {
        wasBusy = false;
        waits = await chooseWaits(pod, bound - busyMs);
      }
      if (hook.keptAt !== undefined && Date.now() - hook.keptAt >= 500) {
        const retired = (await followPromoted(pod, mayGoOn, hook)) || (await resumeWrites(pod, hook));
        if (retired === "by the hook") return;
        if (retired !== false) continue;
      }
      if (keepsFiles && (await savesFirst(await successorState(pod)))) return;
      if ((await infoValue(pod, pod.ip, "connected_slaves")) === "0") {
        aloneSince ??= Date.now();
        if (Date.now() - aloneSince < waits.noReplicaMs) {
          await sleep(100);
          continue;
        }
        const retired = await followMovedRole(pod, mayGoOn);
        if (retired === "by the hook") return;
        if (retired !== false) continue;
        if (pod.sentinels().every((ip) => ip === pod.ip) && !mayExpectPods && !(await isToldOfPod(pod))) {
          pod.log("prestop: this master has no replica, so there is no switchover");
          return;
        }
        await sleep(1000);
        continue;
      }
      aloneSince = undefined;
      const again = attemptedAt === undefined || (Date.now() - attemptedAt >= 2000 && elapsed() <= bound - 4000);
      if (!wasBusy && elapsed() - busyMs >= waits.handlersMs && again) {
        if (hook.askedSentinel === undefined && (await goodReplicas(pod, 2)).length > 0) {
          const retired = await handOver(pod, mayGoOn, hook);
          if (retired === "by the hook") return;
          if (retired !== false) continue;
          attemptedAt = Date.now();
        }
      }
    } else if ((await own(pod, "PING")) instanceof Error) {
      if (elapsed() - busyMs >= 5 * HANDLERS_MS || elapsed() * 3 >= graceMs) return;
    } else {
      // The hook of a server that has ended is killed with its container.
      wasBusy = true;
      busyMs += Date.now() - askedAt;
    }
    await sleep(100);
  }
  if (followingSince === undefined) pod.log("prestop: still the master, ending nevertheless");
}

/** Returns whether the hook ends. */
async function endIfSaveComesFirst(
  pod: Pod,
  successor: Successor,
  hook: Hook,
  { elapsedMs, graceMs, mayGoOn }: { elapsedMs: number; graceMs: number; mayGoOn: () => boolean },
): Promise<boolean> {
  hook.unfinishedSince = successor === "ready" ? undefined : (hook.unfinishedSince ?? Date.now());
  if (hook.unfinishedSince === undefined) return false;
  if (successor === "unfinished") {
    const hasWaited = Date.now() - hook.unfinishedSince >= ROUTED_MS;
    if (pod.lastingFiles !== "rdb" || !hasWaited || !(await isSaveDue(pod, elapsedMs, graceMs))) return false;
    const retired = await followMovedRole(pod, mayGoOn);
    if (retired !== false) return retired === "by the hook";
  }
  pod.log("prestop: no server can take over, so this one stops the writes and saves to its volume");
  await prepareFinalSave(pod);
  return true;
}

async function handlersAreThere(pod: Pod): Promise<boolean> {
  return / name=redis-ha/.test(String((await call(pod, pod.ip, REDIS_PORT, [["CLIENT", "LIST"]]))?.[0] ?? ""));
}

async function isToldOfPod(pod: Pod): Promise<boolean> {
  return flatFields(await own(pod, "CONFIG", "GET", AWAITED_PARAMETER)).get(AWAITED_PARAMETER) === "1";
}

async function chooseWaits(pod: Pod, usableMs: number): Promise<{ handlersMs: number; noReplicaMs: number }> {
  if (!(await handlersAreThere(pod))) return { handlersMs: HANDLERS_MS, noReplicaMs: 2000 };
  const handlersMs = Math.max(Math.min(5 * HANDLERS_MS, usableMs / 2), usableMs - OWN_ATTEMPTS_MS);
  return { handlersMs, noReplicaMs: Math.min(5000, handlersMs) };
}

async function tellHandlers(pod: Pod): Promise<void> {
  for (const ip of pod.sentinels().slice(0, 2)) {
    const [answer] = await askSentinels(pod, [ip]);
    const syncs = answer?.fields.get("parallel-syncs");
    if (syncs === undefined) continue;
    await call(pod, ip, SENTINEL_PORT, [["SENTINEL", "SET", pod.group, "parallel-syncs", syncs]]);
    return;
  }
}

async function eligibleReplicas(pod: Pod, sentinel: string): Promise<string[]> {
  const eligible = new Set(await goodReplicas(pod, 6));
  for (const { ip, flags } of await replicasOf(pod, sentinel)) {
    if (flags.includes("s_down")) continue;
    const priority = await infoValue(pod, ip, "slave_priority");
    if (priority === undefined ? !flags.includes("disconnected") : priority !== "0") eligible.add(ip);
  }
  return [...eligible];
}

interface Named {
  readonly ip: string | undefined;
  readonly sentinel: string | undefined;
  readonly byMajority: boolean;
}

async function named(pod: Pod): Promise<Named> {
  const answers = await askSentinels(pod, pod.sentinels());
  const best = bestAnswer(answers);
  const top = answers.filter(({ epoch }) => epoch === best?.epoch);
  const byMajority = best !== undefined && best.agreeing * 2 > best.voters;
  return { ip: best?.ip, sentinel: (top.find(({ from }) => from !== pod.ip) ?? top[0])?.from, byMajority };
}

async function followMovedRole(pod: Pod, mayGoOn: () => boolean): Promise<Retired> {
  const { ip } = await named(pod);
  if (ip === undefined || ip === pod.ip || (await roleOf(pod, ip))[0] !== "master") return false;
  return await retire(pod, ip, mayGoOn);
}

/** How a try to leave the role of master ends: it failed, the handlers finished it, or the hook demoted the server. */
type Retired = false | "by the handlers" | "by the hook";

/** Holds the writes, disconnects the clients while the Service moves, and then makes this server a replica of `ip`. */
async function retire(pod: Pod, ip: string, mayGoOn: () => boolean): Promise<Retired> {
  if (!(await hold(pod)) && !(await hold(pod))) return false;
  const held = Date.now();
  let cutAt = Number.NEGATIVE_INFINITY;
  while (Date.now() - held < RETIRE_MS && mayGoOn()) {
    if ((await roleOf(pod, pod.ip))[0] === "slave") return "by the handlers";
    if (Date.now() - cutAt >= 1000) {
      cutAt = Date.now();
      await disconnectClients(pod);
    }
    await sleep(100);
  }
  if ((await roleOf(pod, ip))[0] === "slave") return false;
  for (let attempt = 0; attempt < 3; attempt += 1) {
    await own(pod, "REPLICAOF", ip, String(REDIS_PORT));
    if ((await roleOf(pod, pod.ip))[0] === "slave") {
      pod.log(`prestop: ${ip} is the master now; this server follows it and ends`);
      return "by the hook";
    }
    await sleep(100);
  }
  return false;
}

/** Waits for up to 1 s until each replica that Sentinel may choose has all data of the master. */
async function caughtUp(pod: Pod, sentinel: string, hook: Hook): Promise<boolean> {
  const master = await info(pod, pod.ip);
  if (master.get("role") !== "master") return false;
  const from = Date.now();
  while (Date.now() - from <= 1000) {
    const replicas = await eligibleReplicas(pod, sentinel);
    hook.replicas = replicas;
    let behind = replicas.length === 0;
    for (const ip of replicas) if (!hasEveryByte(await info(pod, ip), master)) behind = true;
    if (!behind) return true;
    await sleep(100);
  }
  return false;
}

/** Whether a sentinel has a failover of this group in progress. */
async function failoverIsOn(pod: Pod): Promise<boolean> {
  const replies = await Promise.all(
    pod.sentinels().map((ip) => call(pod, ip, SENTINEL_PORT, [["SENTINEL", "MASTER", pod.group]])),
  );
  return JSON.stringify(replies).includes("failover_in_progress");
}

export async function handOver(pod: Pod, mayGoOn: () => boolean, hook: Hook): Promise<Retired> {
  const followed = await followMovedRole(pod, mayGoOn);
  if (followed !== false) return followed;
  const { ip, sentinel, byMajority } = await named(pod);
  if (ip !== pod.ip || sentinel === undefined || !byMajority) return false;
  if (!(await caughtUp(pod, sentinel, hook))) return false;
  if (!(await announceHandOver(pod)) || (await own(pod, "PUBLISH", "redis-ha:prestop", "look")) === undefined) {
    await announceEnding(pod);
    return false;
  }
  pod.log(`prestop: switching over by the sentinel ${sentinel}`);
  if (!(await hold(pod)) || !(await caughtUp(pod, sentinel, hook))) return resumeWrites(pod, hook);
  const reply = String((await call(pod, sentinel, SENTINEL_PORT, [["SENTINEL", "FAILOVER", pod.group]], 2000))?.[0] ?? "");
  if (!/^(OK)?$|INPROG/.test(reply)) return resumeWrites(pod, hook);
  hook.askedSentinel = sentinel;
  await hold(pod);
  const waited = Date.now();
  while (Date.now() - waited <= 4000) {
    const retired = await followPromoted(pod, mayGoOn, hook);
    if (retired !== false) return retired;
    await sleep(100);
  }
  while ((await failoverIsOn(pod)) && mayGoOn()) {
    await hold(pod);
    const retired = await followPromoted(pod, mayGoOn, hook);
    if (retired !== false) return retired;
    await sleep(100);
  }
  return (await followPromoted(pod, mayGoOn, hook)) || resumeWrites(pod, hook);
}

async function followPromoted(pod: Pod, mayGoOn: () => boolean, { replicas }: Hook): Promise<Retired> {
  const now = await named(pod);
  let to = now.ip === pod.ip ? undefined : now.ip;
  for (const replica of replicas) if (to === undefined && (await roleOf(pod, replica))[0] === "master") to = replica;
  return to !== undefined && (await retire(pod, to, mayGoOn));
}

async function mayStillPromote(pod: Pod, { askedSentinel }: Hook): Promise<boolean> {
  if (askedSentinel === undefined) return false;
  const [answer] = await askEach(pod, [askedSentinel]);
  return answer === undefined || (answer !== "none" && answer.fields.get("flags")?.includes("failover_in_progress") === true);
}

async function resumeWrites(pod: Pod, hook: Hook): Promise<false> {
  if (await mayStillPromote(pod, hook)) {
    hook.keptAt = Date.now();
    return false;
  }
  hook.askedSentinel = undefined;
  await announceEnding(pod);
  hook.keptAt = (await endHold(pod)) ? undefined : Date.now();
  return false;
}

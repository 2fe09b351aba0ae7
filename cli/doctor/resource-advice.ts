/** Doctor's checks of the memory and the CPU of a group's servers (docs/sizing.md). */

import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { amountOf } from "../../model/servers/resources.ts";
import { mebibytes } from "../../model/status/pod-remarks.ts";
import { MIB } from "../../model/text/amounts.ts";
import { type Remark, SERVER_CHECKS } from "../../webhook/pod/server-checks.ts";
import { type NewestPod, ofServers, printedPodsOf } from "./group-pods.ts";
import { placeOfOption } from "./option-place.ts";

/**
 * The memory limit as a multiple of maxmemory. During a snapshot each changed page exists twice, so `advised` covers any
 * rate of writes. Below `risky`, an ordinary rate can get the server killed.
 */
const HEADROOM = { advised: 2, risky: 1.5 } as const;
/** `maxmemory 1gb` under a limit of `2G` is about twice, although the units differ by 7 %. */
const TOLERANCE = 0.9;

const reserve = ({ workload, server }: NewestPod, bytes: number): Advice =>
  ADVICE.reserveMemory(workload, server?.name ?? "redis", bytes);

export const memory = ofServers("memory", (newest, facts) => {
  const pods = printedPodsOf(facts, newest.group);
  const servers = pods.filter((pod) => pod.memory !== undefined);
  const running = servers.find(({ name }) => name === newest.fact.name) ?? servers[0];
  // Without an answer of a server, its maxmemory is not known.
  if (running === undefined) return [];
  const maxmemory = running.memory?.maxmemoryBytes;
  const request = amountOf(newest.server, newest.pod.spec, "requests", "memory") / 1000;
  const limit = amountOf(newest.server, newest.pod.spec, "limits", "memory") / 1000;
  const hint = (problem: string, advice: Advice): Remark[] => [{ level: "hint", problem, advice }];

  if (maxmemory === undefined) {
    const size = Math.floor(limit / HEADROOM.advised / MIB);
    // A maxmemory near the present data would stop the writes, or evict keys.
    const hasRoom = pods.every(({ memory }) => (memory?.usedBytes ?? 0) < size * MIB * TOLERANCE);
    return hint(
      "has no maxmemory, so its data can grow until all its servers are killed for lack of memory",
      hasRoom
        ? ADVICE.setServerOption(newest.workload, placeOfOption(facts, newest, "maxmemory"), "maxmemory", `${size}mb`)
        : ADVICE.chooseMaxmemory(),
    );
  }
  const advised = maxmemory * HEADROOM.advised;
  const advice = reserve(newest, advised);
  if (limit === 0) return hint("has no memory limit, so it can take the memory of other pods on its nodes", advice);
  if (limit < advised * TOLERANCE) {
    const problem = `has maxmemory ${mebibytes(maxmemory)} under a memory limit of ${mebibytes(limit)}. A full server needs up to twice its maxmemory during a save or a full sync, and is killed at the limit`;
    return [{ level: limit < maxmemory * HEADROOM.risky ? "warning" : "hint", problem, advice }];
  }
  const evicted = `requests ${mebibytes(request)} of memory, but may need ${mebibytes(advised)}. A node that runs short evicts pods that use more than they request`;
  return request < advised * TOLERANCE ? hint(evicted, reserve(newest, limit)) : [];
});

export const cpu = ofServers("cpu", SERVER_CHECKS.cpu);

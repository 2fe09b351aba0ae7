/** Doctor's checks of the memory and the CPU of a group's servers (docs/sizing.md). */

import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { amountOf } from "../../model/servers/resources.ts";
import { mebibytes } from "../../model/status/pod-remarks.ts";
import { SERVER_CHECKS } from "../../webhook/pod/server-checks.ts";
import { type Check, type Facts, type Finding, finding } from "./findings.ts";
import { type NewestPod, ofNewestPods, ofServers, printedPodsOf } from "./group-pods.ts";
import { placeOfOption } from "./option-place.ts";

/**
 * The memory limit as a multiple of maxmemory. During a snapshot each changed page exists twice, so `advised` covers any
 * rate of writes. Below `risky`, an ordinary rate can get the server killed.
 */
const HEADROOM = { advised: 2, risky: 1.5 } as const;
/** `maxmemory 1gb` under a limit of `2G` is about twice, although the units differ by 7 %. */
const TOLERANCE = 0.9;
const MIB = 1024 * 1024;

const reserve = ({ workload, server }: NewestPod, bytes: number): Advice =>
  ADVICE.reserveMemory(workload, server?.name ?? "redis", bytes);

export const memory: Check = (facts) =>
  ofNewestPods(facts, (newest) => {
    const servers = printedPodsOf(facts, newest.group).filter((pod) => pod.memory !== undefined);
    const running = servers.find(({ name }) => name === newest.fact.name) ?? servers[0];
    // Without an answer of a server, its maxmemory is not known.
    return running === undefined ? [] : memoryFindings(facts, newest, running.memory?.maxmemoryBytes);
  });

function memoryFindings(facts: Facts, newest: NewestPod, maxmemory: number | undefined): Finding[] {
  const { name } = newest.group;
  const request = amountOf(newest.server, newest.pod.spec, "requests", "memory") / 1000;
  const limit = amountOf(newest.server, newest.pod.spec, "limits", "memory") / 1000;
  const hint = (message: string, mend: Advice): Finding[] => [finding("hint", "memory", message, mend)];

  if (maxmemory === undefined) {
    const size = Math.floor(limit / HEADROOM.advised / MIB);
    // A maxmemory near the present data would stop the writes, or evict keys.
    const hasRoom = printedPodsOf(facts, newest.group).every(({ memory }) => (memory?.usedBytes ?? 0) < size * MIB * TOLERANCE);
    return hint(
      `${name} has no maxmemory, so its data can grow until all its servers are killed for lack of memory`,
      hasRoom
        ? ADVICE.setServerOption(newest.workload, placeOfOption(facts, newest, "maxmemory"), "maxmemory", `${size}mb`)
        : ADVICE.chooseMaxmemory(),
    );
  }
  const advised = maxmemory * HEADROOM.advised;
  if (limit === 0)
    return hint(`${name} has no memory limit, so it can take the memory of other pods on its nodes`, reserve(newest, advised));
  if (limit < advised * TOLERANCE)
    return [
      finding(
        limit < maxmemory * HEADROOM.risky ? "warning" : "hint",
        "memory",
        `${name} has maxmemory ${mebibytes(maxmemory)} under a memory limit of ${mebibytes(limit)}. A full server needs up to twice its maxmemory during a save or a full sync, and is killed at the limit`,
        reserve(newest, advised),
      ),
    ];
  if (request < advised * TOLERANCE)
    return hint(
      `${name} requests ${mebibytes(request)} of memory, but may need ${mebibytes(advised)}. A node that runs short evicts pods that use more than they request`,
      reserve(newest, limit),
    );
  return [];
}

export const cpu = ofServers(SERVER_CHECKS.cpu, "cpu");

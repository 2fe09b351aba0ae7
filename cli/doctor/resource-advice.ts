/** Doctor's checks of the memory and the CPU of a group's servers (docs/sizing.md). */

import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { cpuLimitText, LEAST_CPU_LIMIT } from "../../model/servers/cpu-limit.ts";
import { thousandths } from "../../model/settings/quantity.ts";
import { mebibytes } from "../../model/status/pod-remarks.ts";
import { type Check, type Facts, type Finding, finding } from "./findings.ts";
import { type NewestPod, ofNewestPods, printedPodsOf } from "./group-pods.ts";
import { placeOfOption } from "./option-place.ts";

/**
 * The memory limit as a multiple of maxmemory. During a snapshot each changed page exists twice, so `advised` covers any
 * rate of writes. Below `risky`, an ordinary rate can get the server killed.
 */
const HEADROOM = { advised: 2, risky: 1.5 } as const;
/** `maxmemory 1gb` under a limit of `2G` is about twice, although the units differ by 7 %. */
const TOLERANCE = 0.9;
const MIB = 1024 * 1024;

type Side = "requests" | "limits";

/** The container's own value, or else the value for the whole pod. In thousandths; undefined if neither is set. */
function amountOf({ pod, server }: NewestPod, side: Side, resource: "cpu" | "memory"): number | undefined {
  const quantity = server?.resources?.[side]?.[resource] ?? pod.spec?.resources?.[side]?.[resource];
  return quantity === undefined ? undefined : thousandths(quantity);
}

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
  const [request, limit] = (["requests", "limits"] as const).map((side) => (amountOf(newest, side, "memory") ?? 0) / 1000) as [
    number,
    number,
  ];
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

export const cpu: Check = (facts) =>
  ofNewestPods(facts, (newest) => {
    const { name } = newest.group;
    const limit = amountOf(newest, "limits", "cpu");
    if (limit !== undefined)
      return [
        finding(limit < LEAST_CPU_LIMIT ? "warning" : "hint", "cpu", `${name} ${cpuLimitText(limit)}`, ADVICE.removeCpuLimit()),
      ];
    if (amountOf(newest, "requests", "cpu")) return [];
    const message = `${name} has no CPU request, so on a busy node its servers get almost no CPU time`;
    return [finding("hint", "cpu", message, ADVICE.requestCpu(newest.workload, newest.server?.name ?? "redis"))];
  });

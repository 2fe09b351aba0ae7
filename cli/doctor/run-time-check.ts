/** This check of `redis-ha doctor` prints the lines that make settings and users last that only the servers' memory has. Pure. */

import { ADVICE } from "../../model/advice/catalogue.ts";
import type { GroupId } from "../../model/facts.ts";
import { MIB } from "../../model/text/amounts.ts";
import { listed } from "../../model/text/short.ts";
import { type Check, type Finding, finding } from "./findings.ts";
import { ofNewestPods } from "./group-pods.ts";
import { placeOfOption } from "./option-place.ts";
import { statusOf } from "./passing.ts";

export const runTimeChanges: Check = ({ groups }) =>
  groups.flatMap(({ namespace, cluster, runTime }) => [
    ...ofSettings(`${namespace}/${cluster}`, runTime?.settings ?? []),
    ...ofUsers(`${namespace}/${cluster}`, runTime?.users ?? []),
  ]);

function ofSettings(group: string, lines: readonly string[]): Finding[] {
  if (lines.length === 0) return [];
  const options = lines.flatMap((line) => `--${line}`.split(" ")).map((word) => (word === '""' ? word : JSON.stringify(word)));
  return [
    finding(
      "warning",
      "run-time",
      `${group} has settings from its plain Redis that the manifest lacks. They end when all pods restart at once, or with a rollout that changes the configuration or the server's version`,
      ADVICE.keepCarriedSettings(options, lines),
    ),
  ];
}

function ofUsers(group: string, names: readonly string[]): Finding[] {
  if (names.length === 0) return [];
  return [
    finding(
      "hint",
      "run-time",
      `${group} has users that were made with ACL SETUSER: ${listed(names)}. redis-ha restores them after a restart, but neither a backup nor your manifest has them`,
      ADVICE.keepUsers(),
    ),
  ];
}

const sizeText = (bytes: number): string => (bytes > 0 && bytes % MIB === 0 ? `${bytes / MIB}mb` : String(bytes));

/** redis-ha asks for a lower maxmemory when a full sync has no room. The cache should not stay smaller unnoticed. */
function ofLoweredMaxmemory(group: GroupId, running: number, configured: number): Finding {
  const message = `${group.namespace}/${group.cluster} runs with maxmemory ${sizeText(running)}, less than the ${sizeText(configured)} of its manifest`;
  return finding("hint", "run-time", message, ADVICE.restoreMaxmemory(group, sizeText(configured)));
}

/** Asks the newest pod, because it has the present manifest. */
export const runTimeMaxmemory: Check = (facts) =>
  ofNewestPods(facts, (newest) => {
    const { pods = [], runTime } = statusOf(facts, newest.group) ?? {};
    const { memory, configuredMaxmemoryBytes: configured } = pods.find(({ name }) => name === newest.fact.name) ?? {};
    const running = memory?.maxmemoryBytes ?? 0;
    const isCarried = runTime?.settings.some((line) => line.startsWith("maxmemory ")) === true;
    if (memory === undefined || configured === undefined || configured === running) return [];
    const hints = running > 0 && running < configured ? [ofLoweredMaxmemory(newest.group, running, configured)] : [];
    if (isCarried) return hints;
    const message = `${newest.group.name} has maxmemory ${sizeText(running)} only in memory. When all pods restart at once, or a rollout changes the configuration, it is ${sizeText(configured)} again`;
    const mend = ADVICE.setServerOption(
      newest.workload,
      placeOfOption(facts, newest, "maxmemory"),
      "maxmemory",
      sizeText(running),
    );
    return [finding("warning", "run-time", message, mend), ...hints];
  });

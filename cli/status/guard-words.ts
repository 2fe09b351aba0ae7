/** Says in words whether the guard of a pod is armed, and why not (docs/guard.md). For `status` and `doctor`. */

import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION } from "../../model/names.ts";
import type { GuardStatus } from "../../model/status/status.ts";
import { listed } from "../../model/text/short.ts";
import type { PrintedPod } from "./printed.ts";

export interface Unarmed {
  readonly pods: string;
  readonly state: GuardStatus["state"];
  readonly why: string;
  readonly help: Advice;
}

/** @param others how many other pods of the group have a sentinel */
function wordsOf(
  { state, connected, peers }: GuardStatus,
  others: number,
  mesh: PrintedPod["mesh"],
): readonly [why: string, help: Advice] {
  switch (state) {
    case "disabled":
      return [`${ANNOTATION.guard}, ${ANNOTATION.downAfter} or ${ANNOTATION.sentinel} switches it off`, ADVICE.enableGuard()];
    case "no-master":
      return ["the pod's sentinel watches no master", ADVICE.waitForMaster()];
    case "no-answer":
      return ["the pod's Redis or sentinel does not answer it", ADVICE.readGuardLogs()];
    case "few-peers":
      if (peers < others && others >= 2)
        return [`it has found ${peers} of the ${others} other pods so far`, ADVICE.waitForGuards()];
      return [
        `it knows ${peers} other ${peers === 1 ? "pod" : "pods"}, which is too few for a majority`,
        ADVICE.addPodsForGuard(),
      ];
    case "many-peers":
      return [`the group has more than ${peers + 1} sentinels`, ADVICE.runFewerPods()];
    case "settings":
      return [
        "quorum or min-replicas-to-write is too low to prevent two masters",
        ADVICE.waitFor("redis-ha to adapt both to the number of pods"),
      ];
    case "unconnected":
      if (mesh !== undefined && connected === 0)
        return [`it reaches no other guard in the service mesh ${mesh}`, ADVICE.excludeGuardFromMesh(mesh)];
      return [`it is connected to ${connected} of ${peers} other guards`, ADVICE.openGuardPort()];
    case "proxied":
      return [
        `${mesh === undefined ? "a proxy" : `the service mesh ${mesh}`} is between the guards`,
        ADVICE.excludeGuardFromMesh(mesh),
      ];
    case "starting":
      return ["it is starting", ADVICE.waitFor("the guard to start")];
    default:
      return [state, ADVICE.useInstalledProgram()];
  }
}

/** The pods whose guard is not armed, grouped by the reason. */
export function unarmedGuards(pods: readonly PrintedPod[]): Unarmed[] {
  const others = pods.filter(({ sentinel }) => Boolean(sentinel)).length - 1;
  const each = pods.flatMap(({ name, guard, mesh }) => {
    if (guard === undefined || guard.state === "armed") return [];
    const [why, help] = wordsOf(guard, others, mesh);
    return [{ pods: name, state: guard.state, why, help }];
  });
  return each
    .filter((one, at) => each.findIndex(({ why }) => why === one.why) === at)
    .map((first) => ({ ...first, pods: listed(each.filter(({ why }) => why === first.why).map(({ pods }) => pods)) }));
}

/** One line for the armed guards, and one for each reason why others are not. Empty if no guard has reported. */
export function guardLines(pods: readonly PrintedPod[]): string[] {
  const servers = pods.filter(({ role }) => role !== "sentinel");
  const armed = servers.filter(({ guard }) => guard?.state === "armed").length;
  const paused = servers.flatMap(({ name, guard }) => (guard?.pauses ? [`${guard.pauses} in ${name}`] : []));
  if (servers.every(({ guard }) => guard === undefined)) return [];
  return [
    `  guards     ${armed} of ${servers.length} are armed (ready to pause a master that is cut off)${paused.length === 0 ? "" : `; pauses: ${listed(paused)}`}`,
    ...unarmedGuards(pods).map(({ pods, why }) => `             not armed in ${pods}: ${why}`),
  ];
}

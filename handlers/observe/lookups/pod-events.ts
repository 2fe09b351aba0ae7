/**
 * Reads the kubelet's Events of a pod whose status does not say why it stands still or was stopped. A failed mount and
 * the output of a probe are only there. Each cause needs one read, in the background. A calm group reads nothing.
 */
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { CoreEvent } from "../../../kube/types.ts";
import type { GroupFacts, PodFact } from "../../../model/facts.ts";
import type { Memory } from "../../../model/memory.ts";
import type { Obstacle } from "../../../model/status/causes.ts";
import { CAUSES } from "../../../model/timing.ts";
import { mayBeProbe, restartByKubelet } from "../../decide/diagnosis/kills.ts";
import { mayFailOwnProbe, VAGUE } from "../../decide/diagnosis/stalls.ts";
import type { GroupOptions } from "../source.ts";
import { quoted } from "../watch/kubelet-words.ts";
import { LookupOfEach, type Need, ONCE } from "./lookup.ts";

/** A pod has about ten Events. `pods` limits the reads of a group: a message names only one cause. */
const MAX = { events: 100, pods: 3, words: 200 } as const;
/** How long before a container's end the kubelet may have written that it stops it, beyond the grace period. */
const KILLING_MS = 15_000;

export interface PodEvent extends Obstacle {
  readonly at: number;
}

type Options = Pick<GroupOptions, "kube" | "group" | "log">;

export function lookUpPodEvents(options: Options): (facts: GroupFacts, memory: Memory) => GroupFacts["podEvents"] {
  const lookups = new LookupOfEach<Obstacle | undefined>("the Events of a pod", options.log);
  return (facts, memory) => {
    const needs = new Map<string, Need<Obstacle | undefined>>();
    for (const member of facts.members) {
      if (needs.size >= MAX.pods) break;
      const { pod } = member;
      const about = occasion(pod, facts, memory);
      if (about !== undefined) needs.set(pod.uid, needOf(options, pod, about));
      // The occasion is the same as after a minute, so the answer then stays.
      else if (mayFailOwnProbe(member, facts.at, memory.progress?.get(pod.uid)))
        needs.set(pod.uid, { ...needOf(options, pod, "ContainersNotReady"), maxAgeMs: CAUSES.probeReadMs });
    }
    const answers = lookups.of(needs);
    if (answers.size === 0) return undefined;
    return new Map([...answers].flatMap(([uid, found]) => (found === undefined ? [] : [[uid, found]])));
  };
}

const needOf = (options: Options, pod: PodFact, about: string): Need<Obstacle | undefined> => ({
  occasion: about,
  maxAgeMs: ONCE,
  read: async () => causeIn(await listEvents(options, pod), pod, about.startsWith("kill")),
  ifFailed: () => undefined,
});

async function listEvents({ kube, group }: Options, pod: PodFact): Promise<PodEvent[]> {
  const events: PodEvent[] = [];
  const keep = ({ reason, message, lastTimestamp }: CoreEvent): void => {
    events.push({ reason: quoted(reason, 40), message: quoted(message, MAX.words), at: Date.parse(lastTimestamp ?? "") || 0 });
  };
  const query = { fieldSelector: `involvedObject.uid=${pod.uid}` };
  for await (const _ of pagesOf(kube, PATH.events(group.namespace), MAX.events, { query }, keep)) break;
  return events;
}

function occasion({ uid, name, kill, obstacle }: PodFact, { at, wallTime }: GroupFacts, memory: Memory): string | undefined {
  const isNew = kill !== undefined && wallTime - kill.at < CAUSES.shownMs && memory.kills?.get(name)?.at !== kill.at;
  if (isNew && mayBeProbe(kill)) return `kill ${kill.at}`;
  const stands = at - (memory.progress?.get(uid)?.at ?? at) >= CAUSES.stallMs;
  return stands && obstacle !== undefined && VAGUE.has(obstacle.reason) ? obstacle.reason : undefined;
}

/** The Events that keep a container from being created. */
const OF_START = /^(Failed\w*|NetworkNotReady|Pulling|Pulled)$/;

/** Picks the Event that explains the pod's kill, or else its obstacle. Pure. */
export function causeIn(
  events: readonly PodEvent[],
  { kill, obstacle, graceMs }: PodFact,
  ofKill: boolean,
): Obstacle | undefined {
  const newest = (fits: (event: PodEvent) => boolean): PodEvent | undefined => events.filter(fits).sort((a, b) => b.at - a.at)[0];
  if (!ofKill && obstacle?.reason === "ContainersNotReady") return newest(({ reason }) => reason === "Unhealthy");
  if (!ofKill && obstacle?.reason !== "CrashLoopBackOff") {
    const last = newest(({ reason }) => OF_START.test(reason));
    return last?.reason === "Pulled" ? undefined : last;
  }
  // A startup probe also fails during each normal start. Only the Event `Killing` proves that a probe was the cause.
  const from = (kill?.at ?? 0) - graceMs - KILLING_MS;
  const isProbe = ({ reason, message }: PodEvent): boolean => reason === "Killing" && /failed \w+ probe/.test(message);
  const isRestart = (event: PodEvent): boolean => ofKill && restartByKubelet(event) !== undefined;
  const killing = newest((event) => event.at >= from && (isProbe(event) || isRestart(event)));
  if (killing === undefined || !isProbe(killing)) return killing;
  const kind = killing.message.includes("liveness") ? "Liveness" : "Startup";
  const probe = newest(({ reason, message }) => reason === "Unhealthy" && message.startsWith(kind));
  return { reason: killing.reason, message: probe === undefined ? killing.message : `${killing.message}. ${probe.message}` };
}

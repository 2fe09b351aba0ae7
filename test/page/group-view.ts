/**
 * Builds a group's data for tests of the status page. A test describes the group in the notation of test/scenarios, and
 * the real policies compute the plan. The time is an argument, so every run gives the same result.
 */
import type { Timeline } from "../../handlers/act/keep-timeline.ts";
import type { GroupView } from "../../handlers/group/loop.ts";
import { decide } from "../../handlers/policies/decide.ts";
import type { GroupFacts, MasterRecord } from "../../model/facts.ts";
import { freshMemory, type Memory } from "../../model/memory.ts";
import { expand, type Situation } from "../scenarios/expand.ts";

export interface GroupSample {
  readonly namespace: string;
  readonly cluster: string;
  readonly situation: Situation;
  readonly leading?: boolean;
  readonly since?: { readonly at: number; readonly reason: string };
  readonly history?: readonly MasterRecord[];
  readonly timelines?: readonly Timeline[];
}

/** Returns the view of one group at the time `at`. `memory` is the group's memory from the round before. */
export function viewOf(
  sample: GroupSample,
  at: number,
  memory: Memory = freshMemory(at - 600_000),
): GroupView & { memory: Memory } {
  const { namespace, cluster, situation, timelines = [] } = sample;
  const plain = expand({ ...situation, leading: sample.leading ?? true });
  const service = plain.masterService;
  const record = service?.record;
  const facts: GroupFacts = {
    ...plain,
    group: { namespace, cluster },
    at,
    members: plain.members.map((member) => ({ ...member, pod: { ...member.pod, createdAt: at - 7_400_000 } })),
    masterService:
      service === undefined
        ? undefined
        : {
            ...service,
            name: `${cluster}-master`,
            history: sample.history ?? [],
            record:
              record === undefined || sample.since === undefined
                ? record
                : { ...record, since: new Date(sample.since.at).toISOString(), reason: sample.since.reason },
          },
  };
  const plan = decide(facts, memory);
  return { group: { namespace, cluster }, facts, plan, timelines, memory: plan.memory };
}

/** Returns an entry of the group's history. */
export const recordOf = (pod: string, at: number, reason: string, epoch: number): MasterRecord => ({
  pod,
  uid: `uid-${pod}`,
  instance: `i-${pod}`,
  ip: "10.0.0.1",
  epoch,
  since: new Date(at).toISOString(),
  reason,
});

export const failover = (at: number, from: string, to: string): Timeline => ({
  kind: "failover",
  cause: `${from} is dead: it refuses connections, and 2 of its 2 replicas lost their link to it`,
  startedAt: new Date(at).toISOString(),
  from,
  to,
  outcome: "done",
  steps: [
    { step: "voted", ms: 3.1 },
    { step: "promoted", ms: 4.6 },
    { step: "agreed", ms: 12.8 },
    { step: "patched", ms: 21.4 },
    { step: "endpoint", ms: 58.2 },
  ],
});

export const handover = (at: number, from: string, to: string): Timeline => ({
  kind: "handover",
  cause: `${from} is being deleted`,
  startedAt: new Date(at).toISOString(),
  from,
  to,
  outcome: "done",
  steps: [
    { step: "paused", ms: 0.9 },
    { step: "equal", ms: 1.7 },
    { step: "voted", ms: 4.4 },
    { step: "promoted", ms: 5.6 },
    { step: "agreed", ms: 13.9 },
    { step: "demoted", ms: 14.8 },
    { step: "patched", ms: 24.1 },
    { step: "routed", ms: 96.3 },
    { step: "cut", ms: 97 },
  ],
});

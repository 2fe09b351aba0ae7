/**
 * Builds a group's data for tests of the status page. A test describes the group in the notation of test/scenarios, and
 * the real policies compute the plan. The time is an argument, so every run gives the same result.
 */

import type { Timeline } from "../../handlers/act/keep-timeline.ts";
import { decide } from "../../handlers/decide/decide.ts";
import type { GroupView } from "../../handlers/observe/source.ts";
import { nodeFact } from "../../handlers/observe/watch/nodes.ts";
import type { ArchiverStatus } from "../../model/archive/archiver.ts";
import type { Restoration } from "../../model/archive/restore.ts";
import type { GroupFacts, MasterRecord } from "../../model/facts.ts";
import { freshMemory, type Memory } from "../../model/memory.ts";
import { type Info, withInfo } from "../monitoring/views.ts";
import { expand, type Situation } from "../scenarios/expand.ts";

export interface GroupSample {
  readonly namespace: string;
  readonly cluster: string;
  readonly situation: Situation;
  readonly leading?: boolean;
  readonly since?: { readonly at: number; readonly reason: string };
  readonly history?: readonly MasterRecord[];
  /** by the name of the pod */
  readonly archivers?: Readonly<Record<string, Omit<ArchiverStatus, "podUid">>>;
  /** fields of INFO, by the name of the pod */
  readonly info?: Readonly<Record<string, Info>>;
  /** the number of each pod's node, of three cordoned nodes in three zones; absent: the places are not judged */
  readonly nodes?: Readonly<Record<string, number>>;
  readonly restoration?: Restoration;
  readonly timelines?: readonly Timeline[];
}

const NODES = [..."abc"].map((zone, index) =>
  nodeFact({
    metadata: { name: `worker-${index + 1}`, labels: { "topology.kubernetes.io/zone": `eu-west-1${zone}` } },
    spec: { unschedulable: true },
  }),
);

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
    ...(sample.nodes && { nodes: new Map(NODES.map((node) => [node.name, node])), placement: { rebalance: true } }),
    members: plain.members.map((member) => ({
      ...member,
      ...(sample.info && { redis: withInfo(member.redis, sample.info[member.pod.name]) }),
      pod: { ...member.pod, createdAt: at - 7_400_000, ...(sample.nodes && { node: `worker-${sample.nodes[member.pod.name]}` }) },
      ...(sample.archivers?.[member.pod.name] && { archiver: { podUid: member.pod.uid, ...sample.archivers[member.pod.name] } }),
    })),
    masterService:
      service === undefined
        ? undefined
        : {
            ...service,
            name: `${cluster}-master`,
            ...(sample.restoration && { restoration: sample.restoration }),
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

export const STORE = { kind: "s3", bucket: "backups", path: "shop", pathStyle: false } as const;

/** A recorder whose archive spans the 100 hours before `until`, with a gap from hour 50 to hour 55 and two failovers. */
export function recorder(until: number): Omit<ArchiverStatus, "podUid"> {
  const hour = (count: number): number => until - (100 - count) * 3_600_000;
  return {
    recording: { owner: "uid-service", stage: "streaming", replid: "", storedOffset: 0 },
    archive: {
      restorableUntil: until,
      bytes: 48_000_000,
      periods: [
        { from: hour(0), until: hour(50) },
        { from: hour(55), until },
      ],
      gaps: [{ from: hour(50), until: hour(55) }],
      forks: [hour(25), hour(90)],
    },
  };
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

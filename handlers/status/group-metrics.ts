/**
 * The Prometheus metrics of each group. Each scrape computes them from the same status that the page and the command
 * line show.
 */

import { Counter, Gauge, type Registry } from "prom-client";
import { ownRedis, redisUp } from "../../model/members.ts";
import type { Usage } from "../../model/status/causes.ts";
import { answersToShow } from "../../model/status/loss.ts";
import type { GroupState, GroupSummary } from "../../model/status/status.ts";
import { refusalOf } from "../../model/status/writes.ts";
import { CAUSES } from "../../model/timing.ts";
import { compareVersions } from "../../model/workloads/injected-version.ts";
import type { GroupView } from "../observe/source.ts";
import { archiveStatus, restoreStatus } from "./archive-status.ts";
import { groupSummary } from "./group-summary.ts";
import { WORK_GAUGES, WORK_LABELS } from "./work-metrics.ts";

const STATES: readonly Exclude<GroupState, "unknown">[] = ["ok", "degraded", "waiting", "masterless", "halted", "handover"];

interface GroupGauge {
  readonly name: string;
  readonly help: string;
  /** undefined: the group has no such value now */
  readonly value: (status: GroupSummary, view: GroupView) => number | undefined;
}

function usageOfMaster({ master }: GroupSummary, { facts }: GroupView): Usage | undefined {
  return facts && redisUp(facts).find(({ member: { pod } }) => pod.name === master && !pod.orphan)?.redis.usage;
}

/** The memory of the server that is nearest to its container's limit, or without limits that of the largest server. */
function fullestServer({ facts }: GroupView): { readonly used: number; readonly limit: number | undefined } | undefined {
  const servers = (facts === undefined ? [] : redisUp(facts)).flatMap(({ member, redis: { usage } }) =>
    usage === undefined ? [] : [{ used: usage.bytes, limit: member.pod.memoryLimit }],
  );
  const share = ({ used, limit }: (typeof servers)[number]): number => used / (limit ?? Number.MAX_SAFE_INTEGER);
  return servers.sort((a, b) => share(b) - share(a))[0];
}

const GAUGES: readonly GroupGauge[] = [
  {
    name: "redis_ha_group_takes_writes",
    help: "1 if a write works now, else 0, also if intended. Absent if the server cannot be read.",
    value: ({ writes }) => writes && Number(writes.accepted),
  },
  {
    name: "redis_ha_group_slow_ratio",
    help: "The share of time in which clients wait 50 ms or more. 0 without the Warning MasterSlow.",
    value: (_, { plan }) => (plan?.memory.slow?.said === undefined ? 0 : plan.memory.slow.share),
  },
  {
    name: "redis_ha_group_memory_used_bytes",
    help: "The larger of used_memory and used_memory_rss, on the server nearest to its memory limit.",
    value: (_, view) => fullestServer(view)?.used,
  },
  {
    name: "redis_ha_group_memory_limit_bytes",
    help: "The memory limit of that server's container. Absent without a limit.",
    value: (_, view) => fullestServer(view)?.limit,
  },
  {
    name: "redis_ha_group_maxmemory_used_bytes",
    help: "The master's memory that counts against maxmemory.",
    value: (status, view) => usageOfMaster(status, view)?.dataBytes,
  },
  {
    name: "redis_ha_group_maxmemory_bytes",
    help: "The master's maxmemory. Absent if it is not set.",
    value: (status, view) => usageOfMaster(status, view)?.maxmemory || undefined,
  },
  {
    name: "redis_ha_group_connections",
    help: "The master's connections, including those of replicas, sentinels and redis-ha.",
    value: (status, view) => usageOfMaster(status, view)?.clients,
  },
  {
    name: "redis_ha_group_maxclients",
    help: "The master's maxclients.",
    value: (status, view) => usageOfMaster(status, view)?.maxclients || undefined,
  },
  {
    name: "redis_ha_group_redis_pods",
    help: "Pods of the group that run, or will run, a Redis.",
    value: ({ redis }) => redis.all,
  },
  {
    name: "redis_ha_group_replicas_attached",
    help: "Replicas whose link to their master is up.",
    value: ({ redis }) => redis.attached,
  },
  {
    name: "redis_ha_group_replication_lag_bytes",
    help: "How many bytes the slowest connected replica is behind the master.",
    value: ({ lagBytes }) => lagBytes,
  },
  {
    name: "redis_ha_group_replication_lag_seconds",
    help: "The longest time since a connected replica's last acknowledgement.",
    value: ({ lagSeconds }) => lagSeconds,
  },
  {
    name: "redis_ha_group_sentinels",
    help: "Pods of the group that run, or will run, a sentinel.",
    value: ({ sentinels }) => sentinels.all,
  },
  {
    name: "redis_ha_group_sentinels_answering",
    help: "Sentinels that answer and are not in TILT.",
    value: ({ sentinels }) => sentinels.up,
  },
  {
    name: "redis_ha_group_sentinels_needed",
    help: "Votes that elect a master: a majority of all known sentinels.",
    value: ({ sentinels }) => sentinels.needed,
  },
  {
    name: "redis_ha_group_master_since_timestamp_seconds",
    help: "When the master got its role.",
    value: ({ since }) => (since === undefined ? undefined : Date.parse(since) / 1000),
  },
  {
    name: "redis_ha_group_certificate_expiry_timestamp_seconds",
    help: "When the certificate in the group's Secret expires.",
    value: (_, { certificateUntil }) => (certificateUntil === undefined ? undefined : certificateUntil / 1000),
  },
  {
    name: "redis_ha_group_survives_node_loss",
    help: "1 if writes would go on after the loss of any one node. Absent without a master.",
    value: ({ survival }) => survival && Number(survival.node),
  },
  {
    name: "redis_ha_group_survives_zone_loss",
    help: "1 if writes would go on after the loss of any one zone. Absent without a master or a second zone.",
    value: ({ survival }) => (survival?.zone === undefined ? undefined : Number(survival.zone)),
  },
  {
    name: "redis_ha_group_guard_armed",
    help: "1 if the master's guard is armed. Absent if it does not report.",
    value: ({ master }, { facts }) => {
      const member = facts?.members.find(({ pod }) => pod.name === master && !pod.orphan);
      const guard = member && ownRedis(member)?.guard;
      return guard && Number(guard.state === "armed");
    },
  },
  {
    name: "redis_ha_group_archive_recording",
    help: "1 if a pod records the archive. Absent without an archive, and while restoring or following.",
    value: ({ mode }, { facts }) => {
      const archive = facts && mode === undefined ? archiveStatus(facts) : undefined;
      return archive && Number(archive.stage === "streaming" && archive.error === undefined);
    },
  },
  {
    name: "redis_ha_group_archive_restorable_until_timestamp_seconds",
    help: "The archive's last restorable time. Absent while no pod records.",
    value: (_, { facts }) => {
      const until = facts && archiveStatus(facts)?.restorableUntil;
      return until && until / 1000;
    },
  },
  {
    name: "redis_ha_group_archive_bytes",
    help: "The size of the archive in its store. Absent while no pod records.",
    value: (_, { facts }) => facts && archiveStatus(facts)?.bytes,
  },
  {
    name: "redis_ha_group_restoring",
    help: "1 while the group loads a restore. Absent otherwise.",
    value: ({ mode }) => (mode === "restoring" ? 1 : undefined),
  },
  {
    name: "redis_ha_group_following",
    help: "1 if a standby or import can read its source. Absent for other groups.",
    value: ({ mode }, { facts }) =>
      facts && mode === "following" ? Number(restoreStatus(facts)?.error === undefined) : undefined,
  },
];

/** A gauge that has one series with the value 1 for each thing that is true of a group now. */
interface GroupFlag {
  readonly name: string;
  readonly help: string;
  readonly labelNames: readonly string[];
  readonly series: (status: GroupSummary, view: GroupView) => readonly Readonly<Record<string, string>>[];
}

const FLAGS: readonly GroupFlag[] = [
  {
    name: "redis_ha_group_risk",
    help: "1 for each risk (node, zone, size, cluster, handlers, webhook, route, control-plane, files, archive, guard). Absent during a rollout.",
    labelNames: ["kind", "level"],
    series: ({ survival }) => (survival?.settled === true ? survival.risks.map(({ kind, level }) => ({ kind, level })) : []),
  },
  {
    name: "redis_ha_group_writes_refused",
    help: "1 while writes fail unintentionally (no-master, loading, maxmemory, cannot-save, too-few-replicas, paused, maxclients, not-routed).",
    labelNames: ["cause"],
    series: ({ writes }) => {
      const refusal = refusalOf(writes);
      return refusal === undefined ? [] : [{ cause: refusal.cause }];
    },
  },
  {
    name: "redis_ha_group_intended",
    help: "1 in a requested condition (adopting, stopped, leaving, left).",
    labelNames: ["condition"],
    series: ({ intended }) => (intended === undefined ? [] : [{ condition: intended.condition }]),
  },
  {
    name: "redis_ha_group_warning",
    help: "1 for each current Warning.",
    labelNames: ["reason"],
    series: ({ warnings = [] }) => warnings.map((reason) => ({ reason })),
  },
  {
    name: "redis_ha_group_loss",
    help: "1 for the last change's answer about lost writes, and for the last serious loss. The level is warning for 15 minutes after WritesLost.",
    labelNames: ["answer", "level"],
    series: (_, { facts, timelines }) =>
      answersToShow({ ...facts?.masterService, changes: timelines }).map(({ text, at, isSerious }) => ({
        answer: text,
        level: isSerious && Date.now() - Date.parse(at) < CAUSES.shownMs ? "warning" : "info",
      })),
  },
  {
    name: "redis_ha_group_oldest_pod_version",
    help: "1 for the oldest version of redis-ha among the pods.",
    labelNames: ["version"],
    series: (_, { facts }) => {
      const versions = (facts?.members ?? []).flatMap(({ pod }) => (pod.ended || pod.orphan ? [] : (pod.injectedVersion ?? [])));
      const [version] = versions.sort(compareVersions);
      return version === undefined ? [] : [{ version }];
    },
  },
];

/** Registers the gauges. Each scrape calls `views` once. */
export function registerGroupMetrics(registry: Registry, views: () => readonly GroupView[]): void {
  const registers = [registry];
  const states = new Gauge({
    name: "redis_ha_group_state",
    help: `1 for the current state, 0 for the others (${STATES.join(", ")}).`,
    labelNames: ["namespace", "group", "state"],
    registers,
    // A scrape collects the gauges in the order of their registration. This gauge is the first, so it sets the values
    // of all gauges. The status of each group is then computed only once.
    collect: () => {
      for (const gauge of [states, pauses, ...[...flags, ...numbers, ...ofWork].map((one) => one.gauge)]) gauge.reset();
      for (const view of views()) setValues(view);
    },
  });
  const setValues = (view: GroupView): void => {
    const status = groupSummary(view);
    const labels = { namespace: status.namespace, group: status.cluster };
    if (status.state !== "unknown") for (const state of STATES) states.set({ ...labels, state }, state === status.state ? 1 : 0);
    for (const { gauge, series } of flags) for (const own of series(status, view)) gauge.set({ ...labels, ...own }, 1);
    if (status.readAt === undefined) return;
    pauses.inc(labels, view.plan?.memory.guardPauses?.total ?? 0);
    for (const { gauge, value } of numbers) {
      const found = value(status, view);
      if (found !== undefined) gauge.set(labels, found);
    }
    setWork(status);
  };
  const setWork = ({ namespace, cluster, work = [] }: GroupSummary): void => {
    for (const one of work)
      for (const { gauge, value } of ofWork) {
        const found = value(one);
        if (found !== undefined) gauge.set({ namespace, group: cluster, member: one.pod, phase: one.phase }, found);
      }
  };
  const pauses = new Counter({
    name: "redis_ha_guard_pauses_total",
    help: "How often a guard has paused the writes of a master that was cut off or stopped.",
    labelNames: ["namespace", "group"],
    registers,
  });
  const flags = FLAGS.map(({ name, help, labelNames, series }) => ({
    series,
    gauge: new Gauge({ name, help, labelNames: ["namespace", "group", ...labelNames], registers }),
  }));
  const ofWork = WORK_GAUGES.map(({ name, help, value }) => ({
    value,
    gauge: new Gauge({ name, help, labelNames: ["namespace", "group", ...WORK_LABELS], registers }),
  }));
  const numbers = GAUGES.map(({ name, help, value }) => ({
    value,
    gauge: new Gauge({ name, help, labelNames: ["namespace", "group"], registers }),
  }));
}

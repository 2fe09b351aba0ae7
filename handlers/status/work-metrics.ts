/** The Prometheus metrics of saves, copies, loads and rewrites. */
import type { Work } from "../../model/servers/work.ts";

interface WorkGauge {
  readonly name: string;
  readonly help: string;
  readonly value: (work: Work) => number | undefined;
}

/** `member` is the pod that works. Prometheus gives the label `pod` to the handlers' pod. */
export const WORK_LABELS: readonly string[] = ["member", "phase"];

export const WORK_GAUGES: readonly WorkGauge[] = [
  {
    name: "redis_ha_group_work_progressing",
    help: "1 while a pod's phase (save, copy, load, rewrite) makes progress, 0 if it is stuck.",
    value: ({ progressing }) => Number(progressing),
  },
  {
    name: "redis_ha_group_work_done_ratio",
    help: "How much of that phase is done, from 0 to 1. Absent if the server reports no total.",
    value: ({ percent }) => (percent === undefined ? undefined : percent / 100),
  },
  {
    name: "redis_ha_group_work_remaining_seconds",
    help: "The estimated time until that phase ends. Absent until its speed is known.",
    value: ({ secondsLeft }) => secondsLeft,
  },
];

/** Reads from a pod's status why the pod is not ready, and how its servers were killed. Pure. */
import type { ContainerStatus, Pod } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { IN_SYNC_GATE, INJECTED } from "../../../model/names.ts";
import type { ServerMemory } from "../../../model/servers/full-syncs.ts";
import { amountOf } from "../../../model/servers/resources.ts";
import type { Kill, Obstacle } from "../../../model/status/causes.ts";
import { short } from "../../../model/text/short.ts";
import { CAUSES } from "../../../model/timing.ts";
import { RESTARTS_TO_LOAD } from "../../decide/rules/deferred-load.ts";
import { lastError } from "./last-error.ts";
import { serverMemory } from "./server-memory.ts";

/** An Event may have 1024 bytes. These lengths leave room for the change that helps. */
const MAX = { reason: 40, message: 400 } as const;

/** Makes a text of the kubelet short and printable. It can quote the output of any program. */
export function quoted(text = "", longest: number = MAX.message): string {
  // Only the last lines of an output are kept, but the first one names the probe.
  const [probe = ""] = /^(Readiness|Liveness|Startup) probe failed: /.exec(text) ?? [];
  return short(`${probe}${lastError(text.slice(probe.length))}`.trimEnd(), longest);
}

const said = (reason: string | undefined, message: string | undefined, container?: string): Obstacle => ({
  reason: quoted(reason, MAX.reason),
  message: quoted(message),
  ...(container === undefined ? {} : { container }),
});

/** @param server the name of the container that runs Redis */
export function kubeletWords(
  pod: Pod,
  server: string | undefined,
): Pick<PodFact, "obstacle" | "kill" | "cpuLimit"> & ServerMemory & Readiness {
  const obstacle = isStopping(pod) ? undefined : obstacleOf(pod);
  const kill = evictionOf(pod) ?? killOf(pod, server);
  const container = pod.spec?.containers.find(({ name }) => name === server);
  const cpuLimit = amountOf(container, pod.spec, "limits", "cpu") / 1000;
  return {
    ...(cpuLimit > 0 && { cpuLimit }),
    ...(obstacle === undefined ? {} : { obstacle }),
    ...(kill === undefined ? {} : { kill }),
    ...serverMemory(pod, server),
    ...readinessOf(pod, server),
  };
}

type Readiness = Pick<PodFact, "unready" | "verdictMs" | "firstProbeMs">;

/** The kubelet needs a moment to publish a result. */
const STATUS_DELAY_S = 2;

function readinessOf({ spec, status }: Pod, server: string | undefined): Readiness {
  const { readinessProbe: probe, startupProbe } = spec?.containers.find(({ name }) => name === server) ?? {};
  const delaysS = [startupProbe, probe].map((one) => (one?.initialDelaySeconds ?? 0) + (one?.periodSeconds ?? 0));
  const firstProbeMs = delaysS.reduce((sum, seconds) => sum + seconds, STATUS_DELAY_S) * 1000;
  const { periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe ?? {};
  const verdictMs = (periodSeconds * failureThreshold + timeoutSeconds + STATUS_DELAY_S) * 1000;
  return {
    ...(status?.containerStatuses?.find(({ name }) => name === server)?.ready === false && { unready: true }),
    ...(probe?.exec?.command?.[0] === INJECTED.readyCommand && { verdictMs }),
    ...(firstProbeMs > CAUSES.stallMs && { firstProbeMs }),
  };
}

const isStopping = ({ metadata, status }: Pod): boolean =>
  metadata?.deletionTimestamp !== undefined || status?.phase === "Failed" || status?.phase === "Succeeded";

const conditionOf = ({ status }: Pod, type: string) => status?.conditions?.find((one) => one.type === type);

function obstacleOf(pod: Pod): Obstacle | undefined {
  const scheduled = conditionOf(pod, "PodScheduled");
  if (scheduled?.status === "False") return said(scheduled.reason, scheduled.message);
  const unready = [
    ...(pod.status?.initContainerStatuses ?? []).filter(({ state }) => state?.terminated?.exitCode !== 0),
    ...(pod.status?.containerStatuses ?? []),
  ].find(({ ready }) => ready === false);
  if (unready !== undefined) return obstacleOfContainer(unready);
  const ready = conditionOf(pod, "Ready");
  // The gate of redis-ha is no obstacle: the servers say why a pod is not in sync.
  const waitsForGate = ready?.message?.includes(IN_SYNC_GATE) === true;
  return ready?.status === "False" && !waitsForGate ? said(ready.reason ?? "NotReady", ready.message) : undefined;
}

function obstacleOfContainer({ name, state, lastState }: ContainerStatus): Obstacle {
  const end = state?.terminated ?? (state?.waiting?.reason === "CrashLoopBackOff" ? lastState?.terminated : undefined);
  if (end !== undefined) {
    const how = `${end.reason ?? "Error"}, exit code ${end.exitCode}`;
    return said("CrashLoopBackOff", `${how}. ${end.exitCode < 128 ? quoted(end.message) : ""}`, name);
  }
  if (state?.running !== undefined) return said("ContainersNotReady", "it runs, but is not ready", name);
  const reason = state?.waiting?.reason ?? "ContainerCreating";
  return said(reason, state?.waiting?.message, name);
}

const timeOf = (time: string | undefined): number => Date.parse(time ?? "") || 0;

/** The end of a pod that nobody asked for. A drain is planned, and so is not among them. */
function evictionOf(pod: Pod): Kill | undefined {
  const { phase, reason, message, containerStatuses = [] } = pod.status ?? {};
  const target = conditionOf(pod, "DisruptionTarget");
  const disrupted = target?.status === "True" && target.reason !== "EvictionByEvictionAPI" ? target : undefined;
  const at = Math.max(
    timeOf(pod.metadata?.creationTimestamp),
    timeOf(disrupted?.lastTransitionTime),
    ...containerStatuses.map(({ state }) => timeOf(state?.terminated?.finishedAt)),
  );
  if (phase === "Failed" && reason !== undefined) return { ...said(reason, message), at };
  // The kubelet sets its condition before it stops the pod, and the reason afterwards. Waiting gives one report.
  if (disrupted === undefined || disrupted.reason === "TerminationByKubelet") return undefined;
  return { ...said(disrupted.reason, disrupted.message), at };
}

/** The last kill of the pod's Redis, or else of its sentinel. An exit with an error is in `PodFact.lastError`. */
function killOf(pod: Pod, server: string | undefined): Kill | undefined {
  const { status } = pod;
  const all = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  const kills = all.flatMap(({ name, state, lastState }): Kill[] => {
    const end = state?.terminated ?? lastState?.terminated;
    if (end === undefined || (name !== server && name !== INJECTED.sentinelContainer)) return [];
    if (end.exitCode === 0 && end.message?.includes(RESTARTS_TO_LOAD) === true) return [];
    // After a failed liveness probe, Redis ends with exit code 0. A sentinel does so when redis-ha restarts it.
    const isKill = end.exitCode >= 128 || (end.exitCode === 0 && name !== INJECTED.sentinelContainer);
    const isUnplanned = end.reason === "OOMKilled" || (isKill && !isStopping(pod));
    return isUnplanned ? [{ ...said(end.reason, "", name), exitCode: end.exitCode, at: timeOf(end.finishedAt) }] : [];
  });
  return kills.sort((a, b) => b.at - a.at)[0];
}

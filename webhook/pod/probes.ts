/** Probes, preStop hook and readiness gate of a Redis pod. */
import { ANNOTATION, IN_SYNC_GATE, INJECTED } from "../../model/names.ts";
import { asNumber, asObject, at, field, type Json, type JsonObject, objects, strings } from "../json.ts";
import { DEFAULT_GRACE_S } from "./env.ts";
import type { Patch } from "./patch.ts";
import type { PodView } from "./view.ts";

/** With a grace period below this many seconds, a master may not have time to hand its role over to a replica. */
const SHORT_GRACE_S = 10;

const RESTARTING_PROBES = ["startupProbe", "livenessProbe"];

/** With this argument, docker/boot/alive waits up to 20 s for the server. */
export const WAIT_FLAG = "--wait";

/**
 * Succeeds when the server answers, which it does while it loads its data. It allows ten minutes, because an image can have
 * a slow entrypoint. A TCP probe would fail once in most starts, and the kubelet reports each failure as a Warning.
 */
export const startupProbe = (port: number): JsonObject => ({
  exec: { command: [INJECTED.aliveCommand, String(port), WAIT_FLAG] },
  periodSeconds: 1,
  timeoutSeconds: 30,
  failureThreshold: 30,
});

/** The lasting probes of a Redis container without TLS, by their field names. */
export function tcpProbes(port: number): Readonly<Record<string, JsonObject>> {
  const tcpSocket = { port };
  return {
    readinessProbe: { tcpSocket, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3 },
    // This probe fails only after a minute, on purpose. Sentinel replaces a stalled master much sooner than a restart
    // would. A restart of a server that is forking or loading only costs time.
    livenessProbe: { tcpSocket, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 },
  };
}

/**
 * Adds the probes that the user has not set. Without TLS the lasting ones only open a connection. A PING by `exec` would
 * start a process each time, and need the password. It would also fail for the replies LOADING and MASTERDOWN, which
 * are normal. The readiness gate, not a probe, shows whether the data is in sync.
 */
export function injectProbes(view: PodView, patch: Patch, warnings: string[]): void {
  const { target, settings } = view;
  const { index } = target;
  for (const name of RESTARTING_PROBES) restartOnlySilentServer(target.object, index, name, settings.port, patch);
  const readinessProbe = wrappedReadinessProbe(view);
  if (readinessProbe !== undefined) patch.set(["spec", "containers", index], target.object, "readinessProbe", readinessProbe);
  const object = { ...target.object, ...(readinessProbe && { readinessProbe }) };
  if (settings.tlsSecret !== undefined) {
    injectTlsProbes(object, index, settings.port, patch, warnings);
    return;
  }
  for (const [name, probe] of Object.entries({ startupProbe: startupProbe(settings.port), ...tcpProbes(settings.port) })) {
    if ((field(object, name) ?? null) === null) patch.set(["spec", "containers", index], object, name, probe);
  }
}

/**
 * The minimum timeoutSeconds for the user's startup and liveness exec probes. On a busy node, the default of 1 s is too
 * short.
 */
const COMMAND_TIMEOUT_S = 5;

/**
 * Wraps the user's exec probe in the script docker/boot/alive, so that the probe fails only if the server does not
 * reply. Otherwise a probe such as `redis-cli ping | grep PONG` would restart a healthy replica while it copies data.
 * Probes of some charts also fail while another pod is down.
 */
function restartOnlySilentServer(container: JsonObject, index: number, name: string, port: number, patch: Patch): void {
  const command = strings(at(container, name, "exec", "command")) ?? [];
  if (command.length === 0 || command[0] === INJECTED.aliveCommand) return;
  const path = ["spec", "containers", index, name];
  patch.replace([...path, "exec", "command"], [INJECTED.aliveCommand, String(port), ...command]);
  const timeoutS = asNumber(at(container, name, "timeoutSeconds")) ?? 1;
  if (timeoutS < COMMAND_TIMEOUT_S) patch.set(path, at(container, name), "timeoutSeconds", COMMAND_TIMEOUT_S);
}

/** In the arguments of docker/boot/ready, the number of words of a command follows this flag, and then that command. */
export const ONCE_FLAG = "--once";
/** The readiness probe that is added if it must run a command. */
export const EXEC_READINESS = { periodSeconds: 5, failureThreshold: 3 } as const;

const commandOf = (container: JsonObject, probe: string): readonly string[] =>
  strings(at(container, probe, "exec", "command")) ?? [];

/**
 * Returns the readiness probe inside docker/boot/ready, or undefined if no command of the user needs that. A server gives
 * no PONG before its group has a master. The script also runs the commands of the other probes until they have passed once.
 */
function wrappedReadinessProbe({ target: { object }, settings: { port, tlsSecret } }: PodView): JsonObject | undefined {
  const own = commandOf(object, "readinessProbe");
  if (own[0] === INJECTED.aliveCommand || own[0] === INJECTED.readyCommand) return undefined;
  const unfit = probesUnfitFor(object, tlsSecret !== undefined);
  const others = RESTARTING_PROBES.filter(
    (name) => (commandOf(object, name)[0] ?? INJECTED.aliveCommand) !== INJECTED.aliveCommand && !unfit.includes(name),
  );
  const given = asObject(field(object, "readinessProbe"));
  const { tcpSocket, ...probe }: JsonObject = given ?? EXEC_READINESS;
  const asksServer = given === undefined || isPortOf(object, at(tcpSocket, "port"), port);
  if (own.length === 0 && (others.length === 0 || !asksServer)) return undefined;
  const once = others.map((name) => commandOf(object, name)).flatMap((words) => [ONCE_FLAG, String(words.length), ...words]);
  const command = [INJECTED.readyCommand, ...once, ...(own.length > 0 ? own : [INJECTED.aliveCommand, String(port)])];
  const timeouts = [...others, "readinessProbe"].map((name) => asNumber(at(object, name, "timeoutSeconds")) ?? 1);
  return { ...probe, exec: { command }, ...(others.length > 0 && { timeoutSeconds: Math.max(COMMAND_TIMEOUT_S, ...timeouts) }) };
}

const isPortOf = (container: JsonObject, given: Json | undefined, port: number): boolean =>
  given === port ||
  objects(field(container, "ports")).some(
    ({ object }) => given !== undefined && field(object, "name") === given && field(object, "containerPort") === port,
  );

/** A probe that succeeds if a server answers on this port, whatever the answer. */
export const aliveProbe = (port: number): JsonObject => ({ exec: { command: [INJECTED.aliveCommand, String(port)] } });

/**
 * Adds exec probes, because a TLS server logs a warning for each TCP probe (docs/design/security.md). They start redis-cli or
 * valkey-cli, and run less often than TCP probes. No liveness probe is added: it would restart a server that only
 * stalls for a minute. The kubelet still restarts a server that exits.
 */
function injectTlsProbes(object: JsonObject, index: number, port: number, patch: Patch, warnings: string[]): void {
  const wanted: Readonly<Record<string, Json>> = {
    startupProbe: startupProbe(port),
    readinessProbe: { ...aliveProbe(port), periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3 },
  };
  for (const [name, probe] of Object.entries(wanted)) {
    if ((field(object, name) ?? null) === null) patch.set(["spec", "containers", index], object, name, probe);
  }
  for (const name of probesUnfitFor(object, true))
    warnings.push(`${name}: with ${ANNOTATION.tls}, use redis-cli --tls --cacert ${INJECTED.tlsMountPath}/ca.crt`);
}

/** The names of the container's probes whose redis-cli cannot connect to a server with TLS, or to one without. */
export const probesUnfitFor = (container: JsonObject | undefined, hasTls: boolean): string[] =>
  ["startupProbe", "readinessProbe", "livenessProbe"].filter((name) => {
    const words = strings(at(container, name, "exec", "command"))?.join(" ") ?? "";
    return /(redis|valkey)-cli/.test(words) && words.includes("--tls") !== hasTls;
  });

/**
 * Adds the preStop hook that keeps a master running until another server is the master. A container has only one
 * preStop hook, so an existing hook of the user is kept instead.
 */
export function injectPreStop({ pod, target }: PodView, patch: Patch, warnings: string[]): void {
  const { object, index } = target;
  const path = ["spec", "containers", index];
  const lifecycle = field(object, "lifecycle");
  const existing = asObject(field(asObject(lifecycle), "preStop"));
  const hook = { exec: { command: [INJECTED.preStopCommand] } };
  if (existing === undefined) {
    patch.set([...path, "lifecycle"], lifecycle, "preStop", hook);
  } else if (JSON.stringify(at(existing, "exec", "command")) !== JSON.stringify(hook.exec.command)) {
    warnings.push("the pod's own preStop hook is kept, so the server may end before another server is the master");
  }
  const grace = asNumber(at(pod, "spec", "terminationGracePeriodSeconds")) ?? DEFAULT_GRACE_S;
  if (grace < SHORT_GRACE_S)
    warnings.push(`terminationGracePeriodSeconds ${grace} may be too short for a switchover: use at least ${SHORT_GRACE_S}`);
}

/** Makes roll-outs, drains and disruption budgets wait until the data is in sync. */
export function injectReadinessGate({ pod }: PodView, patch: Patch): void {
  const list = at(pod, "spec", "readinessGates");
  const there = objects(list).some(({ object }) => field(object, "conditionType") === IN_SYNC_GATE);
  if (!there) patch.append(["spec", "readinessGates"], list, { conditionType: IN_SYNC_GATE });
}

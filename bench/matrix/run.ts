/** One run of one fault of the matrix. */
import { loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Timeline } from "../../handlers/act/keep-timeline.ts";
import type { ClientPod } from "../../scripts/driver/client-pod.ts";
import { SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { EXPECTED, type RedisHaStack } from "../failover/redis-ha-stack.ts";
import { stepsSince } from "../failover/run.ts";
import { converged } from "./converged.ts";
import type { MatrixFault } from "./fault.ts";
import { judge, type Verdict } from "./judge.ts";
import { Logs } from "./logs.ts";
import { Observer, type Seen } from "./observer.ts";

export interface MatrixSample extends Verdict, Seen {
  readonly fault: string;
  /** load of the machine in the last minute before the fault */
  readonly load: number;
  /** the longest time without an acknowledged write, in ms */
  readonly gapMs: number;
  /** from the fault to the beginning of the gap, in ms */
  readonly gapFromMs: number;
  /** the longest stall of the client process itself, in ms */
  readonly stallMs: number;
  readonly errors: Readonly<Record<string, number>>;
  readonly firstErrors: readonly string[];
  readonly acked: number;
  readonly lost: number;
  readonly convergedMs: number | undefined;
  /** why the group was not fully healthy at the timeout; undefined if it recovered in time */
  readonly missing: string | undefined;
  readonly from: string;
  readonly to: string;
  readonly notes: readonly string[];
  /** the steps in the handlers' timeline, in ms since the fault */
  readonly steps: Timeline["steps"];
}

export interface RunOptions {
  readonly stack: RedisHaStack;
  readonly client: ClientPod;
  readonly name: string;
  readonly fault: MatrixFault;
  readonly run: number;
  /** the clients use WAIT in a group with `durability: replicated`, so no fault may lose a write */
  readonly durable: boolean;
  /** a file for the logs of all pods during the run */
  readonly logs?: string | undefined;
}

/** Eight writers with a short pause: a normal rate, which leaves the processors free for the measured programs. */
const WRITERS = { writers: 8, pauseMs: 2 };

/**
 * Runs one fault on a whole (fully healthy) group. Throws if the writers have errors or delays before the fault, if the
 * fault cannot be caused, or if no write is acknowledged at the end.
 */
export async function runFault({ stack, client, name, fault, run, durable, logs: path }: RunOptions): Promise<MatrixSample> {
  const where = await stack.group.throughService();
  await client.command(where, "FLUSHALL", "ASYNC");
  await client.startWriters(where, durable ? { ...WRITERS, waitFor: 1 } : WRITERS);
  await client.calm();
  const { acked: calmAcked, ms: calmMs } = await client.window();
  const before = await stack.group.master();
  const node = before.pod.spec?.nodeName ?? "";
  const notes: string[] = [];
  const scene = { stack, client, pod: before.name, node, ip: before.ip, run, note: (text: string) => notes.push(text) };
  const [load = 0] = loadavg();
  const observer = new Observer(stack);
  const logs = new Logs(stack.cluster, [stack.namespace, SYSTEM]);
  // Give the observer time to start probing every pod.
  await sleep(1500);
  await client.window(true);
  const faultAt = Date.now();
  let seen: Seen | undefined;
  try {
    await fault.act(scene);
    const { convergedMs, missing } = await converged(name, async () => void (await stack.group.whole(EXPECTED)));
    await waitUntil("writes", 10_000, async () => {
      if ((await client.window()).sinceAckMs > 500) throw new Error("no write is acknowledged");
    });
    const window = await client.stopWriters();
    seen = await observer.stop();
    const { acked, missing: lost } = await client.verify(where);
    const rate = (calmAcked / calmMs) * 1000;
    const { gapMs, stallMs, errors, firstErrors, gapStartedAt } = window;
    const verdict = judge({ acked, lost, rate, convergedMs, ...seen }, fault.allowed, durable);
    const gapFromMs = Date.parse(gapStartedAt) - faultAt;
    const result = {
      fault: name,
      load,
      gapMs,
      gapFromMs,
      stallMs,
      errors,
      firstErrors,
      acked,
      lost,
      convergedMs,
      missing,
      notes,
    };
    const { name: to } = await stack.group.master();
    // Without a change of master, or if both handlers were killed, there may be no timeline.
    const timeline = to === before.name ? undefined : await stack.steps(new Date(faultAt).toISOString());
    return { ...verdict, ...seen, ...result, steps: stepsSince(faultAt, timeline), from: before.name, to };
  } finally {
    if (seen === undefined) await observer.stop();
    logs.end(path);
  }
}

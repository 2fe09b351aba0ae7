/** Measures one or more clients during one fault. */

import { messageOf } from "../../model/text/error.ts";
import { say } from "../../scripts/driver/wait.ts";
import type { Environment } from "./environment.ts";
import { type Measured, measure } from "./measure.ts";
import { type Config, programOf } from "./programs.ts";
import { Running, type RunOptions } from "./running.ts";
import { SILENT_MS, untilSteady } from "./steady.ts";

export interface Sample extends Measured {
  readonly client: string;
  readonly config: Config;
  readonly fault: string;
  /** acknowledged writes that the master does not have at the end; undefined if the program reports no keys */
  readonly lost: number | undefined;
}

export interface Trial {
  readonly fault: string;
  readonly samples: Sample[];
  /** writers that are still connected to a replica seconds after the fault */
  readonly strays: readonly string[];
  /** the longest time in which the test process did not run, because the machine was busy */
  readonly stallMs: number;
  /** only for a node that stays off: the time after which a silent writer counted as stuck */
  readonly offSeconds?: number;
}

export interface TrialOptions {
  readonly clients: readonly string[];
  readonly configs: readonly Config[];
  readonly writers: number;
  readonly pauseMs: number;
  readonly queuePauseMs: number;
  readonly offSeconds: number;
}

const START_ATTEMPTS = 3;
const WARM_WITHIN_MS = 30_000;
/** How long to wait until all clients write again, after the group is healthy. */
const RECOVER_MS = 30_000;
const TICK_MS = 20;

/** Runs all clients with all configurations at the same time, and causes the fault once for all of them. */
export async function trial(environment: Environment, fault: string, options: TrialOptions): Promise<Trial> {
  await environment.calm(fault);
  await environment.flush();
  const wanted = options.clients.flatMap((client) => options.configs.map((config) => ({ client, config })));
  const { writers, offSeconds } = options;
  const running: Running[] = [];
  const stall = watchStall();
  try {
    for (const { client, config } of wanted) {
      const command = environment.place(await programOf(client).start());
      const pauseMs = programOf(client).kind === "queue" ? options.queuePauseMs : options.pauseMs;
      running.push(await begin(client, command, { target: environment.target, config, writers, pauseMs }));
    }
    // A writer that is too slow without a fault would be taken for stuck afterwards.
    if (!(await untilSteady(running, WARM_WITHIN_MS))) {
      const outputs = silentOf(running).map(({ title, outputTail }) => `\n${title}: ${outputTail}`);
      throw new Error(`the clients do not write steadily before the fault; is the machine busy?${outputs.join("")}`);
    }
    stall.reset();
    const faultAtMs = Date.now();
    const stays = (await environment.fault(fault)) === "stays";
    await untilSteady(running, stays ? offSeconds * 1000 : RECOVER_MS);
    const endMs = Date.now();
    const stallMs = stall.worst();
    if (stallMs > SILENT_MS) throw new Error(`the machine is too busy to measure: this process was paused for ${stallMs} ms`);
    for (const { title, outputTail } of silentOf(running)) say(`${title} did not write again. ${outputTail}`);
    const strays = stays ? [] : await environment.strays();
    await Promise.all(running.map(async (one) => await one.stop()));
    const samples: Sample[] = [];
    for (const one of running) {
      const measured = measure(one.lines, one.stamps, { faultAtMs, endMs, writers: one.writers, stuckAfterMs: SILENT_MS });
      const { kind, onlyPublishes } = programOf(one.name);
      const lost = kind === "benchmark" || onlyPublishes ? undefined : (await environment.missing(one.keys)).length;
      samples.push({ client: one.name, config: one.config, fault, ...measured, lost });
    }
    return { fault, samples, strays, stallMs, ...(stays ? { offSeconds } : {}) };
  } finally {
    stall.stop();
    await Promise.all(running.map(async (one) => await one.stop()));
  }
}

/** Starts a program, with retries: on a busy machine the first connection may time out. */
async function begin(name: string, command: readonly string[], options: RunOptions): Promise<Running> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await Running.start(name, command, options);
    } catch (error) {
      if (attempt === START_ATTEMPTS) throw error;
      say(`once more: ${messageOf(error).slice(0, 200)}`);
    }
  }
}

const silentOf = (running: readonly Running[]): Running[] => running.filter((one) => !one.allWroteSince(Date.now() - SILENT_MS));

function watchStall(): { reset: () => void; worst: () => number; stop: () => void } {
  let worst = 0;
  let at = performance.now();
  const timer = setInterval(() => {
    const now = performance.now();
    worst = Math.max(worst, now - at - TICK_MS);
    at = now;
  }, TICK_MS);
  return {
    reset: () => {
      worst = 0;
    },
    worst: () => Math.round(worst),
    stop: () => clearInterval(timer),
  };
}

/**
 * Runs redis-ha in simulated time in this thread. The imports in `load` are dynamic, because the clock, the timers and
 * ioredis must be replaced before redis-ha is loaded.
 */
import { type Change, replaceModules } from "./world/hooks.ts";
import { replaceRuntime } from "./world/runtime.ts";

export type { Fault } from "./fault.ts";
export type { Plan } from "./plan.ts";
export type { Verdict } from "./run.ts";

/** Loads the simulation into this thread. `changes` are edits to the source of redis-ha, for mutation testing. */
export async function load(changes: readonly Change[] = []): Promise<typeof import("./run.ts") & typeof import("./plan.ts")> {
  replaceModules(changes);
  replaceRuntime();
  return { ...(await import("./run.ts")), ...(await import("./plan.ts")) };
}

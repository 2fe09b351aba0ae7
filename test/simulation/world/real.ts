/** Saves the real Node functions that the simulation needs. runtime.ts loads this file before it replaces timers. */
export const immediately = setImmediate;

/**
 * Node's own function that runs the pending callbacks of promises and nextTick, and reports unhandled rejections. It is
 * undocumented, so `drain` throws if it is missing.
 */
const tick = (process as { _tickCallback?: () => void })._tickCallback;

/** Runs all promise callbacks that are due. Has no effect if it is called from within a promise callback. */
export function drain(): void {
  if (tick === undefined) throw new Error("this Node has no process._tickCallback: the simulation can't drain promises");
  tick.call(process);
}

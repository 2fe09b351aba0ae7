/**
 * Gives every wait of Vitest a generous time limit. Its own is one second, which a busy machine exceeds. The limit is only
 * there against a hang: a test that must show that something happens at once makes the slower way impossible.
 */
import { vi } from "vitest";
import { WAIT } from "./wait-limit.ts";

type Wait = (check: () => unknown, options?: number | { timeout?: number; interval?: number }) => Promise<unknown>;

// `expect.poll` has a setting for this, but these two have none. Test files that share a process share `vi` too.
for (const name of ["waitFor", "waitUntil"] as const) {
  const current: Wait & { original?: Wait } = vi[name];
  const original = current.original ?? current;
  const patient: Wait = (check, options) =>
    original(check, { ...WAIT, ...(typeof options === "number" ? { timeout: options } : options) });
  Object.assign(vi, { [name]: Object.assign(patient, { original }) });
}

import { join } from "node:path";

/** How long and how often `expect.poll`, `vi.waitFor` and `vi.waitUntil` try, in ms, unless a test says otherwise. */
export const WAIT = { timeout: 30_000, interval: 20 } as const;

/** The settings that give a project of Vitest these waits. */
export const PATIENT = { expect: { poll: WAIT }, setupFiles: [join(import.meta.dirname, "patient-waits.ts")] };

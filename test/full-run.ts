/** The one switch for the long variants of tests. `npm test -- --all` sets it. Without it, they count as skipped. */
import { env } from "node:process";
import type { SuiteAPI, TestAPI, TestOptions } from "vitest";

export const FULL_RUN = { REDIS_HA_TESTS: "all" } as const;

/** Each of these subjects also has a switch of its own, such as REDIS_HA_CRASH=all. A new test needs none. */
type Subject =
  | "ADOPTION"
  | "ARCHIVE"
  | "CHARTS"
  | "CRASH"
  | "FILES"
  | "HANDOVER"
  | "HELLO"
  | "IMAGES"
  | "STOPS"
  | "TLS"
  | "USERS";

/** Use it as `test.runIf(isFullRun())(…)`, so that the test is counted when it is left out. */
export const isFullRun = (subject?: Subject): boolean =>
  env.REDIS_HA_TESTS === FULL_RUN.REDIS_HA_TESTS || (subject !== undefined && isExhaustive(subject));

/** Only the subject's own switch asks for every cell or repetition. A full run takes a sample. */
export const isExhaustive = (subject: Subject): boolean => env[`REDIS_HA_${subject}`] === "all";

/**
 * Like `test.for(cases)` or `describe.for(cases)`, but skips the cases that are not chosen:
 * `forChosen(test, VERSIONS, (version) => isFullRun() || version === "redis 7.0")("%s", …)`.
 */
export function forChosen<Case>(
  api: Pick<TestAPI, "for"> | Pick<SuiteAPI, "for">,
  cases: readonly Case[],
  isChosen: (one: Case) => boolean,
): (title: string, ...rest: [body: unknown] | [options: TestOptions, body: unknown]) => void {
  return (title, ...rest) => {
    const [options, body] = rest.length === 2 ? rest : [{}, rest[0]];
    // Vitest would list such a test as "todo", and never run it.
    if (typeof body !== "function") throw new Error(`"${title}": the function must come last; put { timeout } before it`);
    for (const one of cases) {
      // An option, because `describe.for` ignores a `runIf` or `skip` before it.
      const skip = isChosen(one) ? {} : { skip: true };
      Reflect.apply((api as TestAPI).for([one]), undefined, [title, { ...options, ...skip }, body]);
    }
  };
}

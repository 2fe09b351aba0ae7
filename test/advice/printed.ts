/** Reads advice where a user finds it. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { Diagnosis } from "../../cli/doctor/examine.ts";
import type { AdviceName } from "../../model/advice/catalogue.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "../e2e/lib/cli.ts";
import { ownCluster } from "../e2e/lib/clusters.ts";

/** A generous limit for one roll-out, or for the time until a state counts as lasting. */
export const STEP_MS = 300_000;
/** A run of the command line costs about a second of CPU time, which the cluster needs. */
const PAUSE_MS = 3000;

/** What a user has read, or the function that reads it now. */
export type Output = string | (() => Promise<string>);

/** Like `waitUntil`, for a question that starts a program. */
export async function untilSlowly<T>(what: string, ask: () => Promise<T>): Promise<T> {
  let tries = 0;
  return await waitUntil(what, STEP_MS, async () => {
    await sleep(Math.min(tries * 500, PAUSE_MS));
    tries += 1;
    return await ask();
  });
}

/** Returns the first output that has the text. */
export async function untilPrinted(output: Output, text: string | RegExp): Promise<string> {
  const checked = (printed: string): string => {
    expect(printed).toMatch(text);
    return printed;
  };
  return typeof output === "string" ? checked(output) : await untilSlowly(`"${text}"`, async () => checked(await output()));
}

export const outputOf =
  (...args: readonly string[]) =>
  async (): Promise<string> => {
    const { stdout, stderr } = await commandLine(ownCluster()).run(...args);
    expect(stdout, stderr).not.toBe("");
    return stdout;
  };

export async function doctor(namespace: string): Promise<Diagnosis> {
  return JSON.parse(await outputOf("doctor", "-n", namespace, "--json")()) as Diagnosis;
}

const namesIn = ({ findings }: Diagnosis): string[] => findings.flatMap(({ advice }) => advice?.name ?? []);

/** Waits until doctor gives all these pieces, and returns the fixes that it prints. */
export async function untilAdvised(namespace: string, ...names: readonly AdviceName[]): Promise<string> {
  return await untilSlowly(`doctor to advise ${names.join(", ")}`, async () => {
    const diagnosis = await doctor(namespace);
    expect(names.filter((name) => !namesIn(diagnosis).includes(name)).join()).toBe("");
    return diagnosis.findings.map(({ mend }) => mend).join("\n");
  });
}

/** Waits until these items of doctor have passed. That the advice is gone would also be true if doctor saw nothing. */
export async function untilPassed(namespace: string, ...items: readonly string[]): Promise<void> {
  await untilSlowly(`${items.join(", ")} to pass`, async () => {
    const { passed } = await doctor(namespace);
    const open = items.filter((name) => !passed.some(({ item }) => item === name));
    expect(open.join()).toBe("");
  });
}

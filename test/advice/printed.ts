/** Reads advice where a user finds it. */
import { expect } from "vitest";
import type { Diagnosis } from "../../cli/doctor/examine.ts";
import type { AdviceName } from "../../model/advice/catalogue.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "../e2e/lib/cli.ts";
import { ownCluster } from "../e2e/lib/clusters.ts";

/** A generous limit for one roll-out, or for the time until a state counts as lasting. */
export const STEP_MS = 300_000;

export async function doctor(namespace: string): Promise<Diagnosis> {
  const { stdout, stderr } = await commandLine(ownCluster()).run("doctor", "-n", namespace, "--json");
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout) as Diagnosis;
}

const namesIn = ({ findings }: Diagnosis): string[] => findings.flatMap(({ advice }) => advice?.name ?? []);

/** Waits until doctor gives all these pieces, and returns the fixes that it prints. */
export async function untilAdvised(namespace: string, ...names: readonly AdviceName[]): Promise<string> {
  return await waitUntil(`doctor to advise ${names.join(", ")}`, STEP_MS, async () => {
    const diagnosis = await doctor(namespace);
    expect(names.filter((name) => !namesIn(diagnosis).includes(name)).join()).toBe("");
    return diagnosis.findings.map(({ mend }) => mend).join("\n");
  });
}

/** Waits until these items of doctor have passed. That the advice is gone would also be true if doctor saw nothing. */
export async function untilPassed(namespace: string, ...items: readonly string[]): Promise<void> {
  await waitUntil(`${items.join(", ")} to pass`, STEP_MS, async () => {
    const { passed, findings } = await doctor(namespace);
    const open = items.filter((name) => !passed.some(({ item }) => item === name));
    expect(open.join(), JSON.stringify(findings)).toBe("");
  });
}

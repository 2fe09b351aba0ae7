/** `doctor --checklist` lets a pipeline demand the checklist for a group in docs/production.md. Pure. */
import { EXIT, Problem } from "../exit.ts";
import type { Diagnosis } from "./examine.ts";

/** The names of its items (items.ts). */
export const CHECKLIST: readonly string[] = [
  ...["pods", "disruption", "persistence", "archive", "memory", "cpu", "grace-period"],
  ...["image", "password", "tls", "guard", "network", "security"],
];

/** @throws Problem if `skipped` has an unknown name */
export function requiredItems(skipped: readonly string[]): string[] {
  const unknown = skipped.find((name) => !CHECKLIST.includes(name));
  if (unknown !== undefined)
    throw new Problem(`the checklist has no item "${unknown}"; there are: ${CHECKLIST.join(", ")}`, EXIT.findings);
  return CHECKLIST.filter((name) => !skipped.includes(name));
}

/** The required items that have not passed, also for a mere hint or for lack of facts. */
export const unmetItems = ({ passed }: Diagnosis, required: readonly string[]): string[] =>
  required.filter((name) => !passed.some(({ item }) => item === name));

/** Returns the exit code with the checklist. @param code the one without it */
export function withChecklist(code: number, { notChecked }: Diagnosis, unmet: readonly string[]): number {
  if (unmet.length === 0 || code === EXIT.broken || code === EXIT.findings) return code;
  return unmet.every((name) => notChecked.includes(name)) ? EXIT.failed : EXIT.findings;
}

export const checklistLine = (unmet: readonly string[]): string =>
  unmet.length === 0 ? "checklist: passed" : `checklist: not passed: ${unmet.join(", ")} (docs/production.md)`;

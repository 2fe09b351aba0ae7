/** Gives the advice to wait for findings that an adoption, a roll-out, a drain or a scaling causes for a while. Pure. */
import { ADVICE } from "../../model/advice/catalogue.ts";
import type { GroupId } from "../../model/facts.ts";
import type { PrintedGroup } from "../status/printed.ts";
import { type Facts, type Finding, finding } from "./findings.ts";

export const statusOf = ({ groups }: Pick<Facts, "groups">, { namespace, cluster }: GroupId): PrintedGroup | undefined =>
  groups.find((group) => group.namespace === namespace && group.cluster === cluster);

/** What the group waits for; undefined: its state does not pass by itself. */
export function awaitedBy(group: PrintedGroup | undefined): string | undefined {
  if (group?.intended?.condition === "adopting") return "the end of the adoption";
  if (group?.intended?.condition === "leaving") return "the plain Redis to take over";
  return group?.passing?.waitsFor;
}

/** What is broken keeps its level, because it does not work now. */
export const whileWaiting = (awaited: string | undefined, findings: Finding[]): Finding[] =>
  awaited === undefined
    ? findings
    : findings.map(({ level, check, message }) =>
        finding(level === "broken" ? level : "hint", check, message, ADVICE.waitFor(awaited)),
      );

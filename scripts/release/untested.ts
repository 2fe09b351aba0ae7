/** Says which tests of a release have not passed with the code of this checkout. */
import { hasPassed, type Standing, standingsOf } from "../resume/journal.ts";
import type { Checkout } from "../testing/stage-runners.ts";
import { runAt, STAGES } from "../testing/stages.ts";
import { checkOfSuite, SUITES } from "../testing/suite.ts";

/** A release needs these besides `npm test -- --all`. */
export const SUITES_OF_RELEASE = Object.entries(SUITES).flatMap(([name, { partOfAll }]) => (partOfAll ? [] : [name]));
const NAMES_SHOWN = 3;

export interface Tested {
  readonly stages: ReadonlyMap<string, readonly Standing[]>;
  /** the names of the suites that have not passed */
  readonly openSuites: readonly string[];
}

export async function testedIn(checkout: Checkout): Promise<Tested> {
  const stages = new Map<string, Standing[]>();
  for (const [name, stage] of Object.entries(STAGES)) {
    const checks = (await runAt("all", stage)?.checks(checkout)) ?? [];
    stages.set(name, standingsOf(checkout.root, checks));
  }
  const isOpen = (suite: string): boolean => !standingsOf(checkout.root, [checkOfSuite(suite, checkout)]).every(hasPassed);
  return { stages, openSuites: SUITES_OF_RELEASE.filter(isOpen) };
}

function stageLine(stage: string, standings: readonly Standing[]): string[] {
  const open = standings.filter((standing) => !hasPassed(standing));
  if (open.length === 0) return [];
  const failed = open.filter(({ last }) => last !== undefined).map(({ check }) => check.name);
  const notRun = open.filter(({ last }) => last === undefined).map(({ check }) => check.name);
  const notRunText = notRun.length > NAMES_SHOWN ? `${notRun.length} of ${standings.length} files` : notRun.join(", ");
  const parts = [failed.length > 0 ? [`FAILED: ${failed.join(", ")}`] : [], notRun.length > 0 ? [`not run: ${notRunText}`] : []];
  return [`  ${stage.padEnd(11)} ${parts.flat().join("; ")}`];
}

export function describeUntested({ stages, openSuites }: Tested): string {
  const stageLines = [...stages].flatMap(([stage, standings]) => stageLine(stage, standings));
  if (stageLines.length === 0 && openSuites.length === 0) return "All tests of a release have passed with this code.";
  return [
    "These tests have not passed with this code in this checkout:",
    ...stageLines,
    ...(openSuites.length > 0 ? [`  ${"suites".padEnd(11)} ${openSuites.join(", ")}`] : []),
    "Before you publish a new version, run:",
    ...(stageLines.length > 0 ? ["  npm test -- --all --resume"] : []),
    ...openSuites.map((suite) => `  npm run suite -- ${suite}`),
  ].join("\n");
}

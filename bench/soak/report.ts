/** Formats the results of a soak test as Markdown, and writes them between two marker comments in a file. */

import { circumstances, replaceBetween, table } from "../../scripts/site/markdown.ts";
import { CONVERGED_MS } from "../matrix/judge.ts";
import { quantile } from "../quantile.ts";
import type { Episode } from "./episode.ts";
import { type Flat, MAX_GROWTH_MIB, MAX_SOCKETS_MORE } from "./flat.ts";
import type { GroupVerdict } from "./judge.ts";

export interface SoakResults {
  readonly about: Readonly<Record<string, string | number>>;
  readonly episodes: Episode[];
  handlers: { readonly pod: string; readonly flat: Flat | undefined; readonly minutes: number }[];
}

const BEGIN = "<!-- results: npm run soak -- --json FILE --table THIS -->";
const END = "<!-- end of results -->";

export function writeReport(file: string, results: SoakResults): void {
  replaceBetween(file, [BEGIN, END], report(results, []));
}

/** @param details what matters only for this run, so the docs leave it out */
export function report({ about, episodes, handlers }: SoakResults, details: readonly string[] = [faultsTable(episodes)]): string {
  const parts = [circumstances(about), groupsTable(episodes), ...details, handlersTable(handlers)];
  const broken = episodes.flatMap(({ number, groups }) =>
    groups.filter(isBroken).map((one) => `- episode ${number}, ${one.kind}: ${whatBroke(one)}`),
  );
  parts.push(broken.length === 0 ? "No invariant was broken." : `Broken:\n\n${broken.join("\n")}`);
  return parts.join("\n\n");
}

const isBroken = ({ inv1, inv2, inv3 }: GroupVerdict): boolean => !(inv1 && inv2 && inv3);

export function whatBroke({ inv1, inv2, inv3, ...one }: GroupVerdict): string {
  const problems = [
    inv1 ? "" : `INV1: ${one.addresses} addresses, two writable for ${Math.round(one.twoWritableMs)} ms`,
    inv2 ? "" : `INV2: ${one.lost} of ${one.acked} lost, ${one.allowedLoss} allowed`,
    inv3 ? "" : `INV3: not whole in ${CONVERGED_MS / 1000} s: ${one.missing}`,
  ];
  return problems.filter((text) => text !== "").join("; ");
}

function groupsTable(episodes: readonly Episode[]): string {
  const kinds = [...new Set(episodes.flatMap(({ groups }) => groups.map(({ kind }) => kind)))];
  const rows = kinds.map((kind) => {
    const all = episodes.flatMap(({ groups }) => groups.filter((one) => one.kind === kind));
    const sum = (pick: (one: GroupVerdict) => number): number => all.reduce((total, one) => total + pick(one), 0);
    const whole = all.flatMap(({ convergedMs }) => convergedMs ?? []);
    return [
      kind,
      `${sum(({ lost }) => lost)} of ${sum(({ acked }) => acked)}`,
      String(sum(({ allowedLoss }) => allowedLoss)),
      ms(Math.max(...all.map(({ gapMs }) => gapMs))),
      ms(Math.max(...all.map(({ twoWritableMs }) => twoWritableMs))),
      `${ms(quantile(whole, 0.5))}, ${ms(Math.max(0, ...whole))}`,
      [held(all, ({ inv1 }) => inv1), held(all, ({ inv2 }) => inv2), held(all, ({ inv3 }) => inv3)].join(" "),
    ];
  });
  return table(
    ["group", "lost", "allowed loss", "longest gap", "two writable", "whole after, p50, worst", "INV1, INV2, INV3"],
    rows,
  );
}

const held = (all: readonly GroupVerdict[], pick: (one: GroupVerdict) => boolean): string => {
  const broken = all.filter((one) => !pick(one)).length;
  return broken === 0 ? "✓" : `✗${broken}`;
};

function faultsTable(episodes: readonly Episode[]): string {
  const counts = new Map<string, number>();
  for (const { faults } of episodes) for (const { what } of faults) counts.set(what, (counts.get(what) ?? 0) + 1);
  const rows = [...counts].sort((a, b) => b[1] - a[1]).map(([what, count]) => [what, String(count)]);
  return table(["fault", "times"], rows);
}

function handlersTable(handlers: SoakResults["handlers"]): string {
  const rows = handlers
    .flatMap(({ flat }) => flat ?? [])
    .map((flat, at) => [
      String(at + 1),
      `${flat.minutes} min`,
      `${flat.rssFrom} → ${flat.rssTo} MiB, peak ${flat.rssMost} ${flat.memoryFlat ? "✓" : "✗"}`,
      `${flat.socketsFrom} → ${flat.socketsTo} ${flat.connectionsFlat ? "✓" : "✗"}`,
    ]);
  if (rows.length === 0) return "No redis-ha process ran long enough to measure its memory.";
  const legend = `✓ means that the memory's trend adds up to at most ${MAX_GROWTH_MIB} MiB in the measured time, and that at most ${MAX_SOCKETS_MORE} more sockets are open at its end.`;
  return `${table(["handlers process", "measured for", "resident memory", "open sockets"], rows)}\n\n${legend}`;
}

const ms = (value: number): string => (value >= 10_000 ? `${(value / 1000).toFixed(1)} s` : `${Math.round(value)} ms`);

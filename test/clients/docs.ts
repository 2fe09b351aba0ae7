/** Writes the recommended settings into docs/clients.md, and the results into docs/measurements.md. */
import { extname, join } from "node:path";
import { circumstances, replaceBetween, table } from "../../scripts/site/markdown.ts";
import { CONFIGS, type Config, PROGRAMS, programOf, settingsOf, versionOf } from "./programs.ts";
import { type Results, samplesOf } from "./results.ts";

const DOCS = join(import.meta.dirname, "..", "..", "docs");
const FENCES: Readonly<Record<string, string>> = {
  ".mjs": "js",
  ".py": "python",
  ".go": "go",
  ".java": "java",
  ".rs": "rust",
  ".rb": "ruby",
  ".php": "php",
};

const begin = (what: string): string => `<!-- ${what}: npm run clients -- --docs --json bench/clients/results.json -->`;
const end = (what: string): string => `<!-- end of ${what} -->`;

/** The faults in the order of the table, with their titles. */
const FAULT_TITLES: Readonly<Record<string, string>> = {
  handover: "switchover",
  kill9: "kill -9",
  delete: "pod deleted",
  rollout: "rollout",
  "node-off": "node stays off",
  "node-off-agent": "the same, with the agent",
};

/** A benchmark has no settings that a user could copy. */
export const WITH_SETTINGS = Object.entries(PROGRAMS).filter(([, { kind }]) => kind !== "benchmark");

/** Fills the marked parts of both pages. Throws if a marker is missing. */
export function writeDocs(results: Results): void {
  for (const [name] of WITH_SETTINGS) fill("clients.md", name, settingsBlock(name));
  fill("measurements.md", "measured", measuredBlock(results));
}

function fill(page: string, what: string, content: string): void {
  replaceBetween(join(DOCS, page), [begin(what), end(what)], content);
}

/** The recommended settings, copied from the source of the measured program. */
export function settingsBlock(name: string): string {
  const { title, source } = programOf(name);
  return `${title} ${versionOf(name)}:\n\n\`\`\`${FENCES[extname(source)] ?? ""}\n${settingsOf(name)}\n\`\`\``;
}

/** The table of the clients that were measured, with its conditions. Throws if one of its cells has no result. */
export function measuredBlock(results: Results): string {
  return `${indexTable(results)}\n\n${[...offTime(results), losses(results), circumstances(results.about)].join("\n")}`;
}

/**
 * Returns the table of the measured faults. A cell shows the longest write gap of any writer and the number
 * of errors. Its format is "result with default settings → result with recommended settings".
 */
function indexTable(results: Results): string {
  const faults = Object.entries(FAULT_TITLES).filter(([name]) => results.trials.some(({ fault }) => fault === name));
  const measured = new Set(results.trials.flatMap(({ samples }) => samples.map(({ client }) => client)));
  const programs = Object.entries(PROGRAMS).filter(([name]) => measured.has(name));
  const rows = programs.map(([name, { title }]) => [
    `[${title}](clients.md#${name}) ${versionOf(name)}`,
    ...faults.map(([fault]) => CONFIGS.map((config) => cell(results, name, config, fault)).join(" → ")),
  ]);
  return table(["client", ...faults.map(([, title]) => title)], rows);
}

function cell(results: Results, name: string, config: Config, fault: string): string {
  const samples = samplesOf(results, name, config, fault);
  if (samples.length === 0) throw new Error(`${name} (${config}) has no result for ${fault}; complete the run with --resume`);
  if (samples.some(({ stuckWriters }) => stuckWriters > 0)) return "**stuck**";
  const total = samples.reduce((sum, { errors }) => sum + Object.values(errors).reduce((a, b) => a + b, 0), 0);
  const gapS = Math.max(...samples.map(({ worstWriterMs }) => worstWriterMs)) / 1000;
  return `${gapS.toFixed(1)}${total === 0 ? "" : ` (${total})`}`;
}

function offTime({ trials }: Results): string[] {
  const limits = [...new Set(trials.flatMap(({ offSeconds }) => offSeconds ?? []))];
  return limits.length === 0 ? [] : [`The node stayed off until all writers were back, or for ${limits.join(" or ")} s.`];
}

function losses({ trials }: Results): string {
  const texts = trials
    .flatMap(({ samples }) => samples)
    .filter(({ lost = 0 }) => lost > 0)
    .map(({ client, config, fault, lost }) => `${lost} of ${programOf(client).title} (${config}, ${fault})`);
  return texts.length === 0 ? "No acknowledged write was lost." : `Acknowledged writes that were lost: ${texts.join(", ")}.`;
}

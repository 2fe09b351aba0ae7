/** Writes the recommended settings into docs/clients/README.md, and the results into docs/measurements.md. */
import { extname, join } from "node:path";
import { circumstances, replaceBetween, table } from "../../scripts/markdown.ts";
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
};

const begin = (what: string): string => `<!-- ${what}: npm run clients -- --docs --json bench/clients/results.json -->`;
const end = (what: string): string => `<!-- end of ${what} -->`;

/** The faults in the order of the table, with their titles. */
const FAULT_TITLES: Readonly<Record<string, string>> = {
  kill9: "kill -9",
  handover: "hand-over",
  delete: "pod deleted",
  rollout: "roll-out",
  "node-off": "node stays off",
  "node-off-agent": "the same, with the agent",
};

/** Fills the marked parts of both pages. Throws if a marker is missing. */
export function writeDocs(results: Results): void {
  for (const name of Object.keys(PROGRAMS)) fill("clients/README.md", name, settingsBlock(name));
  fill("measurements.md", "measured", `${indexTable(results)}\n\n${circumstancesOf(results)}`);
}

function fill(page: string, what: string, content: string): void {
  replaceBetween(join(DOCS, page), [begin(what), end(what)], content);
}

/** The recommended settings, copied from the source of the measured program. */
export function settingsBlock(name: string): string {
  const { title, source } = programOf(name);
  return `${title} ${versionOf(name)}:\n\n\`\`\`${FENCES[extname(source)] ?? ""}\n${settingsOf(name)}\n\`\`\``;
}

/**
 * Returns the table of the measured faults. A cell shows the longest write gap of any writer and the number
 * of errors. Its format is "result with default settings → result with recommended settings".
 */
function indexTable(results: Results): string {
  const faults = Object.entries(FAULT_TITLES).filter(([name]) => results.trials.some(({ fault }) => fault === name));
  const rows = Object.entries(PROGRAMS).map(([name, { title }]) => [
    `[${title}](clients/README.md#${name}) ${versionOf(name)}`,
    ...faults.map(([fault]) => both(results, name, fault)),
  ]);
  return table(["client", ...faults.map(([, title]) => title)], rows);
}

function both(results: Results, name: string, fault: string): string {
  const measured = CONFIGS.some((config) => samplesOf(results, name, config, fault).length > 0);
  return measured ? CONFIGS.map((config) => cell(results, name, config, fault)).join(" → ") : "not measured";
}

function cell(results: Results, name: string, config: Config, fault: string): string {
  const samples = samplesOf(results, name, config, fault);
  if (samples.length === 0) return "–";
  if (samples.some(({ stuckWriters }) => stuckWriters > 0)) return "**stuck**";
  const total = samples.reduce((sum, { errors }) => sum + Object.values(errors).reduce((a, b) => a + b, 0), 0);
  const gapS = Math.max(...samples.map(({ worstWriterMs }) => worstWriterMs)) / 1000;
  return `${gapS.toFixed(1)}${total === 0 ? "" : ` (${total})`}`;
}

function circumstancesOf({ about, trials }: Results): string {
  const stall = Math.max(0, ...trials.map(({ stallMs }) => stallMs));
  return `${circumstances(about)}\nThe measuring process itself was paused for up to ${stall} ms.`;
}

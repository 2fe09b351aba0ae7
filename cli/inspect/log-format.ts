/** Formats the lines of a merged log. */
import { jsonFields } from "../../model/limits/schema.ts";
import type { LogLine } from "./log-reader.ts";
import type { LogSource } from "./log-sources.ts";

/** The start of a line of Redis or Sentinel: process ID, role, time and level, as in `17:S 17 Dec 2026 18:32:33.088 # `. */
const SERVER_PREFIX = /^\d+:([A-Z]) \d+ \w+ \d+ [\d:.]+ ([*#.-]) /;

/** The fields of a JSON line that the prefix of the printed line, or the choice of the group, makes redundant. */
const REDUNDANT: ReadonlySet<string> = new Set(["time", "namespace", "cluster", "pod"]);

/** A line's text without its own time, and with the JSON of the handlers and the archiver as plain words. */
export function plainText({ source, text }: LogLine): string {
  const fields = source.part === "handlers" || source.part === "archiver" ? jsonFields(text) : undefined;
  if (fields === undefined) return text.replace(SERVER_PREFIX, "$1 $2 ");
  const { level, reason, message, ...rest } = fields;
  const details = Object.entries(rest)
    .filter(([name, value]) => !REDUNDANT.has(name) || (name === "pod" && value !== source.pod))
    .map(([name, value]) => `${name}=${typeof value === "string" ? value : JSON.stringify(value)}`);
  return [level, reason && `${reason}:`, message, ...details].filter(Boolean).join(" ");
}

/** A container of the user is shown by its own name. */
const labelOf = ({ part, container }: LogSource): string => (part === "other" ? container : part);

/** The time in ms, the pod and the container. */
export const prefixOf = ({ time, source }: LogLine): string => `${time.slice(0, 23)}Z ${source.pod} ${labelOf(source).padEnd(8)}`;

export const asJson = ({ time, source: { pod, container, part }, text }: LogLine): string =>
  JSON.stringify({ time, pod, container, part, text });

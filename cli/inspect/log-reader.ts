/** Reads the logs of containers, and merges them by the time at which the container runtime received each line. */
import { createInterface } from "node:readline";
import { text as readText } from "node:stream/consumers";
import { queryString } from "../../kube/client.ts";
import { errorFromAnswer } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { jsonFields } from "../../model/limits/schema.ts";
import type { GroupName, Target } from "../target.ts";
import type { LogSource } from "./log-sources.ts";

export interface LogLine {
  /** in UTC and with nine decimals, so that the order of the texts is the order of time */
  readonly time: string;
  readonly source: LogSource;
  readonly text: string;
}

export interface LogRange {
  /** only the lines after this time, which has the form of `LogLine.time` */
  readonly after?: string | undefined;
  /** only this many of the last lines */
  readonly tail?: number | undefined;
  /** keep reading until the container ends */
  readonly follow?: boolean;
}

const STAMPED_LINE = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d) ?(.*)$/s;

/** A time in the form of `LogLine.time`. */
export const logTime = (ms: number): string => new Date(ms).toISOString().replace("Z", "000000Z");

/** Splits a line of `kubectl logs --timestamps`. A node writes the time in its own zone. */
export function parseLine(line: string): Pick<LogLine, "time" | "text"> | undefined {
  const [, seconds, fraction = "", zone, text = ""] = STAMPED_LINE.exec(line) ?? [];
  const ms = Date.parse(`${seconds}${zone}`);
  if (Number.isNaN(ms)) return undefined;
  return { time: new Date(ms).toISOString().replace("000Z", `${fraction.padEnd(9, "0")}Z`), text };
}

export const byTime = (a: LogLine, b: LogLine): number => Number(a.time > b.time) - Number(a.time < b.time);

/** The handlers write one log for all groups. */
function isAbout(text: string, { namespace, cluster }: GroupName): boolean {
  const fields = text.includes(cluster) ? jsonFields(text) : undefined;
  return fields?.namespace === namespace && fields.cluster === cluster;
}

/** Calls `onLine` for each line of the source that concerns the group. */
export async function readLog(
  { kube }: Target,
  group: GroupName,
  source: LogSource,
  { after, tail, follow = false }: LogRange,
  onLine: (line: LogLine) => void,
): Promise<void> {
  const isShared = source.part === "handlers";
  const query = queryString({
    container: source.container,
    timestamps: true,
    previous: source.isPrevious,
    follow,
    sinceTime: after?.replace(/\.\d+Z$/, "Z"),
    tailLines: isShared ? undefined : tail,
  });
  const answer = await kube.open(PATH.pods(source.namespace, source.pod, "log") + query);
  if (answer.statusCode !== 200) throw errorFromAnswer("GET log", answer.statusCode ?? 0, await readText(answer), undefined);
  // A node that dies in the middle of an answer sends no end.
  if (!follow) answer.setTimeout(SILENT_MS, () => answer.destroy(new Error(`no data for ${SILENT_MS / 1000} s`)));
  for await (const raw of createInterface({ input: answer, crlfDelay: Number.POSITIVE_INFINITY })) {
    const line = parseLine(raw);
    if (line === undefined || (after !== undefined && line.time <= after)) continue;
    if (!isShared || isAbout(line.text, group)) onLine({ ...line, source });
  }
}

const SILENT_MS = 15_000;

export interface MergedLog {
  readonly lines: readonly LogLine[];
  /** one sentence for each log that could not be read */
  readonly problems: readonly string[];
}

/** Reads all sources to their present end. A log that cannot be read, such as one on a lost node, does not hide the others. */
export async function readLogs(
  target: Target,
  group: GroupName,
  sources: readonly LogSource[],
  range: LogRange,
): Promise<MergedLog> {
  const lines: LogLine[] = [];
  const problems: string[] = [];
  await Promise.all(
    sources.map((source) =>
      readLog(target, group, source, range, (line) => lines.push(line)).catch((error: Error) =>
        problems.push(`the log of container ${source.container} in pod ${source.pod} is missing: ${error.message}`),
      ),
    ),
  );
  return { lines: lines.sort(byTime), problems };
}

/** `redis-ha logs GROUP` merges the logs of a group's containers and the handlers' lines about it, in the order of time. */
import { Command, InvalidArgumentError, Option } from "commander";
import parseDuration from "parse-duration";
import { findGroup } from "../archive/group.ts";
import { warn } from "../archive/output.ts";
import { Problem } from "../exit.ts";
import { GROUP_FORMS } from "../group-argument.ts";
import { runOnCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, harmless, print, progress } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { type FoldedLine, foldRepeats, repeatsText } from "./log-folding.ts";
import { followLogs } from "./log-follower.ts";
import { asJson, plainText, prefixOf } from "./log-format.ts";
import { type LogLine, logTime, readLogs } from "./log-reader.ts";
import { findSources, type LogSource, PARTS } from "./log-sources.ts";

interface Flags extends TargetFlags {
  follow?: boolean;
  since?: string;
  tail?: number;
  container?: string[];
  json?: boolean;
}

export function logsCommand(): Command {
  return withTarget(new Command("logs").argument("<group>", GROUP_FORMS))
    .option("-f, --follow", "keep showing new lines, also of new pods, until ^C")
    .addOption(sinceOption())
    .option("--tail <lines>", "only this many of the last lines", wholeNumber)
    .option(
      "-c, --container <name>",
      `only a container of this name, or one of: ${PARTS.join(", ")}; may be repeated`,
      (name: string, earlier: string[] = []) => [...earlier, name],
    )
    .option("--json", "print one JSON object for each line")
    .action((group: string, flags: Flags) => runOnCluster(flags, (target) => showLogs(target, group, flags)));
}

/** The flag's value becomes the time of the oldest wanted line. */
export const sinceOption = (): Option =>
  new Option("--since <duration>", "only lines newer than this, such as 30s or 1h30m").argParser((text) => {
    if (!/^(\d{1,6}[smhd]){1,4}$/.test(text)) throw new InvalidArgumentError("use a duration such as 30s, 10m, 1h30m or 2d.");
    return logTime(Math.max(0, Date.now() - (parseDuration(text) ?? 0)));
  });

async function showLogs(target: Target, text: string, flags: Flags): Promise<void> {
  const group = await findGroup(target, text);
  const { container: wanted, since, tail } = flags;
  const isWanted = ({ part, container }: LogSource): boolean =>
    wanted === undefined || wanted.includes(part) || wanted.includes(container);
  const found = await progress("finding the pods", findSources(target, group));
  requireKnownContainers(wanted ?? [], found.sources, group.name);

  const sources = found.sources.filter(isWanted);
  const { lines, problems } = await progress("reading the logs", readLogs(target, group, sources, { after: since, tail }));
  const wantsHandlers = wanted?.includes("handlers") ?? true;
  for (const problem of [...(wantsHandlers ? found.problems : []), ...problems]) warn(harmless(problem));
  if (sources.length > 0 && problems.length === sources.length) throw new Problem(`no log of ${group.name} could be read`);

  const closedOutput = new AbortController();
  process.stdout.on("error", () => closedOutput.abort());
  const colors = colorsFor();
  const asText = (line: FoldedLine): string => `${colors.dim(prefixOf(line))} ${harmless(plainText(line))}${repeatsText(line)}`;
  const show = (some: readonly LogLine[]): void => print(flags.json ? some.map(asJson) : foldRepeats(some).map(asText));
  show(lines.slice(Math.max(0, lines.length - (tail ?? lines.length))));
  if (flags.follow !== true) return;

  // With --tail 0, no line was read that could mark where the new ones begin.
  const start = tail === 0 ? logTime(Date.now()) : since;
  const readUntil = new Map(sources.map(({ id }) => [id, start]));
  if (tail !== 0) for (const { source, time } of lines) readUntil.set(source.id, time);
  const findWanted = async (): Promise<LogSource[]> => (await findSources(target, group)).sources.filter(isWanted);
  await followLogs({ target, group, findSources: findWanted, readUntil, show, signal: closedOutput.signal });
}

function requireKnownContainers(wanted: readonly string[], sources: readonly LogSource[], group: string): void {
  const known = new Set<string>([...PARTS, ...sources.map(({ container }) => container)]);
  const unknown = wanted.find((name) => !known.has(name));
  if (unknown !== undefined) throw new Problem(`${group} has no container ${unknown}; use one of: ${[...known].join(", ")}`);
}

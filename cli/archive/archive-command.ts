/** `redis-ha archive GROUP|URL [--verify]`: shows what is restorable. For a group, one of its archivers reads the store. */
import { Command } from "commander";
import { type Found, findWrites } from "../../archive/read/find.ts";
import { report as readReport } from "../../archive/read/report.ts";
import type { ArchiveReport } from "../../archive/read/report-type.ts";
import { openStore } from "../../archive/store/store.ts";
import type { ReplayProgress, Span } from "../../model/archive/archiver.ts";
import type { StoreLocation } from "../../model/settings/archive-settings.ts";
import { askStatus } from "../change/follow.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, progress } from "../terminal.ts";
import { findGroup, idOf, readerOf } from "./group.ts";
import { archiveWords, askArchiver, askWrites, placeOf } from "./in-pod.ts";
import { type OutputFlags, printResult, progressText } from "./output.ts";
import { renderReport } from "./render-report.ts";
import { findLines, undoCommandFor } from "./render-undo.ts";
import { GROUP_OR_URL, storeNamed } from "./store-url.ts";
import { readMoment } from "./time.ts";

interface Flags extends TargetFlags, OutputFlags {
  verify?: boolean;
  acceptLoss?: boolean;
  from?: boolean;
  /** true: without a pattern */
  find?: string[] | true;
  since: string;
}

export function archiveCommand(): Command {
  return withTarget(new Command("archive").argument("<group>", GROUP_OR_URL))
    .option("--verify", "check every object and the chain; fails if nothing is restorable")
    .option("--accept-loss", "verify, and give up the damaged and missing objects; deletes nothing")
    .option("--from", "the source of a clone or standby (default without an own archive)")
    .option(
      "--find [pattern]",
      "list unusual bursts of writes to the matching keys, or to all; as in SCAN, can be repeated",
      (pattern: string, earlier: Flags["find"]) => [...(Array.isArray(earlier) ? earlier : []), pattern],
    )
    .option("--since <time>", "with --find: where to begin, such as 3h or 14:30", "1d")
    .option("--json", "print JSON")
    .action((text: string, flags: Flags) =>
      runCommand(() => {
        const location = storeNamed(text);
        if (flags.find !== undefined) return find(text, location, flags.find === true ? undefined : flags.find, flags);
        return location ? showStore(location, flags) : onCluster(flags, (target) => showArchive(target, text, flags));
      }),
    );
}

async function find(
  text: string,
  location: StoreLocation | undefined,
  pattern: string[] | undefined,
  flags: Flags,
): Promise<number> {
  const since = readMoment(flags.since, Date.now());
  if (typeof since !== "number") throw new Problem("--since needs a time, such as 3h or 14:30");
  const show = (name: string, { totals, bursts: found }: Found): number => {
    const bursts = found.map((burst) => {
      const keys = pattern ?? (burst.pattern === undefined ? undefined : [burst.pattern]);
      return { ...burst, undo: undoCommandFor(name, { ...flags, since: burst.from, until: burst.until, keys }) };
    });
    printResult(flags, { bursts, commands: totals }, findLines(since, totals, bursts));
    return EXIT.ok;
  };
  if (location !== undefined) {
    const { keyFinder } = await import("../../archive/read/key-table.ts");
    const store = openStore(location);
    const finding = findWrites(store, { pattern, since }, keyFinder(), new AbortController().signal).finally(() => store.close());
    return show("GROUP", await progress("reading the archive", finding));
  }
  return await onCluster(flags, async (target) => {
    const group = await findGroup(target, text);
    return show(group.name, await askWrites(target, group, { pattern, since }));
  });
}

async function showStore(location: StoreLocation, flags: Flags): Promise<number> {
  const store = openStore(location);
  let state = "reading the archive";
  const onProgress = (done: ReplayProgress): void => {
    state = `checking the archive, ${progressText(done)}`;
  };
  const reading = readReport(store, { verify: flags.verify, acceptLoss: flags.acceptLoss, onProgress });
  const report = await progress(() => state, reading).finally(() => store.close());
  printResult(flags, report, renderReport("archive", report, colorsFor(), Date.now()));
  return exitCode(report);
}

const exitCode = ({ problems, verified, restorableUntil }: ArchiveReport): number =>
  problems.length > 0 || (verified && restorableUntil === undefined) ? EXIT.broken : EXIT.ok;

async function showArchive(target: Target, text: string, flags: Flags): Promise<number> {
  const group = await findGroup(target, text);
  const hasOnlySource = group.members.every(({ settings }) => settings.archive === undefined && settings.from?.kind === "s3");
  const source = flags.from === true || hasOnlySource ? "from" : "archive";
  const { pod, archiver } = readerOf(group, source);
  const words = [
    "report",
    ...(source === "from" ? ["--source", source] : archiveWords(group)),
    ...(flags.verify ? ["--verify"] : []),
    ...(flags.acceptLoss ? ["--accept-loss"] : []),
  ];
  const asking = source === "archive" ? askStatus(target, group).catch(() => undefined) : undefined;
  const stored = await askArchiver<ArchiveReport>(target, placeOf(pod, archiver.name), words, "reading the archive");
  const status = await progress("asking the handlers", Promise.resolve(asking));
  const report = withIdleTime(stored, status?.archive?.periods?.at(-1));
  printResult(flags, { ...idOf(group), ...report }, renderReport(group.name, report, colorsFor(), Date.now()));
  return exitCode(report);
}

/**
 * The store hears little of an idle group. Only the recorder knows that no write has come since. Pure.
 * @param live the last period as the recorder reports it
 */
export function withIdleTime(report: ArchiveReport, live: Span | undefined): ArchiveReport {
  const last = report.periods.at(-1);
  if (
    live === undefined ||
    report.problems.length > 0 ||
    report.isCutOff ||
    live.from !== last?.from ||
    !(live.until > last.until)
  )
    return report;
  return { ...report, restorableUntil: live.until, periods: report.periods.with(-1, live) };
}

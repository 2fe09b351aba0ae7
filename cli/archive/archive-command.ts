/** `redis-ha archive GROUP [--verify]`: shows what is restorable. One of the group's archivers reads the store. */
import { Command } from "commander";
import type { ArchiveReport } from "../../archive/read/report-type.ts";
import type { Span } from "../../model/archive.ts";
import { askStatus } from "../change/follow.ts";
import { EXIT, runCommand } from "../exit.ts";
import { onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, progress } from "../terminal.ts";
import { findGroup, idOf, readerOf } from "./group.ts";
import { archiveWords, askArchiver, placeOf } from "./in-pod.ts";
import { type OutputFlags, printResult } from "./output.ts";
import { renderReport } from "./render-report.ts";

interface Flags extends TargetFlags, OutputFlags {
  verify?: boolean;
  from?: boolean;
}

export function archiveCommand(): Command {
  return withTarget(new Command("archive").argument("<group>", "GROUP or NAMESPACE/GROUP"))
    .description(`show the restorable periods, gaps and size of a group's archive; exit code ${EXIT.broken} if it is damaged`)
    .option("--verify", "read every object, and check its checksum and its place in the chain")
    .option("--from", "the archive that a clone or a standby comes from (default if it has none of its own)")
    .option("--json", "print JSON")
    .action((group: string, flags: Flags) => runCommand(() => onCluster(flags, (target) => showArchive(target, group, flags))));
}

async function showArchive(target: Target, text: string, flags: Flags): Promise<number> {
  const group = await findGroup(target, text);
  const hasOnlySource = group.members.every(({ settings }) => settings.archive === undefined && settings.from?.kind === "s3");
  const source = flags.from === true || hasOnlySource ? "from" : "archive";
  const { pod, archiver } = readerOf(group, source);
  const words = [
    "report",
    ...(source === "from" ? ["--source", source] : archiveWords(group)),
    ...(flags.verify ? ["--verify"] : []),
  ];
  const stored = await askArchiver<ArchiveReport>(target, placeOf(pod, archiver.name), words, "reading the archive");
  const status =
    source === "archive" ? await progress("asking the handlers", askStatus(target, group)).catch(() => undefined) : undefined;
  const report = withIdleTime(stored, status?.archive?.periods?.at(-1));
  printResult(flags, { ...idOf(group), ...report }, renderReport(group.name, report, colorsFor(), Date.now()));
  return report.problems.length > 0 ? EXIT.broken : EXIT.ok;
}

/**
 * The store hears little of an idle group. Only the recorder knows that no write has come since. Pure.
 * @param live the last period as the recorder reports it
 */
export function withIdleTime(report: ArchiveReport, live: Span | undefined): ArchiveReport {
  const last = report.periods.at(-1);
  if (live === undefined || report.problems.length > 0 || live.from !== last?.from || !(live.until > last.until)) return report;
  return { ...report, restorableUntil: live.until, periods: report.periods.with(-1, live) };
}

/** `redis-ha report GROUP [FILE]` writes one JSON file for a bug report, without passwords, keys or values. */
import { writeFile } from "node:fs/promises";
import { Command } from "commander";
import { findGroup, idOf } from "../archive/group.ts";
import { agreeToOverwrite, printResult, warn } from "../archive/output.ts";
import { cannot, STANDARD } from "../archive/rdb-file.ts";
import { GROUP_FORMS } from "../group-argument.ts";
import { runOnCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { bytes, colorsFor, harmless, print, progress } from "../terminal.ts";
import { sinceOption } from "./logs-command.ts";
import { collectReport, reportText } from "./report.ts";

interface Flags extends TargetFlags {
  since?: string;
  yes?: boolean;
  json?: boolean;
}

export function reportCommand(): Command {
  return withTarget(
    new Command("report")
      .argument("<group>", GROUP_FORMS)
      .argument("[file]", "file to write; - is standard output (default: redis-ha-report-NAMESPACE-GROUP-TIME.json)"),
  )
    .addOption(sinceOption())
    .option("-y, --yes", "overwrite the file without asking")
    .option("--json", "print the result as JSON")
    .action((group: string, file: string | undefined, flags: Flags) =>
      runOnCluster(flags, (target) => writeReport(target, group, file, flags)),
    );
}

async function writeReport(target: Target, text: string, chosenFile: string | undefined, flags: Flags): Promise<void> {
  const group = await findGroup(target, text);
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const file = chosenFile ?? `redis-ha-report-${group.namespace}-${group.cluster}-${time}.json`;
  await agreeToOverwrite(file, flags);

  const report = await progress(`collecting the report of ${group.name}`, collectReport(target, group, flags.since));
  for (const problem of report.notCollected) warn(harmless(problem));
  const content = reportText(report);
  if (file === STANDARD) {
    print(content);
    return;
  }
  await writeFile(file, `${content}\n`, { mode: 0o600 }).catch(cannot("write", file));
  const size = Buffer.byteLength(content) + 1;
  printResult(flags, { ...idOf(group), file, bytes: size, notCollected: report.notCollected }, [
    `${colorsFor().green("done")}: wrote ${file} (${bytes(size)})`,
    "  Passwords, keys and values are left out. The file names your pods, nodes, images and addresses: read it before you share it.",
  ]);
}

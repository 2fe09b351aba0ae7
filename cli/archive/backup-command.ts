/** `redis-ha backup GROUP FILE [--to TIME]`: writes the group's data to a plain RDB file. */
import { Command } from "commander";
import type { LastWrite } from "../../model/archive.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { bytes, colorsFor, progress } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { exportPod, withExportPod } from "./export-pod.ts";
import { findGroup, firstMember, type Group, idOf, type Member, readerOf, restorationOf } from "./group.ts";
import { archiveWords, askArchiver, askPlan } from "./in-pod.ts";
import { interruptible, type OutputFlags, printResult } from "./output.ts";
import { type RdbFile, saveRdb } from "./rdb-file.ts";
import { serverArguments, snapshotOf } from "./snapshot.ts";
import { iso, type Moment, readMoment, TIME_FORMS } from "./time.ts";

interface Flags extends TargetFlags, OutputFlags {
  to?: string;
  timeout: number;
}

type Saved = RdbFile & { readonly pod?: string; readonly lastWrite?: string };

export function backupCommand(): Command {
  return withTarget(new Command("backup").argument("<group>", "GROUP or NAMESPACE/GROUP").argument("<file>", "RDB file to write"))
    .description("copy the data of a group to an RDB file; needs no archive")
    .option("--to <time>", `the data as it was then, from the archive, through a temporary pod: ${TIME_FORMS}`)
    .option("--timeout <seconds>", "how long the backup may take", wholeNumber, 3600)
    .option("--json", "print the result as JSON")
    .action((group: string, file: string, flags: Flags) => runCommand(() => backup(group, file, flags)));
}

function backup(text: string, file: string, flags: Flags): Promise<number> {
  const moment = flags.to === undefined ? undefined : readMoment(flags.to, Date.now());
  return onCluster(flags, async (target) => {
    const group = await findGroup(target, text);
    const saved = await interruptible(flags.timeout, `${file} was not written`, (signal) =>
      moment === undefined ? fromMember(target, group, file, signal) : fromArchive(target, group, file, moment, flags, signal),
    );
    const origin = saved.pod === undefined ? `up to the write at ${saved.lastWrite}` : `from pod ${saved.pod}`;
    printResult(flags, { ...idOf(group), file, ...saved }, [
      `${colorsFor().green("done")}: ${file} has the data of ${group.name} ${origin} (${bytes(saved.bytes)}, ${saved.format})`,
    ]);
    return EXIT.ok;
  });
}

/** A replica that is in sync, or else the master. Pure. */
export function memberToCopy(group: Group): Member {
  const step = restorationOf(group.service)?.step;
  if (step === "playing" || step === "undoing")
    throw new Problem(`${group.name} is being restored, and a pod may have only part of the data; try again later`, EXIT.refused);
  return group.members.find(({ isReady, isMaster }) => isReady || isMaster) ?? firstMember(group);
}

async function fromMember(target: Target, group: Group, file: string, signal: AbortSignal): Promise<Saved> {
  const member = memberToCopy(group);
  return { ...(await saveRdb(file, snapshotOf(target, member, signal))), pod: member.name };
}

async function fromArchive(
  target: Target,
  group: Group,
  file: string,
  moment: Moment,
  flags: Flags,
  signal: AbortSignal,
): Promise<Saved> {
  const member = readerOf(group);
  // An impossible time is refused before a pod is made.
  let { last } = await askPlan(target, group, member, moment, signal);
  const settings = await progress(`reading the settings of ${member.name}`, serverArguments(target, member));
  const saved = await saveRdb(file, (stdout) =>
    withExportPod(target, group.namespace, exportPod(group, member, settings, flags.timeout), signal, async (place) => {
      const words = ["export", ...archiveWords(group, moment)];
      const sent = await askArchiver<RdbFile & { last: LastWrite }>(target, place, words, `in pod ${place.pod}`, {
        stdout,
        signal,
      });
      last = sent.last;
      return sent;
    }),
  );
  return { ...saved, lastWrite: iso(last.at) };
}

/** `redis-ha restore GROUP FILE | --to TIME | --cancel`: replaces the data of a running group, or some of its keys. */

import { existsSync } from "node:fs";
import { Command } from "commander";
import { RESTORE_WORD } from "../../model/archive/restore.ts";
import { isRunning } from "../../model/archive/states.ts";
import { REQUEST } from "../../model/names.ts";
import type { GroupStatus } from "../../model/status/status.ts";
import { askStatus } from "../change/follow.ts";
import { collect } from "../collect.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { GROUP_FORMS } from "../group-argument.ts";
import { restoreText } from "../status/archive-words.ts";
import { onCluster, type Target, type TargetFlags, targetWords, withTarget } from "../target.ts";
import { colorsFor, progress } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { findGroup, type Group, idOf, readerOf, restorationOf } from "./group.ts";
import { askPlan } from "./in-pod.ts";
import { type KeyFlags, restoreKeys } from "./keys/restore-keys.ts";
import { type AskingFlags, agreed, printResult } from "./output.ts";
import { openRdb } from "./rdb-file.ts";
import { requestAndFollow, requireRight, withdraw } from "./request.ts";
import { filePlan, receiverOf, requireIdle, timePlan } from "./restore-plan.ts";
import { sendFile } from "./send-file.ts";
import { filesOfRdb, keptFiles } from "./temporary-server.ts";
import { isMoment, iso, readMoment, TIME_FORMS } from "./time.ts";

interface Flags extends TargetFlags, AskingFlags {
  to?: string;
  file?: string;
  kept?: string | true;
  keys?: string[];
  replace?: boolean;
  cancel?: boolean;
  image?: string;
  timeout: number;
}

export function restoreCommand(): Command {
  return withTarget(new Command("restore").argument("<group>", GROUP_FORMS).argument("[file]", "the same as --file"))
    .option("--to <time>", `from the archive: ${TIME_FORMS}`)
    .option("--file <file>", "from an RDB file, also gzipped, or - for standard input; needs no archive")
    .option(
      "--keys <pattern>",
      "only the matching keys that are missing now, while writes go on; as in SCAN, can be repeated",
      collect,
    )
    .option("--replace", "with --keys: also overwrite the keys that exist")
    .option("--kept [pod]", "with --keys: from a former master's kept files (default: the newest)")
    .option("--cancel", "stop the restore that runs")
    .option("--image <image>", "with --file in a group without an archive: the image of redis-ha (default: the installed one)")
    .option("-y, --yes", "do not ask")
    .option("--dry-run", "only show what would happen")
    .option("--timeout <seconds>", "how long to wait", wholeNumber, 3600)
    .option("--json", "print the result as JSON")
    .action((group: string, file: string | undefined, flags: Flags) => runCommand(() => restore(group, file, flags)));
}

function restore(text: string, fileArgument: string | undefined, flags: Flags): Promise<void> {
  const { to, file = fileArgument, cancel } = flags;
  const { keys, kept } = flags;
  if ([to, flags.file, fileArgument, cancel, kept].filter((flag) => flag !== undefined).length !== 1)
    throw new Problem("give one of --to TIME, --file FILE, --kept and --cancel");
  if (keys === undefined && (kept ?? flags.replace) !== undefined) throw new Problem("--kept and --replace need --keys PATTERN");
  if (keys !== undefined && cancel) throw new Problem("--cancel takes no --keys. ^C ends a restore of keys");
  if (keys !== undefined) return onlyKeys(text, file, { ...flags, keys });
  if (to !== undefined) return toTime(text, to, flags);
  if (fileArgument !== undefined && isMoment(fileArgument) && !existsSync(fileArgument)) {
    const time = fileArgument.includes(" ") ? `"${fileArgument}"` : fileArgument;
    throw new Problem(`there is no file ${fileArgument}. To restore that time: redis-ha restore ${text} --to ${time}`);
  }
  return file === undefined ? onCluster(flags, (target) => cancelRestore(target, text, flags)) : fromFile(text, file, flags);
}

async function onlyKeys(text: string, path: string | undefined, flags: Flags & KeyFlags): Promise<void> {
  const moment = flags.to === undefined ? undefined : readMoment(flags.to, Date.now());
  const opened = path === undefined ? undefined : await progress(`checking ${path}`, openRdb(path));
  return await onCluster(flags, async (target) => {
    const group = await findGroup(target, text);
    requireIdle(group, Date.now());
    const source = moment ?? (opened === undefined ? await keptFiles(target, group, flags.kept) : filesOfRdb(opened));
    return await restoreKeys(target, group, source, flags);
  }).finally(opened?.close);
}

const QUESTION = "Replace the data?";

function toTime(text: string, to: string, flags: Flags): Promise<void> {
  const moment = readMoment(to, Date.now());
  return onCluster(flags, async (target) => {
    const group = await idleGroup(target, text, flags);
    const planned = await askPlan(target, group, readerOf(group), moment);
    const value = typeof moment === "number" ? iso(moment) : moment;
    const plan = { ...idOf(group), to: value, lastWrite: iso(planned.last.at), bytes: planned.bytes, warning: planned.warning };
    if (!(await agreed(flags, plan, timePlan(group, moment, planned, Date.now(), await statusOf(target, group)), QUESTION)))
      return;
    return await carryOut(target, group, value, plan, flags);
  });
}

async function fromFile(text: string, path: string, flags: Flags): Promise<void> {
  const opened = await progress(`checking ${path}`, openRdb(path));
  const { file } = opened;
  return await onCluster(flags, async (target) => {
    const group = await idleGroup(target, text, flags);
    const receiver = receiverOf(group);
    const plan = { ...idOf(group), file: path, ...file };
    if (!(await agreed(flags, plan, filePlan(group, receiver, opened.name, file, await statusOf(target, group)), QUESTION)))
      return;
    await sendFile(target, receiver, opened, flags.image);
    return await carryOut(target, group, `${RESTORE_WORD.file}${receiver.name}`, plan, flags);
  }).finally(opened.close);
}

/** The user may lack the right to ask the handlers. */
const statusOf = (target: Target, group: Group): Promise<GroupStatus | undefined> =>
  askStatus(target, group).catch(() => undefined);

async function idleGroup(target: Target, text: string, { dryRun }: Flags): Promise<Group> {
  const group = await findGroup(target, text);
  requireIdle(group, Date.now());
  if (dryRun !== true) await requireRight(target, group);
  return group;
}

async function carryOut(target: Target, group: Group, value: string, plan: object, flags: Flags): Promise<void> {
  const { step, pod, message, before } = await requestAndFollow(target, group, { key: REQUEST.restore, value }, flags);
  if (step !== "done") {
    printResult(flags, { ...plan, outcome: "failed", message }, []);
    throw new Problem(`${group.name}: ${message}`, EXIT.refused);
  }
  const back = before === undefined ? undefined : iso(before);
  const undo = back && ["redis-ha restore", group.name, "--to", back, ...targetWords(flags)].join(" ");
  printResult(flags, { ...plan, outcome: "done", master: pod, message, before: back, undo }, [
    `${colorsFor().green("done")}: ${message}`,
    ...(undo === undefined ? [] : [`  To return to the state before: ${undo}`]),
  ]);
}

async function cancelRestore(target: Target, text: string, flags: Flags): Promise<void> {
  const group = await findGroup(target, text);
  const { name, service } = group;
  const record = restorationOf(service);
  const end = (outcome: string, message = ""): void => {
    printResult(flags, { ...idOf(group), outcome, message }, [`${outcome}: ${message}`]);
  };
  if (record === undefined || !isRunning(record)) {
    if (service?.metadata?.annotations?.[REQUEST.restore] === undefined)
      throw new Problem(`no restore of ${name} runs`, EXIT.refused);
    if (flags.dryRun === true) return end("planned", "the request would be withdrawn");
    const isWithdrawn = await withdraw(target, group, REQUEST.restore, service);
    return isWithdrawn ? end("cancelled", "the restore had not begun") : await cancelRestore(target, text, flags);
  }
  if (record.step === "following")
    throw new Problem(`${name} follows its source. To end that: redis-ha promote ${name}`, EXIT.refused);
  if (flags.dryRun === true) return end("planned", `this would be stopped: ${restoreText(record, Date.now())}`);
  const request = { key: REQUEST.restore, value: RESTORE_WORD.cancel, ends: record.id };
  const { step, message } = await requestAndFollow(target, group, request, flags);
  if (step === "done") throw new Problem(`the restore was complete before it could be cancelled: ${message}`, EXIT.refused);
  return end("cancelled", message);
}

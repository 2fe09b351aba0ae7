/** `redis-ha status [GROUP]` shows which pod is the master, why and since when, and how to fix any problem. */

import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { messageOf } from "../../model/text/error.ts";
import { GROUP_FORMS, resolveGroup } from "../group-argument.ts";
import { runOnCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, PLAIN, print, progress, visibleLine } from "../terminal.ts";
import type { PrintedGroup } from "./printed.ts";
import { readGroup, readStatus } from "./read.ts";
import { renderGroup, renderList } from "./render.ts";

interface Flags extends TargetFlags {
  watch?: boolean;
  verbose?: boolean;
  json?: boolean;
}

const WATCH_MS = 1000;
const CLEAR = "\u001b[H\u001b[2J";

export function statusCommand(): Command {
  return withTarget(new Command("status").argument("[group]", GROUP_FORMS), true)
    .option("-w, --watch", "update every second until ^C")
    .option("--verbose", "also the version, sentinels, guards and last change of master of each group")
    .option("--json", "print JSON")
    .action((group: string | undefined, flags: Flags) =>
      runOnCluster(flags, (target) => (flags.watch === true ? watch(target, group, flags) : once(target, group, flags))),
    );
}

async function once(target: Target, group: string | undefined, flags: Flags): Promise<void> {
  print(render(await progress("asking the handlers", read(target, group)), group, flags, target));
}

async function read(target: Target, group: string | undefined): Promise<PrintedGroup[]> {
  return group === undefined ? await readStatus(target) : [await readGroup(target, await resolveGroup(group, target))];
}

function render(groups: readonly PrintedGroup[], group: string | undefined, flags: Flags, target: Target): string {
  if (flags.json === true) return JSON.stringify(groups, null, 2);
  const colors = colorsFor();
  if (groups.length === 0) return nothing(target);
  const isList = group === undefined && flags.verbose !== true;
  const blocks = isList
    ? [renderList(groups, colors, Date.now())]
    : groups.map((one) => renderGroup(one, colors, Date.now(), flags));
  return blocks.map((lines) => lines.map(visibleLine).join("\n")).join("\n\n");
}

const nothing = ({ namespace }: Target): string =>
  namespace === undefined
    ? "there is no group; annotate a Deployment: kubectl annotate deployment NAME redis-ha.io/cluster=NAME"
    : `there is no group in namespace ${namespace}; redis-ha status -A shows all groups`;

/**
 * Updates the status every second. On a terminal it redraws the screen. If the output is a pipe or a file, it prints
 * the status only after a change. An error is shown in place of the status, and does not end the command.
 */
async function watch(target: Target, group: string | undefined, flags: Flags): Promise<void> {
  let before = "";
  for (;;) {
    const groups = await read(target, group).catch(messageOf);
    const text = typeof groups === "string" ? groups : render(groups, group, flags, target);
    const compared = typeof groups === "string" ? groups : essential(groups, flags);
    if (process.stdout.isTTY === true) {
      process.stdout.write(CLEAR);
      print(`${text}\n\n${new Date().toISOString()}, ^C ends`);
    } else if (compared !== before) print(text);
    before = compared;
    await sleep(WATCH_MS);
  }
}

/** In a pipe or a file, long work is printed again after this many percent. */
const PERCENT_STEP = 10;

/** Renders the status without values that change constantly. `watch` compares this text to detect a change. */
function essential(groups: readonly PrintedGroup[], flags: Flags): string {
  const stable = groups.map((group) => ({
    ...group,
    seenAt: 0,
    work: group.work?.map((work) => ({ ...work, percent: Math.floor((work.percent ?? 0) / PERCENT_STEP), secondsLeft: 0 })),
    pods: group.pods.map((pod) => ({
      ...pod,
      link: pod.link.replaceAll(/\d+/g, ""),
      offset: 0,
      lagBytes: 0,
      keys: 0,
      memory: undefined,
    })),
  }));
  return stable
    .flatMap((group) => [
      group.masterSince ?? "",
      ...renderGroup({ ...group, masterSince: undefined, last: undefined }, PLAIN, 0, flags),
    ])
    .join("\n");
}

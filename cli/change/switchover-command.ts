/** `redis-ha switchover GROUP [--to POD]`: shows the plan, asks for confirmation, and then tracks the hand-over. */
import { Command } from "commander";
import { REQUEST } from "../../model/names.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { stepLines } from "../status/render.ts";
import { groupName, onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, confirm, print, progress } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { costLines } from "./cost.ts";
import { askStatus, type Followed, follow, requireWorkable } from "./follow.ts";
import { planSwitchover, type SwitchoverPlan } from "./switchover-plan.ts";

interface Flags extends TargetFlags {
  to?: string;
  yes?: boolean;
  dryRun?: boolean;
  timeout: number;
}

export function switchoverCommand(): Command {
  return withTarget(new Command("switchover").argument("<group>", "GROUP or NAMESPACE/GROUP"))
    .description("move the master role to a replica without losing a write")
    .option("--to <pod>", "replica that becomes master (default: the best one)")
    .option("-y, --yes", "do not ask")
    .option("--dry-run", "only show the plan")
    .option("--timeout <seconds>", "how long to wait", wholeNumber, 60)
    .action((group: string, flags: Flags) => runCommand(() => onCluster(flags, (target) => switchover(target, group, flags))));
}

async function switchover(target: Target, text: string, flags: Flags): Promise<number | undefined> {
  const group = groupName(text, target);
  const before = await progress("asking the handlers", askStatus(target, group));
  requireWorkable(before);
  const plan = planSwitchover(before, flags.to);
  if (typeof plan === "string") throw new Problem(plan, EXIT.refused);
  print(plan.lines);
  if (flags.dryRun === true) return EXIT.ok;
  if (flags.yes !== true && !(await confirm("Move the master?")))
    throw new Problem("not confirmed, so nothing was changed (--yes skips the question)", EXIT.refused);

  const { from } = plan;
  const following = follow({
    target,
    group,
    service: plan.service,
    request: { [REQUEST.handover]: plan.request },
    before,
    withinMs: flags.timeout * 1000,
    say: (line) => print(`  ${line}`),
    reached: ({ record }) => {
      if (record === undefined || record.since === before.record?.since || record.pod === from) return undefined;
      return flags.to === undefined || record.pod === flags.to ? record.pod : undefined;
    },
  });
  print(result(plan, await progress(`waiting for the hand-over of ${text}`, following)));
  return EXIT.ok;
}

function result({ from }: SwitchoverPlan, { to, timeline, events }: Followed): string[] {
  const colors = colorsFor();
  return [
    `${colors.green("done")}: ${to} took over from ${from}`,
    ...stepLines(timeline?.steps ?? [], colors),
    ...costLines(timeline, events).map((line) => `  ${line}`),
  ];
}

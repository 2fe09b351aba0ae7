/**
 * `redis-ha promote GROUP POD`: the user chooses the master of a halted group, which cannot choose one safely by
 * itself. The command first shows which data would be lost.
 */
import { Command } from "commander";
import { REQUEST } from "../../model/names.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { groupName, onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, confirm, print, progress } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { askStatus, follow, requireWorkable } from "./follow.ts";
import { planPromote } from "./promote-plan.ts";

interface Flags extends TargetFlags {
  yes?: boolean;
  dryRun?: boolean;
  timeout: number;
}

export function promoteCommand(): Command {
  return withTarget(
    new Command("promote").argument("<group>", "GROUP or NAMESPACE/GROUP").argument("<pod>", "pod that becomes master"),
  )
    .description("choose a master by hand for a group that has none (halted); shows what would be lost and asks")
    .option("-y, --yes", "do not ask")
    .option("--dry-run", "only show what would be lost")
    .option("--timeout <seconds>", "how long to wait", wholeNumber, 60)
    .action((group: string, pod: string, flags: Flags) =>
      runCommand(() => onCluster(flags, (target) => promote(target, group, pod, flags))),
    );
}

async function promote(target: Target, text: string, pod: string, flags: Flags): Promise<number | undefined> {
  const group = groupName(text, target);
  const before = await progress("asking the handlers", askStatus(target, group));
  requireWorkable(before);
  const plan = planPromote(before, pod);
  if (typeof plan === "string") throw new Problem(plan, EXIT.refused);
  print(plan.lines);
  if (flags.dryRun === true) return EXIT.ok;
  if (flags.yes !== true && !(await confirm(`Make ${pod} the master and accept the loss shown above?`)))
    throw new Problem("not confirmed, so nothing was changed (--yes skips the question)", EXIT.refused);
  const following = follow({
    target,
    group,
    service: plan.service,
    request: { [REQUEST.promote]: pod },
    before,
    withinMs: flags.timeout * 1000,
    say: (line) => print(`  ${line}`),
    // Check the current master, not the master record on the Service. If `pod` was the last master, the record names
    // `pod` even before the promotion.
    reached: ({ master }) => (master === pod ? pod : undefined),
  });
  const { timeline } = await progress(`waiting until ${pod} is master`, following);
  print(`${colorsFor().green("done")}: ${pod} is master${timeline === undefined ? "" : ` (${timeline.cause})`}`);
  return EXIT.ok;
}

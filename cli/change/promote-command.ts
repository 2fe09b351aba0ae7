/**
 * `redis-ha promote GROUP POD`: the user chooses the master of a halted group, which cannot choose one safely by
 * itself. The command first shows which data would be lost. Without POD it ends an import or a standby.
 */

import { Command } from "commander";
import { REQUEST } from "../../model/names.ts";
import { endFollowing } from "../archive/end-following.ts";
import { type AskingFlags, agreed, printResult, say } from "../archive/output.ts";
import { EXIT, Problem } from "../exit.ts";
import { GROUP_FORMS, resolveGroup } from "../group-argument.ts";
import { runOnCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, progress } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { askStatus, follow, requireWorkable } from "./follow.ts";
import { planPromote } from "./promote-plan.ts";

interface Flags extends TargetFlags, AskingFlags {
  timeout: number;
}

export function promoteCommand(): Command {
  return withTarget(
    new Command("promote").argument("<group>", GROUP_FORMS).argument("[pod]", "pod that becomes master of a halted group"),
  )
    .option("-y, --yes", "do not ask")
    .option("--dry-run", "only show what would be lost")
    .option("--timeout <seconds>", "how long to wait", wholeNumber, 60)
    .option("--json", "print the result as JSON")
    .action((group: string, pod: string | undefined, flags: Flags) =>
      runOnCluster(flags, (target) =>
        pod === undefined ? endFollowing(target, group, flags) : promote(target, group, pod, flags),
      ),
    );
}

async function promote(target: Target, text: string, pod: string, flags: Flags): Promise<void> {
  const group = await resolveGroup(text, target);
  const before = await progress("asking the handlers", askStatus(target, group));
  requireWorkable(before);
  const plan = planPromote(before, pod);
  if (typeof plan === "string") throw new Problem(plan, EXIT.refused);
  const result = { ...group, master: pod };
  if (!(await agreed(flags, result, plan.lines, `Make ${pod} the master and accept the loss shown above?`))) return;
  const following = follow({
    target,
    group,
    service: plan.service,
    request: { [REQUEST.promote]: pod },
    before,
    withinMs: flags.timeout * 1000,
    say: (line) => say(flags, [`  ${line}`]),
    // Check the current master, not the master record on the Service. If `pod` was the last master, the record names
    // `pod` even before the promotion.
    reached: ({ master }) => (master === pod ? pod : undefined),
  });
  const { timeline } = await progress(`waiting until ${pod} is master`, following);
  printResult(flags, { ...result, outcome: "done" }, [
    `${colorsFor().green("done")}: ${pod} is master${timeline === undefined ? "" : ` (${timeline.cause})`}`,
  ]);
}

/** `redis-ha doctor`: lists the problems of the installation and the groups, each with what to do about it. */

import { Command } from "commander";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { GROUP_FORMS, resolveGroup } from "../group-argument.ts";
import { onCluster, requireDefaultNamespace, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, print, progress } from "../terminal.ts";
import { beforeInstall } from "./before-install/before-install-command.ts";
import { checklistLine, requiredItems, unmetItems, withChecklist } from "./checklist.ts";
import { diagnose, exitCode, isComplete, renderDiagnosis } from "./examine.ts";
import { gather } from "./gather.ts";
import { gatherForGroup } from "./one-group.ts";

interface Flags extends TargetFlags {
  beforeInstall?: boolean;
  checklist?: boolean;
  skip?: string;
  json?: boolean;
  verbose?: boolean;
}

export function doctorCommand(): Command {
  return withTarget(new Command("doctor").argument("[group]", `check only this group: ${GROUP_FORMS}`), true)
    .option("--before-install", "check whether the cluster can run redis-ha, and show its objects and rights")
    .option("--checklist", "fail unless each item of the production checklist for a group passes")
    .option("--skip <items>", "the same, but without these items, such as tls,archive")
    .option("--verbose", "also each check that has passed, and the optional hints")
    .option("--json", "print JSON")
    .action((group: string | undefined, flags: Flags) =>
      runCommand(() =>
        onCluster(flags, async (target) => {
          if (flags.beforeInstall === true) {
            if (group !== undefined)
              throw new Problem("--before-install checks the cluster, so it takes no group", EXIT.findings);
            requireDefaultNamespace(flags);
            return await beforeInstall(target.kube, flags.json === true);
          }
          return await check(target, group, flags);
        }),
      ),
    );
}

async function check(target: Target, group: string | undefined, flags: Flags): Promise<number> {
  const { json, skip, checklist = skip !== undefined, verbose = checklist } = flags;
  const required = checklist ? requiredItems(skip?.split(",") ?? []) : [];
  const gathering = group === undefined ? gather(target) : gatherForGroup(target, await resolveGroup(group, target));
  const facts = await progress("checking the groups and the installation", gathering);
  const diagnosis = diagnose(facts, group !== undefined);
  const unmet = unmetItems(diagnosis, required);
  print(
    json === true
      ? JSON.stringify(
          { ...diagnosis, ...(checklist && { unmet }), notLookedAt: [...facts.unread, ...(facts.forbidden ?? [])] },
          null,
          2,
        )
      : [...renderDiagnosis(diagnosis, facts, colorsFor(), verbose), ...(checklist ? [checklistLine(unmet)] : [])],
  );
  return withChecklist(exitCode(diagnosis.findings, isComplete(diagnosis, facts)), diagnosis, unmet);
}

/** `redis-ha doctor`: lists the problems of the installation and the groups, each with what to do about it. */
import { Command } from "commander";
import { runCommand } from "../exit.ts";
import { onCluster, requireDefaultNamespace, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, print, progress } from "../terminal.ts";
import { archiveLines } from "./archive-check.ts";
import { beforeInstall } from "./before-install/before-install-command.ts";
import { examine, exitCode, renderFindings } from "./examine.ts";
import { gather } from "./gather.ts";

interface Flags extends TargetFlags {
  beforeInstall?: boolean;
  json?: boolean;
}

export function doctorCommand(): Command {
  return withTarget(new Command("doctor"), true)
    .description(
      "find problems of the installation and the groups; exit code 0: none, 1: warnings, 2: broken, 3: could not check",
    )
    .option("--before-install", "check whether the cluster can run redis-ha, and show its objects and rights")
    .option("--json", "print JSON")
    .action((flags: Flags) =>
      runCommand(() =>
        onCluster(flags, async (target) => {
          if (flags.beforeInstall === true) {
            requireDefaultNamespace(flags);
            return await beforeInstall(target.kube, flags.json === true);
          }
          const facts = await progress("checking the groups and the installation", gather(target));
          const findings = examine(facts);
          print(
            flags.json === true
              ? JSON.stringify({ findings, notLookedAt: facts.unread }, null, 2)
              : [...archiveLines(facts.groups), ...renderFindings(findings, facts.unread, facts.groups.length, colorsFor())],
          );
          return exitCode(findings, facts.unread.length === 0);
        }),
      ),
    );
}

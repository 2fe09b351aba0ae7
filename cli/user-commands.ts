/** The commands for users, in the order of the help. program.ts adds `serve`. */

import type { Command } from "commander";
import { archiveCommand } from "./archive/archive-command.ts";
import { backupCommand } from "./archive/backup-command.ts";
import { restoreCommand } from "./archive/restore-command.ts";
import { historyCommand } from "./change/history-command.ts";
import { promoteCommand } from "./change/promote-command.ts";
import { switchoverCommand } from "./change/switchover-command.ts";
import { completionCommand } from "./completion.ts";
import { dashboardCommand } from "./dashboard/dashboard-command.ts";
import { doctorCommand } from "./doctor/doctor-command.ts";
import { explainCommand } from "./inject/explain-command.ts";
import { injectCommand, uninjectCommand } from "./inject/inject-command.ts";
import { clientCommand } from "./inspect/client-command.ts";
import { logsCommand } from "./inspect/logs-command.ts";
import { reportCommand } from "./inspect/report-command.ts";
import { imagesCommand } from "./install/images-command.ts";
import { installCommand } from "./install/install-command.ts";
import { uninstallCommand } from "./install/uninstall-command.ts";
import { restartCommand } from "./restart/restart-command.ts";
import { statusCommand } from "./status/status-command.ts";
import { versionCommand } from "./version-command.ts";

const under = (heading: string, ...commands: Command[]): Command[] => commands.map((one) => one.helpGroup(`${heading}:`));

export const userCommands = (): Command[] => [
  ...under(
    "Every day",
    statusCommand(),
    clientCommand(),
    logsCommand(),
    switchoverCommand(),
    restartCommand(),
    dashboardCommand(),
  ),
  ...under("Backups", backupCommand(), restoreCommand(), archiveCommand()),
  ...under("Troubleshooting", doctorCommand(), historyCommand(), promoteCommand(), reportCommand()),
  ...under("Manifests", explainCommand(), injectCommand(), uninjectCommand()),
  ...under("Installation", installCommand(), uninstallCommand(), imagesCommand(), completionCommand(), versionCommand()),
];

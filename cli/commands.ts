/** All commands, in the order of the help. The code of a command is loaded only when it runs, so that each starts quickly. */

import type { Command } from "commander";

export interface CommandEntry {
  readonly name: string;
  /** its section of the help; absent: it is hidden */
  readonly heading?: string;
  readonly description: string;
  readonly load: () => Promise<Command>;
}

export const COMMANDS: readonly CommandEntry[] = [
  {
    name: "status",
    heading: "Every day",
    description: "show whether groups take writes, their warnings and their pods",
    load: async () => (await import("./status/status-command.ts")).statusCommand(),
  },
  {
    name: "cli",
    heading: "Every day",
    description: "open redis-cli or valkey-cli on the master, logged in; ends with the client's exit code",
    load: async () => (await import("./inspect/client-command.ts")).clientCommand(),
  },
  {
    name: "logs",
    heading: "Every day",
    description: "merge the logs of a group's containers and of the handlers",
    load: async () => (await import("./inspect/logs-command.ts")).logsCommand(),
  },
  {
    name: "switchover",
    heading: "Every day",
    description: "move the master role to a replica without losing a write",
    load: async () => (await import("./change/switchover-command.ts")).switchoverCommand(),
  },
  {
    name: "restart",
    heading: "Every day",
    description: "replace the pods of groups without losing a write, one group at a time",
    load: async () => (await import("./restart/restart-command.ts")).restartCommand(),
  },
  {
    name: "dashboard",
    heading: "Every day",
    description: "open the status page of all groups in the browser, until ^C",
    load: async () => (await import("./dashboard/dashboard-command.ts")).dashboardCommand(),
  },
  {
    name: "backup",
    heading: "Backups",
    description: "copy the data of a group, or of an archive, to an RDB file",
    load: async () => (await import("./archive/backup-command.ts")).backupCommand(),
  },
  {
    name: "restore",
    heading: "Backups",
    description: "bring back some keys, or all data, from an earlier time or an RDB file; asks first",
    load: async () => (await import("./archive/restore-command.ts")).restoreCommand(),
  },
  {
    name: "undo",
    heading: "Backups",
    description: "revert the writes of a period and keep later ones, from the archive; asks first",
    load: async () => (await import("./archive/undo-command.ts")).undoCommand(),
  },
  {
    name: "archive",
    heading: "Backups",
    description: "show the restorable periods, gaps and size of an archive; exit code 2 if it is damaged",
    load: async () => (await import("./archive/archive-command.ts")).archiveCommand(),
  },
  {
    name: "doctor",
    heading: "Troubleshooting",
    description:
      "check the installation and the groups, also against the checklist for production; exit code 0: none, 1: warnings, 2: broken, 3: could not check",
    load: async () => (await import("./doctor/doctor-command.ts")).doctorCommand(),
  },
  {
    name: "history",
    heading: "Troubleshooting",
    description: "show the known changes of master, the newest first",
    load: async () => (await import("./change/history-command.ts")).historyCommand(),
  },
  {
    name: "promote",
    heading: "Troubleshooting",
    description: "end an import or a standby, or choose the master of a halted group; shows what would be lost and asks",
    load: async () => (await import("./change/promote-command.ts")).promoteCommand(),
  },
  {
    name: "report",
    heading: "Troubleshooting",
    description: "write a file for a bug report, without passwords, keys or values",
    load: async () => (await import("./inspect/report-command.ts")).reportCommand(),
  },
  {
    name: "explain",
    heading: "Manifests",
    description: "say what redis-ha would change in a manifest, or has changed in a pod",
    load: async () => (await import("./inject/explain-command.ts")).explainCommand(),
  },
  {
    name: "inject",
    heading: "Manifests",
    description: "print a manifest with the annotations, checked as by the webhook",
    load: async () => (await import("./inject/inject-command.ts")).injectCommand(),
  },
  {
    name: "uninject",
    heading: "Manifests",
    description: "print a manifest without redis-ha's parts and annotations",
    load: async () => (await import("./inject/inject-command.ts")).uninjectCommand(),
  },
  {
    name: "install",
    heading: "Installation",
    description: "install redis-ha into the cluster, or bring it to this version",
    load: async () => (await import("./install/install-command.ts")).installCommand(),
  },
  {
    name: "uninstall",
    heading: "Installation",
    description: "remove redis-ha from the cluster, unless groups remain; lists what stays",
    load: async () => (await import("./install/uninstall-command.ts")).uninstallCommand(),
  },
  {
    name: "images",
    heading: "Installation",
    description: "print or run the commands that build and install the images",
    load: async () => (await import("./install/images-command.ts")).imagesCommand(),
  },
  {
    name: "completion",
    heading: "Installation",
    description:
      "print a completion script, as in: source <(redis-ha completion bash); for kubectl, save it as the program kubectl_complete-redis_ha in your PATH",
    load: async () => (await import("./completion.ts")).completionCommand(),
  },
  {
    name: "version",
    heading: "Installation",
    description: "print this program's version, and the cluster's on standard error",
    load: async () => (await import("./version-command.ts")).versionCommand(),
  },
  {
    name: "serve",
    heading: "Other",
    description: "run the webhook and the handlers, in the cluster (with flags: only one of them)",
    load: async () => (await import("./serve/serve-command.ts")).serveCommand(),
  },
  {
    name: "archiver",
    description: "the archiver of a Redis pod, and what other commands run in it",
    load: async () => (await import("./archiver/archiver-command.ts")).archiverCommand(),
  },
  {
    name: "node-agent",
    description: "end this node's connections to lost pods of groups; redis-ha install --node-agent runs it on each node",
    load: async () => (await import("./node-agent/node-agent-command.ts")).nodeAgentCommand(),
  },
];

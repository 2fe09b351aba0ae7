/** `redis-ha version` prints the version of this program, and the versions that run in the cluster. */

import { Command } from "commander";
import { NoContext } from "../kube/access.ts";
import { PATH } from "../kube/paths.ts";
import { selects, withLabels } from "../kube/selector.ts";
import type { Pod } from "../kube/types.ts";
import { HANDLERS_LABELS, NODE_AGENT, OWN_LABELS } from "../model/names.ts";
import { messageOf } from "../model/text/error.ts";
import { runCommand } from "./exit.ts";
import { allNamespacesOption, namespaceOption } from "./global-flags.ts";
import { onCluster, type Target, type TargetFlags, withCluster } from "./target.ts";
import { print, progress, table, visibleLine } from "./terminal.ts";
import { VERSION, versionOfImage } from "./version.ts";

interface Flags extends TargetFlags {
  client?: boolean;
  json?: boolean;
}

/** The pods of one part of redis-ha that run the same image. During an upgrade, a part has two entries. */
export interface RunningPart {
  readonly part: string;
  /** absent if the image has no tag */
  readonly version: string | undefined;
  readonly image: string;
  readonly pods: number;
}

export interface ClusterVersions {
  readonly kubernetes: string;
  readonly parts: readonly RunningPart[];
}

/** An unreachable cluster must not keep the user waiting for the version of a local program. */
const TIMEOUT_MS = 5000;

/** It accepts and ignores -n and -A, so that an alias such as `redis-ha -n shop` works for it. */
export function versionCommand(): Command {
  return withCluster(new Command("version"))
    .addOption(namespaceOption().hideHelp())
    .addOption(allNamespacesOption().hideHelp())
    .option("--client", "do not contact the cluster")
    .option("--json", "print all versions as JSON")
    .action((flags: Flags) => runCommand(() => showVersions(flags)));
}

async function showVersions(flags: Flags): Promise<void> {
  // Standard output has only the program's version, because scripts use $(redis-ha version).
  if (flags.json !== true) print(VERSION);
  let cluster: ClusterVersions | undefined;
  let problem: string | undefined;
  try {
    if (flags.client !== true) cluster = await onCluster(flags, (target) => progress("asking the cluster", readVersions(target)));
  } catch (error) {
    if (!(error instanceof NoContext)) problem = messageOf(error);
  }
  if (flags.json === true) print(JSON.stringify({ client: VERSION, cluster, problem }, null, 2));
  else {
    const failure = problem === undefined ? [] : [`the versions in the cluster are not known: ${problem}`];
    for (const line of cluster === undefined ? failure : versionLines(cluster, flags.systemNamespace))
      process.stderr.write(`${visibleLine(line)}\n`);
  }
}

export async function readVersions({ kube, system }: Target): Promise<ClusterVersions> {
  const [server, pods] = await Promise.all([
    kube.get<{ gitVersion: string }>("/version", { timeoutMs: TIMEOUT_MS }),
    kube.list<Pod>(PATH.pods(system), { query: withLabels(OWN_LABELS), timeoutMs: TIMEOUT_MS }),
  ]);
  return { kubernetes: server.gitVersion, parts: runningParts(pods.items) };
}

export function runningParts(pods: readonly Pod[]): RunningPart[] {
  const running = pods
    .filter(({ status }) => status?.phase === "Running")
    .map((pod) => ({ part: partOf(pod), image: pod.spec?.containers[0]?.image ?? "" }));
  const alike = Map.groupBy(running, ({ part, image }) => `${part} ${image}`);
  return [...alike.values()]
    .flatMap((same) => same.slice(0, 1).map((one) => ({ ...one, version: versionOfImage(one.image), pods: same.length })))
    .sort((a, b) => a.part.localeCompare(b.part));
}

function partOf({ metadata }: Pod): string {
  const labels = metadata?.labels ?? {};
  if (selects({ matchLabels: HANDLERS_LABELS }, labels)) return "handlers";
  return selects({ matchLabels: NODE_AGENT.labels }, labels) ? "node agent" : "webhook";
}

function versionLines({ kubernetes, parts }: ClusterVersions, system: string): string[] {
  const rows = parts.map(({ part, version, image, pods }) => [`  ${part}`, version ?? "no tag", `${pods} × ${image}`]);
  const missing = parts.length === 0 ? [`  no pod of redis-ha runs in namespace ${system}`] : [];
  return ["in the cluster:", ...table([...rows, ["  Kubernetes", kubernetes]]), ...missing];
}

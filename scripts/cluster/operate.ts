import { join } from "node:path";
import { env } from "node:process";
import { buildBinaries } from "./build/all.ts";
import { auditLogFiles } from "./controlplane.ts";
import { daemonPid, insideMachine } from "./daemons.ts";
import { archivesOf } from "./images/catalog.ts";
import { machineOf, nodeOf } from "./layout.ts";
import { DEFAULT_NAME } from "./lifecycle.ts";
import { setConnected } from "./network.ts";
import { importImages, killNode, startContainerd, startKubelet } from "./node.ts";
import { type RunOptions, type RunResult, run } from "./process.ts";
import { readRecord, runningLayout } from "./state.ts";

/**
 * With these Go settings, kubectl needs a third less CPU time to start. Go then collects garbage only when its memory
 * use nears GOMEMLIMIT.
 */
const QUICK_START = { GOMAXPROCS: "1", GOGC: "off", GOMEMLIMIT: "256MiB" };

/** Selects a test cluster by name. The default is DEFAULT_NAME. */
export type ClusterOption = { name?: string };

function layoutFor(choice: ClusterOption): ReturnType<typeof runningLayout> {
  return runningLayout(choice.name ?? DEFAULT_NAME);
}

async function binariesFor(choice: ClusterOption): ReturnType<typeof buildBinaries> {
  const record = readRecord(layoutFor(choice).name);
  if (record === undefined) throw new Error(`the cluster ${choice.name ?? DEFAULT_NAME} no longer exists`);
  return record.binaries ?? (await buildBinaries(record.kubernetes));
}

/** Returns the path of the cluster administrator's kubeconfig, for programs on the host. */
export function kubeconfigPath(choice: ClusterOption = {}): string {
  return layoutFor(choice).kubeconfig;
}

/** Returns the files of the API server's audit log, the oldest first. Needs a cluster started with `auditLog`. */
export function auditLogPaths(choice: ClusterOption = {}): string[] {
  return auditLogFiles(layoutFor(choice));
}

/** Returns the paths of a component's client certificate and key. certs.ts lists the components, such as "admin". */
export function certificateFiles(part: string, choice: ClusterOption = {}): { cert: string; key: string } {
  const { certs } = layoutFor(choice);
  return { cert: join(certs, `${part}.crt`), key: join(certs, `${part}.key`) };
}

/** Returns the names of a cluster's nodes. */
export function nodeNames(choice: ClusterOption = {}): string[] {
  return layoutFor(choice).nodes.map((node) => node.name);
}

/** Returns the program, the arguments and the environment to run kubectl with the cluster. */
export async function kubectlCommand(
  args: readonly string[],
  choice: ClusterOption = {},
): Promise<{ command: string; args: string[]; env: NodeJS.ProcessEnv }> {
  const binaries = await binariesFor(choice);
  const layout = layoutFor(choice);
  // KUBECACHEDIR keeps kubectl's cache out of the user's home folder.
  const own = { KUBECONFIG: layout.kubeconfig, KUBECACHEDIR: join(layout.dir, "kubectl") };
  return { command: join(binaries.kubernetes, "kubectl"), args: [...args], env: { ...env, ...own, ...QUICK_START } };
}

/** Runs kubectl until it ends, for example `kubectl(["apply", "-f", "-"], { input: yaml })`. */
export async function kubectl(args: readonly string[], options: ClusterOption & RunOptions = {}): Promise<RunResult> {
  const wanted = await kubectlCommand(args, options);
  return await run(wanted.command, wanted.args, { timeoutMs: 120_000, ...options, env: wanted.env });
}

/** Loads images onto every node. Each entry is a name from images/catalog.ts ("redis:8") or a docker-archive file. */
export async function load(images: readonly string[], choice: ClusterOption = {}): Promise<void> {
  const layout = layoutFor(choice);
  const binaries = await binariesFor(choice);
  const archives = await archivesOf(images);
  await Promise.all(layout.nodes.map(async (node) => await importImages(binaries, node, archives)));
}

/** Disconnects a machine (a node or "control-plane") from all others. No connection is closed. */
export async function partition(machine: string, choice: ClusterOption = {}): Promise<void> {
  const layout = layoutFor(choice);
  await setConnected(layout, machineOf(layout, machine), false);
}

/** Ends a partition. */
export async function heal(machine: string, choice: ClusterOption = {}): Promise<void> {
  const layout = layoutFor(choice);
  await setConnected(layout, machineOf(layout, machine), true);
}

/** The command line that runs a program in the network of a machine (a node or "control-plane"). */
export function nodeCommand(machine: string, command: readonly string[], choice: ClusterOption = {}): string[] {
  return insideMachine(machineOf(layoutFor(choice), machine), command);
}

/** Runs a program in a machine's network until the program ends. `poweroff` of that machine kills the program too. */
export async function nodeExec(
  machine: string,
  command: readonly string[],
  options: ClusterOption & RunOptions = {},
): Promise<RunResult> {
  const [program = "", ...args] = nodeCommand(machine, command, options);
  return await run(program, args, options);
}

/** Kills everything on a node at once and disconnects it, like a power failure. Its disk stays. */
export async function poweroff(name: string, choice: ClusterOption = {}): Promise<void> {
  const layout = layoutFor(choice);
  const node = nodeOf(layout, name);
  await setConnected(layout, node, false);
  await killNode(node);
}

/** Starts a node again after `poweroff`. */
export async function poweron(name: string, choice: ClusterOption = {}): Promise<void> {
  const layout = layoutFor(choice);
  const node = nodeOf(layout, name);
  const binaries = await binariesFor(choice);
  await killNode(node);
  await setConnected(layout, node, true);
  await startKubelet(layout, binaries, node, await startContainerd(layout, binaries, node));
}

/** Sends a signal to a daemon of a machine, for example SIGSTOP to the "kube-apiserver" of "control-plane". */
export function signalDaemon(machine: string, daemon: string, signal: NodeJS.Signals, choice: ClusterOption = {}): void {
  const pid = daemonPid(machineOf(layoutFor(choice), machine), daemon);
  if (pid === undefined) throw new Error(`no ${daemon} runs on ${machine}`);
  process.kill(pid, signal);
}

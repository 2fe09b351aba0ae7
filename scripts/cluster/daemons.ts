import { availableParallelism } from "node:os";
import { basename, join } from "node:path";
import { env } from "node:process";
import { daemonsFiles, processesIn } from "./cgroups.ts";
import type { Layout, Machine } from "./layout.ts";
import { commandOf, startDaemon } from "./process.ts";

/** A shell script that joins the control group of a machine, and then executes the given program. */
const JOIN = 'echo $$ > "$1" && echo $$ > "$2" && shift 2 && exec "$@"';

/**
 * Makes the Go daemons collect garbage less often, to save CPU time. In return, each daemon may use about 600 MiB of
 * memory (https://go.dev/doc/gc-guide).
 */
const LESS_GARBAGE_COLLECTION = { GOGC: "600", GOMEMLIMIT: "600MiB" };

/** Limits each Go daemon to half of the CPUs. A dozen daemons share the host, and this saves about 14% of CPU time. */
const FEWER_THREADS = { GOMAXPROCS: String(Math.ceil(availableParallelism() / 2)) };

/** A process that has just started may need this long to join its machine's control group. */
const JOINING_MS = 2000;

/**
 * A shell script that restarts a program when it exits. The script gives up if the program exits within 10 s five times
 * in a row.
 */
const KEEP = `short=0
while [ $short -lt 5 ]; do
  began=$(date +%s)
  "$@"
  echo "ended with $?, after $(($(date +%s) - began)) s"
  if [ $(($(date +%s) - began)) -lt 10 ]; then short=$((short + 1)); else short=0; fi
  sleep 1
done`;

/** The command line that restarts a program when it ends. */
export function withRestarts(command: readonly string[]): string[] {
  return ["sh", "-c", KEEP, "sh", ...command];
}

/**
 * Returns the command line that runs a program in a machine's control group and network namespace.
 * @param mountsOf a process ID; if set, the program also joins the mount namespace of that process
 */
export function insideMachine(machine: Machine, command: readonly string[], mountsOf?: number): string[] {
  // Use nsenter, because `ip netns exec` would mount /sys again, without the control groups that a kubelet needs.
  const mounts = mountsOf === undefined ? [] : [`--mount=/proc/${mountsOf}/ns/mnt`];
  return [
    "sh",
    "-c",
    JOIN,
    "sh",
    ...daemonsFiles(machine.cgroup),
    "nsenter",
    `--net=${machine.netns}`,
    ...mounts,
    "--",
    ...command,
  ];
}

/** The log file of a daemon of a machine. */
export function logOf(layout: Layout, machine: Machine, name: string): string {
  return join(layout.logs, `${machine.name}-${name}.log`);
}

/**
 * Starts a daemon inside a machine and returns its process id. Its output goes to the cluster's logs folder.
 * `isLarge`: it may need more than GOMEMLIMIT, at which it would collect garbage without a pause.
 */
export async function startInside(
  layout: Layout,
  machine: Machine,
  command: readonly string[],
  options: { name?: string; path?: readonly string[]; mountsOf?: number; hostNetwork?: boolean; isLarge?: boolean } = {},
): Promise<number> {
  const grouped = ["sh", "-c", JOIN, "sh", ...daemonsFiles(machine.cgroup)];
  const line = options.hostNetwork === true ? [...grouped, ...command] : insideMachine(machine, command, options.mountsOf);
  const [program = "", ...args] = line;
  const name = options.name ?? basename(command[0] ?? "");
  const path = [...(options.path ?? []), "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"].join(":");
  const variables = { ...cleanEnvironment(), ...(options.isLarge ? {} : LESS_GARBAGE_COLLECTION), ...FEWER_THREADS, PATH: path };
  return await startDaemon(program, args, logOf(layout, machine, name), variables);
}

/** The environment without the variables that would change where a daemon connects or how it runs. */
function cleanEnvironment(): NodeJS.ProcessEnv {
  const unwanted = /proxy$|^NOTIFY_SOCKET$|^KUBECONFIG$|^GO(DEBUG|MAXPROCS|MEMLIMIT)$/i;
  return Object.fromEntries(Object.entries(env).filter(([name]) => !unwanted.test(name)));
}

/** Returns the process ID of the machine's daemon that runs the program `name`, or undefined if there is none. */
export function daemonPid(machine: Machine, name: string): number | undefined {
  return processesIn(machine.cgroup).find((id) => basename(commandOf(id)[0] ?? "") === name);
}

/** Returns a `keepWaiting` callback for `waitFor`. It returns true while the daemon or its restart loop runs. */
export function stillRuns(machine: Machine, name: string): () => boolean {
  const started = performance.now();
  const runs = (): boolean => processesIn(machine.cgroup).some((id) => commandOf(id).some((word) => basename(word) === name));
  return () => performance.now() - started < JOINING_MS || runs();
}

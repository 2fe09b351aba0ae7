/** Reads the CPU times of processes and containers from the kernel. All times are in ms. */
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { processesIn } from "../../scripts/cluster/cgroups.ts";
import type { Machine } from "../../scripts/cluster/layout.ts";
import { commandOf } from "../../scripts/cluster/process.ts";

/** The unit of the CPU times in /proc/PID/stat. */
const TICK_MS = 10;

/** The CPU time of a process so far. Throws if the process has ended. */
export function processCpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
}

/** The CPU time so far of the container in which `pid` runs, including its processes that have ended. */
export function containerCpuMs(pid: number): number {
  const groups = readFileSync(`/proc/${pid}/cgroup`, "utf8");
  const v1 = /:[^:]*cpuacct[^:]*:(.*)/.exec(groups)?.[1];
  if (v1 !== undefined) return Number(readFileSync(join("/sys/fs/cgroup/cpuacct", v1, "cpuacct.usage"), "utf8")) / 1e6;
  const stat = readFileSync(join("/sys/fs/cgroup", /^0::(.*)/m.exec(groups)?.[1] ?? "", "cpu.stat"), "utf8");
  return Number(/usage_usec (\d+)/.exec(stat)?.[1]) / 1000;
}

/** Returns a function that tells how much CPU time each program of the machine has used since this call. */
export function measureProgramCpu(machine: Machine): () => Record<string, number> {
  const read = (): Map<number, number> =>
    new Map(processesIn(machine.cgroup).flatMap((pid) => (existsSync(`/proc/${pid}`) ? [[pid, processCpuMs(pid)]] : [])));
  const before = read();
  return () => {
    const used: Record<string, number> = {};
    for (const [pid, ms] of read()) {
      const name = basename(commandOf(pid).find((word) => word !== process.execPath && !word.startsWith("-")) ?? "");
      const since = ms - (before.get(pid) ?? 0);
      if (since > 0) used[name] = (used[name] ?? 0) + since;
    }
    return used;
  };
}

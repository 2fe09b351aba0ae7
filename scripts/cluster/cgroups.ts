import { accessSync, constants, existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { kill } from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

/**
 * The host's cgroup mounts. Each machine of the test cluster (the control plane or a node) has one cgroup, so that all
 * its daemons and containers can be found and killed. The cgroups of pods are nested in their node's cgroup.
 */
type Hierarchies = {
  /** true if the kubelet uses cgroup v2 */
  unified: boolean;
  /** the mount points under which the cgroups of machines and pods are created */
  roots: string[];
  /** the hierarchy in which the processes of a machine are looked up */
  tracking: string;
  /** all mount points to clean up; a container runtime may also create cgroups outside `roots` */
  all: string[];
};

const MOUNT_POINT = "/sys/fs/cgroup";
const MAX_WAIT_MS = 15_000;
const REAP_WAIT_MS = 300;

export function hierarchies(mountTable: string = readFileSync("/proc/self/mountinfo", "utf8")): Hierarchies {
  const mounts = mountTable.split("\n").map((line) => line.split(" - "));
  const ofType = (type: string): string[] =>
    mounts.flatMap(([left, right]) => (right?.startsWith(`${type} `) === true ? (left?.split(" ")[4] ?? []) : []));
  // As for the kubelet, this mount alone decides. VPN clients and network plugins mount further hierarchies.
  if (ofType("cgroup2").includes(MOUNT_POINT))
    return { unified: true, roots: [MOUNT_POINT], tracking: MOUNT_POINT, all: [MOUNT_POINT] };
  const v1Roots = [...new Set(ofType("cgroup"))];
  const [unified] = ofType("cgroup2");
  if (v1Roots.length === 0) throw new Error(`no control groups are mounted on this machine (${MOUNT_POINT})`);
  const tracking = v1Roots.find((root) => root.endsWith("/freezer"));
  if (tracking === undefined) throw new Error("the freezer control group is not mounted on this machine");
  return { unified: false, roots: v1Roots, tracking, all: unified === undefined ? v1Roots : [...v1Roots, unified] };
}

/** Says what this machine's cgroups lack for a kubelet, or returns undefined. */
export function cgroupsObstacle(): string | undefined {
  try {
    const { unified, tracking } = hierarchies();
    accessSync(tracking, constants.W_OK);
    // Only the host's root cgroup, which has no type, may both have processes and pass controllers on.
    const isOccupied = unified && existsSync(join(tracking, "cgroup.type")) && readProcesses(tracking).length > 0;
    return isOccupied ? "this container has its own cgroup namespace" : undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Creates a cgroup in every hierarchy, and prepares it so that a kubelet can add the cgroups of pods. */
export function makeCgroup(path: string): void {
  const { roots, unified } = hierarchies();
  for (const root of roots) {
    let current = root;
    for (const part of path.split("/")) {
      if (unified) enableControllers(current);
      current = join(current, part);
      mkdirSync(current, { recursive: true });
      // Copy the parent's CPUs and NUMA nodes. In cgroup v1 a new cpuset has neither, so no process could join it.
      if (!unified) for (const file of ["cpuset.cpus", "cpuset.mems"]) inherit(current, file);
    }
    if (unified) enableControllers(current);
  }
}

function enableControllers(group: string): void {
  const controllers = readFileSync(join(group, "cgroup.controllers"), "utf8").trim();
  const wanted = controllers
    .split(" ")
    .filter((name) => name !== "")
    .map((name) => `+${name}`);
  writeFileSync(join(group, "cgroup.subtree_control"), wanted.join(" "));
}

function inherit(group: string, file: string): void {
  const own = join(group, file);
  if (!existsSync(own) || readFileSync(own, "utf8").trim() !== "") return;
  const inherited = readFileSync(join(dirname(group), file), "utf8").trim();
  if (inherited !== "") writeFileSync(own, inherited);
}

/**
 * Creates the cgroups for a machine's daemons. A process joins by writing its PID to each returned file. The daemons
 * share their machine's CPU time: each alone would weigh as much as all pods of the cluster.
 */
export function daemonsFiles(cgroup: string): string[] {
  const tracked = join(hierarchies().tracking, cgroup);
  return [tracked, cpuHierarchy(cgroup)?.folder ?? tracked].map((folder) => {
    mkdirSync(join(folder, "daemons"), { recursive: true });
    return join(folder, "daemons", "cgroup.procs");
  });
}

/** Where the CPU weight of a cgroup is set; undefined: the host has no CPU controller. */
export function cpuHierarchy(cgroup: string): { folder: string; file: string; defaultWeight: number } | undefined {
  const { roots, unified } = hierarchies();
  const weight = unified ? { file: "cpu.weight", defaultWeight: 100 } : { file: "cpu.shares", defaultWeight: 1024 };
  const folder = roots.map((root) => join(root, cgroup)).find((one) => existsSync(join(one, weight.file)));
  return folder === undefined ? undefined : { folder, ...weight };
}

/** Returns the IDs of all processes in a cgroup and its descendants. */
export function processesIn(cgroup: string): number[] {
  return groupsBelow(join(hierarchies().tracking, cgroup)).flatMap((group) => readProcesses(group));
}

/** cgroup v2 lists a process that has no ID in our PID namespace as 0. A signal to 0 would hit our own process group. */
function readProcesses(group: string): number[] {
  try {
    return readFileSync(join(group, "cgroup.procs"), "utf8")
      .split("\n")
      .map(Number)
      .filter((id) => id > 0);
  } catch {
    // The cgroup is gone.
    return [];
  }
}

/** Returns a cgroup and all its descendants, the innermost first. */
function groupsBelow(group: string): string[] {
  if (!existsSync(group)) return [];
  const inner = readdirSync(group, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return [...inner.flatMap((entry) => groupsBelow(join(group, entry.name))), group];
}

/**
 * Kills all processes of a cgroup at once, so that they cannot react to each other's exit. Returns when they are gone.
 */
export async function killCgroup(cgroup: string): Promise<void> {
  const { tracking, unified } = hierarchies();
  const group = join(tracking, cgroup);
  const end = performance.now() + MAX_WAIT_MS;
  const killed = new Set<number>();
  while (processesIn(cgroup).length > 0) {
    if (performance.now() > end) throw new Error(`cannot kill the processes ${processesIn(cgroup).join(", ")} of ${group}`);
    const freezer = join(group, "freezer.state");
    if (!unified) writeFileSync(freezer, "FROZEN");
    // Only cgroup v2 has this file, from Linux 5.14.
    const killAll = join(group, "cgroup.kill");
    if (existsSync(killAll)) writeFileSync(killAll, "1");
    for (const id of processesIn(cgroup)) {
      killed.add(id);
      killQuietly(id);
    }
    if (!unified) writeFileSync(freezer, "THAWED");
    await sleep(20);
  }
  // The host's init process reaps the killed processes. Wait only briefly, because remaining zombies do no harm.
  const reapUntil = performance.now() + REAP_WAIT_MS;
  while ([...killed].some((id) => existsSync(`/proc/${id}`)) && performance.now() < reapUntil) await sleep(20);
}

function killQuietly(id: number): void {
  try {
    kill(id, "SIGKILL");
  } catch {
    // The process has already ended.
  }
}

/** Removes a cgroup and its descendants from every hierarchy. Their processes must have exited. */
export async function removeCgroup(cgroup: string): Promise<void> {
  const end = performance.now() + MAX_WAIT_MS;
  for (const root of hierarchies().all) {
    // Retry, because a cgroup stays busy for a moment after its last process has exited.
    while (!tryRemove(join(root, cgroup))) {
      if (performance.now() > end) throw new Error(`the control group ${join(root, cgroup)} stays busy`);
      await sleep(20);
    }
  }
}

function tryRemove(group: string): boolean {
  try {
    for (const inner of groupsBelow(group)) rmdirSync(inner);
    return true;
  } catch {
    return false;
  }
}

/** Runs the program of the image with the handlers only, and measures its CPU time, memory and requests. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { bundle } from "../../scripts/bundle.ts";
import { auditLogFiles } from "../../test/cluster/controlplane.ts";
import { insideMachine } from "../../test/cluster/daemons.ts";
import { innerServer, writeKubeconfig } from "../../test/cluster/kubeconfig.ts";
import type { Layout } from "../../test/cluster/layout.ts";
import { manifestEnv } from "../webhook/servers.ts";

const FIRST_PORT = 8080;
/** The unit of the CPU times in /proc/PID/stat. */
const TICK_MS = 10;

export interface ProcessOptions {
  /** a folder for a CPU profile of the whole run; absent: none */
  readonly profiles?: string | undefined;
  /** the limit of the heap in MiB; absent: that of the manifests */
  readonly heap?: string | undefined;
}

export class HandlersProcess {
  readonly #child: ChildProcess;
  readonly #admin: string;

  private constructor(child: ChildProcess, admin: string) {
    this.#child = child;
    this.#admin = admin;
  }

  /** Starts a replica of redis-ha beside the API server. */
  static async start(layout: Layout, number: number, { profiles, heap }: ProcessOptions): Promise<HandlersProcess> {
    const port = FIRST_PORT + number;
    const kubeconfig = join(layout.dir, "redis-ha.kubeconfig");
    writeKubeconfig(layout, "admin", innerServer(layout), kubeconfig);
    const profiling = profiles === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${profiles}`];
    const flags = ["--no-webhook", `--kubeconfig=${kubeconfig}`, `--admin-port=${port}`];
    const command = [
      process.execPath,
      ...profiling,
      ...(heap === undefined ? [] : [`--max-old-space-size=${heap}`]),
      await bundle(),
      "serve",
      ...flags,
    ];
    const [program = "", ...args] = insideMachine(layout.controlPlane, command);
    const log = openSync(join(layout.logs, `redis-ha-${number}.log`), "a");
    const env = { ...process.env, ...manifestEnv(), NODE_ENV: "production", POD_NAME: `redis-ha-${number}` };
    const child = spawn(program, args, { env, stdio: ["ignore", log, log] });
    return new HandlersProcess(child, `http://${layout.hostLink.controlPlane}:${port}`);
  }

  /** CPU time so far, in ms. */
  get cpuMs(): number {
    const fields = this.#read("stat").split(") ")[1]?.split(" ") ?? [];
    return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
  }

  /** The resident memory now, in MiB. */
  get residentMiB(): number {
    return Number(/^VmRSS:\s+(\d+)/m.exec(this.#read("status"))?.[1]) / 1024;
  }

  #read(file: string): string {
    if (this.#child.exitCode !== null) throw new Error(`redis-ha ended with ${this.#child.exitCode}; see its log`);
    return readFileSync(`/proc/${this.#child.pid}/${file}`, "utf8");
  }

  /** How many groups are in the state `ok`, as this replica sees them. */
  groupsOk(): Promise<number> {
    return this.#metric('redis_ha_groups{state="ok"}');
  }

  /** How many rounds the loops of all groups have run so far. */
  rounds(): Promise<number> {
    return this.#metric('redis_ha_group_loop_seconds_count{phase="decide"}');
  }

  /** How long the status of all groups takes, which `status` and `doctor` read, in ms. */
  async statusMs(): Promise<number> {
    const from = performance.now();
    await (await fetch(`${this.#admin}/groups`)).json();
    return performance.now() - from;
  }

  /** 0 if the process does not answer yet, or has no such series. Throws if it has ended. */
  async #metric(series: string): Promise<number> {
    this.#read("stat");
    const answer = await fetch(`${this.#admin}/metrics`).catch(() => undefined);
    const line = (await answer?.text())?.split("\n").find((one) => one.startsWith(`${series} `));
    return Number(line?.split(" ").at(-1) ?? 0);
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null) return;
    this.#child.kill("SIGTERM");
    await once(this.#child, "exit");
  }
}

/**
 * The number of requests of redis-ha in this time, by verb and kind of object, without watches. Times are in ms since
 * 1970.
 */
export function requestsOf(layout: Layout, from: number, until: number): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const file of auditLogFiles(layout))
    for (const line of readFileSync(file, "utf8").split("\n")) {
      if (!line.includes('"userAgent":"redis-ha/')) continue;
      const { verb, objectRef, requestReceivedTimestamp } = JSON.parse(line) as {
        verb: string;
        objectRef?: { resource: string };
        requestReceivedTimestamp: string;
      };
      const at = Date.parse(requestReceivedTimestamp);
      if (verb === "watch" || at < from || at >= until) continue;
      const what = `${verb} ${objectRef?.resource ?? "/version"}`;
      counts[what] = (counts[what] ?? 0) + 1;
    }
  return counts;
}

/** Runs the bundled redis-ha program without its webhook, and reads its state, CPU time and memory. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PAGE_PATH } from "../../handlers/page/server/page-paths.ts";
import { MESSAGE, type Overview } from "../../handlers/page/wire.ts";
import { ADMIN_PORT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { waitFor } from "../../scripts/cluster/cluster.ts";
import { insideMachine } from "../../scripts/cluster/daemons.ts";
import { innerServer, writeKubeconfig } from "../../scripts/cluster/kubeconfig.ts";
import type { Layout } from "../../scripts/cluster/layout.ts";
import { manifestEnv } from "../webhook/servers.ts";
import { processCpuMs } from "./cpu.ts";

const INSPECTOR_PORT = 9229;

export interface ProcessOptions {
  /** the folder for CPU profiles; if it is given, the process starts with --inspect, so that a profiler can connect */
  readonly profiles?: string | undefined;
  /** the memory limit from which the heap size is computed, in MiB; default: 256, as in the manifests */
  readonly memory?: string | undefined;
  /** the path of a bundle; default: that of this checkout */
  readonly program?: string | undefined;
  readonly "watch-secrets"?: boolean | undefined;
}

/**
 * Returns the environment variables from the handlers' manifest. The manifest sets the heap size as a percentage of the
 * container's memory limit. This process has no container, so the size is converted to MiB.
 */
function environment(memory = "256"): Record<string, string> {
  const { NODE_OPTIONS = "", ...others } = manifestEnv("handlers.yaml");
  const inMiB = (_: string, percent: string): string => `=${Math.floor((Number(memory) * Number(percent)) / 100)}`;
  return { ...others, NODE_ENV: "production", NODE_OPTIONS: NODE_OPTIONS.replace(/-percentage=(\d+)/, inMiB) };
}

export class HandlersProcess {
  /** the address of the Node inspector, as `HOST:PORT` */
  readonly inspector: string;
  readonly #child: ChildProcess;
  readonly #admin: string;
  readonly #log: string;
  /** a command that prints the page's stream, which is served only on the loopback address */
  readonly #readPage: string[];

  /** Starts one handlers process on the control plane machine of the test cluster. */
  static async start(layout: Layout, number: number, options: ProcessOptions): Promise<HandlersProcess> {
    return new HandlersProcess(options.program ?? (await bundle()), layout, number, options);
  }

  private constructor(bundled: string, layout: Layout, number: number, options: ProcessOptions) {
    this.inspector = `${layout.hostLink.controlPlane}:${INSPECTOR_PORT + number}`;
    this.#admin = `http://${layout.hostLink.controlPlane}:${ADMIN_PORT + number}`;
    const stream = `http://127.0.0.1:${ADMIN_PORT + number}${PAGE_PATH.stream}`;
    this.#readPage = insideMachine(layout.controlPlane, [
      process.execPath,
      "-e",
      `http.get("${stream}", (a) => a.pipe(process.stdout))`,
    ]);
    const kubeconfig = join(layout.dir, "redis-ha.kubeconfig");
    writeKubeconfig(layout, "admin", innerServer(layout), kubeconfig);
    const [program = "", ...args] = insideMachine(layout.controlPlane, [
      process.execPath,
      ...(options.profiles === undefined ? [] : [`--inspect=${this.inspector}`]),
      ...[bundled, "serve", "--no-webhook", `--kubeconfig=${kubeconfig}`, `--admin-port=${ADMIN_PORT + number}`],
      ...(options["watch-secrets"] === true ? ["--watch-secrets"] : []),
    ]);
    this.#log = join(layout.logs, `redis-ha-${number}.log`);
    const log = openSync(this.#log, "a");
    const env = { ...process.env, ...environment(options.memory), POD_NAME: `redis-ha-${number}` };
    this.#child = spawn(program, args, { env, stdio: ["ignore", log, log] });
  }

  /** CPU time so far, in ms. */
  get cpuMs(): number {
    return processCpuMs(this.#child.pid ?? 0);
  }

  /** How often it has stopped leading so far, however briefly. */
  get lostLeases(): number {
    return readFileSync(this.#log, "utf8").split(REASON.LeaseLost).length - 1;
  }

  /** The resident memory: now (VmRSS), or the highest so far (VmHWM). */
  memoryMiB(field: "VmRSS" | "VmHWM"): number {
    const status = readFileSync(`/proc/${this.#child.pid}/status`, "utf8");
    return Number(new RegExp(`^${field}:\\s+(\\d+)`, "m").exec(status)?.[1]) / 1024;
  }

  /** The list of groups that the dashboard (docs/monitoring.md) sends to a browser that has just connected. */
  async overview(): Promise<Overview> {
    const [program = "", ...args] = this.#readPage;
    const reader = spawn(program, args, { stdio: ["ignore", "pipe", "ignore"] });
    let text = "";
    for await (const chunk of reader.stdout.setEncoding("utf8")) {
      text += chunk;
      const data = new RegExp(`event: ${MESSAGE.overview}\ndata: (.*)\n`).exec(text)?.[1];
      // The reader ends at its next write into the closed pipe.
      if (data !== undefined) return JSON.parse(data) as Overview;
    }
    throw new Error("the page sent no list of groups");
  }

  /** Waits until this handlers process sees `count` groups in the state `ok`. */
  async untilOk(count: number): Promise<void> {
    const keepWaiting = (): boolean => this.#child.exitCode === null && this.#child.signalCode === null;
    await waitFor(
      { what: "all groups to be ok", timeoutMs: Math.max(120_000, 60 * count), everyMs: Math.max(100, count), keepWaiting },
      async () => {
        const ok = (await this.overview()).groups.filter(({ state }) => state === "ok").length;
        if (ok < count) throw new Error(`${ok} groups are ok`);
        return true;
      },
    );
  }

  /** How many rounds the loops of all groups have run so far. */
  async rounds(): Promise<number> {
    const metrics = await (await fetch(`${this.#admin}/metrics`)).text();
    return Number(/^redis_ha_group_loop_seconds_count\{phase="decide"\} (\d+)/m.exec(metrics)?.[1]);
  }

  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    if (this.#child.kill(signal)) await once(this.#child, "exit");
  }
}

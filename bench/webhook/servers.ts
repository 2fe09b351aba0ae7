/** Starts the webhook servers that the benchmark measures. Each server runs as a process on one CPU core. */
import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";
import { bundle, PROGRAM, ROOT } from "../../scripts/bundle/bundle.ts";

export interface Server {
  readonly name: string;
  readonly port: number;
  /** the time from the start of the process until the server is ready, in ms */
  readonly coldStartMs: number;
  /** CPU time so far, in ms */
  cpuMs(): number;
  /** Returns the peak resident memory (`mostMiB`) and the current anonymous memory (`ownMiB`, from RssAnon). */
  memory(): { readonly mostMiB: number; readonly ownMiB: number };
  stop(): void;
}

/** The unit of the CPU times in /proc/PID/stat. */
const TICK_MS = 10;

/**
 * Starts the webhook of redis-ha from the bundled program, with the memory settings of its Deployment.
 * @param other the folder of another version to start instead, from `buildCommit` in bench/earlier.ts
 */
export async function startRedisHa(port: number, certs: string, core: string, other?: string): Promise<Server> {
  const program = other === undefined ? await bundle() : join(other, "dist", PROGRAM);
  const flags = [
    "--no-handlers",
    `--certs-dir=${certs}`,
    `--webhook-port=${port}`,
    `--admin-port=${port + 1}`,
    "--log-level=info",
  ];
  // No API server is needed, because the certificate is in a directory.
  const env = {
    ...process.env,
    ...manifestEnv("deployment.yaml", other),
    NODE_ENV: "production",
    KUBECONFIG: "/nonexistent",
  };
  const ready = async (): Promise<boolean> =>
    (await fetch(`http://127.0.0.1:${port + 1}/readyz`).catch(() => undefined))?.ok === true;
  return await start("redis-ha", [process.execPath, program, "serve", ...flags], port, core, env, ready);
}

/** Returns the environment variables of a manifest that limit the memory of Node and of the C library. */
export function manifestEnv(file = "deployment.yaml", root = ROOT): Record<string, string> {
  const manifest = parse(readFileSync(join(root, "manifests", "base", file), "utf8")) as {
    spec: { template: { spec: { containers: { env: { name: string; value?: string }[] }[] } } };
  };
  const variables = manifest.spec.template.spec.containers[0]?.env ?? [];
  return Object.fromEntries(
    variables.flatMap(({ name, value }) => (/^(NODE|MALLOC)_/.test(name) && value ? [[name, value]] : [])),
  );
}

async function start(
  name: string,
  command: readonly string[],
  port: number,
  core: string,
  env: NodeJS.ProcessEnv,
  ready: () => Promise<boolean>,
): Promise<Server> {
  const startedAt = performance.now();
  const child: ChildProcess = spawn("taskset", ["-c", core, ...command], { env, stdio: "ignore" });
  while (!(await ready())) {
    if (child.exitCode !== null || child.signalCode !== null) throw new Error(`${name} ended`);
    await sleep(2);
  }
  const coldStartMs = performance.now() - startedAt;
  const status = (key: string): number =>
    Number(new RegExp(`^${key}:\\s+(\\d+)`, "m").exec(readFileSync(`/proc/${child.pid}/status`, "utf8"))?.[1] ?? 0) / 1024;
  return {
    name,
    port,
    coldStartMs,
    cpuMs: () => {
      const fields = readFileSync(`/proc/${child.pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
      return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
    },
    memory: () => ({ mostMiB: status("VmHWM"), ownMiB: status("RssAnon") }),
    stop: () => child.kill("SIGKILL"),
  };
}

export const remove = (folder: string): void => rmSync(folder, { recursive: true, force: true });

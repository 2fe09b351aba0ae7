/** Runs a real Prometheus and a real Alertmanager on loopback, with the PodMonitors and the rules of overlays/monitoring. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stringify } from "yaml";
import { monitoringProgram } from "../../../scripts/cluster/build/monitoring.ts";
import { accessOf, type K8s, PROJECT, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { RULE_FILE, ruleGroups } from "../rules.ts";
import { type Pager, startPager } from "./pager.ts";
import { type PodMonitor, readPodMonitor, scrapeJob, targetsOf } from "./pod-monitor.ts";

const INTERVAL_S = 2;
const START_MS = 90_000;
/** A rule waits a tenth of its `for`, but for at least five scrapes. */
const SHORTENED = { by: 10, leastS: 10 } as const;
const SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600 };

export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [number, string];
}

export interface Monitoring {
  readonly pager: Pager;
  query(expression: string): Promise<Sample[]>;
  stop(): Promise<void>;
}

function shortened(wait: string): string {
  const seconds = Number.parseInt(wait, 10) * (SECONDS[wait.slice(-1)] ?? Number.NaN);
  return `${Math.max(SHORTENED.leastS, seconds / SHORTENED.by)}s`;
}

export async function startMonitoring(k8s: K8s): Promise<Monitoring> {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-drill-"));
  const monitors = [
    readPodMonitor(join(dirname(RULE_FILE), "pod-monitor.yaml"), SYSTEM),
    readPodMonitor(join(dirname(RULE_FILE), "exporter-pod-monitor.yaml"), SYSTEM),
    readPodMonitor(join(PROJECT, "manifests/exporter/pod-monitor.yaml"), undefined),
  ];
  const pager = await startPager();
  const stopping = new AbortController();
  const discovery = discover(k8s, monitors, folder, stopping.signal);
  const children: ChildProcess[] = [];
  const stop = async (): Promise<void> => {
    stopping.abort();
    const running = children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    for (const child of running) child.kill("SIGKILL");
    await Promise.all([discovery, ...running.map((child) => once(child, "exit"))]);
    pager.close();
    rmSync(folder, { recursive: true, force: true });
  };
  const start = async (program: "prometheus" | "prometheus-alertmanager", config: object, flags: string[]): Promise<string> => {
    const [file, log] = [join(folder, `${program}.yaml`), join(folder, `${program}.log`)];
    const path = await monitoringProgram(program);
    const address = `127.0.0.1:${await freePort()}`;
    writeFileSync(file, stringify(config));
    const args = [`--config.file=${file}`, `--web.listen-address=${address}`, ...flags];
    children.push(spawnUnpacked(path, args, log));
    await waitUntil(program, START_MS, async () => {
      const answer = await fetch(`http://${address}/-/ready`).catch(() => undefined);
      if (answer?.ok !== true) throw new Error(readFileSync(log, "utf8").slice(-400));
    });
    return address;
  };
  try {
    const alertmanager = await start("prometheus-alertmanager", alertmanagerConfig(pager), [
      `--storage.path=${join(folder, "alertmanager")}`,
      "--cluster.listen-address=",
    ]);
    const prometheus = await start("prometheus", await prometheusConfig(k8s, monitors, alertmanager, folder), [
      `--storage.tsdb.path=${join(folder, "prometheus")}`,
    ]);
    return { pager, query: async (expression) => await query(prometheus, expression), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/**
 * Starts a program of an unpacked Debian package. It reads its templates from /usr/share, so it gets the package's folder
 * there, in a mount namespace of its own. It ends with this process, also if a time limit kills the test.
 */
function spawnUnpacked(program: string, args: readonly string[], log: string): ChildProcess {
  const script = 'mount --bind "$0" /usr/share && exec setpriv --pdeathsig=KILL "$@"';
  const share = join(dirname(program), "..", "share");
  return spawn("unshare", ["--mount", "sh", "-c", script, share, program, ...args], {
    stdio: ["ignore", "ignore", openSync(log, "a")],
  });
}

const alertmanagerConfig = ({ url }: Pager): object => ({
  route: { receiver: "pager", group_by: ["..."], group_wait: "0s", group_interval: "1s", repeat_interval: "1h" },
  receivers: [{ name: "pager", webhook_configs: [{ url, send_resolved: true }] }],
});

async function prometheusConfig(
  k8s: K8s,
  monitors: readonly PodMonitor[],
  alertmanager: string,
  folder: string,
): Promise<object> {
  const write = (name: string, content: unknown): string => {
    writeFileSync(join(folder, name), String(content), { mode: 0o600 });
    return join(folder, name);
  };
  const { ca, cert, key } = (await accessOf(k8s.where).load()).tls;
  const login = { tls_config: { ca_file: write("ca", ca), cert_file: write("cert", cert), key_file: write("key", key) } };
  const groups = ruleGroups().map(({ name, rules }) => ({
    name,
    rules: rules.map((rule) => (rule.for === undefined ? rule : { ...rule, for: shortened(rule.for) })),
  }));
  return {
    global: { scrape_interval: `${INTERVAL_S}s`, evaluation_interval: `${INTERVAL_S}s` },
    rule_files: [write("rules.yaml", stringify({ groups }))],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
    scrape_configs: monitors.map((monitor) => ({ ...scrapeJob(monitor, targetsFile(folder, monitor)), ...login })),
  };
}

const targetsFile = (folder: string, { name }: PodMonitor): string => join(folder, `${name}.json`);

/** Keeps the files of targets current until `signal` ends it. */
async function discover(k8s: K8s, monitors: readonly PodMonitor[], folder: string, signal: AbortSignal): Promise<void> {
  const apiServer = new URL(accessOf(k8s.where).server).host;
  while (!signal.aborted) {
    for (const monitor of monitors) {
      // Keep the last targets if the API server does not answer, as Prometheus does.
      const targets = await targetsOf(k8s, monitor, apiServer).catch(() => undefined);
      if (targets === undefined) continue;
      const file = targetsFile(folder, monitor);
      writeFileSync(`${file}.new`, JSON.stringify(targets));
      renameSync(`${file}.new`, file);
    }
    await sleep(INTERVAL_S * 1000, undefined, { signal }).catch(() => undefined);
  }
}

async function query(prometheus: string, expression: string): Promise<Sample[]> {
  const answer = await fetch(`http://${prometheus}/api/v1/query?${new URLSearchParams({ query: expression })}`);
  const { data, error } = (await answer.json()) as { data?: { result: Sample[] }; error?: string };
  if (data === undefined) throw new Error(`${expression}: ${error}`);
  return data.result;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type Api, connectApi } from "./api.ts";
import { type Binaries, buildBinaries, chooseKubernetes } from "./build/all.ts";
import { installPackages } from "./build/debian.ts";
import { makeCertificates } from "./certs.ts";
import { killCgroup, makeCgroup } from "./cgroups.ts";
import { removeCluster } from "./cleanup.ts";
import { apiServerLog, startApiServer, startControllers } from "./controlplane.ts";
import { evenOutCpuWeights } from "./cpu-weights.ts";
import { stillRuns } from "./daemons.ts";
import type { IpFamily } from "./families.ts";
import { saveHostSettings } from "./host-settings.ts";
import { archivesOf } from "./images/catalog.ts";
import { recordImport } from "./images/last-import.ts";
import { copyStore, seedStore } from "./images/store.ts";
import { hostServer, writeKubeconfig } from "./kubeconfig.ts";
import { type Layout, layoutOf, type NodeMachine } from "./layout.ts";
import { withLock } from "./lock.ts";
import { makeNetwork } from "./network.ts";
import { importImages, startContainerd, startKubelet } from "./node.ts";
import { createBaseObjects } from "./objects.ts";
import { CACHE } from "./paths.ts";
import { HOST_OF_CLUSTER, requirePrerequisites } from "./prerequisites.ts";
import { waitFor } from "./process.ts";
import { say, step } from "./progress.ts";
import { waitForDns, waitForNodes } from "./ready.ts";
import { type ClusterRecord, checkName, createRecord, readRecord, writeRecord } from "./state.ts";
import { kubernetesVersion, PAUSE_IMAGE } from "./versions.ts";

export type UpOptions = {
  name?: string;
  nodes?: number;
  /** a minor version ("1.37") or a full version ("1.37.2") */
  kubernetes?: string;
  /** images that every node has at the start, by name or as tar files; default: redis:7 */
  images?: readonly string[];
  auditLog?: boolean;
  /** the maximum CrashLoopBackOff delay in s, for tests that kill a container repeatedly; needs Kubernetes 1.32 */
  restartBackoffMaxS?: number;
  /** the mode of kube-proxy; default: iptables */
  proxyMode?: string;
  /** default: ipv4 */
  ipFamily?: IpFamily;
  /** returns the programs for a version of Kubernetes; default: `buildBinaries` */
  binaries?: (version: string) => Promise<Binaries>;
};

export const DEFAULT_NAME = "redis-ha";
const API_TIMEOUT_MS = 300_000;
const DEFAULT_IMAGES = ["docker.io/library/redis:7"];

/**
 * Starts a cluster and returns when its nodes are Ready and DNS answers. If the cluster already runs, only loads the
 * images of `options`.
 */
export async function up(options: UpOptions = {}): Promise<Layout> {
  // A caller that brings its own programs has checked their source.
  await requirePrerequisites(
    options.binaries === undefined ? [...HOST_OF_CLUSTER, "kubernetes"] : HOST_OF_CLUSTER,
    options.kubernetes,
  );
  const name = checkName(options.name ?? DEFAULT_NAME);
  const version = chooseKubernetes(options.kubernetes);
  return await withLock(join(CACHE, "locks", `cluster-${name}`), `a start or stop of the cluster ${name}`, async () => {
    const running = await runningCluster(name);
    if (running !== undefined) return await keepRunning(running, options);
    await removeLeftovers(name);
    await installPackages();
    const images = [PAUSE_IMAGE, ...(options.images ?? DEFAULT_IMAGES)];
    const [binaries, archives] = await Promise.all([(options.binaries ?? buildBinaries)(version), archivesOf(images)]);
    const store = await seedStore(binaries, archives);
    const wanted = {
      name,
      nodes: options.nodes ?? 2,
      kubernetes: version,
      binaries,
      auditLog: options.auditLog ?? false,
      ...given(options),
    };
    const record = await createRecord(wanted);
    const layout = layoutOf(name, record.index, record.nodes, record.ipFamily);
    await step(`start the cluster ${name} (Kubernetes ${version}, ${record.nodes} nodes)`, async () => {
      await start(layout, binaries, store, record.auditLog).catch(async (error: unknown) => {
        await abandon(layout);
        throw error;
      });
    });
    for (const node of layout.nodes) await recordImport(node, archives);
    writeRecord({ ...record, ready: true });
    return layout;
  });
}

/** Ends the daemons of a cluster that has failed to start. Its files stay, because the error points to the logs. */
async function abandon({ name, cgroup, logs }: Layout): Promise<void> {
  say(`the start failed; ending its daemons. Read ${logs}, then remove the rest: npm run cluster -- down --name ${name}`);
  await killCgroup(cgroup);
}

const given = ({
  restartBackoffMaxS,
  proxyMode,
  ipFamily,
}: UpOptions): Pick<ClusterRecord, "restartBackoffMaxS" | "proxyMode" | "ipFamily"> => ({
  ...(restartBackoffMaxS === undefined ? {} : { restartBackoffMaxS }),
  ...(proxyMode === undefined ? {} : { proxyMode }),
  ...(ipFamily === undefined ? {} : { ipFamily }),
});

async function start(layout: Layout, binaries: Binaries, store: string, auditLog: boolean): Promise<void> {
  mkdirSync(layout.logs, { recursive: true });
  saveHostSettings();
  for (const machine of [layout.controlPlane, ...layout.nodes]) makeCgroup(machine.cgroup);
  await Promise.all([makeNetwork(layout), makeCertificates(layout)]);
  await evenOutCpuWeights(layout);
  writeKubeconfig(layout, "admin", hostServer(layout), layout.kubeconfig);
  const api = connectApi(layout);
  try {
    const [pids] = await Promise.all([
      Promise.all(layout.nodes.map(async (node) => await bootNode(layout, binaries, store, node))),
      startControlPlane(layout, binaries, api, auditLog),
    ]);
    await Promise.all(
      layout.nodes.map(async (node, position) => await startKubelet(layout, binaries, node, pids[position] ?? 0)),
    );
    say("the API server answers; waiting for nodes and DNS");
    await Promise.all([waitForNodes(layout, api), waitForDns(layout)]);
  } finally {
    api.close();
  }
}

async function bootNode(layout: Layout, binaries: Binaries, store: string, node: NodeMachine): Promise<number> {
  await copyStore(store, node);
  return await startContainerd(layout, binaries, node);
}

async function startControlPlane(layout: Layout, binaries: Binaries, api: Api, auditLog: boolean): Promise<void> {
  await startApiServer(layout, binaries, { auditLog });
  const keepWaiting = stillRuns(layout.controlPlane, "kube-apiserver");
  await waitFor(
    { what: "the API server", timeoutMs: API_TIMEOUT_MS, everyMs: 50, log: apiServerLog(layout), keepWaiting },
    async () => {
      const answer = await api.call("GET", "/readyz");
      return answer.status === 200 ? true : undefined;
    },
  );
  await startControllers(layout, binaries);
  await createBaseObjects(api, layout);
}

/** Returns the saved state of a cluster (state.ts) if its API server is ready. Otherwise returns undefined. */
async function runningCluster(name: string): Promise<ClusterRecord | undefined> {
  const record = readRecord(name);
  if (record?.ready !== true) return undefined;
  const api = connectApi(layoutOf(name, record.index, record.nodes, record.ipFamily));
  try {
    const answer = await api.call("GET", "/readyz");
    return answer.status === 200 ? record : undefined;
  } catch {
    return undefined;
  } finally {
    api.close();
  }
}

/**
 * Keeps a running cluster and loads the images of `options`. Throws if the cluster was started with other options.
 */
async function keepRunning(record: ClusterRecord, options: UpOptions): Promise<Layout> {
  const { name, nodes, kubernetes, auditLog } = record;
  const fits = [
    nodes === (options.nodes ?? nodes),
    kubernetes === (options.kubernetes === undefined ? kubernetes : kubernetesVersion(options.kubernetes)),
    auditLog || options.auditLog !== true,
    (record.proxyMode ?? "iptables") === (options.proxyMode ?? record.proxyMode ?? "iptables"),
    options.ipFamily === undefined || options.ipFamily === (record.ipFamily ?? "ipv4"),
    record.restartBackoffMaxS === options.restartBackoffMaxS || options.restartBackoffMaxS === undefined,
  ];
  const is = `the cluster ${name} runs already (Kubernetes ${kubernetes}, ${nodes} nodes${auditLog ? ", audit log" : ""})`;
  if (fits.includes(false)) throw new Error(`${is}, with other options; end it first: npm run cluster -- down --name ${name}`);
  say(is);
  const layout = layoutOf(name, record.index, nodes, record.ipFamily);
  const archives = await archivesOf(options.images ?? []);
  const binaries = record.binaries ?? (await buildBinaries(kubernetes));
  await Promise.all(layout.nodes.map(async (node) => await importImages(binaries, node, archives)));
  return layout;
}

async function removeLeftovers(name: string): Promise<void> {
  const record = readRecord(name);
  if (record === undefined) return;
  await step(`remove what is left of an earlier cluster ${name}`, async () => {
    await removeCluster(layoutOf(name, record.index, record.nodes, record.ipFamily));
  });
}

/** Stops a cluster and removes its network and files. The cached programs and images stay. */
export async function down(options: { name?: string } = {}): Promise<void> {
  requireRoot();
  const name = checkName(options.name ?? DEFAULT_NAME);
  await withLock(join(CACHE, "locks", `cluster-${name}`), `a start or stop of the cluster ${name}`, async () => {
    const record = readRecord(name);
    if (record === undefined) {
      say(`there is no cluster ${name}`);
      return;
    }
    await step(
      `remove the cluster ${name}`,
      async () => await removeCluster(layoutOf(name, record.index, record.nodes, record.ipFamily)),
    );
  });
}

/** Throws unless this process runs as root on Linux. The cluster needs Linux namespaces, mounts and control groups. */
function requireRoot(): void {
  if (process.platform !== "linux") throw new Error(`the cluster tool needs Linux, this is ${process.platform}`);
  if (process.getuid?.() !== 0) throw new Error("the cluster tool makes network namespaces and containers: run it as root");
}

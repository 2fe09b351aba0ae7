/** Runs the real controller and repo server of Argo CD on this machine, against a test cluster. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, copyFileSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { condaPrefix } from "../../../scripts/cluster/build/conda.ts";
import { buildHelm } from "../../../scripts/cluster/build/helm.ts";
import { kubeconfigPath } from "../../../scripts/cluster/cluster.ts";
import { ARGO_CD } from "../../../scripts/cluster/versions.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { redis88Binary } from "../../servers/redis-8.8.ts";
import { freePort } from "../../unit/handlers/server.ts";
import { type Application, type ApplicationOptions, ARGO_NAMESPACE, createApplication } from "./argo-application.ts";

export type { Application } from "./argo-application.ts";

const LOOPBACK = "127.0.0.1";
const INSTALLATION = join(import.meta.dirname, "..", "argo-cd", "installation.yaml");
const DEFAULT_PROJECT = {
  apiVersion: "argoproj.io/v1alpha1",
  kind: "AppProject",
  metadata: { name: "default", namespace: ARGO_NAMESPACE },
  spec: {
    sourceRepos: ["*"],
    destinations: [{ server: "*", namespace: "*" }],
    clusterResourceWhitelist: [{ group: "*", kind: "*" }],
  },
};

export interface ArgoCd {
  /** Creates an Application with an empty Git repository of its own. It syncs by itself, prunes and self-heals. */
  application(options: ApplicationOptions): Promise<Application>;
  /** Ends the processes, and removes Argo CD from the cluster. What it has deployed stays. */
  stop(): Promise<void>;
}

/** Returns the paths of Argo CD, of the Helm with which it renders charts, and of the Redis that is its cache. */
export async function downloadArgoCd(): Promise<Record<"argocd" | "helm" | "redis", string>> {
  const argocd = join(await condaPrefix({ "argocd-cli": ARGO_CD }), "bin", "argocd");
  return { argocd, helm: await buildHelm(3), redis: (await redis88Binary()).server };
}

/** A cluster can have one Argo CD at a time. */
export async function startArgoCd(k8s: K8s): Promise<ArgoCd> {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-argo-cd-"));
  const children: ChildProcess[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(children.map(kill));
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    await k8s.kubectl(["delete", "--ignore-not-found", "-f", INSTALLATION]);
  };
  try {
    await installObjects(k8s);
    await startProcesses(k8s, folder, children);
  } catch (error) {
    await stop();
    throw error;
  }
  return { application: async (options) => await createApplication(k8s, mkdtempSync(join(folder, "git-")), options), stop };
}

async function installObjects(k8s: K8s): Promise<void> {
  await k8s.kubectl(["apply", "-f", INSTALLATION]);
  await waitUntil("the CRDs of Argo CD", 60_000, async () => {
    await k8s.kubectl(["apply", "-f", "-"], { input: JSON.stringify(DEFAULT_PROJECT) });
    // An interrupted run leaves its Applications behind.
    await k8s.kubectl(["-n", ARGO_NAMESPACE, "delete", "applications", "--all"]);
  });
}

/** Adds each process to `children` as it starts, so that the caller can end it after a failure. */
async function startProcesses(k8s: K8s, folder: string, children: ChildProcess[]): Promise<void> {
  const { argocd, helm, redis } = await downloadArgoCd();
  const env = await environment(k8s, folder, helm);
  const start = async (name: string, command: readonly string[], readyLine: RegExp): Promise<void> => {
    const log = join(folder, `${name}.log`);
    const output = openSync(log, "w");
    // setpriv ends the process with the test, even if that is killed. The variable selects a part of Argo CD.
    const own = { ...env, ARGOCD_BINARY_NAME: name };
    children.push(
      spawn("setpriv", ["--pdeathsig=KILL", ...command], { cwd: folder, env: own, stdio: ["ignore", output, output] }),
    );
    closeSync(output);
    await waitUntil(name, 120_000, async () => {
      const text = readFileSync(log, "utf8");
      if (!readyLine.test(text)) throw new Error(`its log ends with: ${text.slice(-400)}`);
    });
  };

  const redisPort = String(await freePort());
  await start("redis", [redis, "--bind", LOOPBACK, "--port", redisPort, "--save", ""], /Ready to accept/);
  const common = [argocd, `--redis=${LOOPBACK}:${redisPort}`, "--metrics-port=0"];
  const repoPort = await freePort();
  const addresses = [`--address=${LOOPBACK}`, `--port=${repoPort}`, `--metrics-address=${LOOPBACK}`];
  await start("argocd-repo-server", [...common, ...addresses], /is listening on/);
  // The controller has no flag for the address of its metrics, so that one port is open on all addresses.
  const controller = [`--repo-server=${LOOPBACK}:${repoPort}`, "--status-processors=2", "--operation-processors=2"];
  await start("argocd-application-controller", [...common, ...controller], /informer synced/);
}

/** Makes Argo CD take the test cluster for the one in which it runs, and keeps its files in `folder`. */
async function environment(k8s: K8s, folder: string, helm: string): Promise<NodeJS.ProcessEnv> {
  if (!("cluster" in k8s.where)) throw new Error("Argo CD runs only against a cluster of scripts/cluster");
  const kubeconfig = join(folder, "kubeconfig");
  copyFileSync(kubeconfigPath({ name: k8s.where.cluster }), kubeconfig);
  await k8s.kubectl(["--kubeconfig", kubeconfig, "config", "set-context", "--current", "--namespace", ARGO_NAMESPACE]);
  const subfolder = (name: string): string => {
    mkdirSync(join(folder, name));
    return join(folder, name);
  };
  return {
    PATH: [dirname(helm), process.env.PATH].join(delimiter),
    HOME: subfolder("home"),
    TMPDIR: subfolder("tmp"),
    KUBECONFIG: kubeconfig,
    ARGOCD_FAKE_IN_CLUSTER: "true",
    ARGOCD_GPG_ENABLED: "false",
    ARGOCD_GNUPGHOME: subfolder("gpg"),
    ARGOCD_SSH_DATA_PATH: subfolder("ssh"),
    ARGOCD_TLS_DATA_PATH: subfolder("tls"),
    ARGOCD_PLUGINSOCKFILEPATH: subfolder("plugins"),
  };
}

async function kill(child: ChildProcess): Promise<void> {
  const wasRunning = child.kill("SIGKILL");
  if (wasRunning) await once(child, "exit");
}

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Binaries } from "./build/all.ts";
import { killCgroup, removeCgroup } from "./cgroups.ts";
import { containerdAnswers, ctr } from "./ctr.ts";
import { insideMachine, logOf, startInside, stillRuns, withRestarts } from "./daemons.ts";
import { recordImport, wereImportedLast } from "./images/last-import.ts";
import { innerServer, writeKubeconfig } from "./kubeconfig.ts";
import type { Layout, NodeMachine } from "./layout.ts";
import { cniConfig, containerdConfig, kubeletConfig, podsCgroup } from "./node-config.ts";
import { run, waitFor } from "./process.ts";
import { readRecord } from "./state.ts";

const SOCKET_TIMEOUT_MS = 120_000;

/**
 * A shell script that gives a node its own /run and /var/log, in the node's mount namespace. The node's programs can
 * use their usual paths without touching the host's files. The mounts disappear when the node's last process exits.
 */
const OWN_MOUNTS = 'mount --make-rshared / && mount --bind "$1/run" /run && mount --bind "$1/log" /var/log && shift && exec "$@"';
/** Hides cgroup v2 from the node if the host mounts both versions of cgroups. crun refuses to run with both. */
const ONE_CGROUP_VERSION = "umount /sys/fs/cgroup/unified 2>/dev/null";

/** The path of a node's containerd socket on the host. */
export function containerdSocket(node: NodeMachine): string {
  return join(node.dir, "run", "containerd", "containerd.sock");
}

/**
 * Starts containerd on a node and waits until it answers. Returns the process ID of the shell loop that restarts
 * containerd. The other programs of the node join the mount namespace of that loop.
 */
export async function startContainerd(layout: Layout, binaries: Binaries, node: NodeMachine): Promise<number> {
  // Begin with an empty /run, as after a boot.
  rmSync(join(node.dir, "run"), { recursive: true, force: true });
  for (const name of ["run", "log", "cni", "containerd", "kubelet", "volumes"])
    mkdirSync(join(node.dir, name), { recursive: true });
  const config = join(node.dir, "containerd.toml");
  writeFileSync(config, containerdConfig(node, binaries));
  writeFileSync(join(node.dir, "cni", "10-pods.conflist"), cniConfig(layout, node));
  const containerd = [join(binaries.containerd, "containerd"), "--config", config];
  const ownMounts = [
    "unshare",
    "--mount",
    "--propagation",
    "private",
    "sh",
    "-c",
    `${ONE_CGROUP_VERSION}; ${OWN_MOUNTS}`,
    "sh",
    node.dir,
  ];
  const path = [binaries.containerd, binaries.runc];
  const pid = await startInside(layout, node, [...ownMounts, ...withRestarts(containerd)], { name: "containerd", path });
  const log = logOf(layout, node, "containerd");
  await waitFor(
    {
      what: `containerd on ${node.name}`,
      timeoutMs: SOCKET_TIMEOUT_MS,
      everyMs: 50,
      log,
      keepWaiting: stillRuns(node, "containerd"),
    },
    async () => {
      return await containerdAnswers(binaries, containerdSocket(node));
    },
  );
  return pid;
}

/** Imports image archives (in the format of `docker save`) into the containerd of a running node. */
export async function importImages(binaries: Binaries, node: NodeMachine, archives: readonly string[]): Promise<void> {
  if (await wereImportedLast(node, archives)) return;
  // An import that fails halfway has moved some tags too.
  await recordImport(node, []);
  for (const archive of archives) await ctr(binaries, containerdSocket(node), ["images", "import", archive]);
  await recordImport(node, archives);
}

/** Starts the kubelet and kube-proxy of a node, in the mount namespace of the node's containerd. */
export async function startKubelet(layout: Layout, binaries: Binaries, node: NodeMachine, restartLoopPid: number): Promise<void> {
  const kubeconfig = join(node.dir, "kubelet.kubeconfig");
  writeKubeconfig(layout, node.name, innerServer(layout), kubeconfig);
  const config = join(node.dir, "kubelet.json");
  writeFileSync(config, JSON.stringify(kubeletConfig(layout, node, readRecord(layout.name)?.restartBackoffMaxS), null, 2));
  const inside = { mountsOf: restartLoopPid };
  await startInside(
    layout,
    node,
    withRestarts([
      join(binaries.kubernetes, "kubelet"),
      `--config=${config}`,
      `--kubeconfig=${kubeconfig}`,
      `--root-dir=${join(node.dir, "kubelet")}`,
      `--cert-dir=${join(node.dir, "kubelet", "pki")}`,
      `--node-ip=${layout.networks.map(({ machine }) => machine(node.number)).join()}`,
      `--hostname-override=${node.name}`,
      // By default the kubelet reads the statistics of each container every 10 s, which costs CPU time.
      "--housekeeping-interval=1m",
    ]),
    { ...inside, name: "kubelet" },
  );
  const proxyKubeconfig = join(node.dir, "kube-proxy.kubeconfig");
  writeKubeconfig(layout, "kube-proxy", innerServer(layout), proxyKubeconfig);
  await startInside(
    layout,
    node,
    withRestarts([
      join(binaries.kubernetes, "kube-proxy"),
      `--kubeconfig=${proxyKubeconfig}`,
      `--hostname-override=${node.name}`,
      `--proxy-mode=${readRecord(layout.name)?.proxyMode ?? "iptables"}`,
      `--cluster-cidr=${layout.networks.map(({ pods }) => pods).join()}`,
      // All nodes share the host's conntrack table, so kube-proxy must not change its size.
      "--conntrack-max-per-core=0",
    ]),
    { ...inside, name: "kube-proxy" },
  );
}

/**
 * Kills all processes of a node at once, like a power failure. The node's files stay. Also removes the pods' cgroups,
 * because the kubelet would wait 3 s for each leftover cgroup at its next start.
 */
export async function killNode(node: NodeMachine): Promise<void> {
  await killCgroup(node.cgroup);
  await removeCgroup(podsCgroup(node));
}

/** Runs a command in a node's network until it ends, and returns its output. */
export async function runInside(node: NodeMachine, command: readonly string[], timeoutMs: number): Promise<string> {
  const [program = "", ...args] = insideMachine(node, command);
  return (await run(program, args, { timeoutMs })).stdout;
}

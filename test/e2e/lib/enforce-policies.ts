/** Enforces NetworkPolicies with the policy controller of kube-router, beside kube-proxy, as k3s does. */
import { join } from "node:path";
import { kill } from "node:process";
import { expect } from "vitest";
import { buildKubeRouter } from "../../../scripts/cluster/build/kube-router.ts";
import { daemonPid, logOf, startInside, stillRuns } from "../../../scripts/cluster/daemons.ts";
import { innerServer, writeKubeconfig } from "../../../scripts/cluster/kubeconfig.ts";
import type { Layout, NodeMachine } from "../../../scripts/cluster/layout.ts";
import { runInside } from "../../../scripts/cluster/node.ts";
import { waitFor } from "../../../scripts/cluster/process.ts";
import { runningLayout } from "../../../scripts/cluster/state.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { clusterOf } from "./firewall.ts";

/** The error of a client that a policy blocks: kube-router answers with ICMP, unless the kernel's rate limit drops that. */
export const BLOCKED = { kind: expect.stringMatching(/^(ECONNREFUSED|connect-timeout)$/) };

const DAEMON = "kube-router";
const TIMEOUT_MS = 60_000;
/** The comment of the rule that kube-router writes at the end of its first sync. */
const SYNCED = "explicitly ACCEPT traffic";
/** `kube-router --cleanup-config` leaves the rules of policies in place. */
const REMOVE_RULES = `for tables in iptables ip6tables; do
  $tables-save -t filter | grep -vE 'KUBE-(ROUTER|POD-FW|NWPLCY)|${SYNCED}' | $tables-restore
done`;

/** Built when the file loads, where no time limit of a test applies. */
const program = await buildKubeRouter();

async function start(layout: Layout, node: NodeMachine): Promise<void> {
  const kubeconfig = join(node.dir, `${DAEMON}.kubeconfig`);
  writeKubeconfig(layout, "admin", innerServer(layout), kubeconfig);
  const versions = layout.networks.map(({ version }) => version);
  await startInside(layout, node, [
    program,
    "--run-firewall=true",
    "--run-router=false",
    "--run-service-proxy=false",
    "--health-port=0",
    `--kubeconfig=${kubeconfig}`,
    `--hostname-override=${node.name}`,
    `--enable-ipv4=${versions.includes("IPv4")}`,
    `--enable-ipv6=${versions.includes("IPv6")}`,
    ...layout.networks.map(({ services }) => `--service-cluster-ip-range=${services}`),
  ]);
  const what = `the rules of ${DAEMON} on ${node.name}`;
  const log = logOf(layout, node, DAEMON);
  await waitFor({ what, log, timeoutMs: TIMEOUT_MS, everyMs: 500, keepWaiting: stillRuns(node, DAEMON) }, async () => {
    const rules = await runInside(node, [versions.includes("IPv4") ? "iptables-save" : "ip6tables-save"], TIMEOUT_MS);
    return rules.includes(SYNCED) ? true : undefined;
  });
}

async function stop(node: NodeMachine): Promise<void> {
  const pid = daemonPid(node, DAEMON);
  if (pid !== undefined) kill(pid, "SIGTERM");
  await waitFor({ what: `the end of ${DAEMON} on ${node.name}`, timeoutMs: TIMEOUT_MS }, async () =>
    daemonPid(node, DAEMON) === undefined ? true : undefined,
  );
  await runInside(node, ["sh", "-ec", REMOVE_RULES], TIMEOUT_MS);
}

/**
 * Enforces the policies of all namespaces, so a cluster has one caller at a time. A new policy does not cut open
 * connections. Returns the function that ends this. That throws if a controller has ended early, as it does with `poweroff`.
 */
export async function enforcePolicies(k8s: K8s): Promise<() => Promise<void>> {
  const layout = runningLayout(clusterOf(k8s));
  const stopAll = (): Promise<unknown> => Promise.all(layout.nodes.map(stop));
  // An interrupted run may have left its controllers in a cluster that was kept.
  await stopAll();
  try {
    await Promise.all(layout.nodes.map((node) => start(layout, node)));
  } catch (error) {
    await stopAll();
    throw error;
  }
  return async () => {
    const failed = layout.nodes.find((node) => daemonPid(node, DAEMON) === undefined);
    await stopAll();
    if (failed !== undefined) throw new Error(`${DAEMON} ended early on ${failed.name}; see ${logOf(layout, failed, DAEMON)}`);
  };
}

/** Runs a real API server, etcd and the EndpointSlice controller. There is no scheduler, and port-forwards.ts stands in for the kubelets. */
import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { type Api, connectApi } from "../../scripts/cluster/api.ts";
import { chooseKubernetes, kubernetesPrograms } from "../../scripts/cluster/build/all.ts";
import { makeCertificates } from "../../scripts/cluster/certs.ts";
import { makeCgroup } from "../../scripts/cluster/cgroups.ts";
import { down, waitFor } from "../../scripts/cluster/cluster.ts";
import { apiServerLog, startApiServer } from "../../scripts/cluster/controlplane.ts";
import { startInside } from "../../scripts/cluster/daemons.ts";
import { hostServer, innerServer, writeKubeconfig } from "../../scripts/cluster/kubeconfig.ts";
import { type Layout, layoutOf, POD_NETWORK } from "../../scripts/cluster/layout.ts";
import { makeNetwork } from "../../scripts/cluster/network.ts";
import { run } from "../../scripts/cluster/process.ts";
import { createRecord } from "../../scripts/cluster/state.ts";

/** The folder with all objects of the API server. */
export const etcdFolder = ({ controlPlane }: Layout): string => join(controlPlane.dir, "etcd");

/**
 * Starts the API server and etcd. Routes all pod IPs to the control plane's loopback
 * interface, so that simulated Redis servers and sentinels can listen on these IPs. To clean up, call `down` of
 * scripts/cluster/cluster.ts.
 * @param stored a copy of `etcdFolder` to start with
 */
export async function startApi(name: string, stored?: string): Promise<{ layout: Layout; api: Api }> {
  await down({ name });
  const version = chooseKubernetes();
  const kubernetes = await kubernetesPrograms(version);
  const { index, nodes } = await createRecord({ name, nodes: 1, kubernetes: version, auditLog: true });
  const layout = layoutOf(name, index, nodes);
  const machine = layout.controlPlane;
  mkdirSync(layout.logs, { recursive: true });
  makeCgroup(machine.cgroup);
  await Promise.all([makeNetwork(layout), makeCertificates(layout)]);
  const route = (...words: string[]) => run("nsenter", [`--net=${machine.netns}`, "ip", "route", ...words]);
  // Remove the routes to nodes that makeNetwork added, so that all pod addresses become local.
  await route("flush", "root", POD_NETWORK);
  await route("add", "local", POD_NETWORK, "dev", "lo");
  writeKubeconfig(layout, "admin", hostServer(layout), layout.kubeconfig);
  if (stored !== undefined) cpSync(stored, etcdFolder(layout), { recursive: true });
  await startApiServer(layout, { kubernetes }, { auditLog: true, isLarge: true });
  const api = connectApi(layout);
  await waitFor({ what: "the API server", timeoutMs: 120_000, log: apiServerLog(layout) }, async () =>
    (await api.call("GET", "/readyz")).status === 200 ? true : undefined,
  );
  // The API server's own certificate is valid for the loopback address.
  const forwards = [process.execPath, join(import.meta.dirname, "port-forwards.ts"), join(layout.certs, "kube-apiserver")];
  await startInside(layout, machine, forwards, { name: "port-forwards" });
  return { layout, api };
}

export async function startEndpointSlices(layout: Layout): Promise<void> {
  const machine = layout.controlPlane;
  const kubeconfig = join(machine.dir, "controller-manager.kubeconfig");
  // Use `admin`, because the user `controller-manager` may not write EndpointSlices.
  writeKubeconfig(layout, "admin", innerServer(layout), kubeconfig);
  await startInside(
    layout,
    machine,
    [
      join(await kubernetesPrograms(chooseKubernetes()), "kube-controller-manager"),
      `--kubeconfig=${kubeconfig}`,
      "--leader-elect=false",
      "--controllers=endpointslice-controller",
      "--kube-api-qps=1000",
      "--kube-api-burst=1000",
    ],
    { isLarge: true },
  );
}

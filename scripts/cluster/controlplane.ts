import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execPath } from "node:process";
import type { Binaries } from "./build/all.ts";
import { logOf, startInside } from "./daemons.ts";
import { innerServer, writeKubeconfig } from "./kubeconfig.ts";
import { API_PORT, type Layout } from "./layout.ts";
import { SOURCES } from "./paths.ts";

export const ETCD = "http://127.0.0.1:2379";
const ETCD_PEER = "http://127.0.0.1:2380";
const AUDIT_LOG = "audit.log";

/** Starts etcd and the API server. The API server waits for etcd. */
export async function startApiServer(
  layout: Layout,
  binaries: Pick<Binaries, "kubernetes">,
  { auditLog, isLarge = false }: { auditLog: boolean; isLarge?: boolean },
): Promise<void> {
  const machine = layout.controlPlane;
  mkdirSync(machine.dir, { recursive: true });
  const cert = (name: string): string => join(layout.certs, name);
  await startInside(
    layout,
    machine,
    [
      join(binaries.kubernetes, "etcd"),
      `--data-dir=${join(machine.dir, "etcd")}`,
      `--listen-client-urls=${ETCD}`,
      `--advertise-client-urls=${ETCD}`,
      `--listen-peer-urls=${ETCD_PEER}`,
      `--initial-advertise-peer-urls=${ETCD_PEER}`,
      `--initial-cluster=default=${ETCD_PEER}`,
      // With fsync each write would wait for the disk. The data of a test cluster is not needed after a crash.
      "--unsafe-no-fsync",
    ],
    { isLarge },
  );
  await startInside(
    layout,
    machine,
    [
      join(binaries.kubernetes, "kube-apiserver"),
      `--advertise-address=${machine.address}`,
      `--secure-port=${API_PORT}`,
      `--etcd-servers=${ETCD}`,
      `--service-cluster-ip-range=${layout.networks.map(({ services }) => services).join()}`,
      `--client-ca-file=${cert("ca.crt")}`,
      `--tls-cert-file=${cert("kube-apiserver.crt")}`,
      `--tls-private-key-file=${cert("kube-apiserver.key")}`,
      "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
      `--service-account-key-file=${cert("service-accounts.pub")}`,
      `--service-account-signing-key-file=${cert("service-accounts.key")}`,
      `--kubelet-certificate-authority=${cert("ca.crt")}`,
      `--kubelet-client-certificate=${cert("kubelet-client.crt")}`,
      `--kubelet-client-key=${cert("kubelet-client.key")}`,
      "--kubelet-preferred-address-types=InternalIP",
      "--authorization-mode=Node,RBAC",
      "--enable-admission-plugins=NodeRestriction",
      `--admission-control-config-file=${writeAdmissionConfiguration(layout)}`,
      "--allow-privileged=true",
      // Call webhooks by pod IP. The control plane runs no kube-proxy, so the API server cannot reach a ClusterIP.
      "--enable-aggregator-routing=true",
      ...(auditLog ? auditFlags(layout) : []),
    ],
    { isLarge },
  );
}

/**
 * Makes the API server present a client certificate to each admission webhook that asks for one. Returns the path of
 * the configuration.
 */
function writeAdmissionConfiguration(layout: Layout): string {
  const at = (name: string): string => join(layout.controlPlane.dir, name);
  const user = {
    "client-certificate": join(layout.certs, "webhook-client.crt"),
    "client-key": join(layout.certs, "webhook-client.key"),
  };
  const kubeconfig = { apiVersion: "v1", kind: "Config", users: [{ name: "*", user }] };
  const plugin = {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "WebhookAdmissionConfiguration",
    kubeConfigFile: at("webhooks.kubeconfig"),
  };
  const configuration = {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "AdmissionConfiguration",
    plugins: ["MutatingAdmissionWebhook", "ValidatingAdmissionWebhook"].map((name) => ({ name, configuration: plugin })),
  };
  writeFileSync(at("webhooks.kubeconfig"), JSON.stringify(kubeconfig));
  writeFileSync(at("admission.json"), JSON.stringify(configuration));
  return at("admission.json");
}

/** The files of the API server's audit log, the oldest first. A new file begins after 100 MB. */
export function auditLogFiles(layout: Layout): string[] {
  const rotated = readdirSync(layout.logs).filter((name) => name.startsWith("audit-") && name.endsWith(".log"));
  return [...rotated.sort(), AUDIT_LOG].map((name) => join(layout.logs, name));
}

function auditFlags(layout: Layout): string[] {
  const policy = join(layout.controlPlane.dir, "audit-policy.json");
  const rules = {
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    omitStages: ["RequestReceived"],
    // Do not log the requests of nodes and controllers. They would be 90% of the log, and no test reads them.
    rules: [{ level: "None", userGroups: ["system:nodes", "system:serviceaccounts:kube-system"] }, { level: "Metadata" }],
  };
  writeFileSync(policy, JSON.stringify(rules));
  return [`--audit-policy-file=${policy}`, `--audit-log-path=${join(layout.logs, AUDIT_LOG)}`, "--audit-log-mode=batch"];
}

/** Starts the controllers, the scheduler, DNS and the provisioner of volumes. The API server must answer already. */
export async function startControllers(layout: Layout, binaries: Binaries): Promise<void> {
  const machine = layout.controlPlane;
  const cert = (name: string): string => join(layout.certs, name);
  const kubeconfig = (name: string): string => {
    const file = join(machine.dir, `${name}.kubeconfig`);
    writeKubeconfig(layout, name, innerServer(layout), file);
    return file;
  };
  await startInside(layout, machine, [
    join(binaries.kubernetes, "kube-controller-manager"),
    `--kubeconfig=${kubeconfig("controller-manager")}`,
    "--leader-elect=false",
    "--use-service-account-credentials=true",
    // With the default of 20 requests per second, creating the service accounts of all controllers takes 5 s.
    "--kube-api-qps=200",
    "--kube-api-burst=300",
    `--service-account-private-key-file=${cert("service-accounts.key")}`,
    `--root-ca-file=${cert("ca.crt")}`,
    `--cluster-signing-cert-file=${cert("ca.crt")}`,
    `--cluster-signing-key-file=${cert("ca.key")}`,
    `--cluster-cidr=${layout.networks.map(({ pods }) => pods).join()}`,
    "--allocate-node-cidrs=false",
    "--controllers=*,-node-ipam-controller",
    "--node-monitor-grace-period=20s",
  ]);
  await startInside(layout, machine, [
    join(binaries.kubernetes, "kube-scheduler"),
    `--kubeconfig=${kubeconfig("scheduler")}`,
    "--leader-elect=false",
  ]);
  const corefile = join(machine.dir, "Corefile");
  writeFileSync(corefile, corefileText(kubeconfig("coredns")));
  await startInside(layout, machine, [join(binaries.kubernetes, "coredns"), "-conf", corefile]);
  const provisioner = [execPath, join(SOURCES, "volumes.ts"), layout.name];
  // Run the volume provisioner on the host, because it creates the nodes' volume folders there. It still joins the
  // control plane's cgroup, so it is killed when the cluster is removed.
  await startInside(layout, machine, provisioner, { name: "volumes", hostNetwork: true });
}

/**
 * Returns a minimal configuration of CoreDNS. Its `kubernetes` block is modelled on that of kubeadm. It has no `forward`,
 * because the cluster cannot reach other DNS servers, and no `cache`, because kubeadm caches no names of the cluster.
 */
function corefileText(kubeconfig: string): string {
  return `.:53 {
  errors
  kubernetes cluster.local in-addr.arpa ip6.arpa {
    kubeconfig ${kubeconfig}
    pods insecure
    ttl 30
  }
}
`;
}

/** The log of the API server, for error messages. */
export function apiServerLog(layout: Layout): string {
  return logOf(layout, layout.controlPlane, "kube-apiserver");
}

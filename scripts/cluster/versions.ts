/** The versions of everything that scripts/cluster builds or installs. */

/** Maps each minor version of Kubernetes to a full version. */
export const KUBERNETES: Readonly<Record<string, string>> = {
  "1.37": "1.37.2",
  "1.36": "1.36.3",
  "1.35": "1.35.4",
  "1.34": "1.34.3",
  "1.30": "1.30.3",
};
/** The versions that conda-forge has. All others are official binaries, or compiled. */
export const PACKAGED_KUBERNETES: readonly string[] = ["1.34.3", "1.30.3"];
/** The newest version of conda-forge. */
export const DEFAULT_KUBERNETES = "1.34";
/** The default on a machine that cannot get the packages of conda-forge. */
export const NEWEST_KUBERNETES = "1.37";
export const KUBERNETES_COMMANDS = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kube-proxy",
  "kubelet",
  "kubectl",
];
/** The newest CoreDNS of conda-forge. */
export const PACKAGED_COREDNS = "1.8.4";
/** The oldest Debian release that has etcd 3.5. */
export const ETCD_SUITE = "trixie";

export const CONTAINERD = "2.1.5";
export const RUNC = "1.3.4";
/** The oldest suite of Debian whose crun works with containerd 2. */
export const CRUN_SUITE = "trixie";
export const CNI_PLUGINS = "1.7.1";
/** Built only for the tests that enforce NetworkPolicies. */
export const KUBE_ROUTER = "2.1.0";
/** Built only for `npm run suite -- release`. */
export const BUILDKIT = "0.35.1";
export const COREDNS = "1.12.4";
/** Applies only with the official binaries. A build from source uses the etcd version that Kubernetes requires. */
export const ETCD = "3.7.0";
/** The oldest Debian release that has containerd 2. The nodes get their container runtime from this release. */
export const RUNTIME_SUITE = "forky";
/** The architecture of this machine, as Go and OCI name it. */
export const ARCHITECTURE = process.arch === "arm64" ? "arm64" : "amd64";
/** Built only for `npm run suite -- cert-manager`. */
export const CERT_MANAGER = "1.21.2";
/** The Debian suite with Prometheus 2.42, Alertmanager 0.25 and redis_exporter 1.45, for the tests of the alerts. */
export const MONITORING_SUITE = "bookworm";
/** Maps each major version of Helm to a full version that conda-forge has. */
export const HELM = { 3: "3.19.0", 4: "4.2.0" } as const;
/** The name under which containerd and the kubelet look for the pause image. */
export const PAUSE_IMAGE = "registry.k8s.io/pause:3.10";

/** The oldest Go that compiles Kubernetes. */
export const GO = "1.26";

/** Debian packages for the tests with real servers, each with a file that shows whether it is installed. */
export const BASIC_PACKAGES = {
  "ca-certificates": "/etc/ssl/certs/ca-certificates.crt",
  curl: "/usr/bin/curl",
  "debian-archive-keyring": "/usr/share/keyrings/debian-archive-keyring.gpg",
  gcc: "/usr/bin/gcc",
  "libc6-dev": "/usr/include/stdio.h",
} as const;

/** The same for the host of a cluster. */
export const DEBIAN_PACKAGES: Readonly<Record<string, string>> = {
  ...BASIC_PACKAGES,
  iptables: "/usr/sbin/iptables",
  conntrack: "/usr/sbin/conntrack",
  ethtool: "/usr/sbin/ethtool",
  socat: "/usr/bin/socat",
  mmdebstrap: "/usr/bin/mmdebstrap",
  iproute2: "/usr/sbin/ip",
  nftables: "/usr/sbin/nft",
  "libseccomp-dev": "/usr/include/seccomp.h",
  "pkg-config": "/usr/bin/pkg-config",
  "util-linux": "/usr/bin/nsenter",
};

/** Returns the full version for a full or minor version from the command line ("1.37" or "1.37.2"). */
export function kubernetesVersion(wanted: string): string {
  const minor = /^(\d+\.\d+)\.\d+$/.exec(wanted)?.[1];
  const version = minor !== undefined && minor in KUBERNETES ? wanted : KUBERNETES[wanted];
  if (version === undefined) {
    throw new Error(
      `Kubernetes ${wanted} is not known here; choose one of ${Object.keys(KUBERNETES).join(", ")} (scripts/cluster/versions.ts)`,
    );
  }
  return version;
}

/** The library with which Flux applies manifests. */
export const FLUX_SSA = "0.77.0";
/** conda-forge's `argocd-cli`, which also contains the controller and the repo server. */
export const ARGO_CD = "3.4.3";

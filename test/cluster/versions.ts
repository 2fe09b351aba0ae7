/** The versions of everything that test/cluster builds or installs. */

/** Maps each minor version of Kubernetes to a full version. The newest is the default. Others are built on request. */
export const KUBERNETES: Readonly<Record<string, string>> = {
  "1.37": "1.37.2",
  "1.36": "1.36.3",
  "1.35": "1.35.4",
  "1.34": "1.34.4",
};
export const DEFAULT_KUBERNETES = "1.37";

export const CONTAINERD = "2.1.5";
export const RUNC = "1.3.4";
/** The oldest suite of Debian whose crun works with containerd 2. */
export const CRUN_SUITE = "trixie";
export const CNI_PLUGINS = "1.7.1";
export const COREDNS = "1.12.4";
/** Applies only with the official binaries. A build from source uses the etcd version that Kubernetes requires. */
export const ETCD = "3.7.0";
/** The oldest Debian release that has containerd 2. The demo downloads its container runtime from this release. */
export const RUNTIME_SUITE = "forky";
/** The architecture of this machine, as Go and OCI name it. */
export const ARCHITECTURE = process.arch === "arm64" ? "arm64" : "amd64";
/** Built only for `npm run test:cert-manager`. */
export const CERT_MANAGER = "1.21.2";
/** The version of Prometheus' Go module: 0.316.0 is Prometheus 3.16.0. Only for `npm run test:monitoring`. */
export const PROMETHEUS = "0.316.0";
/** Only for `npm run test:chart`, `npm run test:charts` and `npm run test:release`. */
export const HELM = "3.22.0";
/** The name under which containerd and the kubelet look for the pause image. */
export const PAUSE_IMAGE = "registry.k8s.io/pause:3.10";

/** Debian packages that the host needs, each with a file that shows whether it is installed. */
export const DEBIAN_PACKAGES: Readonly<Record<string, string>> = {
  iptables: "/usr/sbin/iptables",
  conntrack: "/usr/sbin/conntrack",
  ethtool: "/usr/sbin/ethtool",
  socat: "/usr/bin/socat",
  debootstrap: "/usr/sbin/debootstrap",
  iproute2: "/usr/sbin/ip",
  nftables: "/usr/sbin/nft",
  "libseccomp-dev": "/usr/include/seccomp.h",
  "pkg-config": "/usr/bin/pkg-config",
  gcc: "/usr/bin/gcc",
  "util-linux": "/usr/bin/nsenter",
  buildah: "/usr/bin/buildah",
};

/** Returns the full version for a full or minor version from the command line ("1.37" or "1.37.2"). */
export function kubernetesVersion(wanted: string = DEFAULT_KUBERNETES): string {
  const version = KUBERNETES[wanted] ?? Object.values(KUBERNETES).find((known) => known === wanted);
  if (version === undefined) {
    throw new Error(
      `Kubernetes ${wanted} is not known here; choose one of ${Object.keys(KUBERNETES).join(", ")} (test/cluster/versions.ts)`,
    );
  }
  return version;
}

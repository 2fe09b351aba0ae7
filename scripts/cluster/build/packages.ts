/** Gets the programs of a cluster from packages of conda-forge and Debian. Only pause, a few lines of C, is compiled. */
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { run } from "../process.ts";
import { ETCD_SUITE, KUBERNETES_COMMANDS, PACKAGED_COREDNS, RUNTIME_SUITE } from "../versions.ts";
import { cached } from "./artifact.ts";
import { type CondaPackages, condaObstacle, condaPrefix } from "./conda.ts";
import { downloadFromSuite, downloadPackage, extractPackages } from "./debian.ts";
import type { Runtime } from "./node-tools.ts";

const packagesOf = (version: string): CondaPackages => ({
  "kubernetes-server": version,
  "kubernetes-client": version,
  coredns: PACKAGED_COREDNS,
});

/** Says why this machine cannot get this version of Kubernetes from packages, or returns undefined. */
export const packagesObstacle = (version: string): string | undefined => condaObstacle(packagesOf(version));

/** Returns a folder with the commands of Kubernetes, etcd and CoreDNS. */
export async function packagedKubernetes(version: string): Promise<string> {
  const [prefix, etcd] = await Promise.all([condaPrefix(packagesOf(version)), debianEtcd()]);
  return await cached({
    path: `bin/packaged-${version}-${PACKAGED_COREDNS}-${ETCD_SUITE}`,
    what: `collect the programs of Kubernetes ${version}`,
    make: async (target) => {
      mkdirSync(target);
      for (const name of [...KUBERNETES_COMMANDS, "coredns"]) symlinkSync(join(prefix, "bin", name), join(target, name));
      symlinkSync(etcd, join(target, "etcd"));
    },
  });
}

/** conda-forge's etcd is too old for Kubernetes. */
async function debianEtcd(): Promise<string> {
  const root = await cached({
    path: `bin/etcd-${ETCD_SUITE}`,
    what: "download etcd from Debian",
    make: async (target, log) =>
      await extractPackages(target, log, async (download) => await downloadFromSuite(ETCD_SUITE, ["etcd-server"], download, log)),
  });
  return join(root, "usr/bin/etcd");
}

/** Returns the folders of Debian's containerd, runc and CNI plugins. Throws if they do not run on this machine. */
export async function debianRuntime(): Promise<Runtime> {
  const root = await cached({
    path: `bin/runtime-${RUNTIME_SUITE}`,
    what: "download containerd, runc and the CNI plugins from Debian",
    make: async (target, log) => {
      await extractPackages(target, log, async (download) => {
        await downloadFromSuite(RUNTIME_SUITE, ["containerd", "containernetworking-plugins"], download, log);
        // Take runc from the host's Debian release. The runc of RUNTIME_SUITE needs a newer C library than Debian 12 has.
        await downloadPackage("runc", download, log);
      });
      await checkRuntime(foldersIn(target));
    },
  });
  return foldersIn(root);
}

const foldersIn = (root: string): Runtime => ({
  containerd: join(root, "usr/bin"),
  runc: join(root, "usr/sbin"),
  cni: join(root, "usr/lib/cni"),
});

/** Throws if a program does not start on this machine, or if containerd cannot use the settings of node-config.ts. */
async function checkRuntime({ containerd, runc, cni }: Runtime): Promise<void> {
  const { stdout } = await run(join(containerd, "containerd"), ["--version"]);
  if (!/ v?2\.[1-9]/.test(stdout)) throw new Error(`the nodes need containerd 2.1 or a later 2.x, not ${stdout.trim()}`);
  await run(join(runc, "runc"), ["--version"]);
  await run(join(cni, "ptp"), []);
}

/**
 * Builds the binaries of the demo's cluster. They build faster than the binaries for the tests, but run slower
 * (ADR 0086).
 */
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { run } from "../process.ts";
import { say } from "../progress.ts";
import { RUNTIME_SUITE } from "../versions.ts";
import type { Binaries } from "./all.ts";
import { cached } from "./artifact.ts";
import { downloadFromSuite, downloadPackage, installPackages } from "./debian.ts";
import { buildKubernetes } from "./kubernetes.ts";
import { buildPause, buildRuntime, type Runtime } from "./node-tools.ts";

/**
 * Compiles Kubernetes without optimization. Takes the container runtime from Debian. If Debian's runtime cannot be
 * downloaded or used, compiles the runtime too.
 */
export async function quickBinaries(version: string): Promise<Binaries> {
  await installPackages();
  const runtime = debianRuntime().catch(async (error: unknown) => {
    say(`Debian's container runtime cannot be used, so it is built from source: ${String(error)}`);
    return await buildRuntime();
  });
  const [kubernetes, pause, folders] = await Promise.all([buildKubernetes(version, "quick"), buildPause(), runtime]);
  return { kubernetes, pause, ...folders };
}

async function debianRuntime(): Promise<Runtime> {
  const root = await cached({
    path: `bin/runtime-${RUNTIME_SUITE}`,
    what: "download containerd, runc and the CNI plugins from Debian",
    make: async (target, log) => {
      const download = `${target}-download`;
      mkdirSync(download);
      await downloadFromSuite(RUNTIME_SUITE, ["containerd", "containernetworking-plugins"], download, log);
      // Take runc from the host's Debian release. The runc of RUNTIME_SUITE needs a newer C library than Debian 12 has.
      await downloadPackage("runc", download, log);
      for (const name of readdirSync(download).filter((file) => file.endsWith(".deb")))
        await run("dpkg-deb", ["--extract", join(download, name), target], { log });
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

/** Downloads the official releases of a cluster's programs, and verifies their published checksums (docs/design/kubernetes.md). */
import { chmodSync, mkdirSync, renameSync } from "node:fs";
import { basename, join } from "node:path";
import { sha256 } from "../images/archive.ts";
import { type RunResult, run } from "../process.ts";
import { step } from "../progress.ts";
import { ARCHITECTURE, BASIC_PACKAGES, CNI_PLUGINS, CONTAINERD, COREDNS, ETCD, KUBERNETES_COMMANDS, RUNC } from "../versions.ts";
import { cached } from "./artifact.ts";
import { canInstallPackages, installPackages } from "./debian.ts";
import type { Runtime } from "./node-tools.ts";

type Folders = Runtime & { kubernetes: string };
/** A file to download: either a single program, or an archive. `depth` is the value for tar's --strip-components. */
type Download = { folder: keyof Folders; url: string; sums: string } & ({ program: string } | { depth: number });
type Sites = { kubernetes: string; github: string };

const SITES: Sites = { kubernetes: "https://dl.k8s.io", github: "https://github.com" };
/** Downloads use curl, because fetch ignores the proxy environment variables. */
const CURL = ["--fail", "--silent", "--show-error", "--location"];
const CHECKSUM_LIMIT = ["--max-time", "5"];
const STALL_LIMIT = ["--connect-timeout", "10", "--speed-limit", "1000", "--speed-time", "20"];

let installingCurl: Promise<void> | undefined;

/** Thrown if a file cannot be downloaded. A wrong checksum causes a plain Error instead. */
export class Unreachable extends Error {}

function downloadsOf(version: string, sites: Sites): Download[] {
  const asset = (project: string, tag: string, file: string, sums = `${file}.sha256`): { url: string; sums: string } => {
    const release = `${sites.github}/${project}/releases/download/v${tag}`;
    return { url: `${release}/${file}`, sums: `${release}/${sums}` };
  };
  const containerd = `containerd-static-${CONTAINERD}-linux-${ARCHITECTURE}.tar.gz`;
  const cni = `cni-plugins-linux-${ARCHITECTURE}-v${CNI_PLUGINS}.tgz`;
  return [
    ...KUBERNETES_COMMANDS.map((program): Download => {
      const url = `${sites.kubernetes}/release/v${version}/bin/linux/${ARCHITECTURE}/${program}`;
      return { folder: "kubernetes", program, url, sums: `${url}.sha256` };
    }),
    {
      folder: "kubernetes",
      depth: 1,
      ...asset("etcd-io/etcd", ETCD, `etcd-v${ETCD}-linux-${ARCHITECTURE}.tar.gz`, "SHA256SUMS"),
    },
    { folder: "kubernetes", depth: 0, ...asset("coredns/coredns", COREDNS, `coredns_${COREDNS}_linux_${ARCHITECTURE}.tgz`) },
    { folder: "containerd", depth: 1, ...asset("containerd/containerd", CONTAINERD, containerd, `${containerd}.sha256sum`) },
    { folder: "runc", program: "runc", ...asset("opencontainers/runc", RUNC, `runc.${ARCHITECTURE}`, "runc.sha256sum") },
    { folder: "cni", depth: 0, ...asset("containernetworking/plugins", CNI_PLUGINS, cni) },
  ];
}

/** The folder of the downloaded programs, relative to the cache folder. */
export const officialPath = (version: string): string =>
  `bin/official-${[version, ETCD, COREDNS, CONTAINERD, RUNC, CNI_PLUGINS].join("-")}`;

/**
 * Returns the folders of the official programs, and downloads the programs if they are not in the cache.
 * @throws Unreachable within 5 s if a site does not answer, or later if a download stops
 * @throws Error if a file does not have its published checksum
 */
export async function downloadOfficial(version: string, sites: Sites = SITES): Promise<Folders> {
  const root = await cached({
    path: officialPath(version),
    what: `download the official binaries of Kubernetes ${version} and its container runtime`,
    make: async (target) => {
      // Fetch the small checksum files first, so that no large download begins if a site is blocked.
      const all = await Promise.all(downloadsOf(version, sites).map(async (one) => ({ one, sum: await publishedSum(one) })));
      for (const { one, sum } of all) await step(`download ${basename(one.url)}`, () => install(one, sum, target));
    },
  });
  const at = (folder: keyof Folders): string => join(root, folder);
  return { kubernetes: at("kubernetes"), containerd: at("containerd"), runc: at("runc"), cni: at("cni") };
}

/** Asks only for the checksums, so the answer comes within 5 s. */
export async function areOfficialReachable(version: string, sites: Sites = SITES): Promise<boolean> {
  const sums = await Promise.allSettled(downloadsOf(version, sites).map(publishedSum));
  return sums.every(({ status }) => status === "fulfilled");
}

/** A minimal system lacks curl. If it cannot be installed, the download says so. */
async function runCurl(args: readonly string[]): Promise<RunResult> {
  if (canInstallPackages()) {
    installingCurl ??= installPackages({ curl: BASIC_PACKAGES.curl, "ca-certificates": BASIC_PACKAGES["ca-certificates"] });
    await installingCurl;
  }
  return await run("curl", [...CURL, ...args], { allowFailure: true });
}

async function curl(url: string, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runCurl([...args, url]).catch((error: unknown) => {
    throw new Unreachable(String(error));
  });
  if (code !== 0) throw new Unreachable(`${new URL(url).host}: ${stderr.trim()}`);
  return stdout;
}

/** Returns the published checksum of a download. The checksum file has either a bare hash or sha256sum's format. */
async function publishedSum({ url, sums }: Download): Promise<string> {
  const lines = [...(await curl(sums, CHECKSUM_LIMIT)).matchAll(/^([0-9a-f]{64})(?: [ *](\S+))?$/gm)];
  const sum = lines.find(([, , name = url]) => basename(name) === basename(url))?.[1];
  if (sum === undefined) throw new Unreachable(`${sums} has no checksum of ${basename(url)}`);
  return sum;
}

async function install(download: Download, published: string, target: string): Promise<void> {
  const [file, folder] = [`${target}-download`, join(target, download.folder)];
  await curl(download.url, [...STALL_LIMIT, "--output", file]);
  const found = await sha256(file);
  if (found !== published) throw new Error(`${download.url} has the checksum ${found}, but ${published} is published`);
  mkdirSync(folder, { recursive: true });
  if ("program" in download) {
    chmodSync(file, 0o755);
    renameSync(file, join(folder, download.program));
    return;
  }
  await run("tar", ["--extract", "--no-same-owner", `--strip-components=${download.depth}`, "--file", file], { cwd: folder });
}

/**
 * Tests the download of the test cluster's binaries. A local server imitates the release sites, with the same file
 * names and formats. It serves shell scripts instead of the real programs.
 */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { portOf } from "../../../cli/serve/listen.ts";
import { ARCHITECTURE as ARCH, CNI_PLUGINS, CONTAINERD, COREDNS, ETCD, RUNC } from "../../../scripts/cluster/versions.ts";

const folder = mkdtempSync(join(tmpdir(), "redis-ha-test-download-"));
vi.stubEnv("XDG_CACHE_HOME", folder);
vi.stubEnv("no_proxy", "127.0.0.1");
const { downloadOfficial, Unreachable } = await import("../../../scripts/cluster/build/official.ts");

const KUBERNETES = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "kubectl"];
const RUNC_FILE = `/opencontainers/runc/releases/download/v${RUNC}/runc.${ARCH}`;
const files = new Map<string, Buffer | string>();
let isSilent = false;

const server = createServer(({ url = "" }, response) => {
  if (isSilent) return;
  // Both real sites redirect to a storage service.
  if (!url.startsWith("/storage/")) return void response.writeHead(302, { location: `/storage${url}` }).end();
  const content = files.get(url.slice("/storage".length));
  response.writeHead(content === undefined ? 404 : 200).end(content);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const site = `http://127.0.0.1:${portOf(server.address())}`;
const download = (): ReturnType<typeof downloadOfficial> => downloadOfficial("1.2.3", { kubernetes: site, github: site });
const script = (name: string): string => `#!/bin/sh\necho ${name}\n`;

function archive(path: string): Buffer {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), script(basename(path)), { mode: 0o755 });
  return execFileSync("tar", ["-cz", path], { cwd: folder });
}

function publish(path: string, content: Buffer | string, sums = `${basename(path)}.sha256`): void {
  files.set(path, content);
  files.set(join(dirname(path), sums), `${"0".repeat(64)}  other\n${hash("sha256", content)}  ${basename(path)}\n`);
}

beforeEach(() => {
  // The progress would read as if real downloads had failed.
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  isSilent = false;
  rmSync(join(folder, "redis-ha"), { recursive: true, force: true });
  for (const name of KUBERNETES) {
    const path = `/release/v1.2.3/bin/linux/${ARCH}/${name}`;
    files.set(path, script(name)).set(`${path}.sha256`, hash("sha256", script(name)));
  }
  const [etcd, containerd] = [`etcd-v${ETCD}-linux-${ARCH}`, `containerd-static-${CONTAINERD}-linux-${ARCH}.tar.gz`];
  publish(`/etcd-io/etcd/releases/download/v${ETCD}/${etcd}.tar.gz`, archive(`${etcd}/etcd`), "SHA256SUMS");
  publish(`/coredns/coredns/releases/download/v${COREDNS}/coredns_${COREDNS}_linux_${ARCH}.tgz`, archive("coredns"));
  publish(`/containerd/containerd/releases/download/v${CONTAINERD}/${containerd}`, archive("bin/ctr"), `${containerd}.sha256sum`);
  publish(RUNC_FILE, script("runc"), "runc.sha256sum");
  publish(
    `/containernetworking/plugins/releases/download/v${CNI_PLUGINS}/cni-plugins-linux-${ARCH}-v${CNI_PLUGINS}.tgz`,
    archive("./ptp"),
  );
});

afterAll(() => {
  server.close().closeAllConnections();
  rmSync(folder, { recursive: true });
});

test("each program runs from the folder in which the cluster looks for it, and is downloaded only once", async () => {
  await download();
  files.clear();
  const { kubernetes, containerd, runc, cni } = await download();
  const programs = [...KUBERNETES, "etcd", "coredns"].map((name) => join(kubernetes, name));
  for (const program of [...programs, join(containerd, "ctr"), join(runc, "runc"), join(cni, "ptp")])
    expect(execFileSync(program).toString().trim()).toBe(basename(program));
});

test("a wrong checksum is an error of its own, and leaves nothing in the cache", async () => {
  files.set(RUNC_FILE, script("changed"));
  const result = download();
  await expect(result).rejects.toThrow(`runc.${ARCH} has the checksum`);
  await expect(result).rejects.not.toBeInstanceOf(Unreachable);
  expect(readdirSync(join(folder, "redis-ha/bin"))).toEqual([]);
});

test.each<[string, () => unknown]>([
  ["a file is missing", () => files.delete(RUNC_FILE)],
  ["a login page replaces the checksums", () => files.set(join(dirname(RUNC_FILE), "runc.sha256sum"), "<html>")],
])("the binaries are unreachable if %s", async (_, change) => {
  change();
  await expect(download()).rejects.toBeInstanceOf(Unreachable);
});

test("the binaries are unreachable if a site never answers", async () => {
  isSilent = true;
  await expect(download()).rejects.toBeInstanceOf(Unreachable);
});

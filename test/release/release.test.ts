/** Builds a release with the documented commands and pushes it to a real registry. Then pulls and tests it. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { env } from "node:process";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { VERSION } from "../../cli/version.ts";
import { ROOT } from "../../scripts/bundle/bundle.ts";
import { goBuild } from "../../scripts/cluster/build/go.ts";
import { buildHelm } from "../../scripts/cluster/build/helm.ts";
import { buildProjectImages, projectImageName } from "../../scripts/cluster/images/project.ts";
import { type RunResult, run } from "../../scripts/cluster/process.ts";
import { sha256Of } from "../../scripts/release/checksums.ts";
import { signatureOf } from "../../scripts/release/macho.ts";
import {
  ARCHITECTURES,
  type Architecture,
  archiveOf,
  FILE,
  fileOn,
  REPOSITORY,
  type Release,
  referenceOf,
  SYSTEMS,
  type System,
} from "../../scripts/release/names.ts";
import { headersOf, signedParts } from "./foreign.ts";
import { PASSWORD, type Registry, startRegistry, USER } from "./registry.ts";
import { filesAndSettings, isNative, runIn, type Unpacked, unpack } from "./unpack.ts";

const IMAGES = ["boot", "server"] as const;
const folder = mkdtempSync(join(tmpdir(), "redis-ha-test-release-"));
const out = join(folder, "first");
let registry: Registry;
let release: Release;

const read = (name: string): string => readFileSync(join(out, name), "utf8");
const buildFlags = (target: string): string[] => ["--out", target, "--registry", `${registry.host}/team`, "--json"];
const npm = (script: string, args: readonly string[], password = PASSWORD): Promise<RunResult> =>
  run("npm", ["run", "--silent", script, "--", ...args], {
    cwd: ROOT,
    env: { ...env, REGISTRY_USER: USER, REGISTRY_PASSWORD: password },
  });
const pull = (part: (typeof IMAGES)[number], architecture: Architecture): Promise<Unpacked> =>
  unpack(`docker://${release.registry}/${REPOSITORY[part]}@${release.digests[part]}`, architecture, folder);

function expectImagesByDigest(manifests: string): void {
  const named = new Set(manifests.match(/[^\s"]+\/redis-ha(-boot)?:[^\s"]+/g));
  expect(named).toEqual(new Set(IMAGES.map((part) => referenceOf(release, part, release.digests[part]))));
}

beforeAll(async () => {
  registry = await startRegistry(folder);
  release = JSON.parse((await npm("release", buildFlags(out))).stdout) as Release;
  await npm("release", ["push", out, "--insecure"]);
});

afterAll(async () => {
  await registry.stop();
  rmSync(folder, { recursive: true });
});

describe.each(ARCHITECTURES)("%s", (architecture) => {
  test("the image redis-ha-boot installs the boot scripts", async () => {
    const image = await pull("boot", architecture);
    await run("mkdir", ["--mode=777", join(image.root, "redis-ha")]);
    await runIn(image, image.config.Entrypoint);
    await run("diff", [
      "--recursive",
      "--exclude=.*",
      "--exclude=guard",
      "--exclude=busybox",
      join(ROOT, "docker/boot"),
      join(image.root, "redis-ha/bin"),
    ]);
    await expect(runIn(image, ["/redis-ha/bin/guard"])).rejects.toThrow(/usage: guard/);
    expect(await runIn(image, ["/redis-ha/bin/busybox", "awk", "BEGIN { print 6 * 7 }"])).toBe("42\n");
    const inImage = (path: string): string => readFileSync(join(image.root, path), "utf8");
    expect(inImage("usr/share/common-licenses/GPL-2")).toContain("GNU GENERAL PUBLIC LICENSE");
    // The text about the source must name the versions that were built into the program.
    const control = inImage("var/lib/dpkg/status.d/busybox-static");
    const sources = [...control.matchAll(/^(?:Source|Built-Using): (\S+) \((?:= )?(\S+)\)$/gm)];
    expect(sources).toHaveLength(2);
    for (const [, name, version] of sources)
      for (const text of [inImage("usr/share/doc/busybox-static/SOURCE"), read(FILE.notes)])
        expect(text).toContain(`${name} ${version}: https://`);
  });

  test("the image redis-ha starts; the executable runs without Node and names the images by digest", async () => {
    const image = await pull("server", architecture);
    expect(await runIn(image, [...image.config.Entrypoint, "--version"])).toContain(VERSION);
    for (const path of ["usr/local", "app"]) rmSync(join(image.root, path), { recursive: true });
    await run("tar", ["--extract", "--file", join(out, archiveOf({ os: "linux", arch: architecture }))], { cwd: image.root });
    expectImagesByDigest(await runIn(image, ["/redis-ha", "install", "--dry-run"]));
  });
});

describe("executables that cannot run here", () => {
  /** Unpacks a Node single executable and returns its path. Checks that the program is embedded and enabled. */
  async function withProgram(system: System): Promise<string> {
    await run("tar", ["--extract", "--file", join(out, archiveOf(system))], { cwd: folder });
    const file = join(folder, fileOn(system, "redis-ha"));
    for (const part of [read("redis-ha.cjs"), "NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2:1"])
      expect(readFileSync(file).includes(part)).toBe(true);
    return file;
  }

  test("the executable for Windows is well-formed and contains the program", async () => {
    expect(await headersOf(await withProgram({ os: "windows", arch: "amd64" }))).toContain("coff-x86-64");
  });

  test("the executable for macOS is well-formed, contains the program, and has the signature of its bytes", async () => {
    const file = await withProgram({ os: "darwin", arch: "arm64" });
    expect(await headersOf(file)).toMatch(/sectname __NODE_SEA_BLOB\s+segname NODE_SEA/);
    const { code, signature } = await signedParts(file);
    expect(signature.equals(signatureOf(code, "redis-ha"))).toBe(true);
  });

  test("the linker of Go writes the same signature for macOS", async () => {
    writeFileSync(join(folder, "main.go"), "package main\nfunc main() {}\n");
    await goBuild(["main.go"], "by-go", { cwd: folder, log: join(folder, "go.log"), env: { GOOS: "darwin", GOARCH: "arm64" } });
    const { code, signature } = await signedParts(join(folder, "by-go"));
    expect(signatureOf(code, "a.out")).toEqual(signature);
  });
});

test("install.yaml names the images by digest", () => expectImagesByDigest(read(FILE.install)));

test("Helm renders the chart from the registry, with the images by digest", async () => {
  const helm = env.REDIS_HA_HELM ?? (await buildHelm());
  const chart = [`oci://${release.registry}/${REPOSITORY.chart}`, "--version", VERSION];
  const login = ["--plain-http", "--username", USER, "--password", PASSWORD];
  const { stdout } = await run(helm, ["template", "redis-ha", ...chart, ...login], { env: { ...env, HOME: folder } });
  expectImagesByDigest(stdout.replace(/^Pulled: .*/m, ""));
});

test("SHA256SUMS and the krew manifest have the checksums of the files", async () => {
  await run("sha256sum", ["--check", "--strict", FILE.checksums], { cwd: out });
  const { spec } = parse(read(FILE.krew)) as { spec: { platforms: { uri: string; sha256: string }[] } };
  expect(spec.platforms).toHaveLength(SYSTEMS.length);
  for (const { uri, sha256 } of spec.platforms) expect(sha256Of(join(out, basename(uri)))).toBe(sha256);
});

test("a mirror gets the same digests", async () => {
  const mirror = `${registry.host}/mirror`;
  const { stdout } = await npm("release", ["push", out, "--insecure", "--to", mirror, "--json"]);
  expect(JSON.parse(stdout)).toEqual({ ...release, registry: mirror });
});

test("the push fails with a wrong password, and over HTTP without --insecure", async () => {
  await expect(npm("release", ["push", out, "--insecure"], "wrong")).rejects.toThrow("invalid username/password");
  await expect(npm("release", ["push", out])).rejects.toThrow("HTTP response to HTTPS client");
});

test("a build in another folder, with another umask and time zone, makes the same bytes", async () => {
  const second = join(folder, "second");
  const script = 'umask 077 && cp -r "$0" copy && cd copy && TZ=Asia/Tokyo npm run release -- "$@"';
  await run("sh", ["-c", script, ROOT, ...buildFlags(second)], { cwd: folder });
  await run("diff", ["--recursive", "--brief", out, second]);
});

test("docker/Dockerfile makes images with the same files and settings", async () => {
  const built = await buildProjectImages();
  for (const architecture of ARCHITECTURES.filter(isNative)) {
    for (const part of IMAGES) {
      const archive = built.find(({ name }) => name === projectImageName(REPOSITORY[part]))?.archive;
      const wanted = await filesAndSettings(await unpack(`docker-archive:${archive}`, architecture, folder));
      expect(await filesAndSettings(await pull(part, architecture))).toEqual(wanted);
    }
  }
});

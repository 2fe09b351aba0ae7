/**
 * Tests that the inputs of a release are pinned, so that no third party can change what an image contains. Also tests
 * that no third party can publish an image under a name that the manifests use.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { execPath, versions } from "node:process";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { planImages } from "../../../cli/install/image-plan.ts";
import manifest from "../../../package.json" with { type: "json" };
import { baseImages } from "../../../scripts/cluster/images/project.ts";
import { defaultImages } from "../../../scripts/manifests/base.ts";
import nodes from "../../../scripts/release/node-packages.json" with { type: "json" };

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
const dockerfile = read("docker/Dockerfile");

test("the base image has a digest, and the version of Node that runs this test", () => {
  expect(baseImages(dockerfile)).toHaveLength(1);
  expect(baseImages(dockerfile)[0]).toMatch(new RegExp(`/node:${versions.node}-bookworm-slim@sha256:[0-9a-f]{64}$`));
});

test("the checksum of Node in the Dockerfile is that of the Node that runs this test", () => {
  expect(dockerfile).toContain(createHash("sha256").update(readFileSync(execPath)).digest("hex"));
});

test("each executable has the version of Node that prepares its program", () => {
  expect(nodes.windows.version).toBe(versions.node);
  expect(nodes.darwin.version).toBe(nodes.darwinOnLinux.version);
});

test("every Debian package has a version", () => {
  const [, names = ""] = / install -y --no-install-recommends ([^&\\]+)/.exec(dockerfile) ?? [];
  expect(names.trim().split(" ").length).toBeGreaterThan(0);
  for (const name of names.trim().split(" ")) expect(name).toMatch(/^[\w.+-]+=\S+$/);
});

test("the lock file has a checksum for each npm package, and no install script runs", () => {
  const { packages } = JSON.parse(read("package-lock.json")) as { packages: Record<string, { integrity?: string }> };
  const unpinned = Object.entries(packages).filter(([path, { integrity }]) => path !== "" && !integrity?.startsWith("sha512-"));
  expect(unpinned).toEqual([]);
  expect(read("scripts/node")).toContain("npm ci --ignore-scripts");
});

test("the manifests name images that no registry can have, and npm run deploy builds them for a local cluster", () => {
  // RFC 2606 reserves the domain .invalid, so no third party can run a registry there.
  for (const image of Object.values(defaultImages())) {
    expect(image).toMatch(/^[\w-]+\.invalid\//);
    expect(Object.values(planImages(".", { tool: "docker" }, "x64").images)).toContain(image);
  }
});

test("the release workflow runs in the base image, pins its actions, and only calls npm scripts", () => {
  const { jobs } = parse(read(".github/workflows/release.yaml")) as {
    jobs: { release: { container: string; steps: { uses?: string; run?: string }[] } };
  };
  expect([jobs.release.container]).toEqual(baseImages(dockerfile));
  for (const { uses, run = "" } of jobs.release.steps) {
    if (uses !== undefined) expect(uses).toMatch(/@[0-9a-f]{40}$/);
    else expect(Object.keys(manifest.scripts)).toContain(/^npm run (\S+)[^;&|\n]*$/.exec(run)?.[1]);
  }
});

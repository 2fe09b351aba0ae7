/** Builds docker/Dockerfile with BuildKit, as `docker build` does, on the stand-in for its base image. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { VERSION } from "../../cli/version.ts";
import { buildProjectImages, projectImageName } from "../../scripts/cluster/images/project.ts";
import { run } from "../../scripts/cluster/process.ts";
import { ARCHITECTURE } from "../../scripts/cluster/versions.ts";
import { REPOSITORY } from "../../scripts/release/names.ts";
import { startBuildKit } from "./buildkit.ts";
import { filesAndSettings, runIn, type Unpacked, unpack } from "./unpack.ts";

// This also writes the files in dist/ that the Dockerfile copies.
const ofClusterTests = await buildProjectImages();
const folder = mkdtempSync(join(tmpdir(), "redis-ha-test-buildkit-"));
const buildKit = await startBuildKit(folder);

afterAll(async () => {
  await buildKit.stop();
  rmSync(folder, { recursive: true });
});

async function buildAndCompare(target: string): Promise<Unpacked> {
  const image = await unpack(`docker-archive:${await buildKit.build(target)}`, ARCHITECTURE, folder);
  const tested = ofClusterTests.find(({ name }) => name === projectImageName(target));
  const wanted = await unpack(`docker-archive:${tested?.archive}`, ARCHITECTURE, folder);
  expect(await filesAndSettings(image)).toEqual(await filesAndSettings(wanted));
  return image;
}

test("the image redis-ha is like that of the cluster tests, and starts", async () => {
  const image = await buildAndCompare(REPOSITORY.server);
  expect(await runIn(image, [...image.config.Entrypoint, "--version"])).toContain(VERSION);
});

test("the image redis-ha-boot is like that of the cluster tests, and installs programs that start", async () => {
  const image = await buildAndCompare(REPOSITORY.boot);
  await run("mkdir", ["--mode=777", join(image.root, "redis-ha")]);
  await runIn(image, image.config.Entrypoint);
  await expect(runIn(image, ["/redis-ha/bin/guard"])).rejects.toThrow(/usage: guard/);
  expect(await runIn(image, ["/redis-ha/bin/busybox", "echo", "works"])).toBe("works\n");
});

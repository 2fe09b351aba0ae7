import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DIST } from "../../bundle/bundle.ts";
import { release } from "../../bundle/for-image.ts";
import { defaultImages } from "../../manifests/base.ts";
import { bootImage, serverImage } from "../../release/images.ts";
import { writeImage } from "../../release/oci.ts";
import { cached } from "../build/artifact.ts";
import { installPackage, installPackages } from "../build/debian.ts";
import { withLock } from "../lock.ts";
import { CACHE, PROJECT } from "../paths.ts";
import { run, succeeds } from "../process.ts";
import { ARCHITECTURE } from "../versions.ts";
import { type Build, buildImage, importImage, limitStorage } from "./buildah.ts";
import { imageArchive } from "./catalog.ts";

export type ProjectImage = { name: string; archive: string };

/** The project's images, with the files and folders that each is made of. */
const TARGETS: Readonly<Record<string, readonly string[]>> = {
  "redis-ha": ["dist/redis-ha.cjs", "dist/redis-ha.cdx.json", "dist/LICENSES.txt"],
  "redis-ha-boot": ["docker"],
};
const DOCKERFILE = "docker/Dockerfile";
const PACKING = ["scripts/release", "package-lock.json"];
/** How many archives of each image are kept, so that undoing a change of the sources needs no build. */
const KEPT = 6;
const USUAL_WAY = process.env.REDIS_HA_E2E_PROJECT_IMAGES === "packed" ? "packed" : "built";

/** The name of an image in the manifests. */
export function projectImageName(target: string): string {
  const { server, boot } = defaultImages();
  return target === "redis-ha" ? server : boot;
}

/**
 * Makes the files of a release and builds the project's images from them. Unchanged images come from the cache.
 * @param how one of these values:
 * - "built": builds the Dockerfile with Docker, or with buildah if Docker does not run.
 * - "packed": packs the files without a base image, as a release does.
 */
export async function buildProjectImages(how: "built" | "packed" = USUAL_WAY): Promise<ProjectImage[]> {
  const dockerfile = join(PROJECT, DOCKERFILE);
  return await withLock(join(CACHE, "locks", "project-images"), "a build of the project's images", async () => {
    await release();
    const images: ProjectImage[] = [];
    for (const [target, inputs] of Object.entries(TARGETS)) {
      const name = projectImageName(target);
      const [family, recipe] = how === "built" ? [target, [DOCKERFILE]] : [`packed-${target}`, PACKING];
      const path = `project/${family}-${hashOf(PROJECT, [...recipe, ...inputs], name)}.tar`;
      const make = async (file: string, log: string): Promise<void> =>
        await (how === "built" ? build : pack)({ context: PROJECT, dockerfile, target, name, file, log });
      images.push({ name, archive: await cached({ path, what: `build the image ${name}`, make, kept: KEPT }) });
    }
    return images;
  });
}

/** Builds one target of a Dockerfile into an archive. */
export async function build(wanted: Build): Promise<void> {
  const { context, target, name, file, log } = wanted;
  if (await dockerAnswers()) {
    await run("docker", ["build", "--file", wanted.dockerfile, "--target", target, "--tag", name, context], { log });
    await run("docker", ["save", "--output", file, name], { log });
    return;
  }
  await installPackages();
  await installPackage("buildah", "/usr/bin/buildah");
  await limitStorage(log);
  const dockerfile = `${file}.Dockerfile`;
  writeFileSync(dockerfile, withoutDigests(readFileSync(wanted.dockerfile, "utf8")));
  for (const base of baseImages(readFileSync(dockerfile, "utf8"))) {
    const archive = await imageArchive(base);
    // The archive's name contains a hash of its sources, so hashing the name is enough to identify the content.
    await importImage(base, archive, createHash("sha256").update(archive).digest("hex").slice(0, 16), log);
  }
  await buildImage({ ...wanted, dockerfile });
}

async function pack({ target, name, file, log }: Build): Promise<void> {
  const layout = `${file}-layout`;
  writeImage(layout, name, [await (target === "redis-ha" ? serverImage(ARCHITECTURE, DIST) : bootImage(ARCHITECTURE))]);
  await run("tar", ["--create", "--file", file, ...readdirSync(layout)], { cwd: layout, log });
}

/** Whether Docker is installed and its engine runs. */
export async function dockerAnswers(): Promise<boolean> {
  return await succeeds("docker", ["version", "--format", "{{.Server.Version}}"]);
}

/**
 * Removes the pinned digests from a Dockerfile. scripts/cluster builds its own substitutes for the base images, and their
 * digests would not match.
 */
export const withoutDigests = (dockerfile: string): string => dockerfile.replaceAll(/@sha256:[0-9a-f]{64}/g, "");

/** The images that a Dockerfile starts from, without its own stages and `scratch`. */
export function baseImages(dockerfile: string): string[] {
  const lines = [...dockerfile.matchAll(/^FROM\s+(?:--\S+\s+)?(\S+)(?:\s+AS\s+(\S+))?/gim)];
  const stages = new Set(["scratch", ...lines.map(([, , stage]) => stage)]);
  return [...new Set(lines.map(([, image]) => image ?? ""))].filter((image) => !stages.has(image));
}

/** A hash of all input files, with their paths and modes. */
function hashOf(context: string, inputs: readonly string[], name: string): string {
  const hash = createHash("sha256").update(name);
  for (const file of inputs.flatMap((input) => filesOf(context, input)).sort()) {
    hash.update(`\0${file}\0${statSync(join(context, file)).mode}\0`).update(readFileSync(join(context, file)));
  }
  return hash.digest("hex").slice(0, 12);
}

function filesOf(context: string, path: string): string[] {
  const info = statSync(join(context, path), { throwIfNoEntry: false });
  if (info === undefined) return [];
  if (!info.isDirectory()) return [path];
  return readdirSync(join(context, path)).flatMap((name) => filesOf(context, join(path, name)));
}

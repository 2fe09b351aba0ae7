/** Makes all parts of a release in one folder. docs/install.md lists them. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { asYaml, manifests } from "../../cli/install/manifests.ts";
import { VERSION } from "../../cli/version.ts";
import { buildProgram, ROOT } from "../bundle/bundle.ts";
import { release as writeProgramFiles } from "../bundle/for-image.ts";
import { step } from "../cluster/progress.ts";
import { installText } from "../manifests/base.ts";
import { packChart } from "./chart.ts";
import { checksumsOf, downloadsIn, sha256Of } from "./checksums.ts";
import { executableArchive } from "./executable.ts";
import { bootImage, serverImage } from "./images.ts";
import { BUSYBOX_SOURCE } from "./inputs.ts";
import { krewManifest } from "./krew.ts";
import {
  ARCHITECTURES,
  type Architecture,
  archiveOf,
  FILE,
  layoutOf,
  type Part,
  REPOSITORY,
  type Release,
  referenceOf,
  SYSTEMS,
} from "./names.ts";
import { changesOf, releaseNotes } from "./notes.ts";
import { type Image, writeChart, writeImage } from "./oci.ts";

export interface BuildOptions extends Pick<Release, "registry" | "downloads"> {
  /** the Git tag, which must agree with package.json and CHANGELOG.md */
  readonly tag?: string;
}

/**
 * Builds a release. The same sources and options make the same bytes.
 * @param out the absolute path of a new or empty folder
 */
export async function buildRelease(out: string, { registry, downloads, tag }: BuildOptions): Promise<Release> {
  const changes = changesOf(readFileSync(join(ROOT, "CHANGELOG.md"), "utf8"), VERSION, tag);
  mkdirSync(out, { recursive: true });
  if (readdirSync(out).length > 0) throw new Error(`${out} is not empty: remove it, or choose another folder`);
  const write = (name: string, content: Buffer | string): void => writeFileSync(join(out, name), content);

  await step("build the program", () => writeProgramFiles(out));
  const boot = await buildImage(out, "boot", bootImage);
  const server = await buildImage(out, "server", (architecture) => serverImage(architecture, out));
  const place = { version: VERSION, registry, downloads };
  const images = { boot: referenceOf(place, "boot", boot), server: referenceOf(place, "server", server) };
  write(FILE.install, installText(images));
  write(FILE.installWithAgent, asYaml(manifests({ image: images.server, bootImage: images.boot, nodeAgent: true })));

  const { metadata, archive } = await packChart(VERSION, images);
  write(`redis-ha-${VERSION}.tgz`, archive);
  const chart = writeChart(layoutOf(out, "chart"), VERSION, metadata, archive);

  // Build the program again, so that `redis-ha install` in the executables pins the images by digest. The first build
  // could not know the digests, because its output is part of the server image.
  await step("build the program with the names of the images", () => buildProgram(out, images));
  for (const system of SYSTEMS)
    write(archiveOf(system), await step(`build ${archiveOf(system)}`, () => executableArchive(system, out)));

  const release = { ...place, digests: { boot, server, chart } };
  const checksum = (name: string): string => sha256Of(join(out, name));
  write(FILE.krew, krewManifest(release, checksum));
  write(FILE.notes, releaseNotes(release, changes, readFileSync(BUSYBOX_SOURCE, "utf8")));
  write(FILE.description, `${JSON.stringify(release, undefined, 2)}\n`);
  write(FILE.checksums, checksumsOf(out, downloadsIn(out)));
  return release;
}

async function buildImage(out: string, part: Part, make: (architecture: Architecture) => Promise<Image>): Promise<string> {
  const images: Image[] = [];
  for (const architecture of ARCHITECTURES)
    images.push(await step(`build the image ${REPOSITORY[part]} for ${architecture}`, () => make(architecture)));
  return writeImage(layoutOf(out, part), VERSION, images);
}

/** Bundles the program into one file, dist/redis-ha.cjs, which docker/Dockerfile copies into the image. */
import { randomUUID } from "node:crypto";
import { mkdir, rename, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type BuildOptions, build, type Metafile } from "esbuild";
import { pageInBundle } from "../../handlers/page/build.ts";
import { type Images, manifestsInBundle } from "../manifests/base.ts";
import { readOptions } from "../options.ts";
import { onlyKubeconfigInBundle } from "./client-node.ts";
import { inOneFile } from "./parts.ts";

export const ROOT = join(import.meta.dirname, "../..");
export const DIST = join(ROOT, "dist");
export const PROGRAM = "redis-ha.cjs";

const OPTIONS = {
  absWorkingDir: ROOT,
  entryPoints: ["cli/main.ts"],
  outdir: "parts",
  write: false,
  bundle: true,
  platform: "node",
  // Each import() begins a part, and shared code gets parts of its own. esbuild splits only this format.
  splitting: true,
  format: "esm",
  // The handlers need the bundle's path to spawn it as their TLS process.
  define: { "import.meta.filename": "__filename" },
  target: "node22",
  // licenses.ts collects the licences in a file of their own.
  legalComments: "none",
  metafile: true,
  logLevel: "warning",
} as const satisfies BuildOptions;

/** Builds dist/redis-ha.cjs from cli/main.ts and returns its path. */
export async function bundle(): Promise<string> {
  await buildProgram(DIST);
  return join(DIST, PROGRAM);
}

/**
 * Builds the program into a folder. Returns esbuild's metafile, which lists the source files in the program.
 * @param images the images that `redis-ha install` uses by default
 */
export async function buildProgram(folder: string, images?: Images): Promise<Metafile> {
  const out = join(folder, PROGRAM);
  const { metafile, outputFiles } = await build({
    ...OPTIONS,
    plugins: [pageInBundle, manifestsInBundle(images), onlyKubeconfigInBundle],
  });
  // Replace the file atomically. Tests run in parallel, and one may start the program while another rebuilds it.
  const draft = `${out}.${randomUUID()}`;
  await mkdir(folder, { recursive: true });
  await writeFile(draft, await inOneFile(outputFiles, metafile, "main.js"), { mode: 0o755 });
  await rename(draft, out);
  return metafile;
}

if (import.meta.main) {
  readOptions("bundle", "Bundles the program into dist/redis-ha.cjs.", {});
  const file = await bundle();
  console.log(`${file} ${Math.round((await stat(file)).size / 1024)} kB`);
}

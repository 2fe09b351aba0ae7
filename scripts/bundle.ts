/** Bundles the program into one file, dist/redis-ha.cjs, which docker/Dockerfile copies into the image. */
import { randomUUID } from "node:crypto";
import { mkdir, rename, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { build, type Metafile } from "esbuild";
import { pageInBundle } from "../page/build.ts";
import { onlyKubeconfigInBundle } from "./client-node.ts";
import { type Images, manifestsInBundle } from "./manifests.ts";

export const ROOT = join(import.meta.dirname, "..");
export const DIST = join(ROOT, "dist");
export const PROGRAM = "redis-ha.cjs";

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
    absWorkingDir: ROOT,
    entryPoints: ["cli/main.ts"],
    outfile: out,
    write: false,
    bundle: true,
    platform: "node",
    // With "esm", Node would compile the program more slowly. It would also read all exports of each built-in module,
    // which loads undici (30 ms, 5 MiB).
    format: "cjs",
    // CommonJS has no import.meta. The handlers need the bundle's path to spawn it as their TLS process
    // (handlers/tls/command.ts).
    define: { "import.meta.filename": "__filename" },
    // Minifying halves the file. Names stay, for the stack traces in the log.
    minifySyntax: true,
    minifyWhitespace: true,
    // Escape non-ASCII characters. One character beyond Latin-1 would double V8's memory for the whole source text.
    charset: "ascii",
    target: "node22",
    sourcemap: false,
    // scripts/licenses.ts collects the licences in a file of their own.
    legalComments: "none",
    metafile: true,
    logLevel: "warning",
    plugins: [pageInBundle, manifestsInBundle(images), onlyKubeconfigInBundle],
  });
  // Replace the file atomically. Tests run in parallel, and one may start the program while another rebuilds it.
  const draft = `${out}.${randomUUID()}`;
  await mkdir(folder, { recursive: true });
  await writeFile(
    draft,
    outputFiles.map(({ contents }) => contents),
    { mode: 0o755 },
  );
  await rename(draft, out);
  return metafile;
}

if (import.meta.main) {
  const file = await bundle();
  console.log(`${file} ${Math.round((await stat(file)).size / 1024)} kB`);
}

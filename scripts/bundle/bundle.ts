/** Bundles the program into one file, dist/redis-ha.cjs, which docker/Dockerfile copies into the image. */
import { randomUUID } from "node:crypto";
import { mkdir, rename, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { type BuildOptions, build, type Metafile, type Plugin } from "esbuild";
import { pageInBundle } from "../../handlers/page/build.ts";
import { type Images, manifestsInBundle } from "../manifests/base.ts";
import { readOptions } from "../options.ts";
import { onlyKubeconfigInBundle } from "./client-node.ts";

export const ROOT = join(import.meta.dirname, "../..");
export const DIST = join(ROOT, "dist");
export const PROGRAM = "redis-ha.cjs";

const OPTIONS = {
  absWorkingDir: ROOT,
  write: false,
  bundle: true,
  platform: "node",
  // With "esm", Node would compile the program more slowly. It would also read all exports of each built-in module,
  // which loads undici (30 ms, 5 MiB).
  format: "cjs",
  // CommonJS has no import.meta. The handlers need the bundle's path to spawn it as their TLS process
  // (handlers/redis/tls/command.ts).
  define: { "import.meta.filename": "__filename" },
  // Minifying halves the file. Names stay, for the stack traces in the log.
  minifySyntax: true,
  minifyWhitespace: true,
  // Escape non-ASCII characters. One character beyond Latin-1 would double V8's memory for the whole source text.
  charset: "ascii",
  target: "node22",
  sourcemap: false,
  // scripts/bundle/licenses.ts collects the licences in a file of their own.
  legalComments: "none",
  metafile: true,
  logLevel: "warning",
} as const satisfies BuildOptions;

/**
 * An esbuild plugin that keeps the AWS SDK compressed until it is imported. Only a working archiver needs it, but every
 * process would parse its megabyte of text at the start, and hold it in memory.
 * @param inputs gets the SDK's files, for the licences and the SBOM
 */
const compressedSdk = (inputs: Metafile["inputs"]): Plugin => ({
  name: "compressed-sdk",
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^@aws-sdk\/client-s3$/ }, ({ path }) => ({ path, namespace: "compressed" }));
    onLoad({ filter: /./, namespace: "compressed" }, async ({ path }) => {
      // A compiled function cannot use import().
      const sdk = await build({ ...OPTIONS, entryPoints: [path], supported: { "dynamic-import": false } });
      Object.assign(inputs, sdk.metafile.inputs);
      const params = { [constants.BROTLI_PARAM_QUALITY]: 6 };
      const packed = brotliCompressSync(sdk.outputFiles.map(({ text }) => text).join(""), { params });
      return {
        contents: `
          const text = require("node:zlib").brotliDecompressSync(Buffer.from("${packed.toString("base64")}", "base64"));
          const load = require("node:vm").compileFunction(String(text), ["module", "exports", "require"], { filename: "${path}" });
          load(module, exports, require);`,
      };
    });
  },
});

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
  const sdkInputs: Metafile["inputs"] = {};
  const { metafile, outputFiles } = await build({
    ...OPTIONS,
    entryPoints: ["cli/main.ts"],
    outfile: out,
    plugins: [pageInBundle, manifestsInBundle(images), onlyKubeconfigInBundle, compressedSdk(sdkInputs)],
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
  return { ...metafile, inputs: { ...metafile.inputs, ...sdkInputs } };
}

if (import.meta.main) {
  readOptions("bundle", "Bundles the program into dist/redis-ha.cjs.", {});
  const file = await bundle();
  console.log(`${file} ${Math.round((await stat(file)).size / 1024)} kB`);
}

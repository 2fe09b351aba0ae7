/**
 * Puts the parts of a split program into one file. Each part stays compressed until it is imported, because Node parses all
 * code of a file at its start: that took longer than a whole call of kubectl, and each process held all text in memory.
 */
import { basename } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { type Metafile, type OutputFile, type TransformOptions, transform } from "esbuild";

const AS_FUNCTION_BODY: TransformOptions = {
  format: "cjs",
  // A compiled function cannot use import().
  supported: { "dynamic-import": false },
  // Minifying halves the text. Names stay, for the stack traces in the log.
  minifySyntax: true,
  minifyWhitespace: true,
  // Escape non-ASCII characters. One character beyond Latin-1 would double V8's memory for the whole source text.
  charset: "ascii",
  target: "node22",
};

export async function inOneFile(files: readonly OutputFile[], { inputs, outputs }: Metafile, first: string): Promise<string> {
  const sources = new Map(Object.entries(outputs).map(([path, { entryPoint }]) => [basename(path), inputs[entryPoint ?? ""]]));
  const params = { [constants.BROTLI_PARAM_QUALITY]: 6 };
  const lines = files.map(async ({ path, text }) => {
    const { code } = await transform(text.replace(/^#!.*/, ""), AS_FUNCTION_BODY);
    // esbuild gives an imported CommonJS package only a default export, but its importers ask for the named ones.
    const end = sources.get(basename(path))?.format === "cjs" ? "module.exports = module.exports.default;" : "";
    return `  "./${basename(path)}": "${brotliCompressSync(code + end, { params }).toString("base64")}",`;
  });
  return `#!/usr/bin/env node
// Each part is JavaScript, compressed with Brotli. npm run bundle builds the same file from the sources.
const parts = {
${(await Promise.all(lines)).join("\n")}
};
const modules = new Map();
function load(name) {
  if (!Object.hasOwn(parts, name)) return require(name);
  if (!modules.has(name)) {
    const module = { exports: {} };
    modules.set(name, module);
    const text = String(require("node:zlib").brotliDecompressSync(Buffer.from(parts[name], "base64")));
    const options = { filename: "redis-ha" + name.slice(1) };
    require("node:vm").compileFunction(text, ["module", "exports", "require", "__filename", "__dirname"], options)(module, module.exports, load, __filename, __dirname);
  }
  return modules.get(name).exports;
}
load("./${first}");
`;
}

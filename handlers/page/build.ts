/** Bundles and minifies the status page (handlers/page/browser). The admin port serves the result. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { build, type Plugin, transform } from "esbuild";
import { PAGE_PATH } from "./server/page-paths.ts";

export interface Asset {
  /** the path on the admin port */
  readonly path: string;
  readonly type: string;
  readonly text: string;
}

const folder = join(import.meta.dirname, "browser");
/** The oldest browsers that the page supports. The build adds no polyfills. */
const TARGET = ["chrome111", "firefox113", "safari16.4"];
/** The parts of the style sheet, in order. A later rule overrides an earlier one. */
const STYLES = ["base", "header", "tones", "overview", "group", "picture", "events", "changes", "archive", "screens"];

/** The page's files. The script and the style sheet are minified. */
export async function buildPage(): Promise<Asset[]> {
  const [script, style, html, icon] = await Promise.all([
    build({
      entryPoints: [join(folder, "main.ts")],
      bundle: true,
      write: false,
      minify: true,
      format: "esm",
      target: TARGET,
      charset: "utf8",
      legalComments: "none",
      // Do not bundle npm packages: the SBOM and the licence list of a release would not contain them.
      packages: "external",
      logLevel: "warning",
    }),
    Promise.all(STYLES.map((name) => readFile(join(folder, "styles", `${name}.css`), "utf8"))).then((parts) =>
      transform(parts.join("\n"), { loader: "css", minify: true, target: TARGET }),
    ),
    readFile(join(folder, "index.html"), "utf8"),
    readFile(join(folder, "icon.svg"), "utf8"),
  ]);
  return [
    { path: PAGE_PATH.html, type: "text/html; charset=utf-8", text: html },
    { path: PAGE_PATH.script, type: "text/javascript; charset=utf-8", text: script.outputFiles[0]?.text ?? "" },
    { path: PAGE_PATH.style, type: "text/css; charset=utf-8", text: style.code },
    { path: PAGE_PATH.icon, type: "image/svg+xml", text: icon },
  ];
}

/**
 * An esbuild plugin that embeds the built page in the program's bundle. It replaces handlers/page/server/assets.ts, which would
 * build the page at run time.
 */
export const pageInBundle: Plugin = {
  name: "page",
  setup: ({ onLoad }) => {
    onLoad({ filter: /page[\\/]server[\\/]assets\.ts$/ }, async () => ({
      contents: `const made = ${JSON.stringify(await buildPage())};\nexport const pageAssets = async () => made;\n`,
      loader: "js",
    }));
  },
};

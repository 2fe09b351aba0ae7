/** `npm run docs` builds the documentation as a site with VitePress, and checks its links with linkinator. */

import { cpSync, existsSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { ROOT } from "../bundle/bundle.ts";
import { run, runAttached } from "../cluster/process.ts";
import { step } from "../cluster/progress.ts";
import { writeAnnotationRows } from "./annotation-rows.ts";
import { CONTENTS, sidebarOf, sitePage, sitePath } from "./pages.ts";
import { writeReference } from "./reference.ts";

const SITE = join(ROOT, "docs/site");
const WORK = join(SITE, "dist");
const PUBLIC = join(WORK, "public");
const CONTENT = ["{README,CHANGELOG,CONTRIBUTING,SECURITY}.md", "docs/**/*.{md,png,svg,gif}", "bench/**/README.md"];

interface Flags {
  readonly base: string;
  readonly sources?: string;
  readonly serve?: boolean;
  readonly reference?: boolean;
}

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const exists = (path: string): boolean => existsSync(join(ROOT, path));
const tool = (name: string): string => join(SITE, "node_modules/.bin", name);

/** Installs VitePress and linkinator. They have their own lock file, so `npm ci` in the root skips them. */
async function installTools(): Promise<void> {
  const [lock, installed] = [read("docs/site/package-lock.json"), "docs/site/node_modules/.redis-ha-lock.json"];
  if (exists(installed) && read(installed) === lock) return;
  await step("install the tools of the site", () => run("npm", ["ci", "--ignore-scripts"], { cwd: SITE }));
  writeFileSync(join(ROOT, installed), lock);
}

function writeSources({ base, sources }: Flags): void {
  const srcDir = join(WORK, "source");
  const onSite = new Set(globSync(CONTENT, { cwd: ROOT, exclude: ["docs/site"] }));
  rmSync(WORK, { recursive: true, force: true });
  for (const path of onSite) {
    const copy = join(srcDir, sitePath(path));
    cpSync(join(ROOT, path), copy);
    if (path.endsWith(".md")) writeFileSync(copy, sitePage(path, read(path), { onSite, exists, sources }));
    // VitePress skips a picture that a page only links to. So also copy each picture to the folder for static files.
    else cpSync(copy, join(srcDir, "public", path));
  }
  const sidebar = sidebarOf(read(CONTENTS));
  writeFileSync(join(WORK, "settings.json"), JSON.stringify({ base, srcDir, outDir: join(PUBLIC, base), sidebar }));
}

async function build(flags: Flags): Promise<void> {
  await installTools();
  writeSources(flags);
  await step("build the site", () => run(tool("vitepress"), ["build", SITE]));
  const otherSites = "^https?://(?!localhost|127\\.0\\.0\\.1)";
  const check = ["**/*.html", "--check-fragments", "--skip", otherSites, "--verbosity", "error"];
  await step("check the links", () => run(tool("linkinator"), check, { cwd: PUBLIC }));
  console.log(join(PUBLIC, flags.base));
  if (flags.serve === true) await runAttached(tool("vitepress"), ["preview", SITE]);
}

await new Command("npm run docs --")
  .description("build the documentation as a site, check its links, and print its folder")
  .option("--base <path>", "the path of the site on its server", (path) => join("/", path, "/"), "/")
  .option("--sources <url>", "where links to source files lead, for example https://git.example.org/redis-ha/blob/main")
  .option("--serve", "serve the site afterwards")
  .option("--reference", "build no site, and only write docs/reference and the table of annotations")
  .action(async (flags: Flags) => {
    if (flags.reference) {
      writeReference();
      writeAnnotationRows();
    } else await build(flags);
  })
  .parseAsync()
  .catch((error: unknown) => {
    console.error(`error: ${error instanceof Error ? error.message : String(error)}`);
    process.exitCode = 1;
  });

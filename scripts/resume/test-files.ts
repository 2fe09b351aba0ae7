/** Asks Vitest which test files a project has. This loads no test and starts no cluster. */
import { execFile } from "node:child_process";
import { join, matchesGlob, relative } from "node:path";
import { promisify } from "node:util";

export const VITEST_IN_CHECKOUT = "node_modules/vitest/vitest.mjs";
export const VITEST = join(import.meta.dirname, "../..", VITEST_IN_CHECKOUT);

interface Listed {
  readonly file: string;
  readonly projectName?: string;
}

/** One answer has the files of all projects, and takes a second. */
const listings = new Map<string, Promise<Listed[]>>();

async function list(root: string): Promise<Listed[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [VITEST, "list", "--filesOnly", "--json"], { cwd: root });
  return JSON.parse(stdout) as Listed[];
}

/** @param filter as on Vitest's command line: a file is chosen if its path contains one of these; none chooses all */
export async function testFiles(root: string, project: string, filter: readonly string[]): Promise<string[]> {
  const listing = listings.get(root) ?? list(root);
  listings.set(root, listing);
  return (await listing)
    .filter(({ projectName = "" }) => matchesGlob(projectName, project))
    .map(({ file }) => relative(root, file))
    .filter((file) => filter.length === 0 || filter.some((part) => file.toLowerCase().includes(part.toLowerCase())))
    .sort();
}

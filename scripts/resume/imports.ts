/** Follows the imports of a file through the repository. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Any relative path of a TypeScript file in quotes. That finds dynamic imports and workers too, and too much does no harm. */
const RELATIVE_PATH = /(?<=")\.\.?\/[^"\n]+\.ts(?=")/g;

/** Returns the file, and all that it imports directly or through others. The paths are relative to `root`. */
export function reachedFrom(root: string, file: string): string[] {
  const reached = new Set([file]);
  for (const importer of reached) {
    const paths = readFileSync(join(root, importer), "utf8").match(RELATIVE_PATH) ?? [];
    for (const path of paths.map((one) => join(dirname(importer), one))) {
      if (!reached.has(path) && existsSync(join(root, path))) reached.add(path);
    }
  }
  return [...reached].sort();
}

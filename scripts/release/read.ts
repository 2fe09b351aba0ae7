/** Reads a release from its folder. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { checksumsOf, downloadsIn } from "./checksums.ts";
import { FILE, type Release } from "./names.ts";

/**
 * Returns the content of release.json.
 * @throws Error if the build did not finish, or if a file has changed since then
 */
export function readRelease(folder: string): Release {
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  if (!existsSync(join(folder, FILE.checksums)))
    throw new Error(`${folder} has no complete release: make one with npm run release -- --out DIR`);
  const names = downloadsIn(folder).filter((name) => name !== FILE.checksums);
  if (checksumsOf(folder, names) !== read(FILE.checksums))
    throw new Error(`the files in ${folder} differ from ${FILE.checksums}: build the release again`);
  return JSON.parse(read(FILE.description)) as Release;
}

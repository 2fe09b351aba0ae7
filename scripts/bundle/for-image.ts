/** Builds the program, the licence file and the SBOM for the image. The same commit produces the same files. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buildProgram, DIST, PROGRAM } from "./bundle.ts";
import { licenseFile } from "./licenses.ts";
import { type BundledPackage, packagesIn } from "./packages.ts";
import { sbomOf } from "./sbom.ts";

export const LICENSES = "LICENSES.txt";
export const SBOM = "redis-ha.cdx.json";
export const PROGRAM_FILES = [PROGRAM, LICENSES, SBOM];

/** Writes PROGRAM_FILES into a folder, and returns the packages that the program contains. */
export async function release(folder: string = DIST): Promise<BundledPackage[]> {
  const packages = packagesIn(await buildProgram(folder));
  await writeFile(join(folder, LICENSES), licenseFile(packages));
  await writeFile(join(folder, SBOM), `${JSON.stringify(sbomOf(packages), undefined, 2)}\n`);
  return packages;
}

/**
 * Builds the files of the status page from their sources at run time. In the bundle, handlers/page/build.ts replaces this module
 * with one that contains the built files.
 */
import type { Asset } from "../build.ts";

/** Only this module may load handlers/page/build.ts at run time: that file needs esbuild, which is not in the bundle. */
export async function pageAssets(): Promise<readonly Asset[]> {
  const { buildPage } = await import("../build.ts");
  return await buildPage();
}

/** The npm packages that a bundle contains. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Metafile } from "esbuild";
import { ROOT } from "./bundle.ts";

export interface BundledPackage {
  /** the path of its folder in the repository; two versions of one package have two folders */
  readonly folder: string;
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly homepage?: string;
  readonly description?: string;
  readonly author?: string | { readonly name: string };
  readonly repository?: string | { readonly url: string };
}

const FOLDER = /^.*node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/;

/** Returns the packages whose files esbuild has read for a bundle, sorted by name. */
export function packagesIn({ inputs }: Pick<Metafile, "inputs">): BundledPackage[] {
  const folders = new Set(Object.keys(inputs).flatMap((file) => FOLDER.exec(file) ?? []));
  return [...folders].map(read).sort((a, b) => (idOf(a) < idOf(b) ? -1 : 1));
}

function read(folder: string): BundledPackage {
  const description = JSON.parse(readFileSync(join(ROOT, folder, "package.json"), "utf8")) as BundledPackage;
  return { ...description, folder };
}

export const idOf = ({ name, version }: Pick<BundledPackage, "name" | "version">): string => `${name}@${version}`;

/** Collects the licence texts of redis-ha and of all bundled packages for one file. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./bundle.ts";
import { type BundledPackage, idOf } from "./packages.ts";

const TEXTS = /^(licen[cs]e|copying|copyright|notice)/i;
const LINE = "=".repeat(80);

/** Returns the licence of redis-ha, followed by the licences of `packages`. */
export function licenseFile(packages: readonly BundledPackage[]): string {
  const own = readFileSync(join(ROOT, "LICENSE"), "utf8");
  const chapters = packages.map((bundled) => [idOf(bundled), licenseOf(bundled)]);
  return [["redis-ha", own], ...chapters].map(([title, text]) => `${LINE}\n${title}\n${LINE}\n\n${text?.trim()}\n`).join("\n");
}

/**
 * Returns the text of a package's licence files, or else the licence name in its package.json. Throws if the package
 * has neither.
 */
export function licenseOf({ folder, license, homepage }: BundledPackage): string {
  const path = join(ROOT, folder);
  const files = readdirSync(path).filter((name) => TEXTS.test(name));
  if (files.length > 0) return files.map((name) => readFileSync(join(path, name), "utf8").trim()).join("\n\n");
  if (license === undefined) throw new Error(`${folder} names no licence: do not bundle it`);
  return `The package contains no licence text. Its package.json names the licence ${license}.\n${homepage ?? ""}`;
}

/** Checksums of files, in the format of sha256sum. */
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The SHA-256 of a file, as hexadecimal digits. */
export const sha256Of = (file: string): string => hash("sha256", readFileSync(file));

/** The text that `sha256sum --check` reads in `folder`. */
export const checksumsOf = (folder: string, names: readonly string[]): string =>
  names.map((name) => `${sha256Of(join(folder, name))}  ${name}\n`).join("");

/** The files that users download. The OCI layouts are not among them: release.json has their digests. */
export const downloadsIn = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name }) => name)
    .sort();

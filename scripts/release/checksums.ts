/** Checksums of files, in the format of sha256sum. */
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The SHA-256 of a file, as hexadecimal digits. */
export const sha256Of = (file: string): string => hash("sha256", readFileSync(file));

/** The text that `sha256sum --check` reads in `folder`. */
export const checksumsOf = (folder: string, names: readonly string[]): string =>
  names.map((name) => `${sha256Of(join(folder, name))}  ${name}\n`).join("");

/** Lists the files that users download. Skips the OCI image folders, whose digests are in release.json. */
export const downloadsIn = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name }) => name)
    .sort();

/**
 * Remembers the archives that a node got last, because importing them again takes seconds. Earlier archives do not count:
 * a later one may have taken their tags.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { NodeMachine } from "../layout.ts";
import { identityOf } from "./archive.ts";

const fileOf = (node: NodeMachine): string => join(node.dir, "last-import");

export async function recordImport(node: NodeMachine, archives: readonly string[]): Promise<void> {
  const identities = await Promise.all(archives.map(identityOf));
  writeFileSync(fileOf(node), identities.join("\n"));
}

export async function wereImportedLast(node: NodeMachine, archives: readonly string[]): Promise<boolean> {
  const last = existsSync(fileOf(node)) ? readFileSync(fileOf(node), "utf8").split("\n") : [];
  const identities = await Promise.all(archives.map(identityOf));
  return identities.every((identity) => last.includes(identity));
}

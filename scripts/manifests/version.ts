/** package.json is the one place of the version. This copies it into the files that cannot read it from there. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { VERSION } from "../../cli/version.ts";

export const COPIES: readonly string[] = [
  "manifests/chart/Chart.yaml",
  "manifests/chart/values.yaml",
  "manifests/overlays/default/kustomization.yaml",
  "docs/gitops.md",
  "docs/install.md",
].map((file) => join(import.meta.dirname, "../..", file));

const NUMBER = String.raw`\d+\.\d+\.\d+(?:-[a-z]+\.?\d*)?`;
const OWN_VERSION = new RegExp(
  `(?<=^version: |^appVersion: |newTag: |tag: v|targetRevision: v|redis-ha(?:-boot)?[:-])${NUMBER}|${NUMBER}(?=@sha256:…)`,
  "gm",
);

export const withVersion = (text: string, version: string = VERSION): string => text.replaceAll(OWN_VERSION, version);

export function writeVersion(): void {
  for (const file of COPIES) writeFileSync(file, withVersion(readFileSync(file, "utf8")));
}

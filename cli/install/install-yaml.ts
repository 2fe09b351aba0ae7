/**
 * manifests/install.yaml as text. In the bundle, scripts/bundle.ts replaces this module by one that contains the text.
 */
import { readFileSync } from "node:fs";

export const installYaml = (): string => readFileSync(new URL("../../manifests/install.yaml", import.meta.url), "utf8");

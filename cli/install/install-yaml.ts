/**
 * Reads manifests/install.yaml. In the bundle, scripts/bundle.ts replaces this module with a module that contains the
 * text of the file.
 */
import { readFileSync } from "node:fs";

export const installYaml = (): string => readFileSync(new URL("../../manifests/install.yaml", import.meta.url), "utf8");

/**
 * Reads the manifests to install. In the bundle, scripts/bundle/bundle.ts replaces this module with a module that contains the
 * text of the files.
 */
import { readFileSync } from "node:fs";

export const installYaml = (): string => readFileSync(new URL("../../manifests/install.yaml", import.meta.url), "utf8");

export const nodeAgentYaml = (): string =>
  readFileSync(new URL("../../manifests/components/node-agent/node-agent.yaml", import.meta.url), "utf8");

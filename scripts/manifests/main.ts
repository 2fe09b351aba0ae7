/**
 * `npm run manifests` writes manifests/install.yaml (the default installation as one file), the kustomize components
 * and the templates of the chart. Unit tests check that they are up to date.
 */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { readOptions } from "../options.ts";
import { installObjects } from "./base.ts";
import { writeChart } from "./chart.ts";
import { writeComponents } from "./components.ts";
import { writeVersion } from "./version.ts";

readOptions("manifests", "Writes manifests/install.yaml, the kustomize components and the templates of the chart.", {});

const INSTALL_FILE = join(import.meta.dirname, "../..", "manifests", "install.yaml");
const HEAD =
  "# Made by `npm run manifests` from manifests/base and manifests/overlays/default. To install: kubectl apply -f manifests/install.yaml\n";

writeVersion();
const documents = installObjects().map((object) => stringify(object, { lineWidth: 0, blockQuote: "literal" }));
writeFileSync(INSTALL_FILE, HEAD + documents.join("---\n"));
writeChart();
writeComponents();
execFileSync("biome", ["format", "--write", INSTALL_FILE, join(INSTALL_FILE, "..", "components")], { stdio: "inherit" });

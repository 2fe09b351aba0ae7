/**
 * `npm run manifests` writes manifests/install.yaml (the default installation as one file), the kustomize components
 * and the templates of the chart. It also copies values of model/ into shell, C and CEL. Unit tests check that all are up to date.
 */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { readOptions } from "../options.ts";
import { installObjects } from "./base.ts";
import { writeChart } from "./chart.ts";
import { writeComponents } from "./components.ts";
import { writeModelCopies } from "./model-copies.ts";
import { writeVersion } from "./version.ts";

readOptions("manifests", "Writes manifests/install.yaml, the components, the chart, and the copies of values of model/.", {});

const INSTALL_FILE = join(import.meta.dirname, "../..", "manifests", "install.yaml");
const HEAD =
  "# Made by `npm run manifests` from manifests/base and manifests/overlays/default. To install: kubectl apply -f manifests/install.yaml\n";

writeVersion();
writeModelCopies();
const documents = installObjects().map((object) => stringify(object, { lineWidth: 0, blockQuote: "literal" }));
writeFileSync(INSTALL_FILE, HEAD + documents.join("---\n"));
writeChart();
writeComponents();
execFileSync("biome", ["format", "--write", INSTALL_FILE, join(INSTALL_FILE, "..", "components")], { stdio: "inherit" });

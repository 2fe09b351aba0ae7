/**
 * `npm run manifests` writes manifests/install.yaml (the default installation as one file), the kustomize components
 * and the templates of the chart. Unit tests check that they are up to date.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { writeChart } from "./chart.ts";
import { writeComponents } from "./components.ts";
import { installObjects } from "./manifests.ts";

const INSTALL_FILE = join(import.meta.dirname, "..", "manifests", "install.yaml");
const HEAD =
  "# Made by `npm run manifests` from manifests/base and manifests/overlays/default. To install: kubectl apply -f manifests/install.yaml\n";

const documents = installObjects().map((object) => stringify(object, { lineWidth: 0, blockQuote: "literal" }));
writeFileSync(INSTALL_FILE, HEAD + documents.join("---\n"));
writeChart();
writeComponents();

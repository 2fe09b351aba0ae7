/**
 * `npm run suite -- guides` runs the command blocks of all guides on a new cluster, and then removes the cluster.
 * `-- --cluster NAME` uses a running cluster of scripts/cluster. `--only docs/quickstart.md` runs one guide.
 */
import { argv } from "node:process";
import { parseArgs } from "node:util";
import { messageOf } from "../../model/text/error.ts";
import { down, up } from "../../scripts/cluster/cluster.ts";
import { listClusters } from "../../scripts/cluster/state.ts";
import { connectK8s, installFromSources, type K8s } from "../../scripts/driver/k8s.ts";
import { makeNamespace, removeNamespace } from "../e2e/lib/namespace.ts";
import { GUIDES } from "./guides.ts";
import { runGuide } from "./run.ts";

const IMAGES = ["docker.io/library/redis:7", "docker.io/library/redis:8"];

const { values } = parseArgs({
  args: argv.slice(2),
  options: { cluster: { type: "string", default: "guides" }, only: { type: "string", multiple: true } },
});
const { cluster, only } = values;
const unknown = (only ?? []).filter((file) => !GUIDES.some((guide) => guide === file));
if (unknown.length > 0) throw new Error(`${unknown.join(", ")}: the guides are ${GUIDES.join(", ")}`);

/** Returns the problem, or undefined if the guide is correct. */
async function check(k8s: K8s, file: string): Promise<string | undefined> {
  const namespace = await makeNamespace(k8s);
  const began = performance.now();
  try {
    const { run, notRun } = await runGuide(file, { cluster, namespace });
    for (const line of notRun) console.log(`  ${line}`);
    console.log(`passed: ${file}, ${run} blocks, ${Math.round((performance.now() - began) / 1000)} s`);
    return undefined;
  } catch (error) {
    return messageOf(error);
  } finally {
    await removeNamespace(k8s, namespace);
  }
}

const clusterExisted = listClusters().some(({ name }) => name === cluster);
/** Removes the cluster if this process started it, also after Ctrl-C. */
const leave = async (): Promise<void> => (clusterExisted ? undefined : await down({ name: cluster }));
for (const signal of ["SIGINT", "SIGTERM"] as const)
  process.once(signal, () => {
    console.log(`ended by ${signal}`);
    void leave().finally(() => process.exit(1));
  });
let [passed, failed] = [0, 0];
try {
  await up({ name: cluster, images: IMAGES });
  const k8s = connectK8s({ cluster });
  await installFromSources(k8s, cluster);
  for (const file of GUIDES.filter((guide) => only?.includes(guide) ?? true)) {
    const problem = await check(k8s, file);
    if (problem === undefined) passed += 1;
    else {
      failed += 1;
      console.log(`FAILED: ${problem}`);
    }
  }
  k8s.close();
} finally {
  await leave();
}
process.exitCode = failed > 0 ? 1 : 0;
console.log(`${passed} passed, ${failed} failed`);

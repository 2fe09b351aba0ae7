/** npm run bench:scale:real -- [--groups 20] [--json FILE]: see ../README.md */
import { down, up, waitFor } from "../../../scripts/cluster/cluster.ts";
import { step } from "../../../scripts/cluster/progress.ts";
import { connectK8s, installFromSources } from "../../../scripts/driver/k8s.ts";
import { countOf, readOptions } from "../../../scripts/options.ts";
import { Results } from "../results.ts";
import { measureBystanders } from "./bystanders.ts";
import { measureCreation } from "./creation.ts";
import { measureHandlers, measurePods } from "./idle.ts";
import { CLUSTER, IMAGE } from "./workloads.ts";

const values = readOptions("bench:scale:real", "Measures many real groups on a real cluster.", {
  groups: { type: "string", default: "20", help: "the number of groups" },
  parts: { type: "string", default: "pods,creation,idle", help: "the measurements, separated by commas; also: bystanders" },
  foreign: { type: "string", default: "2000", help: "for bystanders: the number of foreign pods, and of foreign Services" },
  seconds: { type: "string", default: "30", help: "the length of each measurement" },
  runs: { type: "string", default: "1", help: "for pods: how often the same pods are measured" },
  "wait-seconds": { type: "string", default: "600", help: "how long the groups may take to start" },
  json: { type: "string", help: "write the results to this file" },
});

const runs = countOf("--runs", values.runs);
const results = new Results(Number(values.groups), values.json);
const parts = new Set(values.parts.split(","));
process.on("SIGINT", () => void down({ name: CLUSTER }).finally(() => process.exit(130)));
try {
  await up({ name: CLUSTER, images: [IMAGE], auditLog: parts.has("bystanders") });
  const k8s = connectK8s({ cluster: CLUSTER });
  await step("install redis-ha from this checkout", () => installFromSources(k8s, CLUSTER));
  if (parts.has("pods")) await step("the CPU of pods", () => measurePods(results, k8s, Number(values.seconds), runs));
  if (parts.has("creation"))
    await step("create the groups", () => measureCreation(results, k8s, Number(values.groups), Number(values["wait-seconds"])));
  if (parts.has("idle")) await step("the CPU of the handlers", () => measureHandlers(results, k8s, Number(values.seconds)));
  if (parts.has("bystanders"))
    await step("one group beside foreign objects", () =>
      measureBystanders(results, k8s, Number(values.foreign), Number(values.seconds)),
    );
  k8s.close();
  console.log(results.summary());
} finally {
  // Retry `down`: the many pods overload the machine, so their processes can take longer to end than `down` waits.
  await waitFor({ what: "the end of the cluster", timeoutMs: 120_000 }, () => down({ name: CLUSTER }).then(() => true));
}

/**
 * `npm run bench:size`: how long a set-up with much data needs to become whole again. One plain Redis, bare replication
 * with Sentinel, and redis-ha run one after the other, so that each has the machine to itself.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { down, up } from "../../scripts/cluster/cluster.ts";
import { fullName } from "../../scripts/cluster/images/catalog.ts";
import { step } from "../../scripts/cluster/progress.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { connectK8s, installFromSources, type K8s } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { countOf, readOptions } from "../../scripts/options.ts";
import { replaceBetween } from "../../scripts/site/markdown.ts";
import { commit } from "../../test/e2e/lib/commit.ts";
import { PODS } from "../scale/real/workloads.ts";
import { KINDS, type KindName } from "../throughput/setups.ts";
import { samplesOf, stepsToRun } from "./run.ts";
import { SetUp } from "./setup.ts";
import { STEPS } from "./steps.ts";
import { type Results, resultsText, type Sample } from "./table.ts";
import { timeline } from "./work.ts";

const MARKERS = ["<!-- results: npm run bench:size -- --json FILE --table THIS -->", "<!-- end of results -->"] as const;
const STANDARD_STEPS = Object.keys(STEPS).filter((name) => STEPS[name]?.extra !== true);

const values = readOptions("bench:size", "Measures how a plain Redis, bare replication and redis-ha return with much data.", {
  megabytes: { type: "string", default: "200,2000", help: "the sizes of the dataset, separated by commas" },
  "set-ups": { type: "string", default: Object.keys(KINDS).join(","), help: "the compared set-ups" },
  only: { type: "string", default: STANDARD_STEPS.join(","), help: "the steps; there are also `stop` and `way-back`" },
  runs: { type: "string", default: "1", help: "how often each step after the adoption runs; the table has the medians" },
  image: { type: "string", default: "redis:7", help: "the server image" },
  "server-args": { type: "string", help: 'more arguments for all servers, such as --server-args="--rdbcompression no"' },
  json: { type: "string", help: "write the results to this file" },
  logs: { type: "string", help: "write the logs of each set-up's servers into this folder, in the order of their times" },
  table: { type: "string", help: "run nothing; write the results of --json between the markers of this file" },
  cluster: { type: "string", default: "size", help: "the name of the test cluster" },
  keep: { type: "boolean", default: false, help: "keep the cluster" },
});

const kinds = chosen("--set-ups", values["set-ups"], KINDS) as KindName[];
const runs = countOf("--runs", values.runs);
const steps = stepsToRun(chosen("--only", values.only, STEPS), runs);
const sizes = values.megabytes.split(",").map((size) => countOf("--megabytes", size));
const image = fullName(values.image);
const serverArgs = values["server-args"];
const samples: Sample[] = [];
const results: Results = {
  about: {
    date: new Date().toISOString().slice(0, 10),
    commit: commit(),
    image,
    cores: availableParallelism(),
    ...(serverArgs === undefined ? {} : { arguments: `\`${serverArgs}\`` }),
  },
  samples,
};

if (values.table === undefined) {
  await measureAll();
  console.log(resultsText(results));
  for (const { megabytes, step: name } of samples.filter(breaksPromise)) {
    say(`FAILED: redis-ha lost data in the step ${name} with ${megabytes} MB`);
    process.exitCode = 1;
  }
} else {
  if (values.json === undefined) throw new Error("--table needs --json, the results of a benchmark");
  replaceBetween(values.table, MARKERS, resultsText(JSON.parse(readFileSync(values.json, "utf8"))));
}

function chosen(flag: string, list: string, known: object): string[] {
  const names = list.split(",");
  const unknown = names.find((name) => !Object.hasOwn(known, name));
  if (unknown !== undefined) throw new Error(`${flag} ${unknown}: unknown; use ${Object.keys(known).join(", ")}`);
  return names;
}

function breaksPromise({ kind, step: name, lostWrites, missingKeys }: Sample): boolean {
  return kind === "redis-ha" && (missingKeys > 0 || (lostWrites > 0 && STEPS[name]?.sudden !== true));
}

async function measureAll(): Promise<void> {
  await up({ name: values.cluster, nodes: PODS, images: [image], restartBackoffMaxS: 1 });
  const k8s = connectK8s({ cluster: values.cluster });
  try {
    await step("install redis-ha from this checkout", async () => await installFromSources(k8s, values.cluster));
    for (const megabytes of sizes) for (const kind of kinds) await measure(k8s, kind, megabytes);
  } finally {
    k8s.close();
    if (!values.keep) await down({ name: values.cluster });
  }
}

async function measure(k8s: K8s, kind: KindName, megabytes: number): Promise<void> {
  const namespace = `size-${kind}-${Date.now().toString(36)}`;
  await k8s.kubectl(["create", "namespace", namespace]);
  await k8s.kubectl(["-n", namespace, "wait", "--for=create", "serviceaccount/default"]);
  const server = { image, password: `p${randomBytes(12).toString("hex")}`, args: serverArgs?.split(" ") ?? [] };
  const setUp = new SetUp(k8s, values.cluster, kind, await ClientPod.start(k8s, namespace), server);
  try {
    for await (const sample of samplesOf(setUp, values.cluster, megabytes, steps)) {
      say(JSON.stringify(sample));
      samples.push(sample);
      if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, undefined, 2)}\n`);
      writeLogs(setUp, megabytes);
    }
  } finally {
    writeLogs(setUp, megabytes);
    // A final save would slow down the next set-up.
    await setUp.kubectl("delete", "deployments,statefulsets,replicasets", "--all", "--cascade=orphan");
    await setUp.kubectl("delete", "pods", "--all", "--now");
    await k8s.kubectl(["delete", "namespace", namespace, "--wait=false"]);
  }
}

function writeLogs({ kind, logs }: SetUp, megabytes: number): void {
  if (values.logs === undefined) return;
  mkdirSync(values.logs, { recursive: true });
  writeFileSync(join(values.logs, `${kind}-${megabytes}.log`), timeline(logs.read()));
}

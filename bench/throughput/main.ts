/**
 * `npm run bench:throughput`: what a group costs a busy server. One plain Redis, bare replication with Sentinel, and
 * redis-ha take turns under the same load, each with and without a CPU limit.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { ROUTINE } from "../../model/timing.ts";
import { down, nodeNames, up } from "../../scripts/cluster/cluster.ts";
import { step } from "../../scripts/cluster/progress.ts";
import { connectK8s, installFromSources, type K8s } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { readOptions } from "../../scripts/options.ts";
import { replaceBetween } from "../../scripts/site/markdown.ts";
import { commit } from "../../test/e2e/lib/commit.ts";
import { IMAGE, PODS } from "../scale/real/workloads.ts";
import { CONNECTIONS, type Sample, startClient, underLoad } from "./load.ts";
import { KINDS, type KindName, NAMESPACE, startSetUp } from "./setups.ts";
import { type Results, resultsText } from "./table.ts";

const MARKERS = ["<!-- results: npm run bench:throughput -- --json FILE --table THIS -->", "<!-- end of results -->"] as const;

const values = readOptions("bench:throughput", "Measures the writes a second of a plain Redis, bare replication and redis-ha.", {
  limit: { type: "string", default: "100m", help: "the CPU limit of the limited set-ups" },
  rounds: { type: "string", default: "5", help: "how often each set-up is measured" },
  seconds: { type: "string", default: "8", help: "the length of each measurement" },
  json: { type: "string", help: "write the results to this file" },
  table: { type: "string", help: "run nothing; write the results of --json between the markers of this file" },
  cluster: { type: "string", default: "throughput", help: "the name of the test cluster" },
  keep: { type: "boolean", default: false, help: "keep the cluster and the set-ups" },
});

if (values.table === undefined) {
  const results = await measure(Number(values.rounds), Number(values.seconds));
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, undefined, 2)}\n`);
  console.log(resultsText(results));
} else {
  if (values.json === undefined) throw new Error("--table needs --json, the results of a benchmark");
  replaceBetween(values.table, MARKERS, resultsText(JSON.parse(readFileSync(values.json, "utf8"))));
}

async function measure(rounds: number, seconds: number): Promise<Results> {
  if (!(Number.isInteger(rounds) && rounds > 0 && seconds > 0)) throw new Error("--rounds and --seconds need a number above 0");
  const date = new Date().toISOString().slice(0, 10);
  const about = {
    date,
    commit: commit(),
    image: IMAGE,
    cores: availableParallelism(),
    connections: CONNECTIONS,
    rounds,
    seconds,
  };
  await up({ name: values.cluster, nodes: PODS + 1, images: [IMAGE] });
  const k8s = connectK8s({ cluster: values.cluster });
  try {
    await step("install redis-ha from this checkout", async () => await installFromSources(k8s, values.cluster));
    return { about, samples: await takeTurns(k8s, rounds, seconds) };
  } finally {
    k8s.close();
    if (!values.keep) await down({ name: values.cluster });
  }
}

async function takeTurns(k8s: K8s, rounds: number, seconds: number): Promise<Sample[]> {
  await k8s.kubectl(["delete", "namespace", NAMESPACE, "--ignore-not-found"]);
  await k8s.kubectl(["create", "namespace", NAMESPACE]);
  await k8s.kubectl(["-n", NAMESPACE, "wait", "--for=create", "serviceaccount/default"]);
  // A packet to another node costs the sender more CPU time. So the client and each server of a set-up get their own node.
  const clientNode = nodeNames({ name: values.cluster }).at(-1) ?? "";
  await k8s.kubectl(["cordon", clientNode]);
  await startClient(k8s, clientNode);
  const kinds = Object.keys(KINDS) as KindName[];
  const setUps = await step("start the set-ups", async () => {
    const starting = [undefined, values.limit].flatMap((limit) => kinds.map(async (kind) => await startSetUp(k8s, kind, limit)));
    return await Promise.all(starting);
  });
  // The guards and the scripts of a new group check more often than they do later.
  await step("let the groups become calm", async () => await sleep(2 * ROUTINE.calmAfterMs));
  const samples: Sample[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    // Reverse every second round, so that no set-up always runs after the same other one.
    for (const setUp of round % 2 === 0 ? setUps.toReversed() : setUps) {
      const sample = await underLoad(k8s, values.cluster, setUp, round, seconds);
      say(
        `${round}/${rounds} ${setUp.kind}, limit ${setUp.limit ?? "none"}: ${Math.round(sample.writesPerSecond)} writes a second`,
      );
      samples.push(sample);
    }
  }
  return samples;
}

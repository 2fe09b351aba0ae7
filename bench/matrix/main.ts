/**
 * `npm run matrix -- [OPTIONS]`: causes every fault on a real cluster, and checks the invariants INV1 to INV3 of
 * bench/README.md after each.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { messageOf } from "../../model/text/error.ts";
import { chooseKubernetes } from "../../scripts/cluster/build/all.ts";
import { down, up } from "../../scripts/cluster/cluster.ts";
import { fullName } from "../../scripts/cluster/images/catalog.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { untilGuarded } from "../../scripts/driver/lost-node.ts";
import { say } from "../../scripts/driver/wait.ts";
import { readOptions } from "../../scripts/options.ts";
import { commit, withCommit } from "../../test/e2e/lib/commit.ts";
import { untilSettled } from "../../test/e2e/lib/settled.ts";
import { EXPECTED, type RedisHaStack } from "../failover/redis-ha-stack.ts";
import { Site } from "../failover/site.ts";
import type { Faults, MatrixFault } from "./fault.ts";
import { BUSY } from "./faults/busy.ts";
import { CLUSTER } from "./faults/cluster.ts";
import { LASTING } from "./faults/lasting.ts";
import { NETWORK } from "./faults/network.ts";
import { PROCESSES } from "./faults/processes.ts";
import { type MatrixSample, runFault } from "./run.ts";
import { type MatrixResults, writeMatrix } from "./table.ts";

const FAULTS: Faults = { ...PROCESSES, ...NETWORK, ...CLUSTER, ...BUSY, ...LASTING };
const NODES = 4;

const values = readOptions("matrix", "Causes every fault on a real cluster, and checks the invariants after each.", {
  only: { type: "string", default: Object.keys(FAULTS).join(","), help: "the faults, separated by commas" },
  runs: { type: "string", default: "1", help: "how often each fault is caused" },
  image: { type: "string", default: "redis:7", help: "the server image" },
  json: { type: "string", help: "write the results to this file" },
  append: { type: "boolean", default: false, help: "add the runs to those in --json" },
  table: { type: "string", help: "run nothing; write the results of --json between the markers of this file" },
  list: { type: "boolean", default: false, help: "print the names of the faults" },
  cluster: { type: "string", default: "matrix", help: "the name of the test cluster" },
  keep: { type: "boolean", default: false, help: "keep the cluster" },
  explain: { type: "boolean", default: false, help: "print the details of each run" },
  durable: {
    type: "boolean",
    default: false,
    help: "use `durability: replicated` and clients that WAIT for one replica; then no fault may lose a write",
  },
  logs: { type: "string", help: "write the logs of all pods for each run to this folder, sorted by time" },
  within: { type: "string", default: "Infinity", help: "start no new run after this many seconds from the start of the program" },
});

if (values.list) {
  for (const [name, { what }] of Object.entries(FAULTS)) console.log(`${name.padEnd(20)} ${what}`);
  process.exit();
}
const names = values.only.split(",");
const unknown = names.filter((name) => FAULTS[name] === undefined);
if (unknown.length > 0) throw new Error(`--only ${unknown.join(",")}: unknown fault; use ${Object.keys(FAULTS).join(", ")}`);

const DURABLE = values.durable ? { clients: "with WAIT 1", durability: "replicated" } : {};
const image = fullName(values.image);
const results = load();
if (values.table !== undefined) {
  writeMatrix(values.table, results, FAULTS);
  process.exit();
}

const deadline = performance.now() + Number(values.within) * 1000;
let stopping = false;
const stop = (signal: NodeJS.Signals): void => {
  if (stopping) process.exit(130);
  stopping = true;
  say(`${signal}: stops after this run and keeps all results; a second signal stops at once`);
};
process.on("SIGINT", stop);
process.on("SIGTERM", stop);

await up({ name: values.cluster, nodes: NODES, images: [image, "docker.io/library/redis:7"], restartBackoffMaxS: 1 });
const site = await Site.open(values.cluster, image);
let group: { stack: RedisHaStack; smallDisk: boolean; clients: Map<string, ClientPod> } | undefined;
try {
  for (const name of names) {
    const fault = FAULTS[name];
    for (let run = 0; fault !== undefined && run < Number(values.runs) && !stopping && performance.now() < deadline; run += 1)
      await attempt(name, fault, run);
  }
} finally {
  await site.close();
  site.k8s.close();
  save();
  if (!values.keep) await down({ name: values.cluster });
}
const violations = results.samples.filter(({ inv1, inv2, inv3 }) => !(inv1 && inv2 && inv3));
for (const sample of violations) say(`BROKEN ${text(sample)}`);
if (violations.length + results.failures.length > 0) process.exitCode = 1;
say(`${results.samples.length} runs finished, ${results.failures.length} failed`);

async function attempt(name: string, fault: MatrixFault, run: number): Promise<void> {
  try {
    const { stack, clients } = await groupFor(fault);
    await fault.prepare?.(stack);
    const { node } = await stack.master();
    const client = fault.clientWithMaster === true ? await clientOn(stack, clients, node) : stack.group.client;
    const sample = await runFault({ stack, client, name, fault, run, durable: values.durable, logs: logsOf(name) });
    results.samples.push(sample);
    say(text(sample));
    const broken = !(sample.inv1 && sample.inv2 && sample.inv3);
    if (broken || values.explain) await site.explain();
  } catch (error) {
    results.failures.push({ fault: name, error: messageOf(error) });
    say(`${name} ${run + 1}: FAILED: ${messageOf(error)}`);
    await site.explain();
    await site.close();
    group = undefined;
  }
  save();
}

function logsOf(name: string): string | undefined {
  if (values.logs === undefined) return undefined;
  mkdirSync(values.logs, { recursive: true });
  return join(values.logs, `${name}-${new Date().toISOString().replace(/[:.]/g, "")}.log`);
}

/** Returns the group under test. Creates a new group if there is none, or if the fault needs another kind of disk. */
async function groupFor(fault: MatrixFault): Promise<{ stack: RedisHaStack; clients: Map<string, ClientPod> }> {
  const smallDisk = fault.smallDisk === true;
  if (group !== undefined && group.smallDisk !== smallDisk) {
    await site.close();
    group = undefined;
  }
  group ??= {
    stack: await site.redisHaStack({ smallDisk, durable: values.durable, debug: names.includes("sleep-4") }),
    smallDisk,
    clients: new Map(),
  };
  await untilSettled(group.stack.group, EXPECTED);
  await untilGuarded(group.stack.group);
  return group;
}

async function clientOn(stack: RedisHaStack, clients: Map<string, ClientPod>, node: string): Promise<ClientPod> {
  const existing = clients.get(node);
  if (existing !== undefined) return existing;
  const client = await ClientPod.start(site.k8s, stack.namespace, `client-${node}`, node);
  clients.set(node, client);
  return client;
}

function text(one: MatrixSample): string {
  const held = [one.inv1, one.inv2, one.inv3].map((yes, at) => `${yes ? "" : "NOT "}INV${at + 1}`).join(" ");
  const whole = one.convergedMs === undefined ? `NOT WHOLE: ${one.missing}` : `whole ${one.convergedMs} ms after`;
  const stall = one.stallMs > 100 ? ` (the client did not run for ${Math.round(one.stallMs)} ms)` : "";
  return (
    `${one.fault}: no writes for ${Math.round(one.gapMs)} ms, beginning ${Math.round(one.gapFromMs)} ms after the fault${stall}, lost ${one.lost} of ${one.acked} (allowed: ${one.allowedLoss}), ` +
    `two writable ${one.twoWritableMs} ms, ${one.addresses} address, ${whole}, ${held}; ${JSON.stringify(one.errors)} ${one.notes.join("; ")} ${one.steps.map(({ step, ms }) => `${step} ${Math.round(ms)}`).join(", ")}`
  );
}

function load(): MatrixResults {
  const { json, append, table } = values;
  if (table !== undefined && json === undefined) throw new Error("--table needs --json, the results of the matrix");
  if (json !== undefined && (table !== undefined || (append && existsSync(json)))) {
    const before = JSON.parse(readFileSync(json, "utf8")) as MatrixResults;
    return table !== undefined ? before : { ...before, about: withCommit(before.about) };
  }
  const date = new Date().toISOString().slice(0, 10);
  return {
    about: {
      date,
      commit: commit(),
      image,
      kubernetes: chooseKubernetes(),
      nodes: NODES,
      cores: availableParallelism(),
      ...DURABLE,
    },
    samples: [],
    failures: [],
  };
}

function save(): void {
  if (values.json === undefined) return;
  writeFileSync(`${values.json}.new`, `${JSON.stringify(results, null, 1)}\n`);
  renameSync(`${values.json}.new`, values.json);
}

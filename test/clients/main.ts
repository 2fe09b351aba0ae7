/**
 * `npm run clients -- [OPTIONS]`: measures real client libraries during faults (test/clients/README.md). `--build` only
 * builds the programs. `--docs` only writes docs/clients from the results in --json.
 */

import { messageOf } from "../../model/text/error.ts";
import { say } from "../../scripts/driver/wait.ts";
import { readOptions } from "../../scripts/options.ts";
import { writeDocs } from "./docs.ts";
import type { Environment } from "./environment.ts";
import { clientsIn, isDone, type Planned, plan } from "./plan.ts";
import { build, CONFIGS, type Config, PROGRAMS } from "./programs.ts";
import { about, continued, readResults, writeResults } from "./results.ts";
import { trial } from "./trial.ts";

const values = readOptions("clients", "Measures real client libraries during faults.", {
  only: {
    type: "string",
    default: Object.keys(PROGRAMS).join(","),
    help: "the clients, or `libraries`, `queues` or `frameworks`, separated by commas",
  },
  faults: { type: "string", help: "the faults, separated by commas; default: all" },
  configs: { type: "string", default: CONFIGS.join(","), help: "the settings of the clients" },
  runs: { type: "string", default: "1", help: "how often each fault is caused" },
  writers: { type: "string", default: "4", help: "the number of writers" },
  pause: { type: "string", default: "20", help: "the pause between two writes, in ms" },
  "queue-pause": { type: "string", default: "500", help: "the same for job queues, whose writes need far more CPU time" },
  "off-seconds": { type: "string", default: "120", help: "how long a node stays off, unless all writers are back sooner" },
  json: { type: "string", help: "write the results to this file" },
  append: { type: "boolean", default: false, help: "add the runs to those in --json" },
  resume: { type: "boolean", default: false, help: "run only the trials that --json does not have yet" },
  where: { type: "string", default: "cluster", help: "cluster or local" },
  image: { type: "string", default: "redis:7", help: "the server image" },
  cluster: { type: "string", default: "clients", help: "the name of the test cluster" },
  note: { type: "string", help: "a remark that is stored with the results" },
  keep: { type: "boolean", default: false, help: "keep the cluster" },
  build: { type: "boolean", default: false, help: "only build the programs" },
  "no-build": { type: "boolean", default: false, help: "use the programs of an earlier --build" },
  docs: { type: "boolean", default: false, help: "only write the tables of the docs from --json" },
});

const clients = clientsIn(values.only);
const configs = values.configs.split(",").map((name): Config => {
  const found = CONFIGS.find((config) => config === name);
  if (found === undefined) throw new Error(`--configs ${name}: there are ${CONFIGS.join(", ")}`);
  return found;
});
const runs = numberOf("runs", 1);
const options = {
  configs,
  writers: numberOf("writers", 1),
  pauseMs: numberOf("pause", 0),
  queuePauseMs: numberOf("queue-pause", 0),
  // In less time, a writer cannot show that it is back.
  offSeconds: numberOf("off-seconds", 5),
};
if (values.resume && values.json === undefined) throw new Error("--resume needs --json FILE: the results so far");
if (values.docs) {
  if (values.json === undefined) throw new Error("--docs needs --json FILE: the results to write from");
  writeDocs(readResults(values.json));
  process.exit();
}
for (const name of values["no-build"] ? [] : clients) {
  say(`build ${name}`);
  await build(name);
}
if (values.build) process.exit();

let stopping = false;
const stop = (signal: NodeJS.Signals): void => {
  if (stopping) process.exit(130);
  stopping = true;
  process.exitCode = 130;
  say(`${signal}: stops after this trial and keeps the earlier ones; a second signal stops at once`);
};
process.on("SIGINT", stop);
process.on("SIGTERM", stop);

const environment = await open();
const faults = values.faults?.split(",") ?? Object.keys(environment.faults);
const circumstances = about(environment, values.note);
const results =
  (values.append || values.resume) && values.json !== undefined
    ? continued(values.json, circumstances)
    : { about: circumstances, trials: [] };
try {
  for (const planned of plan(clients, faults, runs)) {
    if (!stopping && !(values.resume && isDone(planned, configs, results))) await runTrial(planned);
  }
} finally {
  await environment.close();
}

function numberOf(option: "runs" | "writers" | "pause" | "queue-pause" | "off-seconds", least: number): number {
  const number = Number(values[option]);
  if (Number.isFinite(number) && number >= least) return number;
  throw new Error(`--${option} ${values[option]}: use a number of at least ${least}`);
}

async function open(): Promise<Environment> {
  if (values.where === "local") return await (await import("./local-environment.ts")).openLocal();
  if (values.where !== "cluster") throw new Error(`--where ${values.where}: there are cluster and local`);
  const { openCluster } = await import("./cluster-environment.ts");
  return await openCluster({ cluster: values.cluster, image: values.image, keep: values.keep });
}

async function runTrial({ fault, run, clients: batch }: Planned): Promise<void> {
  say(`[${Math.round(process.uptime())} s] ${fault} ${run}: ${batch.join(", ")}`);
  try {
    const result = await trial(environment, fault, { ...options, clients: batch });
    // Ctrl-C also ends the client programs, which then look stuck.
    if (stopping) return;
    results.trials.push(result);
    if (values.json !== undefined) writeResults(values.json, results);
    for (const sample of result.samples) {
      const { client, config, gapMs, worstWriterMs, longestCallMs, stuckWriters, errors, lost, acked } = sample;
      say(
        `${fault} ${run}: ${client} (${config}): gap ${gapMs}, worst writer ${worstWriterMs}, longest call ${longestCallMs} ms, ` +
          `${stuckWriters} stuck, lost ${lost ?? "?"} of ${acked}, ${JSON.stringify(errors)}`,
      );
    }
    say(
      `${fault} ${run}: ${result.strays.length} writers connected to a replica; this process was paused for ${result.stallMs} ms`,
    );
  } catch (error) {
    process.exitCode = 1;
    say(`${fault} ${run}: FAILED: ${messageOf(error)}`);
  }
}

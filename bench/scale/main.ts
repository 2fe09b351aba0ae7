/** npm run bench:scale -- [--groups 100] [--json FILE]: see README.md */
import { mkdirSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { ROUTINE } from "../../model/timing.ts";
import { down, waitFor } from "../../test/cluster/cluster.ts";
import type { Layout } from "../../test/cluster/layout.ts";
import { say, step } from "../../test/cluster/progress.ts";
import { commit } from "../../test/e2e/lib/commit.ts";
import { startApi } from "./api-server.ts";
import { measureFailovers } from "./failovers.ts";
import { HandlersProcess, requestsOf } from "./handlers.ts";
import { ModelServers } from "./model-servers.ts";
import { createGroups } from "./objects.ts";
import { realReplies } from "./real-replies.ts";
import { type Idle, type Results, summary } from "./results.ts";

const { values } = parseArgs({
  options: {
    groups: { type: "string", default: "100" },
    /** replicas of redis-ha */
    replicas: { type: "string", default: "2" },
    /** how long the idle groups are measured */
    seconds: { type: "string", default: "60" },
    failovers: { type: "string", default: "10" },
    /** the limit of the heap of each replica, in MiB */
    heap: { type: "string" },
    json: { type: "string" },
    /** write a CPU profile of each replica into this folder */
    profiles: { type: "string" },
  },
});

const CLUSTER = "scale";
const WHOLE_MS = 300_000;
const PROGRESS_MS = 5000;
/** The first rounds after the start read and write more than later ones. */
const SETTLE_MS = ROUTINE.calmAfterMs + 10_000;

const names = Array.from({ length: Number(values.groups) }, (_, at) => `cache-${at + 1}`);
process.on("SIGINT", () => void down({ name: CLUSTER }).finally(() => process.exit(130)));
try {
  const results = await measure();
  console.log(summary(results));
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, null, 2)}\n`);
} finally {
  await down({ name: CLUSTER });
}

async function measure(): Promise<Results> {
  const real = await realReplies();
  const { layout, api } = await step("start an API server", () => startApi(CLUSTER));
  const plans = await step(`create ${names.length} groups`, () =>
    createGroups(api, names, (done) => {
      if (done % 100 === 0) say(`${done} groups exist`);
    }),
  );
  const servers = await step("start their servers", () => ModelServers.start(layout, plans, real));

  if (values.profiles !== undefined) mkdirSync(values.profiles, { recursive: true });
  const startedAt = performance.now();
  const handlers: HandlersProcess[] = [];
  for (let number = 0; number < Number(values.replicas); number += 1)
    handlers.push(await HandlersProcess.start(layout, number, values));
  await step("wait until all groups are ok", () => Promise.all(handlers.map(untilAllOk)));
  const wholeMs = performance.now() - startedAt;
  await sleep(SETTLE_MS);

  const idle = await step(`measure the idle groups for ${values.seconds} s`, () => measureIdle(layout, handlers));
  const statusMs = Math.max(...(await Promise.all(handlers.map((one) => one.statusMs()))));
  const failoverMs = await step(`${values.failovers} failovers, then a tenth of the groups together`, () =>
    measureFailovers(layout, names, Number(values.failovers), servers),
  );
  await Promise.all(handlers.map((one) => one.stop()));
  api.close();
  return {
    about: {
      date: new Date().toISOString().slice(0, 10),
      commit: commit(),
      cores: availableParallelism(),
      load: loadavg()[0] ?? 0,
    },
    groups: names.length,
    wholeMs,
    idle,
    statusMs,
    failoverMs,
  };
}

async function untilAllOk(handlers: HandlersProcess): Promise<void> {
  let shownAt = performance.now();
  await waitFor({ what: "all groups to be ok", timeoutMs: WHOLE_MS, everyMs: 2000 }, async () => {
    const ok = await handlers.groupsOk();
    if (performance.now() - shownAt > PROGRESS_MS) {
      shownAt = performance.now();
      say(`${ok} groups are ok`);
    }
    return ok === names.length ? true : undefined;
  });
}

async function measureIdle(layout: Layout, handlers: readonly HandlersProcess[]): Promise<Idle> {
  const read = (): Promise<{ cpuMs: number; rounds: number }[]> =>
    Promise.all(handlers.map(async (one) => ({ cpuMs: one.cpuMs, rounds: await one.rounds() })));
  const [from, before] = [Date.now(), await read()];
  await sleep(Number(values.seconds) * 1000);
  const [until, after] = [Date.now(), await read()];
  const seconds = (until - from) / 1000;
  const since = (at: number, what: "cpuMs" | "rounds"): number =>
    ((after[at]?.[what] ?? 0) - (before[at]?.[what] ?? 0)) / seconds;
  return {
    seconds,
    replicas: handlers.map(({ residentMiB }, at) => ({
      cores: since(at, "cpuMs") / 1000,
      residentMiB,
      roundsPerSecond: since(at, "rounds"),
    })),
    requests: requestsOf(layout, from, until),
  };
}

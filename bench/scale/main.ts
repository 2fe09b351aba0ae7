/** npm run bench:scale -- [--groups 100] [--json FILE]: see README.md */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ROUTINE } from "../../model/timing.ts";
import { down, waitFor } from "../../scripts/cluster/cluster.ts";
import { step } from "../../scripts/cluster/progress.ts";
import { readOptions } from "../../scripts/options.ts";
import { type Bed, startBed } from "./bed.ts";
import { measureProgramCpu } from "./cpu.ts";
import { type Failovers, watchFailovers } from "./failovers.ts";
import { HandlersProcess } from "./handlers.ts";
import { measureAnswers, measureIdle, measureRareRequests, untilConditionsAreWritten } from "./idle.ts";
import { startProfile } from "./profile.ts";
import { Results, spread, timed } from "./results.ts";

const values = readOptions("bench:scale", "Measures the handlers with many simulated groups.", {
  groups: { type: "string", default: "100", help: "the number of groups" },
  parts: {
    type: "string",
    default: "idle,answers,single,together,secrets,leader",
    help: "the measurements, separated by commas",
  },
  seconds: { type: "string", default: "60", help: "the length of each measurement" },
  failovers: { type: "string", default: "20", help: "the number of single failovers" },
  memory: { type: "string", help: "imitate this memory limit of the handlers, in MiB" },
  "watch-secrets": { type: "boolean", help: "let the handlers watch Secrets" },
  program: { type: "string", help: "run the handlers from this bundle, such as dist/redis-ha.cjs of another release" },
  store: { type: "string", help: "keep the API server's objects in this folder for the next run" },
  json: { type: "string", help: "write the results to this file" },
  profiles: { type: "string", help: "write CPU profiles to this folder" },
});

const CLUSTER = "scale";
/** The wait before measuring, so that the handlers have slowed down to their idle polling rate. */
const SETTLE_MS = ROUTINE.calmAfterMs + 10_000;
const PAUSE_MS = 500;

const names = Array.from({ length: Number(values.groups) }, (_, at) => `cache-${at + 1}`);
const results = new Results(names.length, values.json);
process.on("SIGINT", () => void down({ name: CLUSTER }).finally(() => process.exit(130)));
try {
  await measure(await startBed(CLUSTER, names, values.store, values.parts !== "idle"));
  console.log(results.summary());
} catch (error) {
  console.error(error);
  process.exitCode = 1;
}
await down({ name: CLUSTER });
process.exit();

async function measure(bed: Bed): Promise<void> {
  const { layout } = bed;
  const failovers = await watchFailovers(bed);
  const start = async (number: number, role: string): Promise<HandlersProcess> => {
    const one = await HandlersProcess.start(layout, number, values);
    await phase(bed, `start of the ${role}`, one, async () => {
      results.add(`start of the ${role}: until all groups are ok, ms`, await timed(() => one.untilOk(names.length)));
    });
    return one;
  };
  const [leader, follower] = [await start(0, "leader"), await start(1, "follower")];
  const startedAt = Date.now();
  await step("wait until the conditions are written", () => untilConditionsAreWritten(layout));
  await step("wait until the groups are calm", () => sleep(SETTLE_MS));
  await leader.untilOk(names.length);
  const parts = new Set(values.parts.split(","));
  if (parts.has("idle"))
    await phase(bed, "idle", leader, () => measureIdle(results, layout, { leader, follower }, Number(values.seconds)));
  // Before the faults, whose requests would count too.
  if (parts.has("secrets")) await step("count rare requests", () => measureRareRequests(results, layout, startedAt));
  if (parts.has("single")) await phase(bed, "single failovers", leader, () => measureSingle(failovers));
  if (parts.has("answers")) await measureAnswers(results, layout, leader);
  const lostBefore = leader.lostLeases;
  if (parts.has("together"))
    for (const [at, fault] of (["killed process", "lost node"] as const).entries()) {
      const tenth = names.filter((_, number) => number % 10 === (at + 1) % names.length);
      const what = `${fault} of ${tenth.length} masters`;
      await phase(bed, what, leader, async () =>
        results.add(`${what}: failover, ms`, spread(await failovers.cause(fault, tenth))),
      );
      await step("bring the former masters back", async () => {
        await failovers.repair(tenth);
        await sleep(ROUTINE.calmAfterMs);
        await leader.untilOk(names.length);
      });
    }
  results.add("highest memory, MiB", { leader: leader.memoryMiB("VmHWM"), follower: follower.memoryMiB("VmHWM") });
  // Many failovers at once can keep the API server from renewing the Lease in time.
  const hasSwapped = (await follower.overview()).replica.leads;
  results.add("times that the leader lost its Lease in the faults", leader.lostLeases - lostBefore);
  const [killed, survivor] = hasSwapped ? [follower, leader] : [leader, follower];
  if (parts.has("leader")) await phase(bed, "killed leader", survivor, () => measureChange(killed, survivor, failovers));
  failovers.stop();
}

/** Runs one measurement and reports each program's CPU time. With --profiles, saves a CPU profile of `profiled`. */
async function phase({ layout }: Bed, what: string, profiled: HandlersProcess, work: () => Promise<void>): Promise<void> {
  const folder = values.profiles;
  if (folder !== undefined) mkdirSync(folder, { recursive: true });
  const file = `${what.replaceAll(" ", "-")}.cpuprofile`;
  const endProfile = folder === undefined ? undefined : await startProfile(profiled.inspector, join(folder, file));
  const used = measureProgramCpu(layout.controlPlane);
  try {
    await step(what, work);
  } finally {
    results.add(`${what}: CPU time, ms`, used());
    await endProfile?.();
  }
}

async function measureSingle(failovers: Failovers): Promise<void> {
  const count = Number(values.failovers);
  const [tookMs, boundsMs]: [number[], number[]] = [[], []];
  for (let number = 0; number < count; number += 1) {
    const one = [names[Math.floor((number * names.length) / count)] ?? ""];
    tookMs.push(...(await failovers.cause("killed process", one)));
    await failovers.repair(one);
    await sleep(PAUSE_MS);
    // The answer follows the failover, at the latest with the next round.
    boundsMs.push(...one.map(failovers.lossBoundMs));
  }
  results.add("failover of one group, ms", spread(tookMs));
  results.add("bound of its loss, ms", spread(boundsMs));
}

/** Kills the leader of the handlers and a Redis master at the same moment, and times the recovery. */
async function measureChange(leader: HandlersProcess, follower: HandlersProcess, failovers: Failovers): Promise<void> {
  const leadsAll = async (): Promise<true | undefined> => {
    const { replica, groups } = await follower.overview();
    return (replica.leads && groups.filter(({ state }) => state === "ok").length >= names.length - 1) || undefined;
  };
  const [, ledMs, [failoverMs = Number.NaN]] = await Promise.all([
    leader.stop("SIGKILL"),
    timed(() => waitFor({ what: "the new leader", timeoutMs: 60_000, everyMs: 200 }, leadsAll)),
    failovers.cause("killed process", names.slice(-1)),
  ]);
  results.add("killed leader, ms", { "the follower leads all groups": ledMs, "failover at the same moment": failoverMs });
}

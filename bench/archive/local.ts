/** The measures of the archive that need no cluster: real servers, the archiver's process and MinIO on one machine. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { ARCHIVER_PORT } from "../../model/archive/archiver.ts";
import { eventually, type Pod, Pods, storeEnv } from "../../test/archive/lib/pods.ts";
import { programOf, type Version } from "../../test/archive/lib/redis.ts";
import { startStore } from "../../test/archive/lib/stores.ts";
import { median } from "../quantile.ts";
import { fill, KEYS, VALUE_BYTES, write } from "./load.ts";

export const VERSION: Version = "redis 8.8";
const RATE = 50_000;
const COMMANDS = 1_000_000;
const TICKS_PER_SECOND = 100;

function cpuSeconds(pid: number | undefined): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").replace(/.*\) /, "").split(" ");
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

const mebibytes = ({ process }: Pod, field: string): number =>
  Number(new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`/proc/${process.pid}/status`, "utf8"))?.[1]) / 1024;

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1000;
}

/** The peak of the memory includes the base. */
export async function measureArchiver(megabytes: number, seconds: number): Promise<object> {
  await using store = await startStore();
  await using pods = new Pods(VERSION);
  const master = await pods.start();
  await fill(master, megabytes);
  const pod = await pods.pod({ env: storeEnv(store) }, master);
  const idle = { residentMiB: mebibytes(pod, "VmRSS"), ownMiB: mebibytes(pod, "RssAnon") };
  const baseSeconds = await secondsOf(() => pod.record());
  const before = cpuSeconds(pod.process.pid);
  const taken = await secondsOf(() => write(master, RATE * seconds, RATE));
  await pod.stored(master);
  const percentOfCore = (100 * (cpuSeconds(pod.process.pid) - before)) / taken;
  return {
    megabytes,
    idle,
    baseSeconds,
    writesPerSecond: (RATE * seconds) / taken,
    percentOfCore,
    peakMiB: mebibytes(pod, "VmHWM"),
  };
}

/** All processes share the machine's cores, unlike in a cluster. So the master's own CPU time is given too. */
export async function measureThroughput(rounds: number): Promise<object> {
  await using store = await startStore();
  await using pods = new Pods(VERSION);
  const master = await pods.start();
  const pod = await pods.pod({ env: storeEnv(store) }, master);
  const program = await programOf(VERSION, "benchmark");
  const args = `-h ${master.host} -t set -n ${COMMANDS / 2} -r ${KEYS} -d ${VALUE_BYTES} -q`.split(" ");
  const run = async (): Promise<{ perSecond: number; perCpuSecond: number }> => {
    const before = cpuSeconds(master.process.pid);
    const taken = await secondsOf(() => promisify(execFile)(program, args));
    return { perSecond: COMMANDS / 2 / taken, perCpuSecond: COMMANDS / 2 / (cpuSeconds(master.process.pid) - before) };
  };
  await write(master, KEYS, RATE);
  const runs = [];
  for (let round = 0; round < rounds; round++) {
    const plain = await run();
    await pod.record();
    await pod.stored(master);
    runs.push({ plain, archived: await run() });
    await pod.order({ kind: "stop" });
    await pod.until("the stop", ({ recording }) => recording === undefined);
  }
  return {
    ratio: median(runs.map(({ plain, archived }) => archived.perSecond / plain.perSecond)),
    ratioPerCpuSecond: median(runs.map(({ plain, archived }) => archived.perCpuSecond / plain.perCpuSecond)),
    runs,
  };
}

/** The time of a restore includes the check of every object, during which a running group still serves. */
export async function measureRestore(megabytes: number, rounds: number): Promise<object> {
  await using store = await startStore();
  await using pods = new Pods(VERSION);
  const [master, env] = [await pods.start(), storeEnv(store)];
  await fill(master, megabytes);
  const recorder = await pods.pod({ env }, master);
  await recorder.record();
  await write(master, COMMANDS, RATE);
  await recorder.stored(master);
  await Promise.all([recorder.kill(), recorder.server.kill()]);
  const digest = await master.digest();
  const runs = [];
  for (let round = 0; round < rounds; round++) {
    await using fresh = new Pods(VERSION);
    const [replica, pod] = [await fresh.start(), await fresh.pod({ env })];
    const syncSeconds = await secondsOf(async () => {
      await replica.call("REPLICAOF", master.host, master.port);
      await eventually("the sync", async () => (await replica.info("master_link_status")) === "up");
    });
    await replica.kill();
    const checkSeconds = await secondsOf(() => pod.play("archive").then(() => pod.reach("ready")));
    const playSeconds = await secondsOf(() =>
      pod.server.call("REPLICAOF", pod.server.host, ARCHIVER_PORT).then(() => pod.promote()),
    );
    if ((await pod.server.digest()) !== digest) throw new Error("the restored data differs from the master's");
    runs.push({ syncSeconds, checkSeconds, playSeconds, peakMiB: mebibytes(pod, "VmHWM") });
  }
  const ratio = median(runs.map((run) => (run.checkSeconds + run.playSeconds) / run.syncSeconds));
  return { megabytes, commands: COMMANDS, ratio, runs };
}

/** Polls `status` and `doctor` through ordinary changes on a busy machine. They must never advise a repair. */
import { spawn } from "node:child_process";
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { run } from "../../scripts/cluster/process.ts";
import { say } from "../../scripts/driver/wait.ts";
import type { Cache } from "../advice/cache.ts";
import { follow } from "../advice/follow.ts";
import { untilPassed } from "../advice/printed.ts";
import { LONG, withCache } from "../advice/rows.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { test } from "./lib/scenario.ts";

const redisHa = async (namespace: string, command: string): Promise<string> =>
  (await commandLine(ownCluster()).run(command, "-n", namespace, "cache")).stdout;

/** What this manifest and a small cluster get at any time, and what only reads. */
const standingAdvice = ({ workload }: Cache): string[] =>
  [
    ADVICE.addArchive(),
    ADVICE.chooseMaxmemory(),
    ADVICE.useVolumesUnlessCache(),
    ADVICE.readAboutTls(),
    ADVICE.requestCpu(workload, "redis"),
    ADVICE.enforcePodSecurity(workload.namespace),
    ADVICE.useMorePlaces(3, "node"),
    ADVICE.runDoctor(),
    ADVICE.seeStatus(`${workload.namespace}/cache`),
  ].map(({ text }) => text);

/** The command depends on the annotations that the workload has at that moment, so only the words before it are compared. */
const isAboutPassword = (advice: string): boolean => advice.startsWith(ADVICE.addOptionalPassword([]).text);

/** Returns each advice that was printed during `work`, with one output that has it. */
async function adviceDuring(namespace: string, work: () => Promise<void>): Promise<Map<string, string>> {
  const seen = new Map<string, string>();
  const done = new AbortController();
  const polls = ["status", "doctor"].map(async (command) => {
    let count = 0;
    for (; !done.signal.aborted; count += 1) {
      const output = await redisHa(namespace, command);
      for (const [, advice = ""] of output.matchAll(/(?:fix|next|What helps): (.*)/g)) {
        if (!seen.has(advice)) say(`${command} advises: ${advice}`);
        seen.set(advice, output);
      }
    }
    say(`${command} ran ${count} times`);
  });
  const busyLoops = [1, 2].map(() => spawn("sh", ["-c", `while kill -0 ${process.pid}; do :; done`], { stdio: "ignore" }));
  try {
    await work();
  } finally {
    for (const loop of busyLoops) loop.kill();
    done.abort();
    await Promise.all(polls);
  }
  return seen;
}

test("an adoption, a roll-out, a drain and a scaling need no repair", LONG, async ({ k8s }) => {
  await withCache(k8s, async (cache) => {
    const { namespace } = cache;
    await cache.startPlain();

    const input = await cache.kubectl("get", "deployment", "cache", "-o", "yaml");
    const explained = await run(process.execPath, [commandLine(ownCluster()).program, "explain", "-"], { input });
    const seen = await adviceDuring(namespace, async () => {
      await follow(ADVICE.adopt(cache.workload, "cache"), explained.stdout);
      await cache.untilRolledOut(3);
      await cache.kubectl("rollout", "restart", "deployment/cache");
      await cache.untilRolledOut(3);
      const node = await cache.kubectl(
        "get",
        "pods",
        "-l",
        "redis-ha.io/role=master",
        "-o",
        "jsonpath={.items[0].spec.nodeName}",
      );
      try {
        await cache.kubectl("drain", node, "--pod-selector=app=cache", "--delete-emptydir-data");
        await cache.untilPods(3);
      } finally {
        await cache.kubectl("uncordon", node);
      }
      for (const replicas of [5, 3]) {
        await cache.kubectl("scale", "deployment", "cache", `--replicas=${replicas}`);
        await cache.untilPods(replicas);
      }
      await untilPassed(namespace, "group", "guard");
    });

    const isWait = (advice: string): boolean => /^wait\b/.test(advice);
    expect([...seen.keys()].filter(isWait)).not.toEqual([]);
    const isStanding = (advice: string): boolean => standingAdvice(cache).includes(advice) || isAboutPassword(advice);
    expect([...seen].filter(([advice]) => !isWait(advice) && !isStanding(advice))).toEqual([]);
    await cache.expectKeys();
  });
});

/** With BusyBox's tools and the server as process 1, as in an Alpine image, nothing leaves a zombie. */
import { readFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ENV, GUARD_PORT, REDIS_PORT } from "../../model/names.ts";
import { serverBinary } from "../servers/supported.ts";
import type { Pod } from "./pod.ts";
import { Running } from "./running.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const OWN_PROCESS_IDS = ["/usr/bin/unshare", "--pid", "--fork", "--mount-proc"];
const GUARDED = { [ENV.guardPort]: String(GUARD_PORT) };

const childrenOf = async (pid: number | string): Promise<string[]> =>
  (await readFile(`/proc/${pid}/task/${pid}/children`, "utf8")).trim().split(" ");

/** The process ID of the container's process 1, as seen from outside. */
const firstProcess = async (pod: Pod): Promise<string> => (await childrenOf(pod.redis.pid))[0] ?? "";

/** Runs a boot script in the container, as the kubelet does. Returns the exit code. */
async function inContainer(pod: Pod, script: string, ...words: string[]): Promise<number> {
  const enter = ["--target", await firstProcess(pod), "--pid", "--mount", join(pod.home, "bin", script), ...words];
  return await new Running("/usr/bin/nsenter", enter, pod.data, pod.environment(), join(pod.home, "exec.log")).ended;
}

/** The children of process 1 as `STATE NAME`. Every orphan becomes one, whether it has ended or not. */
async function childrenOfServer(pod: Pod): Promise<string[]> {
  const server = await firstProcess(pod);
  expect(await pod.info("server")).toMatchObject({ process_id: "1" });
  const stats = await Promise.all((await childrenOf(server)).map((pid) => readFile(`/proc/${pid}/stat`, "utf8")));
  return stats.map((stat) => stat.replace(/^\d+ \((.*)\) (.).*/s, "$2 $1"));
}

/** The guard is the child of the watcher. */
const ONLY_WATCHER = [expect.stringMatching(/^[^Z]/)];

test.concurrent("the watcher, the guard, probes and preStop leave no orphan", async ({ onTestFinished }) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"), "ash");
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod();
  // A start through a shell also starts check_start.
  pod.startRedis(["sh", "-c", `exec ${sandbox.binary.name}-server --save ''`], {
    command: true,
    env: GUARDED,
    through: OWN_PROCESS_IDS,
  });
  await pod.up();
  await until("a waiting server", async () => (await pod.redis.log()).includes("redis-ha: waiting:"));
  for (let count = 0; count < 10; count += 1) expect(await inContainer(pod, "alive", String(REDIS_PORT))).toBe(0);
  // No server listens on port 1, so the user's own probe runs.
  expect(await inContainer(pod, "alive", "1", "sh", "-c", "timeout 5 sleep 0.1; exit 3")).toBe(3);
  expect(await inContainer(pod, "prestop")).toBe(0);
  await pod.call("replicaof", "no", "one");
  await until("a settled server", async () => (await pod.redis.log()).includes("this server is the master"));
  expect(await childrenOfServer(pod)).toEqual(ONLY_WATCHER);
});

test.concurrent("a name that does not resolve in time and a guard that cannot listen leave no orphan", async ({
  onTestFinished,
}) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"), "ash");
  const occupant = createServer();
  onTestFinished(async () => {
    occupant.close();
    await sandbox.close();
  });
  await sandbox.fake("resolver", "sleep 60; true");
  const pod = await sandbox.pod();
  occupant.listen(GUARD_PORT, pod.ip);
  pod.startRedis([], { env: GUARDED, through: OWN_PROCESS_IDS });
  await pod.up();
  await until("a waiting server", async () => (await pod.redis.log()).includes("(0 answered)"));
  expect(await pod.redis.log()).toContain("the guard cannot");
  expect(await childrenOfServer(pod)).toEqual(ONLY_WATCHER);
});

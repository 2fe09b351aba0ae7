/**
 * The real guards of a group, with real servers. A stopped master needs the same pause as one that is cut off, and no
 * firewall. test/e2e/guard-pause.test.ts cuts the network.
 */
import { readdir, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { GUARD_REPORT_PARAMETER } from "../../model/servers/guard.ts";
import { GUARD } from "../../model/timing.ts";
import { type Group, type Kind, OWN_TITLE, startGroup } from "./guarded-group.ts";
import { GROUP, type Pod } from "./pod.ts";
import { LACKS_REDIS_6 } from "./redis-6.ts";
import { pause, until } from "./wait.ts";

/** Stops the server for longer than the guard tolerates, and until its log has the text `awaited`. */
async function stopForAWhile(pod: Pod, awaited = "because it is stopped or cut off"): Promise<void> {
  pod.redis.signal("SIGSTOP");
  await pause(3 * GUARD.stoppedMs);
  await until(awaited, async () => (await pod.redis.log()).includes(awaited), 30_000);
  pod.redis.signal("SIGCONT");
}

const pausesIn = async ({ call }: Group, pod: Pod): Promise<boolean> =>
  (await call(pod, "info", "commandstats")).some((line) => line.startsWith("cmdstat_client|pause"));

/** The ID of the guard's connection, the only one without a name that stays open and sends INFO. */
async function guardConnection({ call }: Group, pod: Pod): Promise<string> {
  return await until("the guard's connection", async () => {
    const clients = await call(pod, "client", "list", "type", "normal");
    return clients.find((line) => / name= age=([2-9]|\d\d+) .* cmd=info /.test(line))?.split(" ")[0];
  });
}

for (const kind of [
  { version: "redis 7.0" },
  { version: "redis 8.0", tls: true },
  { version: "valkey 9.1", shell: "ash", tls: true, separate: true },
] satisfies Kind[]) {
  test.concurrent(`the pause and the step down need no new program and no new login: ${JSON.stringify(kind)}`, async (context) => {
    const group = await startGroup(context, kind);
    const { master, replica, call, untilReport } = group;
    await untilReport(master, { state: "armed", connected: 2, peers: 2, pauses: 0 });
    expect((await call(master, "config", "get", GUARD_REPORT_PARAMETER))[1]).toContain(`${OWN_TITLE} guard=armed`);

    // The handlers and Sentinel close all connections at a change of master.
    const before = await guardConnection(group, master);
    await call(master, "client", "kill", "type", "normal");
    expect(await guardConnection(group, master)).not.toBe(before);

    const task = join(master.home, "bin/guard-task");
    await rename(task, `${task}.away`);
    await stopForAWhile(master, "the guard makes this master a replica");
    await untilReport(master, { pauses: 1, standing: "resigned" });
    expect(await master.redis.log()).toContain("the guard pauses writes, because this master was stopped: OK");
    expect((await call(master, "set", "key", "value"))[0]).toContain("READONLY");

    // No sentinel has replaced the master, so it takes its role back.
    await rename(`${task}.away`, task);
    await until("a write", async () => (await call(master, "set", "key", "value"))[0] === "OK", 60_000);

    await untilReport(replica, { state: "armed" });
    await stopForAWhile(replica);
    await guardConnection(group, replica);
    expect(await pausesIn(group, master)).toBe(true);
    expect(await pausesIn(group, replica), "a replica is not paused").toBe(false);
  });
}

test.skipIf(LACKS_REDIS_6).concurrent("Redis 6.2: the guard arms, pauses, and reports that", async (context) => {
  const group = await startGroup(context, { version: "redis 6.2" });
  const { master, untilReport } = group;
  await untilReport(master, { state: "armed", pauses: 0 });
  await guardConnection(group, master);
  await rm(join(master.home, "bin/guard-task"));
  await stopForAWhile(master);
  await untilReport(master, { pauses: 1 });
});

test.concurrent("the pause works after the password that the pod started with was revoked", async (context) => {
  const group = await startGroup(context, { version: "redis 7.0" });
  const { master, call, untilReport } = group;
  await untilReport(master, { state: "armed" });
  await guardConnection(group, master);
  expect(await call(master, "acl", "setuser", "default", "resetpass", ">another")).toEqual(["OK"]);
  await stopForAWhile(master);
  await until("the pause", async () => /pauses writes.*: OK/.test(await master.redis.log()));
});

test.concurrent("a guard that is killed starts again, and pauses its master", async (context) => {
  const group = await startGroup(context, { version: "redis 7.0" });
  const { master, replica, untilReport } = group;
  const guardOfMaster = async (): Promise<number | undefined> => {
    const words = `/guard ${master.redis.pid} ${master.ip} `.replaceAll(" ", "\0");
    const pids = (await readdir("/proc")).filter((name) => /^\d+$/.test(name));
    const commands = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "")));
    return Number(pids[commands.findIndex((command) => command.includes(words))]) || undefined;
  };
  await untilReport(master, { state: "armed" });
  await stopForAWhile(master);
  await untilReport(master, { state: "armed", pauses: 1, standing: "good" });

  process.kill(await until("the guard", guardOfMaster), "SIGKILL");
  await untilReport(master, { state: "armed", pauses: 0 });
  await untilReport(replica, { state: "armed", connected: 2 });
  await guardConnection(group, master);
  master.redis.signal("SIGSTOP");
  await pause(3 * GUARD.stoppedMs);
  await until("the second step", async () => (await master.redis.log()).split("because it is stopped or cut off").length > 2);
  master.redis.signal("SIGCONT");
  await untilReport(master, { pauses: 1 });
});

test.concurrent("the guard does not arm with fewer peers than the quorum, and says why", async (context) => {
  // The quorum of five pods, of which this guard knows three.
  const { master, replica, call, untilReport } = await startGroup(context, { version: "redis 7.0", quorum: 3 });
  await untilReport(master, { state: "few-peers", connected: 2, peers: 2 });
  expect(await master.redis.log()).not.toContain("the guard is armed");

  await call(master, "config", "set", "min-replicas-to-write", "0");
  await master.callSentinel("sentinel", "set", GROUP, "quorum", "2");
  await untilReport(master, { state: "settings" });
  await call(master, "config", "set", "min-replicas-to-write", "1");
  await untilReport(master, { state: "armed" });
  replica.kill();
  await untilReport(master, { state: "unconnected", connected: 1, peers: 2, pauses: 0 });
});

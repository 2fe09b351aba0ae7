/**
 * The real guards of a group, with real servers. A stopped master needs the same pause as one that is cut off, and no
 * firewall. test/e2e/guard*.test.ts cut the network.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { GUARD_REPORT_PARAMETER, type GuardReport, parseGuardReport } from "../../model/guard.ts";
import { ENV, GUARD_PORT, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { GUARD } from "../../model/timing.ts";
import { USER } from "../../model/users.ts";
import { serverBinary } from "../servers/supported.ts";
import { ask, type Login } from "./ask.ts";
import { renew } from "./certificates.ts";
import { GROUP, type Pod } from "./pod.ts";
import { LACKS_REDIS_6, redis6Binary } from "./redis-6.ts";
import { PASSWORD, Sandbox, type Shell } from "./sandbox.ts";
import { pause, until } from "./wait.ts";

const SYSTEM_PASSWORD = "system-password";
const OWN_TITLE = `{title} "it's" \\ {listen-addr}`;

interface Kind {
  readonly version: string;
  readonly shell?: Shell;
  readonly tls?: boolean;
  readonly separate?: boolean;
  readonly quorum?: number;
}

interface Group {
  readonly master: Pod;
  readonly replica: Pod;
  /** Sends a command with all rights. */
  call(pod: Pod, ...words: string[]): Promise<string[]>;
  untilReport(pod: Pod, wanted: Partial<GuardReport>): Promise<unknown>;
}

async function startGroup(
  { expect, onTestFinished }: TestContext,
  { version, shell, tls, separate, quorum = 2 }: Kind,
): Promise<Group> {
  const sandbox = await Sandbox.make(await (version === "redis 6.2" ? redis6Binary() : serverBinary(version)), shell);
  onTestFinished(() => sandbox.close());
  const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")] as const;
  const [master, replica] = pods;
  if (tls) await renew(sandbox, join(master.home, "certificates"));
  const login: Login = {
    ...(separate ? { username: USER.system, password: SYSTEM_PASSWORD } : { password: PASSWORD }),
    tls: sandbox.tls,
  };
  const send = (pod: Pod, port: number, words: string[]): Promise<string[]> => ask(pod.ip, port, login, words).catch(() => []);
  const call = (pod: Pod, ...words: string[]): Promise<string[]> => send(pod, REDIS_PORT, words);
  const env = {
    [ENV.guardPort]: String(GUARD_PORT),
    [ENV.minReplicasToWrite]: "1",
    [ENV.downAfterMs]: "600000",
    ...(separate ? { [ENV.systemPassword]: SYSTEM_PASSWORD } : {}),
  };
  for (const pod of pods) {
    pod.startSentinel(env);
    pod.startRedis(["--proc-title-template", OWN_TITLE], { env });
  }
  for (const pod of pods) {
    await pod.up();
    await call(pod, "replicaof", ...(pod === master ? ["no", "one"] : [master.ip, String(REDIS_PORT)]));
    const sentinel = (...words: string[]): Promise<string[]> => send(pod, SENTINEL_PORT, ["sentinel", ...words]);
    await until("the sentinel", async () => (await sentinel("monitor", GROUP, master.ip, "6379", String(quorum)))[0] === "OK");
    if (separate) await sentinel("set", GROUP, "auth-user", USER.system);
    await sentinel("set", GROUP, "auth-pass", login.password, "down-after-milliseconds", "600000");
    // Sentinel 6.2 keeps a connection that it opened before it had the password.
    await sentinel("reset", GROUP);
  }
  // No replica may be elected, so that the stopped master stays the master.
  for (const pod of pods) {
    await until("a settled server", async () => (await call(pod, "config", "get", "replica-priority"))[1] === "100", 60_000);
    await call(pod, "config", "set", "replica-priority", "0");
  }
  const untilReport = (pod: Pod, wanted: Partial<GuardReport>): Promise<unknown> =>
    expect
      .poll(async () => parseGuardReport((await call(pod, "config", "get", GUARD_REPORT_PARAMETER))[1] ?? ""), {
        timeout: 60_000,
        interval: 250,
      })
      .toMatchObject(wanted);
  return { master, replica, call, untilReport };
}

/** Stops the server for longer than the guard tolerates, also if the guard's ticks are slow. */
async function stopForAWhile(pod: Pod): Promise<void> {
  pod.redis.signal("SIGSTOP");
  await pause(3 * GUARD.stoppedMs);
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
  test.concurrent(`the pause needs no new program and no new login: ${JSON.stringify(kind)}`, async (context) => {
    const group = await startGroup(context, kind);
    const { master, replica, call, untilReport } = group;
    await untilReport(master, { state: "armed", connected: 2, peers: 2, pauses: 0 });
    expect((await call(master, "config", "get", GUARD_REPORT_PARAMETER))[1]).toContain(`${OWN_TITLE} guard=armed`);

    // The handlers and Sentinel close all connections at a change of master.
    const before = await guardConnection(group, master);
    await call(master, "client", "kill", "type", "normal");
    expect(await guardConnection(group, master)).not.toBe(before);

    await rm(join(master.home, "bin/guard-task"));
    await stopForAWhile(master);
    await untilReport(master, { pauses: 1 });
    expect(await master.redis.log()).toContain("the guard pauses writes, because this master was stopped: OK");
    await until("the end of the pause", async () => (await call(master, "set", "key", "value"))[0] === "OK");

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

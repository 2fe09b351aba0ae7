/** The boot scripts and the preStop hook wait only for a limited time, and the helper processes end with the server. */
import { readdir, readFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { PROXIES } from "../../model/timing.ts";
import { type ServerBinary, serverBinaries } from "../servers/install.ts";
import { GROUP, type Pod } from "./pod.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { pause, until } from "./wait.ts";

/**
 * A step that takes longer than this, in ms, is stuck. If a wait had no time limit, its step would take 25 s or more.
 */
const STUCK_MS = 15_000;

let sandbox: Sandbox;
beforeEach(async () => {
  sandbox = await Sandbox.make((await serverBinaries())[0] as ServerBinary);
});
afterEach(() => sandbox.close());

async function group(): Promise<readonly [Pod, Pod]> {
  const [master, replica] = [await sandbox.pod("0"), await sandbox.pod("1")];
  await sandbox.publish([master, replica]);
  for (const pod of [master, replica]) {
    pod.startSentinel();
    pod.startRedis([]);
  }
  for (const pod of [master, replica]) await pod.up();
  await master.call("replicaof", "no", "one");
  await replica.call("replicaof", master.ip, "6379");
  for (const pod of [master, replica]) {
    await until("the sentinel", async () => (await pod.callSentinel("ping"))[0] === "PONG");
    await pod.callSentinel("sentinel", "monitor", GROUP, master.ip, "6379", "2");
    await pod.callSentinel(
      "sentinel",
      "set",
      GROUP,
      "auth-pass",
      PASSWORD,
      "down-after-milliseconds",
      "2000",
      "failover-timeout",
      "10000",
    );
  }
  await until("the link", async () => (await replica.role()).endsWith("connected"));
  return [master, replica];
}

/** Waits until both sentinels know each other and the replica. */
async function untilKnown(...pods: readonly Pod[]): Promise<void> {
  for (const pod of pods)
    await until("a sentinel that knows the group", async () => {
      const seen = await pod.monitored();
      return seen["num-other-sentinels"] === "1" && seen["num-slaves"] === "1";
    });
}

test("a start does not hang if names do not resolve, or if sentinels do not answer", async () => {
  const [pod, silent] = [await sandbox.pod(), await sandbox.pod("0")];
  silent.startSentinel();
  await until("the sentinel", async () => (await silent.callSentinel("ping"))[0] === "PONG");
  silent.sentinel.signal("SIGSTOP");
  await sandbox.publish([silent]);
  let started = Date.now();
  pod.startRedis([]);
  await pod.up();
  expect(Date.now() - started).toBeLessThan(STUCK_MS);
  pod.kill();
  await pod.redis.ended;
  await sandbox.fake("getent", "sleep 60");
  started = Date.now();
  pod.startRedis([]);
  await pod.up();
  expect(Date.now() - started).toBeLessThan(STUCK_MS);
  await until("the reason", async () => (await pod.redis.log()).includes("(0 answered)"));
});

test("a new pod follows a living master at once, but not a dead one", async () => {
  const [master, replica] = await group();
  const third = await sandbox.pod("2");
  third.startRedis([]);
  await third.up();
  expect(await third.redis.log()).toContain(
    `starting as a replica of ${master.ip}:6379, the master of ${GROUP} (config-epoch 0)`,
  );
  await until("the link", async () => (await third.role()) === `slave ${master.ip} 6379 connected`);
  third.kill();
  replica.redis.kill();
  master.redis.kill();
  await third.redis.ended;
  third.startRedis([]);
  expect(await third.up()).toMatch(new RegExp(`^slave ${third.ip} 6378`));
  expect(await third.redis.log()).toContain("but it does not report the role master");
});

test("SIGTERM ends a waiting server, and no process stays when a server is killed", async () => {
  const pod = await sandbox.pod();
  pod.startRedis([]);
  await pod.up();
  await until("the placeholder server", () => pod.placeholderListens());
  let started = Date.now();
  pod.redis.signal("SIGTERM");
  expect(await pod.redis.ended).toBe(0);
  expect(Date.now() - started).toBeLessThan(STUCK_MS);
  await until("the helper and the placeholder server to end", async () => (await processes(pod)).length === 0, 5000);

  pod.startRedis([]);
  await pod.up();
  await until("the placeholder server", () => pod.placeholderListens());
  pod.redis.signal("SIGKILL");
  started = Date.now();
  await until("the helper and the placeholder server to end", async () => (await processes(pod)).length === 0, 5000);
});

test("preStop ends after the handlers have moved the role, but not before kube-proxy has applied the change", async () => {
  const [master, replica] = await group();
  const hook = master.preStop();
  await pause(500);
  await replica.call("replicaof", "no", "one");
  await master.call("replicaof", replica.ip, "6379");
  const moved = Date.now();
  const { code, log } = await hook;
  expect({ code, log }).toEqual({ code: 0, log: "" });
  expect(Date.now() - moved).toBeGreaterThan(2 * PROXIES.minSyncMs);
  expect(Date.now() - moved).toBeLessThan(STUCK_MS);
});

test("preStop without any sentinel ends within its time limit and leaves a master that takes writes", async () => {
  const [master, replica] = await group();
  for (const pod of [master, replica]) pod.sentinel.kill();
  const { code, ms, log } = await master.preStop({ REDIS_HA_GRACE_S: "9", REDIS_HA_PRESTOP_HANDLERS_S: "1" });
  expect(code).toBe(0);
  expect(ms).toBeLessThan(9000);
  expect(log).toContain("cannot hand over");
  expect(log).toContain("still the master after 4 s, ending nevertheless");
  expect(await master.call("set", "a", "b")).toEqual(["OK"]);
});

test("preStop resumes writes if a replica does not catch up", async () => {
  const [master, replica] = await group();
  replica.redis.signal("SIGSTOP");
  const { code, ms } = await master.preStop({ REDIS_HA_GRACE_S: "8", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  replica.redis.signal("SIGCONT");
  expect(code).toBe(0);
  expect(ms).toBeLessThan(8000);
  expect(await master.call("set", "a", "b")).toEqual(["OK"]);
});

test("preStop asks for a failover only if every replica has every write, because Sentinel may choose any of them", async () => {
  const [master, replica] = await group();
  const other = await sandbox.pod("2");
  other.startRedis([]);
  await other.up();
  await other.call("replicaof", master.ip, "6379");
  await until("the link", async () => (await other.role()).endsWith("connected"));
  other.redis.signal("SIGSTOP");
  await master.call("set", "last", "word");
  const hook = master.preStop({ REDIS_HA_GRACE_S: "25", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  try {
    // Without the stopped replica the hand-over would be complete by now.
    await pause(1800);
    expect([await master.role(), await replica.role()]).toEqual(["master", expect.stringContaining("slave")]);
  } finally {
    other.redis.signal("SIGCONT");
  }
  const { code, log } = await hook;
  expect({ code, log }).toEqual({ code: 0, log: expect.stringContaining("is the master of") });
  const replicas = [replica, other];
  const roles = await Promise.all(replicas.map(async (pod) => await pod.role()));
  const newMaster = replicas[roles.indexOf("master")];
  expect(await newMaster?.call("get", "last")).toEqual(["word"]);
});

test("preStop does not let Sentinel promote a replica with a higher offset of another history", async () => {
  const [master, replica] = await group();
  const other = await sandbox.pod("2");
  other.startRedis([]);
  await other.up();
  await other.call("replicaof", master.ip, "6379");
  await until("its priority", async () => (await other.call("config", "get", "replica-priority"))[1] === "100");
  await replica.callSentinel("sentinel", "debug", "info-period", "200");
  const listed = async (): Promise<string> => (await replica.callSentinel("sentinel", "replicas", GROUP)).join(" ");
  await until("the sentinel to know it", async () => (await listed()).includes(`${other.ip}:6379`));
  // Like a former master: it has writes of its own, and waits for a full copy.
  await master.call("config", "set", "repl-diskless-sync", "yes", "repl-diskless-sync-delay", "60");
  await other.call("replicaof", "no", "one");
  await other.call("set", "own", "x".repeat(100_000));
  await other.call("replicaof", master.ip, "6379");
  await master.call("set", "last", "word");
  const { log } = await master.preStop({ REDIS_HA_GRACE_S: "8", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(log).toContain("not every replica caught up");
  expect([await master.role(), await master.call("get", "last")]).toEqual(["master", ["word"]]);
});

test("preStop waits longer for connected handlers, and does not interfere if another process has paused the writes", async () => {
  const pods = await group();
  const [master] = pods;
  // Sentinel reports a server as down if its writes are paused for longer than down-after.
  for (const pod of pods) await pod.callSentinel("sentinel", "set", GROUP, "down-after-milliseconds", "60000");
  await master.call("client", "pause", "60000", "write");
  const handlers = connect({ host: master.ip, port: 6379 });
  handlers.write(`AUTH ${JSON.stringify(PASSWORD)}\r\nCLIENT SETNAME redis-ha\r\n`);
  await until("the name", async () => (await master.call("client", "list")).some((line) => line.includes(" name=redis-ha ")));
  const { code, ms, log } = await master.preStop({ REDIS_HA_GRACE_S: "11", REDIS_HA_PRESTOP_HANDLERS_S: "1" });
  handlers.destroy();
  expect(code).toBe(0);
  expect(ms).toBeGreaterThan(4000);
  expect(log.split("\n").filter((line) => line !== "")).toEqual([
    "redis-ha: prestop: no hand-over: another process has paused writes, or this server does not answer",
    "redis-ha: prestop: still the master after 6 s, ending nevertheless",
  ]);
});

test("preStop of a master without a replica waits for the group's other pods, and hands over when one has copied the data", async () => {
  const [master, replica] = await group();
  replica.redis.kill();
  await until("no replica", async () => (await master.info("replication")).connected_slaves === "0");
  const hook = master.preStop({ REDIS_HA_GRACE_S: "35", REDIS_HA_PRESTOP_HANDLERS_S: "1" });
  // Without other pods, preStop would end within this time. Here the Service still lists a pod whose Redis is not
  // running.
  await pause(6000);
  expect(await master.role()).toBe("master");
  replica.startRedis([]);
  const { code, log } = await hook;
  expect({ code, log }).toEqual({ code: 0, log: expect.stringContaining("handing over by the sentinel") });
  expect(await replica.role()).toBe("master");
});

test("preStop follows a promoted replica even if the sentinel that promoted it died before it announced the promotion", async () => {
  const [master, replica] = await group();
  await untilKnown(master, replica);
  expect(await replica.callSentinel("sentinel", "simulate-failure", "crash-after-promotion")).toEqual(["OK"]);
  const { code, log } = await master.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(await replica.role()).toBe("master");
  expect(await master.role(), "two masters that take writes").toMatch(new RegExp(`^slave ${replica.ip} 6379 `));
  expect({ code, log }).toEqual({ code: 0, log: expect.stringContaining(`${replica.ip}:6379 is the master`) });
});

test("preStop promotes no replica unless a majority of the sentinels names this server", async () => {
  const [master, replica] = await group();
  await untilKnown(master, replica);
  await master.seesElectable();
  replica.sentinel.signal("SIGSTOP");
  const { code, log } = await master.preStop({ REDIS_HA_GRACE_S: "11", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  replica.sentinel.signal("SIGCONT");
  expect([await master.role(), await replica.role()]).toEqual(["master", expect.stringContaining("slave")]);
  expect({ code, log }).toEqual({
    code: 0,
    log: expect.stringContaining("only 1 of 2 sentinels name this server as the master"),
  });
});

test("preStop demotes a master that missed the promotion of a replica", async () => {
  const [master, replica] = await group();
  await untilKnown(master, replica);
  await replica.seesElectable();
  expect(await replica.callSentinel("sentinel", "failover", GROUP)).toEqual(["OK"]);
  await until("the new master", async () => (await replica.monitored()).ip === replica.ip);
  expect(await master.role()).toBe("master");
  const { code, log } = await master.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(code).toBe(0);
  expect(log).toContain(`prestop: ${replica.ip}:6379 is the master of ${GROUP} now`);
  expect(await master.role()).toMatch(new RegExp(`^slave ${replica.ip} 6379 `));
});

test("a server that is too old is refused", async () => {
  const pod = await sandbox.pod();
  await sandbox.fake(
    "redis-server",
    'echo "Redis server v=6.0.16 sha=00000000:0 malloc=jemalloc-5.2.1 bits=64 build=a3fdef44459b3ad6"',
  );
  const running = pod.startRedis([]);
  expect(await running.ended).toBe(1);
  expect(await running.log()).toContain("redis-ha needs Redis 6.2 or newer");
});

test("a folder that is not writable leads to an error", async () => {
  const pod = await sandbox.pod();
  const running = pod.startRedis([], { env: { REDIS_HA_HOME: "/proc" } });
  expect(await running.ended).not.toBe(0);
});

test("a sentinel that starts as root runs through the image's entrypoint, which changes the user", async () => {
  const pod = await sandbox.pod("0");
  await sandbox.fake("docker-entrypoint.sh", 'echo "entrypoint: $*" >&2; exec "$@"');
  pod.startSentinel();
  await until("the sentinel", async () => (await pod.callSentinel("ping"))[0] === "PONG");
  const log = await pod.sentinel.log();
  if (process.getuid?.() === 0)
    expect(log).toContain(`entrypoint: redis-server ${join(pod.home, "sentinel/sentinel.conf")} --sentinel`);
});

/** Running processes of the pod, found by the pod's folder in their environment. */
async function processes(pod: Pod): Promise<string[]> {
  const found: string[] = [];
  for (const id of await readdir("/proc")) {
    if (!/^\d+$/.test(id)) continue;
    const environment = await readFile(`/proc/${id}/environ`, "latin1").catch(() => "");
    if (environment.split("\0").includes(`REDIS_HA_HOME=${pod.home}`)) found.push(id);
  }
  return found;
}

test("an answer of a sentinel cannot add a line to the configuration", async () => {
  const pod = await sandbox.pod();
  // Any pod with the label of a sentinel can answer like this.
  const answer = String.raw`printf '%s\n' ip ${pod.ip} port '6379\nloadmodule\040/tmp/x.so' config-epoch 99 num-other-sentinels 0`;
  await sandbox.fake(
    "redis-cli",
    `case "$*" in *"sentinel master"*) ${answer} ;; *loadmodule*) echo master ;; *) exit 1 ;; esac`,
  );
  const running = pod.startRedis([]);
  await pod.up();
  expect(await running.log()).toContain("no sentinel names a master");
});

/** The boot scripts wait only for a limited time, and the helper processes end with the server. */
import { readdir, readFile, rmdir, symlink } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { SENTINELS } from "../../model/timing.ts";
import { type ServerBinary, serverBinaries } from "../servers/install.ts";
import { startPair } from "./pair.ts";
import { GROUP, type Pod } from "./pod.ts";
import { Sandbox } from "./sandbox.ts";
import { STUCK_MS, until } from "./wait.ts";

let sandbox: Sandbox;
beforeEach(async () => {
  sandbox = await Sandbox.make((await serverBinaries())[0] as ServerBinary);
});
afterEach(() => sandbox.close());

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
  await sandbox.fake("resolver", "sleep 60");
  started = Date.now();
  pod.startRedis([]);
  await pod.up();
  expect(Date.now() - started).toBeLessThan(STUCK_MS);
  await until("the reason", async () => (await pod.redis.log()).includes("(0 answered)"));
});

test("a new pod follows a living master at once, but not a dead one", async () => {
  const [master, replica] = await startPair(sandbox);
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

test("a new pod waits while the sentinels get no answer from the master", async () => {
  const pair = await startPair(sandbox);
  const [master] = pair;
  for (const pod of pair) await pod.callSentinel("sentinel", "set", GROUP, "down-after-milliseconds", "600000");
  // Deny PING: the sentinels get NOPERM, which they do not count as an answer. ROLE still works for the new pod.
  await master.call("acl", "setuser", "default", "-ping");
  for (const pod of pair) {
    await until("an old PING", async () => {
      const fields = await pod.callSentinel("sentinel", "master", GROUP);
      return Number(fields[fields.indexOf("last-ping-sent") + 1]) > SENTINELS.unansweredMs;
    });
  }
  const third = await sandbox.pod("2");
  third.startRedis([]);
  expect(await third.up()).toMatch(new RegExp(`^slave ${third.ip} 6378`));
  expect(await third.redis.log()).toContain("too few sentinels confirm that they reach");
});

test("SIGTERM ends a waiting server, and no process stays when a server is killed", async () => {
  const pod = await sandbox.pod();
  pod.startRedis([]);
  await pod.up();
  await until("the placeholder server", () => pod.placeholderListens());
  const started = Date.now();
  pod.redis.signal("SIGTERM");
  expect(await pod.redis.ended).toBe(0);
  expect(Date.now() - started).toBeLessThan(STUCK_MS);
  await until("the helper and the placeholder server to end", async () => (await processes(pod)).length === 0);

  pod.startRedis([]);
  await pod.up();
  await until("the placeholder server", () => pod.placeholderListens());
  pod.redis.signal("SIGKILL");
  await until("the helper and the placeholder server to end", async () => (await processes(pod)).length === 0);
});

test("a server that is too old is refused", async () => {
  const pod = await sandbox.pod();
  await sandbox.fake(
    `${sandbox.binary.name}-server`,
    'echo "Redis server v=6.0.16 sha=00000000:0 malloc=jemalloc-5.2.1 bits=64 build=a3fdef44459b3ad6"',
  );
  const running = pod.startRedis([]);
  expect(await running.ended).toBe(1);
  expect(await running.log()).toContain("redis-ha needs Redis 6.2 or newer");
});

test("a folder that is not writable ends the container with a message that names it", async () => {
  const pod = await sandbox.pod();
  // Permissions do not stop root, but nobody can create a file in /proc.
  const folder = join(pod.home, "redis");
  await rmdir(folder);
  await symlink("/proc", folder);
  const running = pod.startRedis([]);
  expect(await running.ended).toBe(1);
  const message = `cannot write to ${folder} as user ${process.getuid?.()}: is the volume mounted read-only?`;
  expect(await running.log()).toContain(message);
  expect(await pod.terminationMessage()).toContain(message);
});

test("a sentinel that starts as root runs through the image's entrypoint, which changes the user", async () => {
  const pod = await sandbox.pod("0");
  await sandbox.fake("docker-entrypoint.sh", 'echo "entrypoint: $*" >&2; exec "$@"');
  pod.startSentinel();
  await until("the sentinel", async () => (await pod.callSentinel("ping"))[0] === "PONG");
  const log = await pod.sentinel.log();
  if (process.getuid?.() === 0)
    expect(log).toContain(`entrypoint: ${sandbox.binary.name}-server ${join(pod.home, "sentinel/sentinel.conf")} --sentinel`);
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
  // Any pod that has the sentinel label can send such a malicious answer.
  const answer = String.raw`printf '%s\n' ip ${pod.ip} port '6379\nloadmodule\040/tmp/x.so' config-epoch 99 num-other-sentinels 0`;
  await sandbox.fake(
    "redis-cli",
    `case "$*" in *"sentinel master"*) ${answer} ;; *loadmodule*) echo master ;; *) exit 1 ;; esac`,
  );
  const running = pod.startRedis([]);
  await pod.up();
  expect(await running.log()).toContain("no sentinel names a master");
});

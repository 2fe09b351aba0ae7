/** A master that is replaced without a switchover keeps its data files. These never fill its volume, or trouble a user's tool. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { appendFile, chmod, cp, mkdir, readdir, readFile, rm, stat, statfs, utimes, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test, vi } from "vitest";
import { BOOT_REPORT_PARAMETER, ENV, GUARD_PORT, PLACEHOLDER } from "../../model/names.ts";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import { KEPT_FILES, parseKeptFiles } from "../../model/servers/kept-files.ts";
import { CACHE } from "../../scripts/cluster/paths.ts";
import { inTurn } from "../in-turn.ts";
import { serverBinaries } from "../servers/install.ts";
import type { Pod } from "./pod.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const run = promisify(execFile);
const binaries = await serverBinaries();
const AT_ONCE = ["--repl-diskless-sync-delay", "0", "--rdbcompression", "no"];
const FILES = { RDB: ["--save", "3600 1"], AOF: ["--appendonly", "yes", "--save", ""], none: ["--save", ""] };
const MASTERS_FILES = ".redis-ha-master.rdb";

const claimOf = (pod: Pod) => ({ [ENV.claimPaths]: pod.data });
const has = (pod: Pod, name: string) => existsSync(join(pod.data, name));
const reported = async (pod: Pod) => parseKeptFiles((await pod.config("proc-title-template"))["proc-title-template"] ?? "");
const report = async (pod: Pod) => parseBootReport((await pod.config(BOOT_REPORT_PARAMETER))[BOOT_REPORT_PARAMETER] ?? "");
const untilReported = (pod: Pod, state) => until(`the files are ${state}`, async () => (await reported(pod))?.state === state);

const untilSeenAsMaster = (pod: Pod) =>
  until("the watcher has seen the role", async () => existsSync(join(pod.home, "redis/was-master")));
const withSecondName = async (pod: Pod) => (await run("find", [pod.data, "-type", "f", "-links", "+1"])).stdout;
// Not `expect.poll`: the imported `expect` loses track of its test when another concurrent test ends.
const untilOneNameEach = (pod: Pod) => vi.waitFor(async () => expect(await withSecondName(pod)).toBe(""));

async function start(pod: Pod, files) {
  pod.startRedis([...FILES[files], ...AT_ONCE], { env: { ...claimOf(pod), [ENV.guardPort]: String(GUARD_PORT) } });
  await pod.up();
}

async function promote(pod: Pod) {
  await pod.call("replicaof", "no", "one");
  await pod.call("config", "set", "min-replicas-to-write", "0");
}

async function follow(replica: Pod, master: Pod) {
  await replica.call("replicaof", master.ip, "6379");
  await until("the sync", async () => (await replica.role()) === `slave ${master.ip} 6379 connected`);
  await until("the rewrite", async () => {
    const { aof_rewrite_in_progress: runs, aof_rewrite_scheduled: waits } = await replica.info("persistence");
    return runs === "0" && waits === "0";
  });
}

/** A master refuses SAVE until it has noticed the end of the child process of a full sync. */
const save = (pod: Pod) => until("a snapshot", async () => (await pod.call("save"))[0] === "OK");

async function crash(pod: Pod) {
  pod.kill();
  await pod.redis.ended;
}

/** A master with the key `shared`, and its replica. */
async function pair({ onTestFinished }, files, binary = binaries[0], prepare = async (_: Pod) => undefined) {
  const sandbox = await Sandbox.make(binary, "none");
  onTestFinished(() => sandbox.close());
  const [first, second] = [await sandbox.pod(), await sandbox.pod()];
  for (const pod of [first, second]) await prepare(pod);
  await Promise.all([start(first, files), start(second, files)]);
  await promote(first);
  await first.call("set", "shared", "1");
  await follow(second, first);
  if (files !== "none") await untilSeenAsMaster(first);
  return { sandbox, first, second };
}

/** The keys that a server finds in the kept files. */
async function keptKeys(sandbox: Sandbox, pod: Pod, files) {
  const reader = await sandbox.pod();
  await cp(join(pod.data, KEPT_FILES.folder), reader.data, { recursive: true });
  await start(reader, files);
  await promote(reader);
  return (await reader.call("keys", "*")).toSorted();
}

/** Only the first server gets the key `lost`, and has it in its files. */
async function diverge(first: Pod, second: Pod, files) {
  await promote(second);
  await first.call("set", "lost", "1");
  if (files === "RDB") await save(first);
}

const PERSISTENT = ["RDB", "AOF"];
const eachKind = test.concurrent.for(inTurn(PERSISTENT, binaries).map(([files, binary]) => ({ binary, files })));

eachKind("$binary.name $binary.version, $files: a crashed master keeps its files", async ({ binary, files }, context) => {
  const { sandbox, first, second } = await pair(context, files, binary);
  await diverge(first, second, files);
  await crash(first);
  await start(first, files);
  await follow(first, second);
  await untilReported(first, "kept");
  await save(first);
  expect(await first.call("keys", "*")).toEqual(["shared"]);
  expect(await keptKeys(sandbox, first, files)).toEqual(["lost", "shared"]);
});

eachKind("$binary.name $binary.version, $files: so does a demoted one, for seven days", async ({ binary, files }, context) => {
  const { sandbox, first, second } = await pair(context, files, binary);
  if (files === "AOF") await first.call("bgrewriteaof");
  await diverge(first, second, files);
  // A fence and the guard make it step down like this.
  await first.call("replicaof", first.ip, String(PLACEHOLDER.port));
  await until("the links have the write", async () => {
    const { stdout } = await run("grep", ["-rl", "lost", join(first.data, MASTERS_FILES)]).catch(() => ({ stdout: "" }));
    return stdout !== "";
  });
  await follow(first, second);
  await untilReported(first, "kept");
  expect(await keptKeys(sandbox, first, files)).toEqual(["lost", "shared"]);

  const then = new Date(Date.now() - KEPT_FILES.keepMs);
  // A link that is replaced by a copy would renew the folder's time.
  await untilOneNameEach(first);
  await until("the last copy", async () => !has(first, `${KEPT_FILES.folder}/temp-copy`));
  await utimes(join(first.data, KEPT_FILES.folder), then, then);
  await vi.waitFor(() => expect(has(first, KEPT_FILES.folder)).toBe(false));
  await untilReported(first, undefined);
});

test.concurrent("the data folder of a healthy master is that of a plain Redis", async (context) => {
  const { first } = await pair(context, "AOF");
  await save(first);
  expect([(await readdir(first.data)).toSorted(), await withSecondName(first)]).toEqual([["appendonlydir", "dump.rdb"], ""]);
});

test.concurrent("a master's files are kept in the next pod on its volume too, and a replica's are not", async (context) => {
  const { sandbox, first, second } = await pair(context, "RDB");
  const third = await sandbox.pod();
  await start(third, "RDB");
  await follow(third, first);
  await diverge(first, second, "RDB");
  await third.preStop(claimOf(third));
  // The replica ends right after its hook, or it could load other files from the restarted master.
  for (const pod of [third, first]) {
    await crash(pod);
    await rm(join(pod.home, "redis/owner"));
    await start(pod, "RDB");
    await follow(pod, second);
  }
  await untilReported(first, "kept");
  expect(await keptKeys(sandbox, first, "RDB")).toEqual(["lost", "shared"]);
  expect([has(third, MASTERS_FILES), has(third, KEPT_FILES.folder)]).toEqual([false, false]);
});

test.concurrent("no second name lasts while a crashed master waits, or after its partial resync", async (context) => {
  const { first, second } = await pair(context, "RDB");
  await save(first);
  await promote(second);
  await crash(first);
  await start(first, "RDB");
  await untilOneNameEach(first);
  expect(await readdir(join(first.data, MASTERS_FILES))).toEqual(["dump.rdb"]);

  await crash(first);
  await start(first, "RDB");
  await follow(first, second);
  await untilReported(first, "kept");
  await untilOneNameEach(first);
  expect(await readFile(join(first.data, KEPT_FILES.folder, "dump.rdb"))).toEqual(await readFile(join(first.data, "dump.rdb")));
});

test.concurrent("a snapshot that has become the base of the append-only file gets a file of its own", async (context) => {
  const { second } = await pair(context, "RDB");
  await second.call("shutdown", "save");
  await crash(second);
  await start(second, "AOF");
  await promote(second);
  await untilOneNameEach(second);
  await second.call("set", "later", "1");
  await crash(second);
  await start(second, "AOF");
  await promote(second);
  expect([(await second.call("keys", "*")).toSorted(), (await report(second))?.origin?.kind]).toEqual([
    ["later", "shared"],
    expect.not.stringMatching("copied"),
  ]);
});

test.concurrent("without hard links the files are copied", async (context) => {
  // A stand-in for such a file system: the scripts' `ln` fails.
  const withoutLinks = async ({ home }: Pod) => await appendFile(join(home, "bin/lib.sh"), "ln() { return 1; }\n");
  const { sandbox, first, second } = await pair(context, "AOF", binaries[0], withoutLinks);
  await diverge(first, second, "AOF");
  await crash(first);
  await start(first, "AOF");
  await follow(first, second);
  await untilReported(first, "kept");
  expect(await keptKeys(sandbox, first, "AOF")).toEqual(["lost", "shared"]);
});

test.concurrent("a copy that fails on a volume with room is not blamed on the room", async (context) => {
  const broken = async ({ home }: Pod) =>
    await appendFile(join(home, "bin/lib.sh"), "ln() { return 1; }\ncp() { echo 'Input/output error' >&2 && return 1; }\n");
  const { first, second } = await pair(context, "RDB", binaries[0], broken);
  await diverge(first, second, "RDB");
  await crash(first);
  await start(first, "RDB");
  await follow(first, second);
  await untilReported(first, "failed");
  expect(await first.redis.log()).toContain("had as the master: Input/output error");
});

test.concurrent("kept files go with the last pod of a group, and stay when another pod ends", async (context) => {
  const { sandbox, first, second } = await pair(context, "RDB");
  await diverge(first, second, "RDB");
  await crash(first);
  await start(first, "RDB");
  await follow(first, second);
  await untilReported(first, "kept");
  await sandbox.publish([first, second]);
  await first.preStop(claimOf(first));
  expect(has(first, KEPT_FILES.folder)).toBe(true);
  await sandbox.publish([first]);
  await first.preStop(claimOf(first));
  expect(has(first, KEPT_FILES.folder)).toBe(false);
});

test.concurrent("a switchover keeps nothing, also if the pod ends right after it", async (context) => {
  const { first, second } = await pair(context, "AOF");
  await first.call("failover");
  await until("the switchover", async () => (await first.role()).endsWith("connected"));
  await first.preStop(claimOf(first));
  expect([has(first, MASTERS_FILES), has(first, KEPT_FILES.folder), await second.role()]).toEqual([false, false, "master"]);
});

test.concurrent("a master that becomes the master again keeps nothing", async (context) => {
  const { first, second } = await pair(context, "AOF");
  await crash(first);
  await start(first, "AOF");
  await promote(first);
  await follow(second, first);
  await until("the watcher has seen the role", async () => !existsSync(join(first.home, "redis/ended-as-master")));
  await first.call("failover");
  await until("the watcher has seen the switchover", async () => !existsSync(join(first.home, "redis/was-master")));
  await vi.waitFor(async () => expect(await readdir(first.data)).not.toContain(MASTERS_FILES));
  expect(has(first, KEPT_FILES.folder)).toBe(false);
});

test.concurrent("a server that never saves keeps nothing", async (context) => {
  const { first, second } = await pair(context, "none");
  await until("the watcher has seen the role", async () => (await first.redis.log()).includes("this server is the master"));
  await diverge(first, second, "none");
  await crash(first);
  await start(first, "none");
  await follow(first, second);
  await until("an empty folder", async () => (await readdir(first.data)).length === 0);
  expect(await reported(first)).toBeUndefined();
});

const VOLUME_BYTES = 20 * 1024 * 1024;

/** Both pods have a volume of 20 MiB, of which their snapshots fill this share. */
async function onSmallVolumes(context, share: number) {
  const mounted: string[] = [];
  const made = await pair(context, "RDB", binaries[0], async ({ data }) => {
    await run("mount", ["-t", "tmpfs", "-o", `size=${VOLUME_BYTES}`, "tmpfs", data]);
    mounted.push(data);
  });
  // These run in reverse order, so the volumes are gone before the sandbox removes its folder.
  context.onTestFinished(async () => void (await run("umount", ["--lazy", ...mounted])));
  await made.first.call("setrange", "large", String(Math.round(share * VOLUME_BYTES)), "x");
  await made.first.call("wait", "1", "0");
  for (const pod of [made.first, made.second]) await save(pod);
  return made;
}

const asRoot = test.concurrent.runIf(process.getuid?.() === 0);

asRoot("five crashes never fill a volume that is 40 % full", { timeout: 240_000 }, async (context) => {
  const { first, second } = await onSmallVolumes(context, 0.4);
  let [master, replica] = [first, second];
  for (let round = 0; round < 5; round += 1) {
    await untilSeenAsMaster(master);
    await diverge(master, replica, "RDB");
    await crash(master);
    await start(master, "RDB");
    await follow(master, replica);
    await untilReported(master, "dropped");
    for (const pod of [master, replica]) {
      expect([await pod.call("save"), await pod.call("save")]).toEqual([["OK"], ["OK"]]);
      expect(await pod.redis.log()).not.toContain("No space left");
    }
    [master, replica] = [replica, master];
  }
});

asRoot("kept files are dropped when the room gets short", async (context) => {
  const { first, second } = await onSmallVolumes(context, 0.1);
  await diverge(first, second, "RDB");
  await crash(first);
  await start(first, "RDB");
  await follow(first, second);
  await untilReported(first, "kept");

  const { bavail, bsize } = await statfs(first.data);
  await writeFile(join(first.data, "other"), Buffer.alloc(bavail * bsize - 0.15 * VOLUME_BYTES));
  await untilReported(first, "dropped");
  expect([has(first, KEPT_FILES.folder), await first.call("save")]).toEqual([false, ["OK"]]);
});

const USER = "999";
/** Root as in a hardened pod, which may become the server's user, but may not touch that user's files. */
const FEW_CAPABILITIES = ["/usr/bin/setpriv", "--bounding-set", "-all,+setuid,+setgid"];
/** The servers are cached in root's private home. In this mount namespace, that home has only the cache, and is open. */
const OPEN_CACHE = `cd "$0" && mount -t tmpfs tmpfs "$1" && mkdir -p "$0" && mount --no-canonicalize --bind . "$0" && cd "$OLDPWD" && shift && exec "$@"`;
const HARDENED = ["/usr/bin/unshare", "--mount", "/bin/sh", "-c", OPEN_CACHE, CACHE, homedir(), ...FEW_CAPABILITIES];

asRoot(
  "an entrypoint without DAC_OVERRIDE or CHOWN starts after a crash, after a stop, and on a volume of 0.8.0",
  async (context) => {
    const sandbox = await Sandbox.make(binaries[0]);
    context.onTestFinished(() => sandbox.close());
    const pod = await sandbox.pod();
    await sandbox.fake(
      "docker-entrypoint.sh",
      `set -e; umask 077; find . ! -user ${USER} -exec chown ${USER} {} +; exec setpriv --reuid ${USER} --regid ${USER} --clear-groups "$@"`,
    );
    await chmod(join(pod.home, ".."), 0o755);
    for (const folder of [pod.data, join(pod.home, "redis")]) await chmod(folder, 0o777);
    for (const name of [MASTERS_FILES, KEPT_FILES.folder])
      await mkdir(join(pod.data, name, "appendonlydir"), { recursive: true, mode: 0o700 });
    await run("chown", ["-R", `${USER}:${USER}`, pod.data]);
    const restart = async () => {
      pod.startRedis(FILES.RDB, { env: claimOf(pod), through: HARDENED });
      await pod.up();
    };

    await restart();
    await promote(pod);
    await pod.call("set", "key", "1");
    await save(pod);
    await until("the watcher has seen the role", async () => !has(pod, MASTERS_FILES));
    await crash(pod);
    await restart();
    expect((await stat(join(pod.data, MASTERS_FILES, "dump.rdb"))).mode & 0o777).toBe(0o600);
    await crash(pod);
    await restart();
    await promote(pod);
    await until("the watcher has seen the role", async () => !has(pod, MASTERS_FILES));
    await run(HARDENED[0], [...HARDENED.slice(1), join(pod.home, "bin/prestop")], {
      cwd: pod.data,
      env: pod.environment(claimOf(pod)),
    });
    expect(has(pod, ".redis-ha-stop.rdb")).toBe(true);
    await crash(pod);
    await restart();
    await promote(pod);
    expect(await pod.call("get", "key")).toEqual(["1"]);
  },
);

/** Ends the servers as a scale to 0 does. */
async function stop(pods: readonly Pod[]) {
  await Promise.all(pods.map((pod) => pod.preStop(claimOf(pod))));
  for (const pod of pods) pod.redis.signal("SIGTERM");
  await Promise.all(pods.map((pod) => pod.redis.ended));
  for (const pod of pods) pod.kill();
}

test.concurrent.for(PERSISTENT)(
  "%s: after an orderly stop, each volume is known to have the last write",
  async (files, context) => {
    const { first, second } = await pair(context, files);
    const { master_replid: replid } = await first.info("replication");
    await stop([first, second]);
    expect(has(first, MASTERS_FILES)).toBe(false);
    for (const pod of [first, second]) {
      await start(pod, files);
      expect(await report(pod)).toMatchObject({ final: { replid }, origin: { kind: expect.not.stringMatching("copied") } });
    }
  },
);

const inFolder = (pod: Pod, command: string) =>
  run("sh", ["-ec", command], { cwd: pod.data, env: { ...process.env, POD: pod.home } });
const nameOf = (files) => (files === "RDB" ? "dump.rdb" : "appendonlydir");

test.concurrent.for(PERSISTENT)("%s: a backup that is moved back with mv is a restore, and is kept", async (files, context) => {
  const { first, second } = await pair(context, files);
  await save(first);
  await inFolder(first, `cp -R ${nameOf(files)} backup`);
  await first.call("del", "shared");
  await stop([first, second]);
  await inFolder(first, `rm -r ${nameOf(files)}; mv backup ${nameOf(files)}`);
  await Promise.all([start(first, files), start(second, files)]);
  const { origin, final } = (await report(first)) ?? {};
  expect([origin?.kind, final]).toEqual(["copied", undefined]);

  // The finding outlasts a stop without a master.
  await stop([first]);
  await start(first, files);
  expect((await report(first))?.origin?.kind).toBe("copied");
  await promote(second);
  await follow(first, second);
  await untilReported(first, "kept");
});

test.concurrent.for(PERSISTENT)("%s: only copies of one backup have the same checksum", async (files, context) => {
  const { sandbox, first } = await pair(context, files);
  const copy = async () => {
    const pod = await sandbox.pod();
    await cp(join(first.data, nameOf(files)), join(pod.data, nameOf(files)), { recursive: true });
    await start(pod, files);
    return (await report(pod))?.origin?.content;
  };
  await save(first);
  const [monday, again] = [await copy(), await copy()];
  await first.call("set", "shared", "2");
  await save(first);
  expect([monday, again]).toEqual([expect.stringMatching(/^[0-9a-f]{12}$/), monday]);
  expect(await copy()).not.toBe(monday);
});

test.concurrent.for(PERSISTENT)("%s: the files of a stop are no restore, however they were moved", async (files, context) => {
  const { first, second } = await pair(context, files);
  await stop([first, second]);
  await inFolder(
    second,
    "cp -R . ../moved; find . -mindepth 1 -delete; cp -R ../moved/. .; find . -type f -exec touch -d '1 hour' {} +",
  );
  await start(second, files);
  const { origin, stoppedAt, final } = (await report(second)) ?? {};
  expect([origin?.kind, final?.offset, has(second, MASTERS_FILES)]).toEqual(["saved", expect.any(Number), false]);
  expect(Math.max(stoppedAt, origin?.writtenAt)).toBeLessThanOrEqual(Date.now());
});

test.concurrent("the note of release 0.8.0 still shows an older file", async (context) => {
  const { first, second } = await pair(context, "RDB");
  await stop([first, second]);
  for (const pod of [first, second]) await inFolder(pod, "sed -i 1q .redis-ha-stop.rdb");
  await inFolder(first, "touch -d '1 hour ago' dump.rdb");
  await Promise.all([start(first, "RDB"), start(second, "RDB")]);
  expect(await report(first)).toMatchObject({ origin: { kind: "copied" } });
  expect(await report(second)).toMatchObject({ origin: { kind: "saved" }, final: {} });
});

test.concurrent.for([
  [
    "a replica's files that were moved after a crash are kept",
    "mv appendonlydir old; touch -d '1 minute ago' old; mv old appendonlydir",
    true,
  ],
  ["untouched ones are not", "true", false],
  ["but in a new pod they are, because no note says who has written them", "rm $POD/redis/owner", true],
])("%s", async ([, command, isKept], context) => {
  const { second } = await pair(context, "AOF");
  await crash(second);
  await inFolder(second, command);
  await start(second, "AOF");
  expect(has(second, MASTERS_FILES)).toBe(isKept);
});

test.concurrent("a replica that ends alone is not known to have the last write, and its files are its own", async (context) => {
  const { second } = await pair(context, "RDB");
  await second.preStop(claimOf(second));
  await crash(second);
  await start(second, "RDB");
  const { origin, final } = (await report(second)) ?? {};
  expect([origin?.kind, final]).toEqual(["saved", undefined]);
});

/** The files of `redis-ha backup` and `restore --file`, with real servers and boot scripts. A child process stands in for exec. */

import { execFileSync, spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { readdir, readFile, stat, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { gunzipSync, gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import type { Member } from "../../cli/archive/group.ts";
import { type Download, openRdb, type RdbFile, RdbReader, saveRdb } from "../../cli/archive/rdb-file.ts";
import { serverArguments, serverPath, snapshotOf } from "../../cli/archive/snapshot.ts";
import type { Target } from "../../cli/target.ts";
import { KubeError } from "../../kube/error.ts";
import type { Exec } from "../../kube/exec.ts";
import { INJECTED } from "../../model/names.ts";
import { selfSigned } from "../boot/certificates.ts";
import { busyboxBinary } from "../servers/install.ts";
import { seen } from "./lib/archived.ts";
import { addEveryType } from "./lib/every-type.ts";
import { ALL_VERSIONS, programOf, type Server, Servers } from "./lib/redis.ts";

const MEMBER = { name: "a", pod: {}, redis: { name: "redis" } } as Member;
const LOCKED = { args: ["--requirepass", "a b", "--masterauth", "a b", "--databases", "40"], client: { password: "a b" } };

/** @param busybox the boot image's shell; a pod of an earlier release has none */
async function podOf(servers: Servers, server: Server, more: Record<string, string> = {}, busybox?: string): Promise<Target> {
  const home = await servers.folder();
  await symlink(join(import.meta.dirname, "../../docker/boot"), join(home, "bin"));
  const PATH = `${dirname(await programOf(servers.version, "cli"))}:/usr/bin:/bin`;
  const env = { PATH, REDIS_HA_HOME: home, REDIS_HA_LOCAL: server.host, REDIS_HA_PASSWORD: "a b", ...more };
  const exec = async ({ command: [program = "", ...words], stdin, stdout, stderr, signal }: Exec): Promise<number> => {
    const file = program === INJECTED.busybox ? busybox : program;
    if (file === undefined) throw new KubeError({ status: 500, reason: "InternalError", message: "no such file or directory" });
    const child = spawn(file, words, { env });
    const closed = once(child, "close");
    signal?.addEventListener("abort", () => child.kill());
    if (stdin) pipeline(stdin, child.stdin).catch(() => undefined);
    child.stderr.on("data", stderr);
    for await (const piece of child.stdout) await stdout(piece);
    return (await closed)[0];
  };
  return { kube: { exec } } as Target;
}

async function checkRdb(path: string): Promise<RdbFile> {
  const { file, content, close } = await openRdb(path);
  expect(hash("sha256", await buffer(content).finally(close))).toBe(file.sha256);
  return file;
}

const snapshot = (target: Target): Download => snapshotOf(target, MEMBER, new AbortController().signal);

test.each(ALL_VERSIONS)(
  "a replica of %s gives a file that a server loads, with and without a diskless transfer",
  async (version) => {
    await using servers = new Servers(version);
    const { master, replica } = await servers.pair(LOCKED);
    await master.call("EVAL", "redis.call('select', 30) for i = 1, 20000 do redis.call('set', 'key' .. i, i) end", 0);
    await addEveryType(master);
    await replica.catchUp(master);
    const target = await podOf(servers, replica, {}, await busyboxBinary());
    for (const diskless of ["yes", "no"]) {
      await replica.call("CONFIG", "SET", "repl-diskless-sync", diskless);
      const rdb = join(await servers.folder(), "dump.rdb");
      const saved = await saveRdb(rdb, snapshot(target));
      expect(await stat(rdb)).toMatchObject({ size: saved.bytes, mode: 0o100600 });
      expect(await checkRdb(rdb)).toEqual(saved);
      const loaded = await servers.start({ rdb, args: await serverArguments(target, MEMBER) });
      expect(await loaded.digest()).toBe(await master.digest());
    }
  },
);

test("Valkey 9 gives a field's expiry over TLS too, and a failure does not blame the memory", async () => {
  await using servers = new Servers("valkey 9.1");
  const [folder, { cert, key }] = [await servers.folder(), await selfSigned()];
  for (const [name, text] of Object.entries({ "tls.crt": cert, "ca.crt": cert, "tls.key": key }))
    await writeFile(join(folder, name), text);
  const files = `--tls-cert-file ${folder}/tls.crt --tls-key-file ${folder}/tls.key --tls-ca-cert-file ${folder}/ca.crt`;
  const server = await servers.start({ ...LOCKED, args: [...LOCKED.args, "--tls-port", "6380", ...files.split(" ")] });
  await addEveryType(server);
  await server.call("DEBUG", "POPULATE", 100_000);
  const busybox = await busyboxBinary();
  const overTls = await podOf(servers, server, { REDIS_HA_TLS_FOLDER: folder, REDIS_HA_PORT: "6380" }, busybox);
  const rdb = join(await servers.folder(), "dump.rdb");
  await saveRdb(rdb, snapshot(overTls));
  expect(await (await servers.start({ rdb })).digest()).toBe(await server.digest());

  await server.call("CONFIG", "SET", "rdb-key-save-delay", 100);
  for (const target of [overTls, await podOf(servers, server, {}, busybox)]) {
    const failure = saveRdb(rdb, snapshot(target)).catch((error: Error) => error.message);
    await seen("the transfer", async () => (await server.info("rdb_bgsave_in_progress")) === "1");
    await server.call("CLIENT", "KILL", "TYPE", "replica");
    expect(await failure).toMatch(/^pod a gave no RDB file: .*\n.* its log says why: kubectl /);
    await seen("the end of the fork", async () => (await server.info("rdb_bgsave_in_progress")) === "0");
  }
});

test("the command in a Valkey 9 pod ends when the file cannot be written", async () => {
  await using servers = new Servers("valkey 9.1");
  const server = await servers.start(LOCKED);
  await server.call("DEBUG", "POPULATE", 500_000);
  const { kube } = await podOf(servers, server, {}, await busyboxBinary());
  let running = 0;
  const exec = (wanted: Exec): Promise<number> => {
    running += 1;
    return kube.exec(wanted).finally(() => {
      running -= 1;
    });
  };
  const slowlyFull = async (): Promise<void> => {
    await sleep(500);
    throw new Error("the disk is full");
  };
  await expect(snapshot({ kube: { exec } } as Target)(slowlyFull)).rejects.toThrow("the disk is full");
  await seen("the end of the command", async () => running === 0);
});

test("with separate users it logs in as redis-ha; a refused or broken transfer keeps the earlier file", async () => {
  await using servers = new Servers("redis 7.4");
  const [server, folder] = [await servers.start(LOCKED), await servers.folder()];
  await server.call("ACL", "SETUSER", "redis-ha", "on", ">system", "~*", "+@all");
  await server.call("ACL", "SETUSER", "default", "-sync", "-psync");
  const path = join(folder, "backup.rdb");
  await saveRdb(path, snapshot(await podOf(servers, server, { REDIS_HA_SYSTEM_PASSWORD: "system" })));
  const whole = await readFile(path);

  await expect(saveRdb(path, snapshot(await podOf(servers, server)))).rejects.toThrow(/gave no RDB file.*NOPERM/);
  await expect(saveRdb(path, (write) => write(whole.subarray(0, 60)).then(() => ({})))).rejects.toThrow("cut off");
  await expect(saveRdb(path, (write) => write(whole).then(() => ({ sha256: "0" })))).rejects.toThrow("changed on its way");
  await expect(saveRdb(folder, async () => ({}))).rejects.toThrow("not a regular file");
  await expect(saveRdb(join(folder, "no/file"), async () => ({}))).rejects.toThrow(/cannot write .*: no such file or directory$/);
  expect(await readdir(folder)).toEqual(["backup.rdb"]);
  expect(await readFile(path)).toEqual(whole);
});

test("each kind of wrong file is named, and the output of `redis-cli --rdb -` is accepted", async () => {
  await using servers = new Servers("redis 7.4");
  const path = join(await servers.folder(), "file");
  const saved = await saveRdb(path, snapshot(await podOf(servers, await servers.start(LOCKED))));
  const whole = await readFile(path);
  const commands = Buffer.from("*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n");
  for (const [content, problem] of [
    ["", "is empty"],
    ["hello", "is not an RDB file"],
    [gzipSync(whole).subarray(0, 50), "unexpected end of file"],
    [gzipSync(commands), "append-only"],
    [commands, "append-only"],
    ["VCS\x01", "Valkey has compressed"],
    [Buffer.concat([whole, commands]), "other bytes after its end"],
    [whole.subarray(0, 40), "cut off"],
    [Buffer.from(whole).fill("#", 12, 13), "checksum is wrong"],
  ] as const) {
    await writeFile(path, content);
    await expect(checkRdb(path)).rejects.toThrow(problem);
  }
  const reader = new RdbReader();
  for (const byte of Buffer.concat([whole, Buffer.alloc(40, "5e")])) reader.push(Buffer.of(byte));
  expect(reader.end("file")).toEqual(saved);
});

test("a gzipped file is written and read, also through a pipe", async () => {
  await using servers = new Servers("redis 7.4");
  const [server, folder] = [await servers.start(LOCKED), await servers.folder()];
  await server.call("DEBUG", "POPULATE", 50_000);
  const [path, pipe] = [join(folder, "dump.rdb.gz"), join(folder, "pipe")];
  const saved = await saveRdb(path, snapshot(await podOf(servers, server)));
  const packed = await readFile(path);
  expect(hash("sha256", gunzipSync(packed))).toBe(saved.sha256);
  execFileSync("mkfifo", [pipe]);
  const [fromFile, fromPipe] = await Promise.all([checkRdb(path), checkRdb(pipe), writeFile(pipe, packed)]);
  expect([fromFile, fromPipe]).toEqual([saved, saved]);
});

test.each([
  ["redis 6.2", "appendonly.aof"],
  ["redis 7.4", "appendonlydir"],
] as const)("the append-only data of %s is named as such", async (version, name) => {
  await using servers = new Servers(version);
  const folder = await servers.folder();
  // With `everysec`, a running fsync can delay the write. Until then the file of 6.2 is only its preamble, a valid RDB file.
  const server = await servers.start({ args: ["--dir", folder, "--appendonly", "yes", "--appendfsync", "always"] });
  await server.call("BGREWRITEAOF");
  await seen("the rewrite", async () => (await server.info("aof_rewrite_in_progress")) === "0");
  await server.call("SET", "later", 1);
  await expect(checkRdb(join(folder, name))).rejects.toThrow("is an append-only file");
});

test("a pod whose image has no shell gives a file, and names its server", async () => {
  await using servers = new Servers("redis 7.4");
  const server = await servers.start(LOCKED);
  const program = await programOf(servers.version, "server");
  const target = await podOf(servers, server, { PATH: dirname(program) }, await busyboxBinary());
  const rdb = join(await servers.folder(), "dump.rdb");
  expect(await saveRdb(rdb, snapshot(target))).toEqual(await checkRdb(rdb));
  expect(await serverPath(target, MEMBER)).toBe(program);
});

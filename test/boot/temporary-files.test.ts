/** A start removes the temporary files of a crashed server, and no other file. */
import { mkdir, readdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { serverBinary } from "../servers/supported.ts";
import type { Pod } from "./pod.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const filesOf = async ({ data }: Pod): Promise<string[]> => (await readdir(data, { recursive: true })).sort();

test.concurrent.for(["dash", "ash"] as const)("%s: only the names that a server writes", async (shell, { onTestFinished }) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"), shell);
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod();
  const left = [
    "temp-12.rdb",
    "temp-1766900000.1.rdb",
    "temp-rewriteaof-13.aof",
    "temp-rewriteaof-bg-13.aof",
    "temp-redis-ha.aof",
    "appendonlydir/temp-appendonly.aof.incr",
    "appendonlydir/temp-appendonly.aof.manifest",
  ];
  const foreign = ["temp-backup.rdb", "temp-20261228.rdb", "temp-12.rdb.gz", "temp-1 copy.rdb"];
  await mkdir(join(pod.data, "appendonlydir"));
  for (const name of [...left, ...foreign]) await writeFile(join(pod.data, name), "half");
  await symlink("temp-backup.rdb", join(pod.data, "temp-14.rdb"));
  await writeFile(join(pod.data, "temp-15.aof"), "");
  pod.startRedis([]);
  await pod.up();
  expect(await filesOf(pod)).toEqual([...foreign, "appendonlydir", "temp-14.rdb", "temp-15.aof"].sort());
  expect(await pod.redis.log()).toContain("removed ./temp-12.rdb");
});

test.concurrent("the save of another server stays until that server has crashed", async ({ onTestFinished }) => {
  const sandbox = await Sandbox.make(await serverBinary("valkey 9.1"));
  onTestFinished(() => sandbox.close());
  const [saving, other] = [await sandbox.pod(), await sandbox.pod()];
  // The snapshot itself has a name like a temporary file.
  const options = ["--dir", saving.data, "--dbfilename", "temp-0.rdb"];
  saving.startRedis(options);
  await saving.up();
  for (const command of ["replicaof no one", "set a 1", "save", "config set rdb-key-save-delay 600000000", "bgsave"])
    await saving.call(...command.split(" "));
  await until("a temporary file", async () => (await filesOf(saving)).length === 2);
  const during = await filesOf(saving);

  other.startRedis(options);
  await other.up();
  expect(await filesOf(saving)).toEqual(during);

  for (const pod of [saving, other]) pod.kill();
  await Promise.all([saving.redis.ended, other.redis.ended]);
  saving.startRedis(options);
  await saving.up();
  expect(await filesOf(saving)).toEqual(["temp-0.rdb"]);
});

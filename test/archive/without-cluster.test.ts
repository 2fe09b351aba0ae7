/** `redis-ha archive URL` and `redis-ha backup URL`, as a user runs them, with real servers and a real store. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { buffer, text } from "node:stream/consumers";
import { afterAll, expect, test } from "vitest";
import { keyOf } from "../../archive/format/names.ts";
import { openStore } from "../../archive/store/store.ts";
import { EXIT } from "../../cli/exit.ts";
import { formatLocation } from "../../model/settings/archive-settings.ts";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { Archived, listEntries, seen, stored } from "./lib/archived.ts";
import { programOf } from "./lib/redis.ts";
import { startStore } from "./lib/stores.ts";

const [minio, program] = await Promise.all([startStore(), bundle()]);
afterAll(() => minio[Symbol.asyncDispose]());

async function run(group: Archived, command: string, ...words: string[]): Promise<{ code: number; out: Buffer; said: string }> {
  const home = await group.folder();
  const env = {
    HOME: home,
    TMPDIR: home,
    PATH: dirname(await programOf(group.version, "server")),
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_ACCESS_KEY_ID: minio.credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: minio.credentials.secretAccessKey,
  };
  const child = spawn(process.execPath, [program, command, `${formatLocation(group.store.location)}\n`, ...words], { env });
  const [out, errors, [code]] = await Promise.all([buffer(child.stdout), text(child.stderr), once(child, "exit")]);
  expect((await readdir(home)).filter((name) => name.startsWith("redis-ha"))).toEqual([]);
  return { code, out, said: `${out}${errors}` };
}

const ends = (code: number, said: RegExp): object => ({ code, said: expect.stringMatching(said) });

test.each(["redis 6.2", "valkey 9.1"] as const)("a local %s writes any moment to a file or a pipe", async (version) => {
  await using group = new Archived(openStore(minio.location(), minio.secretFolder), version);
  const args = ["--databases", "40"];
  const { master, replica } = await group.pair({ args });
  const recorder = group.record(replica);
  await master.call("SELECT", 30);
  await master.call("INCR", "count");
  const early = await stored(recorder, master);
  await master.call("INCR", "count");
  const late = await stored(recorder, master);
  const rdb = join(await group.folder(), "dump.rdb");
  const loaded = async (): Promise<string> => (await group.start({ rdb, args })).digest();

  expect(await run(group, "backup", rdb, "--to", String(early.time / 1000))).toMatchObject(ends(EXIT.ok, /done: /));
  expect(await run(group, "backup", rdb, "--to", "1w")).toMatchObject(ends(EXIT.failed, /begins after that time/));
  expect(await run(group, "backup", rdb, "--server", "absent")).toMatchObject(ends(EXIT.failed, /absent.*ENOENT/));
  expect(await loaded()).toBe(early.digest);
  const piped = await run(group, "backup", "-");
  expect(piped.code, piped.said).toBe(EXIT.ok);
  expect(piped.out.includes("done")).toBe(false);
  await writeFile(rdb, piped.out);
  expect(await loaded()).toBe(late.digest);
});

test("--verify fails without data and with damage, and passes after its advice", async () => {
  await using group = new Archived(openStore(minio.location(), minio.secretFolder));
  const verify = (): Promise<object> => run(group, "archive", "--verify");
  expect(await verify()).toMatchObject(ends(EXIT.broken, /failed: nothing is restorable/));
  const { master, replica } = await group.pair();
  const limits = { upkeepMs: 300, idleUpkeepMs: 300 };
  const recorder = group.record(replica, { group: { namespace: "shop", cluster: "cache" }, limits });
  await master.call("INCR", "count");
  const { digest } = await stored(recorder, master);
  expect(await verify()).toMatchObject(ends(EXIT.ok, /requests a month.*first +shop\/cache.*verified/s));

  const bases = async (): Promise<string[]> => (await listEntries(group.store)).filter(({ kind }) => kind === "base").map(keyOf);
  for (const key of await bases()) await group.store.put(key, [Buffer.from("other")]);
  expect(await verify()).toMatchObject(ends(EXIT.broken, /damaged: .*--accept-loss/s));
  await run(group, "archive", "--accept-loss");
  await seen("a new base", async () => (await bases()).length > 0);
  await stored(recorder, master);
  expect(await verify()).toMatchObject(ends(EXIT.ok, /verified/));
  expect([recorder.recording.warning, await group.digest()]).toEqual([undefined, digest]);
});

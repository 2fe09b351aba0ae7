/** A recorder with a store that stalls, and with links that break. */
import { randomBytes } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { join } from "node:path";
import { afterAll, describe, test } from "vitest";
import { report } from "../../archive/read/report.ts";
import { STORE } from "../../archive/store/limits.ts";
import { openStore } from "../../archive/store/store.ts";
import { pause } from "../boot/wait.ts";
import { Archived, forwardTo, listen, seen, stored } from "./lib/archived.ts";
import { OWNER, Pods, storeEnv } from "./lib/pods.ts";
import type { Server } from "./lib/redis.ts";
import { startStore } from "./lib/stores.ts";

const minio = await startStore("minio");
afterAll(() => minio[Symbol.asyncDispose]());

const WHOLE = { histories: [{ bases: 1 }], gaps: [], problems: [] };
const SMALL_BUFFER = { pieceBytes: 400_000, bufferBytes: 500_000, freeDiskShare: 0 };
const write = (master: Server, bytes = 8): Promise<unknown> => master.call("RPUSH", "list", randomBytes(bytes));

/** A group whose requests pass a proxy. It breaks the connection of each request that `isCut` names. */
async function behindProxy(stack: AsyncDisposableStack, isCut: (asked: IncomingMessage) => boolean): Promise<Archived> {
  const { endpoint } = stack.use(
    await listen((asked, answer) => (isCut(asked) ? answer.destroy() : forwardTo(minio)(asked, answer))),
  );
  return stack.use(new Archived(openStore({ ...minio.location(), endpoint }, minio.secretFolder)));
}

describe.concurrent("a recorder", () => {
  test.for([
    ["has no gap if its spool has room", {}, 0],
    ["has a gap if its spool is full", { spoolBytes: 500_000 }, 1],
    ["has a gap instead of filling the disk", { freeDiskShare: 1 }, 1],
  ] as const)("whose store is away %s", async ([, limits, gaps], { expect }) => {
    await using stack = new AsyncDisposableStack();
    let isAway = false;
    const group = await behindProxy(stack, () => isAway);
    const { master, replica } = await group.pair();
    const spoolFolder = join(await group.folder(), "spool");
    const recorder = group.record(replica, { spoolFolder, limits: { ...SMALL_BUFFER, ...limits } });
    await stored(recorder, master);
    isAway = true;
    // More than the buffer and the backlog hold.
    for (let count = 0; count < 40; count++) await write(master, 110_000);
    await replica.catchUp(master);
    if (gaps > 0)
      await seen("the end of the link", () => group.log.some((line) => /interrupted: .* disk is (nearly )?full/.test(line)));
    else
      await seen(
        "the spool",
        async () => recorder.recording.warning?.includes("is behind") && (await readdir(spoolFolder)).length > 3,
      );
    isAway = false;
    expect((await stored(recorder, master)).digest).toBe(await group.digest());
    expect(recorder.summary?.gaps).toHaveLength(gaps);
    expect(await readdir(spoolFolder)).toEqual([]);
  });

  test("finishes its base although its links to the store and to the stream break", async ({ expect }) => {
    await using stack = new AsyncDisposableStack();
    let [isAway, cuts] = [true, 0];
    const group = await behindProxy(stack, ({ url = "" }) => isAway && url.includes("partNumber=2") && ++cuts > 0);
    const { master, replica } = await group.pair({ args: ["--rdbcompression", "no"] });
    for (let part = 0; part < 2; part++) await master.call("SET", `large${part}`, randomBytes(STORE.partBytes));
    await replica.catchUp(master);
    const recorder = group.record(replica);
    // The SDK itself tries three times.
    await seen("a repeated part", () => cuts > 3);
    await seen("the end of the snapshot", async () => (await replica.info("connected_slaves")) === "1");
    await write(master);
    expect(await replica.call("CLIENT", "KILL", "TYPE", "replica")).toBe(1);
    await write(master);
    await seen("the next link", () => group.log.some((line) => line.startsWith("continues")));
    isAway = false;
    await write(master);
    expect((await stored(recorder, master)).digest).toBe(await group.digest());
    expect(await replica.info("sync_full")).toBe("1");
    expect(await report(group.store, { verify: true })).toMatchObject(WHOLE);
  });
});

const MB = 1_000_000;

/** Writes 15 MB a second that do not compress, and counts the writes in a key. A slow machine needs longer for the same bytes. */
async function writeFor(master: Server, recorded: Server, seconds: number): Promise<void> {
  const began = performance.now();
  for (let tenth = 1; tenth <= seconds * 10; tenth++) {
    const writes = master.client.pipeline();
    for (let key = 0; key < 100; key++) writes.set(`key${key}`, randomBytes(15_000)).incr("writes");
    await writes.exec();
    // An archiver that gets no processor time would overflow the server's output buffer. One that waits for the store hangs here.
    const offset = await master.offset();
    await seen("the archiver's ACK", async () => {
      const acks = [...(await recorded.client.info("replication")).matchAll(/,offset=(\d+)/g)];
      return acks.some(([, acked]) => Number(acked) > offset - 30 * MB);
    });
    await pause(Math.max(0, began + tenth * 100 - performance.now()));
  }
}

test("the archiver bridges a stall of over a minute in its base, with 525 MB of writes, in bounded memory", {
  timeout: 1_200_000,
}, async ({ expect, annotate }) => {
  await using s3 = await startStore("minio");
  await using pods = new Pods("redis 7.4");
  const [location, args] = [s3.location(), ["--rdbcompression", "no"]];
  const master = await pods.start({ args });
  for (let key = 0; key < 200; key++) await master.call("SET", `base${key}`, randomBytes(MB));
  // The delay makes sure that the stall begins within the base.
  const pod = await pods.pod({ env: storeEnv(s3, location), args: [...args, "--rdb-key-save-delay", "20000"] }, master);
  await pod.order({ kind: "record", owner: OWNER });
  await pod.until("the base", ({ recording }) => (recording?.progress?.done ?? 0) > 20 * MB);
  s3.setStalled(true);
  const stalledAt = Date.now();
  // These are more bytes than the bound of the memory, and more seconds than the server's repl-timeout.
  await Promise.all([writeFor(master, pod.server, 35), pause(65_000)]);
  s3.setStalled(false);
  const backAt = Date.now();
  await writeFor(master, pod.server, 5);
  await seen("an empty spool", async () => (await readdir(join(pod.folder, "spool"))).length === 0);
  await pod.stored(master);
  const status = await readFile(`/proc/${pod.process.pid}/status`, "utf8");
  const peakMiB = Number(/^VmHWM:\s*(\d+) kB/m.exec(status)?.[1]) / 1024;
  await annotate(`stall ${backAt - stalledAt} ms, caught up after ${Date.now() - backAt} ms, peak ${peakMiB.toFixed(0)} MiB`);
  expect(pod.log).not.toMatch(/interrupted|not stored/);
  expect(await pod.server.info("sync_full")).toBe("1");
  // The container's default limit is 512 MiB.
  expect(peakMiB).toBeLessThan(400);
  await pod.kill();
  await using archive = new Archived(openStore(location, s3.secretFolder));
  expect(await report(archive.store, { verify: false })).toMatchObject(WHOLE);
  expect(await archive.digest()).toBe(await master.digest());
});

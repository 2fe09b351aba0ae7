/** Recording and reading, with real servers and stores. */
import { randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterAll, describe, test } from "vitest";
import { EMPTY_OBJECT_BYTES } from "../../archive/format/blocks.ts";
import { type Entry, keyOf, prefixOf } from "../../archive/format/names.ts";
import { report } from "../../archive/read/report.ts";
import { archiveSource } from "../../archive/read/source.ts";
import { RECORD } from "../../archive/record/limits.ts";
import { openStore, type Store } from "../../archive/store/store.ts";
import { pause } from "../boot/wait.ts";
import { Archived, forwardTo, listEntries, listen, seen, stored } from "./lib/archived.ts";
import { ALL_VERSIONS, type Server } from "./lib/redis.ts";
import { STORE_KINDS, type StoreServer, startStore } from "./lib/stores.ts";

const [minio, garage] = await Promise.all([startStore("minio"), startStore("garage")]);
afterAll(() => Promise.all([minio, garage].map((one) => one[Symbol.asyncDispose]())));

const newPlace = (s3: StoreServer = minio): Store => openStore(s3.location(), s3.secretFolder);
const basesOf = async (store: Store): Promise<Entry[]> => (await listEntries(store)).filter(({ kind }) => kind === "base");
/** A write that changes the digest if it is lost or played twice. */
const write = (master: Server, bytes = 8): Promise<unknown> => master.call("RPUSH", "list", randomBytes(bytes));

describe.concurrent("a recorder", () => {
  test.for(ALL_VERSIONS)("goes on over a failover that loses writes, without a new base, on %s", async (version, { expect }) => {
    await using group = new Archived(newPlace(), version);
    const { master, replica } = await group.pair();
    const [next, other] = [await group.start(), await group.start()];
    await next.follow(master);
    await other.follow(next);
    await master.call("SELECT", 3);
    await write(master);
    const first = group.record(replica);
    const atBase = await stored(first, master);
    await write(master);
    await other.catchUp(master);
    await next.call("REPLICAOF", "NO", "ONE");
    await write(master, 1_500_000);
    const lost = await stored(first, master);
    await first.stop();
    await write(next);
    await other.catchUp(next);
    const second = group.record(other, { now: () => Date.now() - 300 });
    const end = await stored(second, next);
    await second.stop();
    for (const { time, digest } of [atBase, lost, end]) expect(await group.digest({ time })).toBe(digest);
    expect(await report(group.store, { verify: true })).toMatchObject({
      histories: [{ bases: 1 }],
      forks: { length: 1 },
      problems: [],
    });
  });

  test("has no gap after a long interruption and a failover without writes", async ({ expect }) => {
    await using group = new Archived(newPlace());
    const { master, replica } = await group.pair({ args: ["--repl-ping-replica-period", "3600"] });
    const first = group.record(replica, { now: () => Date.now() - 60_000 });
    await stored(first, master);
    await first.stop();
    await replica.call("REPLICAOF", "NO", "ONE");
    await master.follow(replica);
    const second = group.record(master);
    await stored(second, replica);
    expect(second.summary).toMatchObject({ gaps: [], forks: { length: 1 } });
  });

  test("with a long interval stores the first write after a silence soon, and later ones together", async ({ expect }) => {
    await using group = new Archived(newPlace());
    const { master, replica } = await group.pair();
    const recorder = group.record(replica, { limits: { pieceMs: 3_600_000 } });
    await stored(recorder, master);
    await write(master);
    const first = await stored(recorder, master);
    await write(master);
    await pause(2 * RECORD.pieceMs);
    expect(await group.digest()).toBe(first.digest);
    recorder.flush();
    expect((await stored(recorder, master)).digest).toBe(await group.digest());
  });

  test("leaves a replica that becomes a master with min-replicas-to-write", async ({ expect }) => {
    await using group = new Archived(newPlace());
    const { master, replica } = await group.pair({ args: ["--min-replicas-to-write", "1"] });
    const recorder = group.record(replica);
    await stored(recorder, master);
    await replica.call("REPLICAOF", "NO", "ONE");
    await seen("the error", () => recorder.recording.error?.includes("is a master"));
    expect([recorder.recording.stage, await replica.info("connected_slaves")]).toEqual(["waiting", "0"]);
  });

  test("keeps the time before a restore, and a follower goes along", async ({ expect }) => {
    await using group = new Archived(newPlace());
    const { master, replica } = await group.pair();
    const recorder = group.record(replica);
    await write(master);
    const early = await stored(recorder, master);
    const standby = await group.play({ follow: true });
    const follows = (digest: string) => seen("the standby", async () => (await standby.server.digest().catch(String)) === digest);
    await write(master);
    const before = await stored(recorder, master);
    await follows(before.digest);
    const restored = await group.restore({ time: early.time });
    await replica.follow(restored);
    await write(restored);
    const after = await stored(recorder, restored);
    await follows(after.digest);
    expect([await group.digest({ time: before.time }), await group.digest()]).toEqual([before.digest, after.digest]);
  });

  test("bridges a short absence of the store, and records a gap after a long one", async ({ expect }) => {
    await using s3 = await startStore("garage");
    await using group = new Archived(newPlace(s3));
    const { master, replica } = await group.pair({ args: ["--repl-backlog-size", "1mb"] });
    const recorder = group.record(replica, { limits: { pieceBytes: 100_000, bufferBytes: 500_000 } });
    await stored(recorder, master);
    await s3.kill();
    await write(master);
    await seen("the error", () => recorder.recording.error?.includes("does not answer"));
    await s3.start();
    const before = await stored(recorder, master);
    expect([recorder.recording.error, recorder.summary?.gaps]).toEqual([undefined, []]);

    await s3.kill();
    const forks = await replica.info("total_forks");
    while (recorder.recording.stage !== "waiting") {
      await master.call("SET", "large", randomBytes(50_000));
      await pause(20);
    }
    for (let count = 0; count < 30; count++) await write(master, 100_000);
    await replica.catchUp(master);
    expect([await replica.info("connected_slaves"), await replica.info("total_forks")]).toEqual(["0", forks]);
    const inGap = Date.now();
    expect(recorder.summary?.restorableUntil).toBeLessThan(inGap);
    await s3.start();
    const after = await stored(recorder, master);
    expect(recorder.summary?.gaps).toHaveLength(1);
    await expect(group.restore({ time: inGap })).rejects.toThrow(/has a gap.*last good time/);
    expect([await group.digest({ time: before.time }), await group.digest()]).toEqual([before.digest, after.digest]);
  });

  test("says that the store is full, and loses nothing when there is room again", async ({ expect }) => {
    await using s3 = await startStore("garage");
    await using group = new Archived(newPlace(s3));
    const { master, replica } = await group.pair();
    const recorder = group.record(replica);
    const before = await stored(recorder, master);
    await s3.garage("bucket", "set-quotas", s3.bucket, "--max-size", "10KiB");
    await master.call("SET", "private", randomBytes(50_000));
    const error = await seen("the error", () => recorder.recording.error);
    expect(error).toContain("is full");
    expect(await group.digest()).toBe(before.digest);
    await s3.garage("bucket", "set-quotas", s3.bucket, "--max-size", "none");
    expect((await stored(recorder, master)).digest).toBe(await group.digest());
    for (const secret of ["private", ...Object.values(s3.credentials)])
      expect([error, ...group.log].join()).not.toContain(secret);
  });

  test("takes a base after a command that it cannot hold, and after the loss of its objects", async ({ expect }) => {
    await using group = new Archived(newPlace());
    const { master, replica } = await group.pair();
    const recorder = group.record(replica, { limits: { commandBytes: 100_000, upkeepMs: 200, idleUpkeepMs: 200 } });
    await stored(recorder, master);
    await write(master, 600_000);
    expect((await stored(recorder, master)).digest).toBe(await group.digest());
    expect(recorder.recording.warning).toContain("costs a gap and a new base");
    await group.store.delete((await basesOf(group.store)).map(keyOf));
    await seen("a new base", async () => (await basesOf(group.store)).length > 0);
    expect((await stored(recorder, master)).digest).toBe(await group.digest());
    expect(recorder.recording.warning).toContain("is missing");
  });

  test.for(STORE_KINDS)("shares a history with a second one, through merges and retention, in %s", async (kind, { expect }) => {
    await using group = new Archived(newPlace({ minio, garage }[kind]));
    const { master, replica } = await group.pair();
    const [began, speed] = [Date.now(), 100];
    const options = { now: () => began + (Date.now() - began) * speed, retentionMs: 200_000, limits: { upkeepMs: 200 } };
    const recorders = [group.record(replica, options), group.record(replica, options)];
    for (const recorder of recorders) await stored(recorder, master);
    const firstKeys = (await listEntries(group.store)).map(keyOf);
    await seen("the retention", async () => {
      await write(master);
      return !(await listEntries(group.store)).some((entry) => firstKeys.includes(keyOf(entry)));
    });
    for (const recorder of recorders) await stored(recorder, master);
    expect(recorders.map(({ recording }) => recording.shared)).toEqual([undefined, undefined]);
    await Promise.all(recorders.map((recorder) => recorder.stop()));
    expect(await group.digest()).toBe(await master.digest());
    expect((await report(group.store, { verify: true })).problems).toEqual([]);
  });

  test.for(STORE_KINDS)("of a second cluster harms nothing, and both say so, in %s", async (kind, { expect }) => {
    await using group = new Archived(newPlace({ minio, garage }[kind]));
    const clusters = await Promise.all(
      ["first", "second"].map(async (owner) => {
        const { master, replica } = await group.pair();
        return { owner, master, recorder: group.record(replica, { owner, limits: { upkeepMs: 200 } }) };
      }),
    );
    await seen("both reports", async () => {
      for (const { master } of clusters) await write(master);
      return clusters.every(({ owner, recorder }) => recorder.recording.shared?.includes(`history=${owner}`));
    });
    for (const { owner, master, recorder } of clusters)
      expect((await stored(recorder, master)).digest).toBe(await group.digest({ owner }));
    await expect(group.restore({ owner: "third" })).rejects.toThrow("several groups wrote here");
  });

  test("of an idle group sends under 100 requests in an hour of a fast clock", async ({ expect }) => {
    let requests = 0;
    using front = await listen((asked, answer) => {
      requests++;
      forwardTo(minio)(asked, answer);
    });
    await using group = new Archived(openStore({ ...minio.location(), endpoint: front.endpoint }, minio.secretFolder));
    const { master, replica } = await group.pair();
    const [began, speed] = [Date.now(), 600];
    const now = () => began + (Date.now() - began) * speed;
    const limits = { idleMs: RECORD.idleMs / speed, upkeepMs: RECORD.upkeepMs / speed, tickMs: 5 };
    await stored(group.record(replica, { now, limits }), master);
    const [from, before] = [now(), requests];
    await seen(
      "an hour",
      async () => (await master.call("PUBLISH", "__sentinel__:hello", "x")) === 0 && now() > from + 3_600_000,
    );
    expect(requests - before).toBeGreaterThan(0);
    expect(((requests - before) * 3_600_000) / (now() - from)).toBeLessThan(100);
  });

  test("of an idle group needs no flush for a restore to a moment ago", async ({ expect }) => {
    await using group = new Archived(newPlace());
    const { master, replica } = await group.pair();
    const recorder = group.record(replica);
    await stored(recorder, master);
    await write(master);
    const { digest } = await stored(recorder, master);
    await seen("the idle piece", async () => (await listEntries(group.store)).at(-1)?.kind === "idle");
    const time = Date.now();
    expect(recorder.summary?.restorableUntil).toBeGreaterThanOrEqual(time);
    expect(await group.digest({ time })).toBe(digest);
  });
});

/** The recorder of that commit wrote it. `rdb` is the data file of its server, with the place in the stream. */
test("an archive of 12168c19 is continued without a new base, and restores on both sides of the upgrade", async ({ expect }) => {
  const fixture: { moments: { time: number; digest: string }[]; rdb: string; objects: Record<string, string> } = JSON.parse(
    await readFile(new URL("fixtures/12168c19.json", import.meta.url), "utf8"),
  );
  await using group = new Archived(newPlace());
  for (const [key, content] of Object.entries(fixture.objects)) await group.store.put(key, [Buffer.from(content, "base64")]);
  const rdb = join(await group.folder(), "dump.rdb");
  await writeFile(rdb, fixture.rdb, "base64");
  const master = await group.start({ rdb });
  const recorder = group.record(master, { limits: { upkeepMs: 3_600_000 } });
  const moments = [...fixture.moments, await stored(recorder, master)];
  await write(master);
  moments.push(await stored(recorder, master));
  await recorder.stop();
  for (const { time, digest } of moments) expect(await group.digest({ time })).toBe(digest);
  expect(await report(group.store, { verify: true })).toMatchObject({ histories: [{ bases: 1 }], gaps: [], problems: [] });
});

/** Redis 7.4 wrote it, with a merge, a failover, databases, a function, a stream and expiry. Never write it anew. */
describe.concurrent("the archive of version 1", async () => {
  const fixture: { moments: { time?: number; digest: string }[]; objects: Record<string, string> } = JSON.parse(
    await readFile(new URL("fixtures/v1.json", import.meta.url), "utf8"),
  );
  const uploaded = async (): Promise<Store> => {
    const store = newPlace();
    for (const [key, content] of Object.entries(fixture.objects)) await store.put(key, [Buffer.from(content, "base64")]);
    return store;
  };

  test("restores", async ({ expect }) => {
    await using group = new Archived(await uploaded());
    for (const { time, digest } of fixture.moments) expect(await group.digest({ time })).toBe(digest);
    expect(await (await group.restore()).call("FCALL", "answer", 0)).toBe(42);
    expect(await report(group.store, { verify: true })).toMatchObject({ gaps: [], forks: { length: 1 }, problems: [] });
  });

  const cases = ["base", "writes"].flatMap((kind) => ["missing", "cut", "changed"].map((damage) => [kind, damage]));
  test.for([...cases, ["fork", "missing"]])(
    "is refused if an object of the kind %s is %s",
    async ([kind, damage], { expect }) => {
      const store = await uploaded();
      const entries = (await listEntries(store)).filter((one) => one.kind === kind);
      const entry = (entries.find(({ bytes }) => bytes > EMPTY_OBJECT_BYTES) ?? entries[0]) as Entry;
      const [key, { signal }] = [keyOf(entry), new AbortController()];
      const content = await buffer(store.get(key));
      if (damage === "missing") await store.delete([key]);
      else await store.put(key, [damage === "cut" ? content.subarray(0, -EMPTY_OBJECT_BYTES) : content.fill("x", 20, 24)]);
      const lastGood = kind === "base" ? "there is no good time" : "the last good time is 20";
      const message = expect.stringMatching(`${prefixOf(entry.history, entry.time)}_.* is ${damage}; ${lastGood}`);
      const checked = archiveSource(store)
        .plan(signal)
        .then((plan) => plan.check(() => undefined, signal));
      await expect(checked).rejects.toMatchObject({ problem: "refused", message });
      expect((await report(store, { verify: true })).problems).toEqual([message]);
    },
  );
});

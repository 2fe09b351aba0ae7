/** Damaged files in a group without a master: zeros at the end need no person, and any other damage has a repair on request. */
import { appendFile, readFile, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { damageOf, repairRequest } from "../../handlers/decide/recovery/damage.ts";
import { lastError } from "../../handlers/observe/watch/last-error.ts";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import { SUPPORTED } from "../servers/supported.ts";
import {
  AOF,
  ask,
  baseOf,
  crashedPod,
  foldersAside,
  GARBAGE,
  INCR,
  incrOf,
  keysOf,
  reportedDamage,
  SET_C,
  sandboxOf,
  snapshotOf,
  startWaits,
  ZEROS,
} from "./crashed-pod.ts";
import { startPair } from "./pair.ts";
import type { Pod } from "./pod.ts";
import { until } from "./wait.ts";

const SERVERS = SUPPORTED.map((name, at) => [name, at % 2 === 0 ? "dash" : "ash"] as const);

test.concurrent.for(SERVERS)("%s, %s: zeros at the end are cut off at the first start", async ([name, shell], context) => {
  const pod = await crashedPod(await sandboxOf(context, name, shell));
  await appendFile(incrOf(pod), ZEROS);
  const { mtimeMs } = await stat(incrOf(pod));
  pod.startRedis(AOF);
  await pod.up();
  expect(Math.abs((await stat(incrOf(pod))).mtimeMs - mtimeMs)).toBeLessThan(1000);
  expect(await keysOf(pod)).toEqual(["a", "b"]);
  expect(await pod.redis.log()).toContain(`cut ${ZEROS.length} zero bytes`);

  pod.kill();
  await pod.redis.ended;
  await appendFile(incrOf(pod), `${SET_C.slice(0, 15)}${ZEROS}`);
  pod.startRedis(AOF);
  expect(await keysOf(pod)).toEqual(["a", "b"]);
});

test.concurrent("with aof-load-truncated no, the zeros stay until a person asks", async (context) => {
  const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
  const args = [...AOF, "--aof-load-truncated", "no"];
  await appendFile(incrOf(pod), ZEROS);
  const damage = await reportedDamage(pod, args);
  expect(damage).toMatchObject({ cutBytes: ZEROS.length, cutPart: expect.stringContaining("about 0 commands") });
  await ask(pod, repairRequest(damage));
  pod.startRedis(args);
  expect(await keysOf(pod)).toEqual(["a", "b"]);
});

test.concurrent.for(SERVERS)("%s, %s: a waiting pod repairs on request, and keeps a copy", async ([name, shell], context) => {
  const pod = await crashedPod(await sandboxOf(context, name, shell));
  await appendFile(incrOf(pod), GARBAGE);
  const before = await readFile(incrOf(pod));
  const damage = await reportedDamage(pod);
  expect(damage).toMatchObject({ cutBytes: GARBAGE.length, cutPart: expect.stringContaining("about 1 commands") });
  expect(Math.abs(damage.writtenAt - (await stat(incrOf(pod))).mtimeMs)).toBeLessThan(1000);

  await ask(pod, repairRequest({ ...damage, cutBytes: 1 }));
  await startWaits(pod);
  expect(await pod.probe("false"), "the liveness probe").toBe(0);
  expect(await readFile(incrOf(pod)), "after the request for another repair").toEqual(before);

  await ask(pod, repairRequest(damage));
  await pod.up();
  expect(parseBootReport((await pod.config("syslog-ident"))["syslog-ident"] ?? "")?.repaired).toBe(true);
  expect(await keysOf(pod)).toEqual(["a", "b"]);
  const [aside = "none"] = await foldersAside(pod);
  expect(await readFile(join(pod.data, aside, INCR))).toEqual(before);
});

test.concurrent("a waiting pod reports its damage when it is stopped, and copies from a master that appears", async (context) => {
  const sandbox = await sandboxOf(context, "redis 7.0");
  const pod = await crashedPod(sandbox);
  await appendFile(incrOf(pod), GARBAGE);
  const damage = await reportedDamage(pod);
  await writeFile(join(pod.home, "termination-log"), "");
  await startWaits(pod);
  pod.redis.signal("SIGTERM");
  expect(await pod.redis.ended).toBe(1);
  expect(damageOf({ lastError: lastError(await pod.terminationMessage()) })).toEqual(damage);

  pod.startRedis(AOF);
  const [master] = await startPair(sandbox);
  await master.call("set", "key", "value");
  await until("the master's data", async () => (await pod.call("get", "key"))[0] === "value");
  expect(await foldersAside(pod)).toHaveLength(1);
});

const NO_SNAPSHOT = "REDIS0009 no snapshot";

async function damageNewerSnapshot(pod: Pod): Promise<void> {
  await writeFile(snapshotOf(pod), NO_SNAPSHOT);
  for (const file of [incrOf(pod), baseOf(pod)]) await utimes(file, 1000, 1000);
}

test.concurrent("with appendonly yes, a damaged snapshot needs no repair", async (context) => {
  const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
  await damageNewerSnapshot(pod);
  pod.startRedis(AOF);
  expect(await keysOf(pod)).toEqual(["a", "b"]);
});

interface Case {
  readonly title: string;
  readonly harm: (pod: Pod) => Promise<void>;
  readonly args?: readonly string[];
  readonly cutPart: string;
  readonly keys: readonly string[];
}

const CASES: readonly Case[] = [
  {
    title: "a damaged base of the append-only file",
    harm: (pod) => writeFile(baseOf(pod), NO_SNAPSHOT),
    cutPart: "a snapshot remains",
    keys: ["a"],
  },
  {
    title: "a damaged snapshot that is newer than the append-only file",
    harm: damageNewerSnapshot,
    args: ["--appendonly", "no"],
    cutPart: "an older append-only file remains",
    keys: ["a", "b"],
  },
  {
    title: "damage in a file that another one follows",
    harm: async (pod) => {
      await appendFile(incrOf(pod), GARBAGE);
      await writeFile(join(pod.data, "appendonlydir", "appendonly.aof.2.incr.aof"), SET_C);
      await appendFile(
        join(pod.data, "appendonlydir", "appendonly.aof.manifest"),
        "file appendonly.aof.2.incr.aof seq 2 type i\n",
      );
    },
    cutPart: "about 2 commands",
    keys: ["a", "b"],
  },
  {
    title: "damage in all files",
    harm: async (pod) => {
      await writeFile(snapshotOf(pod), NO_SNAPSHOT);
      await writeFile(baseOf(pod), NO_SNAPSHOT);
    },
    cutPart: "all data",
    keys: [],
  },
];

test.concurrent.for(CASES)("$title", async ({ harm, args = AOF, cutPart, keys }, context) => {
  const pod = await crashedPod(await sandboxOf(context, "redis 8.0"));
  await harm(pod);
  const damage = await reportedDamage(pod, args);
  expect(damage.cutPart).toContain(cutPart);
  await ask(pod, repairRequest(damage));
  pod.startRedis(args);
  expect(await keysOf(pod)).toEqual(keys);
  expect(await foldersAside(pod)).toHaveLength(1);
});

/** Tests the decisions about full copies over several rounds. The servers are descriptions, one round a second. */
import { expect, test } from "vitest";
import { connectionsOf } from "../../../handlers/act/full-syncs.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { BACKLOG, BUFFER, beforeTuning, DELAY, DISKLESS } from "../../../handlers/decide/rules/sync-tuning.ts";
import { asTuning, withChange } from "../../../handlers/decide/rules/tuning-record.ts";
import { copyLoadOf } from "../../../handlers/observe/servers/sync-load.ts";
import { serverMemory } from "../../../handlers/observe/watch/server-memory.ts";
import type { RedisFact, RedisUp } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import type { CopyLoad, Settings, Tuning } from "../../../model/servers/full-syncs.ts";
import { MIB } from "../../../model/text/amounts.ts";
import { expand, type Situation } from "../../scenarios/expand.ts";
import { render } from "../../scenarios/render.ts";
import { START } from "../../scenarios/words.ts";

const STOCK = "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60";

/** The server that sends the copy. Sizes are in MiB. */
interface Sender {
  readonly limit?: number;
  readonly used: number;
  readonly maxmemory?: number;
  readonly changesPerS?: number;
  readonly writtenPerS?: number;
  readonly buffer?: number;
  /** the server has restarted, and has loaded so many keys */
  readonly loadedKeys?: number;
  readonly fork?: CopyLoad["fork"];
  readonly lastFork?: CopyLoad["lastFork"];
  /** the settings with which it has started */
  readonly settings?: Settings;
  readonly policy?: string;
  /** how many forks its guard has ended; absent: no guard watches its memory */
  readonly aborts?: number;
  /** a client that is no pod of the group waits for a snapshot */
  readonly hasStranger?: true;
}

const ADOPTION: Situation = {
  redis: { a: "replica none 0 keys=0" },
  sentinels: { a: "idle" },
  service: {},
  outside: { f: "master 0 keys=100 no-report" },
};
const GROUP: Situation = {
  redis: { a: "master 1000", b: "replica a 0 keys=0 down=always" },
  sentinels: { a: "a 0", b: "a 0" },
  service: { selects: "a", record: "a epoch 0" },
};
const COPYING: Situation = { ...ADOPTION, redis: { a: "replica f 0 keys=0 syncing" } };
const SYNCING: Situation = { ...GROUP, redis: { ...GROUP.redis, b: "replica a 0 keys=0 syncing" } };

class Rounds {
  #memory = freshMemory(START);
  #seconds = 0;
  #changes = 0;
  #inputBytes = 0;
  /** of the last round */
  actions: string[] = [];
  said = "";
  /** what the actions have set on the sender, and on the master Service */
  settings: Settings = {};
  tuning: Tuning = [];
  isApiDown = false;

  restartHandlers(): this {
    this.#memory = freshMemory(START);
    return this;
  }

  run(count: number, situation: Situation, sender: Sender): this {
    for (let round = 0; round < count; round += 1) {
      this.#seconds += 1;
      this.#changes += sender.changesPerS ?? 0;
      this.#inputBytes += (sender.writtenPerS ?? 0) * MIB;
      const facts = expand({ ...situation, at: `${this.#seconds}s` });
      const memory = sender.limit && { memoryLimit: sender.limit * MIB, resize: { container: "redis", withRequest: false } };
      const members = facts.members.map((one) => ({
        ...one,
        pod: { ...one.pod, ...memory },
        redis: one.redis && this.#loaded(one.redis, sender),
      }));
      const outsiders = facts.outsiders.map((one) => ({ ...one, ...memory, redis: this.#loaded(one.redis, sender) }));
      const masterService = facts.masterService && { ...facts.masterService, tuning: this.tuning };
      const plan = decide({ ...facts, members, outsiders, masterService }, this.#memory);
      for (const action of plan.actions) {
        if (action.kind === "tune-copies") this.settings = { ...this.settings, ...action.settings };
        if (action.kind === "record-tuning" && !this.isApiDown) this.tuning = asTuning(JSON.parse(JSON.stringify(action.tuning)));
      }
      this.#memory = plan.memory;
      this.actions = plan.actions.map(render).filter((text) => /^(copy|tune|break|adopt|\w follows)/.test(text));
      this.said = plan.notices.map(({ reason, message }) => `${reason}: ${message}`).join("\n");
    }
    return this;
  }

  #loaded(redis: RedisFact, sender: Sender): RedisFact {
    const { used, maxmemory = 0, buffer = 0, fork, lastFork, settings, loadedKeys, policy = "noeviction", aborts } = sender;
    if (redis.state !== "up" || redis.role !== "master") return redis;
    const usage = {
      ...{ bytes: (used + buffer) * MIB, dataBytes: used * MIB, maxmemory: maxmemory * MIB, policy },
      ...{ expiringKeys: 0, clients: 1, blockedClients: 0, maxclients: 10_000, saveFailed: false },
      enforced: { maxmemory: 0, maxclients: 0, outputBuffer: 0, queryBuffer: 0 },
      done: { saved: 0, received: 0, loaded: 0 },
    };
    const counters = { changes: this.#changes, inputBytes: this.#inputBytes, ...(loadedKeys !== undefined && { loadedKeys }) };
    return {
      ...redis,
      usage,
      runId: loadedKeys === undefined ? redis.runId : "restarted",
      copyLoad: {
        ...counters,
        ...(fork && { fork }),
        ...(lastFork && { lastFork }),
        backlogBytes: 0,
        bufferBytes: buffer * MIB,
        nodeBytes: 16_384 * MIB,
      },
      settings: { [BUFFER]: STOCK, [BACKLOG]: String(MIB), [DELAY]: "1", [DISKLESS]: "yes", ...settings, ...this.settings },
      ...(aborts !== undefined && { guard: { state: "armed", connected: 2, peers: 2, pauses: 0, aborts } }),
      replicas: [
        ...redis.replicas,
        ...(sender.hasStranger ? [{ ip: "10.9.9.9", port: 0, online: false, offset: 0, lagS: 0 }] : []),
      ],
      report: redis.report && { ...redis.report, backlog: 0 },
    };
  }
}

const TIGHT: Sender = { limit: 64, used: 49, changesPerS: 2000 };

test.for<[string, Sender, number]>([
  ["no limit", { used: 20_000, changesPerS: 100_000 }, 1],
  ["room for the data twice", { limit: 8192, used: 3000, changesPerS: 500_000 }, 1],
  ["no writes", { limit: 64, used: 58 }, 4],
  ["few writes", { limit: 4096, used: 3500, changesPerS: 2000, writtenPerS: 0.3 }, 4],
])("an adoption with %s copies", ([, sender, rounds]) => {
  expect(new Rounds().run(rounds, ADOPTION, sender).actions).toEqual(["copy from f to a"]);
});

test("an adoption without room orders no copy, and goes on when the limit has risen", () => {
  const rounds = new Rounds();
  for (let round = 0; round < 10; round += 1) expect(rounds.run(1, ADOPTION, TIGHT).actions).toEqual([]);
  const patch = `--subresource=resize -p '{"spec":{"containers":[{"name":"redis","resources":{"limits":{"memory":"128Mi"}}}]}}'`;
  expect(rounds.said).toMatch(/^AdoptionBlocked: f keeps serving/);
  expect(rounds.said).toContain(`patch pod a ${patch} && kubectl`);
  expect(rounds.said).toContain(`patch pod f ${patch}`);
  expect(rounds.run(1, ADOPTION, { ...TIGHT, limit: 128 }).actions).toEqual(["copy from f to a"]);
});

const NEVER_SAVES: Situation = { ...ADOPTION, outside: { f: "master 0 keys=100 no-report never-saves" } };
const QUIET: Sender = { limit: 64, used: 40, policy: "noeviction" };

test("a quiet server without a file is not forked without room for its data twice", () => {
  const rounds = new Rounds();
  for (let round = 0; round < 10; round += 1) expect(rounds.run(1, NEVER_SAVES, QUIET).actions).toEqual([]);
  expect(rounds.said).toMatch(/^AdoptionBlocked: f keeps serving, because it saves no file.*patch pod f --subresource=resize/);
  expect(rounds.said).not.toContain("stop the writers");
  expect(rounds.run(1, NEVER_SAVES, { ...QUIET, limit: 128 }).actions).toEqual(["copy from f to a"]);
});

test.for<[string, Sender, number]>([
  ["a cache, however full", { ...QUIET, used: 58, policy: "allkeys-lru" }, 4],
  ["below half of its limit", { ...QUIET, used: 30 }, 1],
  ["without a limit", { used: 20_000, policy: "noeviction" }, 1],
])("a server without a file is copied if it is %s", ([, sender, rounds]) => {
  expect(new Rounds().run(rounds, NEVER_SAVES, sender).actions).toEqual(["copy from f to a"]);
});

test("an adoption whose fork nears the limit is aborted, and each next try waits twice as long", () => {
  const sender = { limit: 4096, used: 3000, changesPerS: 2000 };
  const forked = (cow: number): Sender => ({ ...sender, fork: { seconds: 20, cowBytes: cow * MIB, cowAgeS: 0 } });
  const rounds = new Rounds();
  for (const waitS of [15, 30]) {
    expect(rounds.run(5, COPYING, forked(700)).actions).toEqual([]);
    expect(rounds.run(1, COPYING, forked(1000)).actions).toEqual(["break copy from f to a", "a follows none"]);
    expect(rounds.run(waitS - 1, ADOPTION, sender).actions).toEqual([]);
    expect(rounds.run(1, ADOPTION, sender).actions).toEqual(["copy from f to a"]);
  }
});

/** The server's own save duplicates 5 MiB. */
const FULL_CACHE: Sender = { limit: 128, used: 115, maxmemory: 96, policy: "allkeys-lru", changesPerS: 1000 };
const forkOf = (cow: number): Sender => ({ ...FULL_CACHE, fork: { seconds: 2, cowBytes: cow * MIB, cowAgeS: 0 } });

test.for<[string, CopyLoad["lastFork"], boolean]>([
  ["has fitted", { cowBytes: 5 * MIB, ageS: 10 }, true],
  ["has not fitted", { cowBytes: 20 * MIB, ageS: 10 }, false],
  ["was before these writes began", { cowBytes: MIB, ageS: 600 }, false],
  ["is unknown", undefined, false],
])("an adoption believes the server's last save, which %s", ([, lastFork, begins]) => {
  const { actions, said } = new Rounds().run(5, ADOPTION, { ...FULL_CACHE, ...(lastFork && { lastFork }) });
  expect(actions).toEqual(begins ? ["copy from f to a"] : []);
  expect(said.endsWith("redis-cli config set maxmemory 41mb")).toBe(!begins);
});

test.for([128, 256, 1024, 32_768])("the advised maxmemory lets the adoption of a full cache begin: %i MiB", (limit) => {
  const cacheOf = (maxmemory: number): Sender => ({
    ...FULL_CACHE,
    limit,
    maxmemory,
    used: maxmemory + 15,
    changesPerS: 100_000,
  });
  const rounds = new Rounds().run(5, ADOPTION, cacheOf(0.75 * limit));
  expect(rounds.actions).toEqual([]);
  const advised = Number(/maxmemory (\d+)mb$/.exec(rounds.said)?.[1]);
  expect(rounds.run(5, ADOPTION, cacheOf(advised)).actions).toContain("copy from f to a");
});

test("an adoption counts more than 8 KiB for a change, if the fork shows that", () => {
  const fork = { seconds: 3, cowBytes: 100 * MIB, cowAgeS: 2 };
  const sender = { limit: 1024, used: 700, changesPerS: 1000 };
  const rounds = new Rounds().run(4, ADOPTION, sender);
  expect(rounds.actions).toEqual(["copy from f to a"]);
  expect(rounds.run(1, COPYING, { ...sender, fork: { ...fork, seconds: 5 } }).actions).toContain("break copy from f to a");
});

test("an old report of the fork counts with the writes since then", () => {
  const fork = { seconds: 10, cowBytes: MIB, cowAgeS: 10 };
  expect(new Rounds().run(2, COPYING, { limit: 1024, used: 800, changesPerS: 3000, fork }).actions).toContain(
    "break copy from f to a",
  );
});

test("a fork that shows cheap writes goes on, although unknown ones would not fit", () => {
  const sender = { limit: 1024, used: 800, changesPerS: 50_000, fork: { seconds: 10, cowBytes: 2 * MIB, cowAgeS: 0 } };
  expect(new Rounds().run(5, COPYING, sender).said).toMatch(/^Adopting: /);
});

test.for<[string, Sender]>([
  ["has not begun, whatever the writes", { ...FULL_CACHE, changesPerS: 1_000_000 }],
  ["duplicates less than half of its room", forkOf(5)],
  ["takes next to nothing on a server at its limit", { ...forkOf(1), used: 127 }],
  ["is watched by the guard", { ...forkOf(11), aborts: 0 }],
])("a group leaves a full sync alone that %s", ([, sender]) => {
  const rounds = new Rounds();
  for (let round = 0; round < 10; round += 1) expect(rounds.run(1, sender.fork ? SYNCING : GROUP, sender).actions).toEqual([]);
  expect(rounds.said).not.toContain("CopyPostponed");
});

const aborted = (change: Partial<Sender> = {}): Rounds =>
  new Rounds().run(2, GROUP, { ...FULL_CACHE, ...change }).run(1, SYNCING, { ...forkOf(11), ...change });

test("a full sync near the limit is aborted, and each pause is twice as long", () => {
  const rounds = new Rounds().run(2, GROUP, FULL_CACHE);
  for (const pauseS of [15, 30, 60]) {
    expect(rounds.run(1, SYNCING, forkOf(11)).actions).toEqual([`tune a ${DELAY}=${pauseS}`, "break copy from a to b"]);
    expect(rounds.run(pauseS - 1, GROUP, FULL_CACHE).actions).toEqual([]);
    expect(rounds.said).toMatch(/CopyPostponed: .* --pod a -- config set maxmemory 41mb$/m);
    expect(rounds.run(1, GROUP, FULL_CACHE).actions).toEqual([`tune a ${DELAY}=1`]);
  }
  expect(rounds.run(1, GROUP, FULL_CACHE).tuning).toEqual([]);
});

test("an abort by the guard is reported, and begins a pause", () => {
  const rounds = new Rounds().run(2, GROUP, { ...FULL_CACHE, aborts: 3 });
  expect([rounds.actions, rounds.said]).toEqual([[], expect.not.stringContaining("CopyBrokenOff")]);
  expect(rounds.run(1, GROUP, { ...FULL_CACHE, aborts: 4 }).actions).toEqual([`tune a ${DELAY}=15`]);
  expect(rounds.said).toMatch(/CopyBrokenOff: the guard .* config set maxmemory 41mb$/m);
});

test("a cache whose evicted keys stay resident is told to defragment", () => {
  expect(aborted({ maxmemory: 51 }).said).toMatch(/CopyPostponed: .* config set activedefrag yes /);
});

test("a server that does not evict is not told to lower maxmemory", () => {
  expect(aborted({ policy: "noeviction" }).said).toMatch(/CopyPostponed: .*--subresource=resize/);
});

test.for<[string, Situation, Partial<Sender>]>([
  ["maxmemory is lowered", GROUP, { maxmemory: 51, used: 70 }],
  ["the limit is raised", GROUP, { limit: 320 }],
  ["the writers stop", GROUP, { changesPerS: 0 }],
  ["somebody else asks for a snapshot", GROUP, { hasStranger: true }],
  ["the master is being deleted", { ...GROUP, pods: { a: "terminating" } }, {}],
])("a pause ends when %s", ([, situation, change]) => {
  const rounds = aborted();
  expect(rounds.settings).toEqual({ [DELAY]: "15" });
  expect(rounds.run(6, situation, { ...FULL_CACHE, ...change }).settings).toEqual({ [DELAY]: "1" });
});

test("a pause goes on while the evicted keys are still resident", () => {
  expect(aborted().run(6, GROUP, { ...FULL_CACHE, maxmemory: 51 }).settings).toEqual({ [DELAY]: "15" });
});

test("the fork for somebody else's snapshot is not aborted", () => {
  const whole = { ...GROUP, redis: { a: "master 1000", b: "replica a 1000" } };
  for (const situation of [whole, GROUP])
    expect(new Rounds().run(1, situation, FULL_CACHE).run(1, situation, { ...forkOf(12), hasStranger: true }).actions).toEqual(
      [],
    );
});

test.for<[string, string[], string[]]>([
  ["only our own pod", ["10.0.0.2 psync", "10.0.0.2 sync", "10.9.9.9 psync", "127.0.0.1 sync"], ["0"]],
  ["nobody if our pod has left", ["10.9.9.9 psync", "127.0.0.1 sync"], []],
  ["the replicas behind a sidecar, but no backup", ["127.0.0.6 psync", "127.0.0.6 sync"], ["0"]],
])("an abort disconnects %s", ([, clients, ids]) => {
  const lines = clients.map((client, id) => `id=${id} addr=${client.replace(" ", ":40000 flags=S cmd=")} user=default`);
  expect(connectionsOf(["10.0.0.2"], lines.join("\n"), "10.0.0.1")).toEqual(ids);
});

test("new handlers end a pause with the user's own values, and so do handlers without an API server", () => {
  const onDisk = { ...FULL_CACHE, settings: { [DELAY]: "7", [DISKLESS]: "no" } };
  const paused = (rounds: Rounds): Rounds => rounds.run(1, GROUP, onDisk).run(1, SYNCING, { ...forkOf(11), ...onDisk });
  const rounds = paused(new Rounds());
  expect(rounds.settings).toEqual({ [DELAY]: "15", [DISKLESS]: "yes" });
  expect(rounds.restartHandlers().run(1, GROUP, onDisk).settings).toEqual(onDisk.settings);
  const unrecorded = paused(Object.assign(new Rounds(), { isApiDown: true }));
  expect(unrecorded.run(15, GROUP, onDisk).settings).toEqual(onDisk.settings);
});

test("the values that release 0.4.0 has marked are put back", () => {
  const settings = {
    [DELAY]: "200000004",
    [DISKLESS]: "yes",
    [BUFFER]: STOCK.replace("268435456 67108864 60", "22020096 0 7000002"),
    [BACKLOG]: String(2 * MIB + 1),
  };
  const rounds = new Rounds().run(2, GROUP, { ...FULL_CACHE, settings });
  expect(rounds.settings).toEqual({ [DELAY]: "4", [DISKLESS]: "no", [BUFFER]: STOCK, [BACKLOG]: String(MIB) });
  expect(rounds.actions).toEqual([]);
});

test("a report that all data is duplicated, as gVisor gives it, does not count", () => {
  const loadWith = (cow: number): CopyLoad => {
    const info = { used_memory: 158, rdb_bgsave_in_progress: 1, current_cow_size: cow, rdb_last_cow_size: cow };
    return copyLoadOf(new Map(Object.entries(info).map(([name, value]) => [name, String(value)])), (text) => Number(text ?? 0));
  };
  expect(loadWith(100)).toMatchObject({ fork: { cowBytes: 100 }, lastFork: { cowBytes: 100 } });
  expect([loadWith(189).fork?.cowBytes, loadWith(189).lastFork]).toEqual([0, undefined]);
});

const BUSY: Sender = { limit: 4096, used: 1000, changesPerS: 100, writtenPerS: 15 };
const bufferIn = ({ settings }: Rounds): number => Number(/^replica (\d+) 0 0$/.exec(settings[BUFFER] ?? "")?.[1] ?? 0) / MIB;

test.for<[string, Sender, number]>([
  ["most of the free memory", BUSY, 2749],
  ["Redis's default in a small container", { ...BUSY, limit: 256, used: 50 }, 256],
  ["a quarter of the node without a limit", { used: 4000, changesPerS: 100, writtenPerS: 15 }, 4096],
  ["left alone on a quiet server", { ...BUSY, writtenPerS: 0.1 }, 0],
  ["left alone if the user has set it", { ...BUSY, settings: { [BUFFER]: "slave 1000000 0 0" } }, 0],
])("the buffer for replicas is %s", ([, sender, mebibytes]) => {
  for (const situation of [COPYING, GROUP]) expect(bufferIn(new Rounds().run(2, situation, sender))).toBe(mebibytes);
});

test("a buffer of redis-ha follows the free memory, also with new handlers, and never falls below the default", () => {
  const rounds = new Rounds().run(2, GROUP, BUSY).restartHandlers();
  expect(rounds.run(2, GROUP, { ...BUSY, used: 1100 }).actions).toEqual([]);
  expect(bufferIn(rounds.run(1, GROUP, { ...BUSY, used: 4000 }))).toBe(256);
  expect(bufferIn(rounds.run(1, GROUP, { limit: 4096, used: 1000 }))).toBe(2749);
});

test("a full sync that overflows the user's buffer gets a pause", () => {
  const after = (copies: number): Situation => ({ ...GROUP, redis: { ...GROUP.redis, a: `master 1000 copies=${copies}` } });
  const small = { ...BUSY, settings: { [BUFFER]: `slave ${100 * MIB} 0 0` } };
  const rounds = new Rounds().run(2, after(1), { ...small, buffer: 95 }).run(1, after(2), small);
  expect(rounds.actions).toContain(`tune a ${DELAY}=15`);
  expect(rounds.said).toMatch(/CopyPostponed: .*config set client-output-buffer-limit "replica 2749mb 0 0"/);
});

test.for<[string, Sender, string | undefined]>([
  ["shrinks near maxmemory", { used: 155, maxmemory: 160, settings: { [BACKLOG]: String(10 * MIB) } }, String(MIB)],
  ["grows to a sixteenth of the limit", BUSY, String(256 * MIB)],
  ["stays with room and few writes", { limit: 4096, used: 100 }, undefined],
  ["stays if a user has changed it", { used: 155, maxmemory: 160, settings: { [BACKLOG]: String(20 * MIB) } }, undefined],
])("the backlog %s", ([, sender, size]) => {
  expect(new Rounds().run(2, GROUP, sender).settings[BACKLOG]).toBe(size);
});

test("a copy that has the writes of the last round takes over, however many have come since", () => {
  const at = (source: number, copy: number): Situation => ({
    ...ADOPTION,
    redis: { a: `replica f ${copy * MIB}` },
    outside: { f: `master ${source * MIB} no-report` },
  });
  const sender = { used: 10, settings: { [BUFFER]: "slave 0 0 0", [BACKLOG]: String(2 * MIB) } };
  const rounds = new Rounds().run(1, at(100, 50), sender).run(1, at(150, 95), sender);
  expect(rounds.actions).toEqual([]);
  expect(rounds.run(1, at(200, 190), sender).actions).toEqual(["adopt f by a epoch 0"]);
});

test("new handlers recognize a copy whose source has come back empty", () => {
  const situation = {
    ...ADOPTION,
    redis: { a: "replica f 500 down=2s" },
    outside: { f: "master 0 keys=2 replid=new no-report" },
  };
  const rounds = new Rounds().run(1, situation, { used: 1 });
  expect([rounds.actions, rounds.said]).toEqual([["a follows none"], expect.stringMatching(/^HaltedSourceEmptied: /)]);
});

test("new writes do not hide that a source has lost its data, or change the message", () => {
  const refilled = (keys: number): Situation => ({ ...ADOPTION, outside: { f: `master 0 keys=${keys} replid=new no-report` } });
  const rounds = new Rounds().run(1, COPYING, { used: 1 });
  const { said } = rounds.run(1, refilled(90), { used: 1, loadedKeys: 0 });
  expect(said).toMatch(/^HaltedSourceEmptied: /);
  expect(rounds.run(1, refilled(120), { used: 1, loadedKeys: 0 }).said).toBe(said);
});

test("a source that comes back with its saved data is copied again", () => {
  const down = { ...ADOPTION, redis: { a: "replica f 500 down=0s" }, outside: { f: "refused" } };
  const rounds = new Rounds().run(1, down, { used: 1 });
  expect(rounds.actions).toEqual(["a follows none"]);
  const back = { ...ADOPTION, redis: { a: "replica none 500" }, outside: { f: "master 0 keys=95 replid=new no-report" } };
  expect(rounds.run(1, back, { used: 1 }).actions).toEqual(["copy from f to a"]);
});

test("the record tells redis-ha's values from the user's, and counts its changes", () => {
  const change = (setting: string, is: string): Parameters<typeof withChange>[1] => ({ setting, runId: "one", was: "", is });
  const changes = [change(BUFFER, "replica 888 0 0"), change(BUFFER, "replica 999 0 0"), change(BACKLOG, String(2 * MIB))];
  const tuning = changes.reduce(withChange, [] as Tuning);
  expect(tuning.map(({ sets }) => sets)).toEqual([1, 2]);
  const settings = { [BUFFER]: STOCK.replace("268435456 67108864 60", "999 0 0"), [BACKLOG]: String(2 * MIB) };
  const server = { runId: "other", version: "redis 7.0.15", settings } as Partial<RedisUp> as RedisUp;
  expect(beforeTuning(server, tuning)).toEqual({ [BUFFER]: STOCK });
  expect(beforeTuning(server, [])).toEqual(settings);
  expect(asTuning([null, 1, { ...tuning[0], was: "1\r\nFLUSHALL" }, tuning[1]])).toEqual([tuning[1]]);
});

test("a limit counts once it is applied, and a resize that would restart the server is not offered", () => {
  const server = { name: "redis", resources: { limits: { memory: "2Gi" }, requests: { memory: "2Gi" } } };
  const status = { containerStatuses: [{ name: "redis", resources: { limits: { memory: "1Gi" } } }] };
  expect(serverMemory({ spec: { containers: [server] }, status } as never, "redis")).toEqual({
    memoryLimit: 1024 * MIB,
    resize: { container: "redis", withRequest: true },
  });
  const resizePolicy = [{ resourceName: "memory", restartPolicy: "RestartContainer" }];
  expect(serverMemory({ spec: { containers: [{ ...server, resizePolicy }] } }, "redis")).toEqual({ memoryLimit: 2048 * MIB });
});

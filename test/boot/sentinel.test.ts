/**
 * Tests that a new sentinel derives its ID from its slot and copies the state of its peers. A slot is a number that a
 * new pod takes over from the pod that it replaces.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, readdir, readFile, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { ENV, SENTINEL_PORT } from "../../model/names.ts";
import { serverBinary } from "../servers/supported.ts";
import { sentinelIdOf } from "../simulation/cluster/sentinel-identity.ts";
import { GROUP, type Pod } from "./pod.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const idOf = (what: string): string => sentinelIdOf(GROUP, what);
const conf = (pod: Pod): Promise<string> => readFile(join(pod.home, "sentinel/sentinel.conf"), "utf8");

async function id(pod: Pod): Promise<string> {
  return until(`the sentinel ${pod.ip}`, async () => {
    if (pod.sentinel.code !== undefined) throw new Error(`the sentinel ended:\n${await pod.sentinel.log()}`);
    const [answer] = await pod.callSentinel("sentinel", "myid");
    return answer !== undefined && /^[0-9a-f]{40}$/.test(answer) ? answer : undefined;
  });
}

async function monitor(pods: readonly Pod[], master: Pod): Promise<void> {
  for (const pod of pods) {
    expect(await pod.callSentinel("sentinel", "monitor", GROUP, master.ip, "6379", "2")).toEqual(["OK"]);
    const settings = [
      "auth-pass",
      PASSWORD,
      "down-after-milliseconds",
      "2500",
      "failover-timeout",
      "9000",
      "parallel-syncs",
      "3",
    ];
    expect(await pod.callSentinel("sentinel", "set", GROUP, ...settings)).toEqual(["OK"]);
  }
}

describe("identity", () => {
  let sandbox: Sandbox;
  afterEach(() => sandbox.close());

  test("the identity comes from the slot, even if the pod gets its slot late, else from the pod's uid; the group's password is required", async () => {
    sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
    const [early, late, none] = [await sandbox.pod("0"), await sandbox.pod(), await sandbox.pod()];
    // The identity must not depend on the annotation `master-name`, because two groups can choose the same name.
    early.startSentinel({ [ENV.chosenMasterName]: "mymaster" });
    late.startSentinel({ REDIS_HA_SLOT_WAIT_S: "10" });
    none.startSentinel({ REDIS_HA_SLOT_WAIT_S: "1" });
    expect(await id(early)).toBe(idOf("0"));
    await until("the log line", async () => (await late.sentinel.log()).includes("waiting up to 10 s for the slot"));
    await late.giveSlot("2");
    expect(await id(late)).toBe(idOf("2"));
    expect(await id(none)).toBe(idOf(none.uid));
    expect(await early.callSentinel("auth", "wrong")).toEqual([expect.stringContaining("WRONGPASS")]);
    expect(await early.sentinel.log()).toContain("starting without a master");
    expect(await early.sentinel.log()).not.toContain(PASSWORD);
  });

  test("a sentinel that rejects its own file starts again with its identity, its epoch and the state of a peer", async () => {
    sandbox = await Sandbox.make(await serverBinary("redis 7.0"), "ash");
    const [pod, peer] = [await sandbox.pod("0"), await sandbox.pod("1")];
    await sandbox.publish([pod, peer]);
    peer.startRedis([]);
    for (const one of [pod, peer]) one.startSentinel();
    await Promise.all([id(pod), id(peer), peer.up()]);
    await peer.call("replicaof", "no", "one");
    await monitor([pod, peer], peer);
    pod.sentinel.kill();
    await pod.sentinel.ended;
    const twice = `sentinel known-replica ${GROUP} ${pod.ip} 6379\n`.repeat(2);
    await writeFile(
      join(pod.home, "sentinel/sentinel.conf"),
      (await conf(pod)).replace("current-epoch 0", "current-epoch 7") + twice,
    );
    pod.startSentinel();
    expect(await pod.sentinel.ended).toBe(1);
    pod.startSentinel();
    expect(await id(pod)).toBe(idOf("0"));
    expect(await pod.monitored()).toMatchObject({ ip: peer.ip, "parallel-syncs": "3" });
    expect(await conf(pod)).toContain(`sentinel leader-epoch ${GROUP} 7`);
  });

  test("a restarted sentinel keeps its state, even if its slot and its identity have changed", async () => {
    sandbox = await Sandbox.make(await serverBinary("redis 7.0"), "ash");
    const pod = await sandbox.pod("1");
    pod.startRedis([]);
    pod.startSentinel();
    await id(pod);
    await pod.up();
    await pod.call("replicaof", "no", "one");
    await monitor([pod], pod);
    await until("the epoch in the file", async () => (await conf(pod)).includes(`sentinel monitor ${GROUP} ${pod.ip} 6379 2`));
    // Raise the epochs in the file, as after a failover.
    pod.sentinel.kill();
    await pod.sentinel.ended;
    await writeFile(
      join(pod.home, "sentinel/sentinel.conf"),
      (await conf(pod)).replace(/(sentinel (?:config-epoch|leader-epoch) \S+) 0/g, "$1 7"),
    );
    await pod.giveSlot("2");
    pod.startSentinel();
    expect(await id(pod)).toBe(idOf("2"));
    expect(await pod.monitored()).toMatchObject({
      ip: pod.ip,
      "config-epoch": "7",
      "down-after-milliseconds": "2500",
      "parallel-syncs": "3",
    });
    const log = await pod.sentinel.log();
    expect(log).toContain(`the slot is 2 now: the identity ${idOf("1")} becomes ${idOf("2")}`);
    // Check that the restarted sentinel can still log in to the master. The restart could break the password: PASSWORD
    // contains a space, and Sentinel saves passwords without quotes.
    await until("a link to the master", async () => (await pod.monitored()).flags === "master");
  });
});

test.concurrent.each([
  ["redis", "7.0"],
  ["redis", "8.0"],
  ["valkey", "8."],
  ["valkey", "9."],
] as const)(
  "%s %s: a replacement sentinel copies settings, epochs and peers, also while the master is down",
  async (name, version) => {
    const sandbox = await Sandbox.make(await serverBinary(`${name} ${version}`), name === "valkey" ? "ash" : "dash");
    try {
      const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")] as const;
      const [first, second, third] = pods;
      await sandbox.publish(pods);
      for (const pod of pods) {
        pod.startSentinel();
        pod.startRedis([]);
      }
      for (const pod of pods) await Promise.all([id(pod), pod.up()]);
      await first.call("replicaof", "no", "one");
      for (const pod of [second, third]) await pod.call("replicaof", first.ip, "6379");
      await monitor(pods, first);
      for (const pod of pods)
        await until("all peers to be known", async () => {
          const state = await pod.monitored();
          return state["num-other-sentinels"] === "2" && state["num-slaves"] === "2";
        });
      await first.seesElectable();
      expect(await first.callSentinel("sentinel", "failover", GROUP)).toEqual(["OK"]);
      await until("the failover everywhere", async () => {
        const all = await Promise.all(pods.map((pod) => pod.monitored()));
        return all.every((state) => state["config-epoch"] === "1" && state.ip !== first.ip && state.flags === "master");
      });
      const master = (await second.monitored()).ip;

      // The master's pod dies with its sentinel, so the new sentinel must find the other sentinels without the master.
      const dead = master === second.ip ? second : third;
      const alive = dead === second ? third : second;
      // This quorum holds the election back, however slowly the new sentinel starts.
      for (const pod of [first, alive]) await pod.callSentinel("sentinel", "set", GROUP, "quorum", "4");
      dead.kill();
      const fourth = await sandbox.pod(dead === second ? "1" : "2");
      await sandbox.publish([first, alive, fourth]);
      fourth.startSentinel();
      expect(await id(fourth)).toBe(idOf(dead === second ? "1" : "2"));
      const seen = (await first.monitored())["config-epoch"];
      expect(await fourth.sentinel.log()).toContain(`(config-epoch ${seen}, votes up to epoch `);
      expect(await conf(fourth)).toMatch(new RegExp(`^sentinel leader-epoch ${GROUP} [1-9]$`, "m"));
      expect(await fourth.monitored()).toMatchObject({
        quorum: "4",
        "down-after-milliseconds": "2500",
        "failover-timeout": "9000",
        "parallel-syncs": "3",
      });
      for (const pod of [first, alive, fourth]) await pod.callSentinel("sentinel", "set", GROUP, "quorum", "2");
      await until(
        "a new master, agreed by all three",
        async () => {
          const all = await Promise.all([first, alive, fourth].map((pod) => pod.monitored()));
          const [named] = all;
          return named?.ip !== dead.ip && all.every((state) => state.ip === named?.ip && state["num-other-sentinels"] === "2");
        },
        60_000,
      );
      for (const pod of [first, alive, fourth])
        await until("three usable sentinels", async () =>
          (await pod.callSentinel("sentinel", "ckquorum", GROUP))[0]?.startsWith("OK 3 usable"),
        );
    } finally {
      await sandbox.close();
    }
  },
);

test("a new sentinel follows the promoted server while its peer still leads the failover", async () => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  try {
    const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")] as const;
    const [first, second, third] = pods;
    await sandbox.publish([first]);
    first.startSentinel();
    for (const pod of [first, second]) pod.startRedis([]);
    // The watcher would overwrite a CONFIG SET once, and the sentinel could then choose the replica that is frozen below.
    third.startRedis(["--replica-priority", "0"]);
    await Promise.all([id(first), ...pods.map((pod) => pod.up())]);
    await first.call("replicaof", "no", "one");
    for (const pod of [second, third]) await pod.call("replicaof", first.ip, "6379");
    await monitor([first], first);
    await until(
      "one replica that can be promoted",
      async () => {
        const lines = await first.callSentinel("sentinel", "replicas", GROUP);
        const valuesOf = (name: string): string =>
          lines
            .filter((_, at) => lines[at - 1] === name)
            .sort()
            .join(" ");
        return valuesOf("slave-priority") === "0 100" && valuesOf("master-link-status") === "ok ok";
      },
      25_000,
    );
    // Freeze one replica to keep the failover in progress. Sentinel waits until every replica follows the new master or
    // is marked as down.
    await first.callSentinel("sentinel", "set", GROUP, "down-after-milliseconds", "30000");
    process.kill(Number((await third.info("server")).process_id), "SIGSTOP");
    expect(await first.callSentinel("sentinel", "failover", GROUP)).toEqual(["OK"]);
    await until("the promotion", async () => {
      const [ip] = await first.callSentinel("sentinel", "get-master-addr-by-name", GROUP);
      return ip === second.ip;
    });
    expect((await first.monitored()).ip).toBe(first.ip);

    const fourth = await sandbox.pod("3");
    await sandbox.publish([first, fourth]);
    fourth.startSentinel();
    await id(fourth);
    expect(await fourth.sentinel.log()).toContain(`the master of ${GROUP} is ${second.ip}:6379 (config-epoch 1`);
    // The peer still lists the promoted server as a replica. With that entry, Sentinel would make the master follow itself.
    const known = await conf(fourth);
    expect(known).not.toContain(`known-replica ${GROUP} ${second.ip} `);
    expect(known).toContain(`known-replica ${GROUP} ${third.ip} `);
  } finally {
    await sandbox.close();
  }
});

describe("a hostile peer", () => {
  let sandbox: Sandbox;
  let server: Server;
  afterEach(async () => {
    server.close();
    await sandbox.close();
  });

  test("cannot add a line to the configuration of a new sentinel through the ID that it sends", async () => {
    sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
    const [peer, pod] = [await sandbox.pod(), await sandbox.pod("1")];
    const line = "sentinel deny-scripts-reconfig no";
    const myId = `${"a".repeat(39 - line.length)}\n${line}`;
    const master = ["name", GROUP, "ip", peer.ip, "port", "6379", "flags", "master", "config-epoch", "7", "quorum", "2"];
    const more = [
      "num-other-sentinels",
      "2",
      "down-after-milliseconds",
      "5000",
      "failover-timeout",
      "9000",
      "parallel-syncs",
      "1",
    ];
    const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
    const list = (words: readonly string[]): string => `*${words.length}\r\n${words.map(bulk).join("")}`;
    server = createServer((socket) => {
      socket.on("error", () => undefined);
      socket.on("data", (data) => {
        const words = data.toString().toLowerCase();
        if (words.includes("auth")) socket.write("+OK\r\n");
        if (words.includes("myid")) socket.write(bulk(myId));
        else if (/\r\nmaster\r\n/.test(words)) socket.write(list([...master, ...more]));
        else if (words.includes("sentinel")) socket.write("*0\r\n");
      });
    });
    server.listen(SENTINEL_PORT, peer.ip);
    await once(server, "listening");
    await sandbox.publish([peer]);
    pod.startSentinel();
    await id(pod);
    expect(await pod.sentinel.log()).toContain("copying the state of the sentinel");
    expect(await conf(pod)).not.toContain(line);
  });
});

test("a pod discards the files that a backup tool has restored from another pod", async ({ onTestFinished }) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  onTestFinished(() => sandbox.close());
  const [original, copy] = [await sandbox.pod("0"), await sandbox.pod("0")];
  original.startRedis([]);
  original.startSentinel();
  await id(original);
  await original.up();
  await original.call("replicaof", "no", "one");
  await monitor([original], original);
  await writeFile(join(original.home, "redis/repaired"), "");
  original.kill();
  await Promise.all([original.redis.ended, original.sentinel.ended]);
  for (const folder of ["sentinel", "redis"]) await cp(join(original.home, folder), join(copy.home, folder), { recursive: true });

  for (const pod of [copy, original]) {
    pod.startRedis([]);
    pod.startSentinel();
    await id(pod);
    await pod.up();
  }
  expect(await copy.callSentinel("sentinel", "master", GROUP)).toEqual([expect.stringContaining("No such master")]);
  expect(await copy.sentinel.log()).toContain("because another pod has written them");
  expect(await readdir(join(copy.home, "redis"))).not.toContain("repaired");
  // The same files are good for the pod that has written them.
  expect(await original.monitored()).toMatchObject({ ip: original.ip });
  expect(await readdir(join(original.home, "redis"))).toContain("repaired");
});

test.for(["", PASSWORD])(
  "a pod with the password %j does not follow a plain Redis at the address of its former master",
  async (password, { onTestFinished }) => {
    const sandbox = await Sandbox.make(await serverBinary("redis 7.0"), "dash", password);
    onTestFinished(() => sandbox.close());
    const [master, pod] = [await sandbox.pod("0"), await sandbox.pod("1")];
    master.startRedis([]);
    pod.startSentinel();
    await id(pod);
    await master.up();
    await master.call("replicaof", "no", "one");
    await pod.callSentinel("sentinel", "monitor", GROUP, master.ip, "6379", "1");
    if (password !== "") await pod.callSentinel("sentinel", "set", GROUP, "auth-pass", password);
    pod.startRedis([]);
    expect(await pod.up()).toContain(`slave ${master.ip} 6379`);

    for (const { redis } of [pod, master]) redis.kill();
    await Promise.all([pod.redis.ended, master.redis.ended]);
    const stranger = spawn(sandbox.binary.server, ["--bind", master.ip, "--save", "", "--protected-mode", "no"], {
      stdio: "ignore",
    });
    onTestFinished(() => void stranger.kill("SIGKILL"));
    await until("the plain Redis", async () => (await master.role()) === "master");
    await until("the sentinel's link", async () => (await pod.monitored()).flags === "master");
    pod.startRedis([]);
    expect(await pod.up()).toContain(`slave ${pod.ip} 6378`);
    expect(await pod.redis.log()).toContain("is a plain Redis");
  },
);

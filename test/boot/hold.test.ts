/** Without handlers, the pod ends a hold where that is safe, and raises min-replicas-to-write. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, type TestContext, test } from "vitest";
import { HELD, MAX_LAG } from "../../handlers/decide/rules/hold.ts";
import { ENV } from "../../model/names.ts";
import { TRANSFER } from "../../model/timing.ts";
import { PAUSE_CASES } from "../pause-cases.ts";
import { busyboxBinary } from "../servers/install.ts";
import { serverBinary } from "../servers/supported.ts";
import { startPair, untilKnown } from "./pair.ts";
import { GROUP, type Pod } from "./pod.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const BOOT = join(import.meta.dirname, "../../docker/boot");

describe("the rules, with stand-ins for the servers", () => {
  async function sh(script: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
    const text = `. ${BOOT}/lib.sh; . ${BOOT}/hold.sh; . ${BOOT}/standing.sh; . ${BOOT}/watch.sh; exec 3>&1; ${script}; true`;
    const options = { env: { PATH: "/usr/bin:/bin", [ENV.podIp]: "a", REDIS_HA_LOCAL: "0", ...env }, stdio: "pipe" } as const;
    return execFileSync(await busyboxBinary(), ["sh", "-c", text], options)
      .toString()
      .trim();
  }

  test.each(PAUSE_CASES)("%j", async ({ sentinels, isOwner = true, isReplica, mayHaveSuccessor, stays }) => {
    const replies = sentinels.map((line, at) => {
      const [ip, epoch, electing] = line.split(" ");
      if (epoch === undefined) return `"${at} master") ${ip === "idle" ? "echo ERR" : ""};;`;
      const flags = electing === undefined ? "master" : "master,failover_in_progress";
      return `"${at} master") printf '%s\\n' ip ${ip} port 6379 config-epoch ${epoch} flags ${flags};;`;
    });
    const output = await sh(`
      sentinel_addresses() { seq ${sentinels.length - 1}; }
      good_replicas() { echo b 6379; }
      cli() { case "$2 \${5:-$4}" in
        ${replies.join("\n")}
        *replicas) printf '%s\\n' name b ip b port 6379;;
        "0 role") echo ${isReplica ? "slave" : "master"};;
        "b role") echo ${mayHaveSuccessor ? "master" : "slave"};;
        *list) echo "id=1 name=redis-ha age=99 idle=${isOwner ? 10 : 9} flags=N";;
        *unpause) echo unpaused >&3; echo OK;;
      esac; }
      end_hold`);
    expect(output).toBe(stays === undefined ? "unpaused" : `writes stay held, because ${stays}`);
  });

  test.each([
    { replicas: 1, value: 0, sets: "" },
    { replicas: 2, value: 0, sets: "1" },
    { replicas: 4, value: 1, sets: "2" },
    { replicas: 2, value: 2, sets: "" },
    { replicas: 2, value: 0, highest: 1, sets: "" },
    { replicas: 2, value: 0, highest: 1, away: true, sets: "1" },
    { replicas: 4, value: 0, env: { [ENV.minReplicasToWrite]: "0" }, sets: "" },
    { replicas: 4, value: 1, env: { [ENV.minReplicasToWrite]: "1", [ENV.minReplicasMayRise]: "yes" }, sets: "2" },
  ])("min-replicas-to-write: %j", async ({ replicas, value, highest = 0, away = false, env, sets }) => {
    const standIns = `good_replicas() { seq ${replicas}; }; handlers_are_away() { ${away}; }; own() { echo $4 >&3; }`;
    expect(await sh(`${standIns}; highest=${highest} quick_rounds=0; raise_min_replicas master ${value}`, env)).toBe(sets);
  });
});

describe.concurrent("with real servers", () => {
  async function start({ onTestFinished }: TestContext, shell: "dash" | "ash"): Promise<readonly [Pod, Pod, Sandbox]> {
    const sandbox = await Sandbox.make(await serverBinary(shell === "ash" ? "valkey 9.1" : "redis 7.0"), shell);
    onTestFinished(() => sandbox.close());
    const pods = await startPair(sandbox);
    // In a hand-over, the votes keep the sentinels from replacing the held master.
    for (const pod of pods) await pod.callSentinel("sentinel", "set", GROUP, "down-after-milliseconds", "600000");
    await untilKnown(...pods);
    return [...pods, sandbox];
  }

  async function hold(pod: Pod): Promise<void> {
    await pod.call("config", "set", MAX_LAG, HELD);
    await pod.call("client", "pause", String(TRANSFER.holdMs), "write");
  }

  const logs = (pod: Pod, text: string): Promise<boolean> =>
    until(text, async () => (await pod.redis.log()).includes(text), 60_000);

  test("a held master takes writes again as soon as half of the sentinels name it", async (context) => {
    const [master, replica] = await start(context, "ash");
    for (const pod of [master, replica]) pod.sentinel.signal("SIGSTOP");
    await hold(master);
    await logs(master, "writes stay held, because most sentinels do not answer");
    replica.sentinel.signal("SIGCONT");
    await logs(master, "ended the hold");
    expect([await master.call("set", "a", "b"), await master.config(MAX_LAG)]).toEqual([["OK"], { [MAX_LAG]: "10" }]);
  });

  test("a held master stays held beside a promoted replica, and follows it when the sentinels name it", async (context) => {
    const [master, replica] = await start(context, "dash");
    await hold(master);
    await replica.call("replicaof", "no", "one");
    // Sentinel would demote the replica after 8 s, unless it counts the master as down.
    for (const pod of [master, replica])
      await pod.callSentinel("sentinel", "set", GROUP, "quorum", "3", "down-after-milliseconds", "2000");
    await logs(master, "writes stay held, because another server may have been promoted");
    for (const [to, from] of [
      [master, replica],
      [replica, master],
    ] as const) {
      const [id] = await from.callSentinel("sentinel", "myid");
      await to.callSentinel("publish", "__sentinel__:hello", [from.ip, 26379, id, 9, GROUP, replica.ip, 6379, 9].join());
    }
    await logs(master, "ended the hold");
    expect(await master.role()).toBe(`slave ${replica.ip} 6379 connected`);
  });

  test("a master with two replicas stops taking writes when it loses them", async (context) => {
    const [master, replica, sandbox] = await start(context, "ash");
    const other = await sandbox.pod("2");
    other.startRedis([]);
    await logs(master, "raised min-replicas-to-write to 1");
    for (const pod of [replica, other]) pod.redis.kill();
    await until("no replica", async () => (await master.info("replication")).connected_slaves === "0");
    expect((await master.call("set", "a", "b")).join()).toContain("NOREPLICAS");
  });
});

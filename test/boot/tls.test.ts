/**
 * Tests groups with TLS. The boot scripts, Redis and Sentinel must use only TLS. They must switch to a renewed
 * certificate, even if another CA has signed it.
 */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { beforeAll, expect, test } from "vitest";
import { ENV, SENTINEL_PORT, TLS_FILES } from "../../model/names.ts";
import { oldestRedis, type ServerBinary, serverBinaries } from "../servers/install.ts";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { NAME, renew, selfSigned } from "./certificates.ts";
import { GROUP, type Pod } from "./pod.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

/** After a certificate renewal the sentinels restart one by one. To save time, they restart 5 s apart, not 10 s. */
const TURN = { REDIS_HA_TURN_S: "5" };

let servers: readonly ServerBinary[] = [];
beforeAll(async () => {
  servers = await serverBinaries();
});

/** Whether the server's certificate is valid for a client that trusts only the newest CA. */
function isTrusted(pod: Pod, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connectTls({ host: pod.ip, port, ca: pod.shared.tls?.authority, servername: NAME });
    const end = (verdict: boolean): void => {
      socket.destroy();
      resolve(verdict);
    };
    socket.once("secureConnect", () => end(true));
    socket.once("error", () => end(false));
  });
}

/** Sends PING without TLS; returns everything that the server sends. */
function pingWithoutTls(ip: string, port: number): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host: ip, port }, () => socket.write("PING\r\n"));
    let text = "";
    socket.on("data", (chunk) => {
      text += String(chunk);
    });
    socket.on("error", () => undefined);
    socket.on("close", () => resolve(text));
    socket.setTimeout(2000, () => socket.destroy());
  });
}

async function untilWhole(pods: readonly Pod[], master: Pod): Promise<void> {
  for (const pod of pods) {
    await until(`the sentinel ${pod.ip} to see all`, async () => {
      const state = await pod.monitored();
      return (
        state.ip === master.ip && state.flags === "master" && state["num-other-sentinels"] === "2" && state["num-slaves"] === "2"
      );
    });
    if (pod !== master)
      await until(`the link of ${pod.ip}`, async () => (await pod.role()) === `slave ${master.ip} 6379 connected`);
  }
}

test.concurrent.each(SUPPORTED)(
  "%s: replication, sentinels, a renewed certificate of another CA, and a hand-over",
  async (name) => {
    const sandbox = await Sandbox.make(await serverBinary(name), name.startsWith("valkey") ? "ash" : "dash");
    try {
      const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")] as const;
      const [first, second, third] = pods;
      await renew(sandbox, join(first.home, "certificates"));
      await sandbox.publish(pods);
      for (const pod of pods) {
        pod.startSentinel(TURN);
        pod.startRedis([]);
      }
      for (const pod of pods) expect(await pod.up()).toMatch(/^slave .* 6378 connect/);
      await first.call("replicaof", "no", "one");
      for (const pod of [second, third]) await pod.call("replicaof", first.ip, "6379");
      for (const pod of pods) {
        expect(await pod.callSentinel("sentinel", "monitor", GROUP, first.ip, "6379", "2")).toEqual(["OK"]);
        expect(await pod.callSentinel("sentinel", "set", GROUP, "auth-pass", PASSWORD)).toEqual(["OK"]);
      }
      await untilWhole(pods, first);
      expect(await pingWithoutTls(first.ip, 6379)).not.toContain("PONG");
      expect(await pingWithoutTls(first.ip, SENTINEL_PORT)).not.toContain("PONG");

      await renew(sandbox, join(first.home, "certificates"));
      for (const pod of pods) await until(`the new certificate of ${pod.ip}`, () => isTrusted(pod, 6379), 20_000);
      let remaining: Pod[] = [...pods];
      while (remaining.length > 0) {
        const ended = await until(
          "a sentinel to end",
          async () => remaining.find(({ sentinel }) => sentinel.code !== undefined),
          30_000,
        );
        expect(
          remaining.filter(({ sentinel }) => sentinel.code !== undefined),
          "one at a time",
        ).toEqual([ended]);
        // Restart the container, as the kubelet does.
        ended.startSentinel(TURN);
        await until(`the new certificate of the sentinel ${ended.ip}`, () => isTrusted(ended, SENTINEL_PORT));
        remaining = remaining.filter((pod) => pod !== ended);
      }
      await untilWhole(pods, first);
      expect((await first.monitored())["config-epoch"], "there was no failover").toBe("0");

      await first.seesElectable();
      await first.call("set", "key", "value");
      const { code, log } = await first.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "0" });
      expect(code, log).toBe(0);
      expect(await first.role()).toMatch(/^slave /);
      const master = (await second.role()) === "master" ? second : third;
      expect(await master.call("get", "key")).toEqual(["value"]);
    } finally {
      await sandbox.close();
    }
  },
);

test("after the expiry of its certificate the server still loads a renewed one, and the sentinel ends to restart with it", async () => {
  const [binary] = servers;
  if (binary === undefined) throw new Error("no server");
  const sandbox = await Sandbox.make(binary);
  try {
    const pod = await sandbox.pod("0");
    await renew(sandbox, join(pod.home, "certificates"), 8000);
    pod.startSentinel(TURN);
    pod.startRedis([]);
    await pod.up();
    await until("the expiry of the certificate", async () => !(await isTrusted(pod, 6379)), 20_000);
    await renew(sandbox, join(pod.home, "certificates"));
    await until("the new certificate of the server", () => isTrusted(pod, 6379), 20_000);
    await until("the sentinel to end", async () => pod.sentinel.code !== undefined, 30_000);
  } finally {
    await sandbox.close();
  }
});

test("a missing file is reported, and no server starts", async () => {
  const [binary] = servers;
  if (binary === undefined) throw new Error("no server");
  const sandbox = await Sandbox.make(binary);
  try {
    const pod = await sandbox.pod("0");
    const folder = join(pod.home, "certificates");
    await mkdir(folder);
    await writeFile(join(folder, TLS_FILES.certificate), "");
    sandbox.tls = { folder, name: NAME, authority: "" };
    pod.startRedis([]);
    pod.startSentinel();
    expect(await pod.redis.ended).toBe(1);
    expect(await pod.sentinel.ended).toBe(1);
    for (const running of [pod.redis, pod.sentinel])
      expect(await running.log()).toContain(
        `cannot read ${folder}/tls.key as user 0: does the Secret of the annotation redis-ha.io/tls have the key tls.key?`,
      );
  } finally {
    await sandbox.close();
  }
});

test.for([
  ["an adopted server with TLS of its own", { [ENV.tlsAdopted]: "yes" }, ["--tls-port", "6379"], "yes"],
  ["an adopted server that had no TLS", { [ENV.tlsAdopted]: "yes" }, [], "no"],
  ["a server that was never plain", {}, ["--tls-port", "6379"], "no"],
] as const)(
  "%s: the default of tls-auth-clients, in the server and its sentinel",
  async ([, env, args, expected], { onTestFinished }) => {
    const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
    onTestFinished(() => sandbox.close());
    const pod = await sandbox.pod("0");
    await renew(sandbox, join(pod.home, "certificates"));
    pod.startSentinel({ REDIS_HA_SLOT_WAIT_S: "30" });
    pod.startRedis(args, { env });
    const written = await until("the configuration", () =>
      readFile(join(pod.home, "redis/redis.conf"), "utf8").catch(() => false as const),
    );
    expect(written).toContain(`\ntls-auth-clients ${expected}\n`);
    await until("the sentinel", async () => (await pod.sentinel.log()).includes("Sentinel ID"));
    expect(await pod.callSentinel("ping")).toEqual(expected === "yes" ? [] : ["PONG"]);
  },
);

test.concurrent("a sentinel demands a certificate while its server is late, and restarts when that server demands none", async (context) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  context.onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod("0");
  await renew(sandbox, join(pod.home, "certificates"));
  pod.startSentinel(TURN);
  await until("the sentinel", async () => (await pod.sentinel.log()).includes("Sentinel ID"));
  expect(await pod.callSentinel("ping")).toEqual([]);
  pod.startRedis([]);
  await until("the sentinel to end", async () => pod.sentinel.code !== undefined, 45_000);
  pod.startSentinel(TURN);
  await until("an answer", async () => (await pod.callSentinel("ping"))[0] === "PONG");
});

test.concurrent("a pod with only a sentinel demands a certificate if the master does", async ({ onTestFinished }) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  onTestFinished(() => sandbox.close());
  const [pod, master] = [await sandbox.pod("0"), await sandbox.pod()];
  await renew(sandbox, join(pod.home, "certificates"), undefined, true);
  const env = { ...TURN, [ENV.role]: "sentinel" };
  master.startRedis(["--tls-auth-clients", "yes"]);
  pod.startSentinel(env);
  const monitor = ["sentinel", "monitor", GROUP, master.ip, "6379", "2"];
  await until("the sentinel", async () => (await pod.callSentinel(...monitor))[0] === "OK");
  await until("the sentinel to end", async () => pod.sentinel.code !== undefined, 45_000);
  pod.startSentinel(env);
  await until("the sentinel again", () => isTrusted(pod, SENTINEL_PORT));
  expect(await pod.callSentinel("ping")).toEqual([]);
});

/** A stand-in for Redis 8.12: its client and its Sentinel refuse the group's certificate, unless they are told to ignore the names. */
async function checkNames(sandbox: Sandbox): Promise<void> {
  const { server, cli } = sandbox.binary;
  const refuse = "{ echo 'Could not negotiate a TLS connection: IP address mismatch' >&2; exit 1; }";
  await sandbox.fake(
    "redis-cli",
    `case " $* " in *' --no-verify-hostname '* | *' --version '*) ;; *' --tls '*) ${refuse} ;; esac
    for word; do shift; [ "$word" = --no-verify-hostname ] || set -- "$@" "$word"; done
    exec ${cli} "$@"`,
  );
  await sandbox.fake(
    "redis-server",
    `case " $* " in
    ' --version ') echo 'Redis server v=8.12.2 sha=00000000:0' && exit ;;
    *' --sentinel '*) grep -qx 'sentinel tls-verify-hostnames no' "$1" || ${refuse}; sed -i /tls-verify-hostnames/d "$1" ;;
    *' --include '*) sed -i /replica-full-sync-buffer-limit/d "$2" ;;
    esac
    exec ${server} "$@"`,
  );
}

test.concurrent.for(["a stand-in that checks names", ...SUPPORTED.slice(-1)])(
  "%s: the sentinel, our probe and the user's accept a certificate without their address",
  async (name, { onTestFinished }) => {
    const isStandIn = !SUPPORTED.includes(name);
    const sandbox = await Sandbox.make(isStandIn ? await oldestRedis() : await serverBinary(name), "dash", "");
    onTestFinished(() => sandbox.close());
    if (isStandIn) await checkNames(sandbox);
    const pod = await sandbox.pod("0");
    const folder = join(pod.home, "certificates");
    await renew(sandbox, folder);
    pod.startRedis([]);
    pod.startSentinel({ REDIS_HA_SLOT_WAIT_S: "30" });
    await pod.up();
    await pod.call("replicaof", "no", "one");
    expect(await pod.probe()).toBe(0);
    await until(
      "the sentinel",
      async () => (await pod.callSentinel("sentinel", "monitor", GROUP, pod.ip, "6379", "1"))[0] === "OK",
    );
    await until("the sentinel to reach the server", async () => Boolean((await pod.monitored()).runid));

    await until("the watcher", async () => (await pod.redis.log()).includes("this server is the master"));
    const ping = (authority: string): string[] => [
      `${sandbox.binary.name}-cli`,
      "-h",
      pod.ip,
      "--tls",
      "--cacert",
      authority,
      "ping",
    ];
    expect(await pod.readinessProbe(...ping(join(folder, "ca.crt")))).toBe(0);
    expect(await pod.readinessProbe("sh", "-c", `${ping(join(folder, "ca.crt")).join(" ")} | grep PONG`)).toBe(0);
    await writeFile(join(pod.home, "other.crt"), (await selfSigned()).cert);
    expect(await pod.readinessProbe(...ping(join(pod.home, "other.crt"))), "with another CA").not.toBe(0);
  },
);

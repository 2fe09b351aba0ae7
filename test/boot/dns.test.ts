/** A failed DNS lookup means that the other pods are unknown, and not that there are none. */
import { execFile } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, type TestContext, test } from "vitest";
import { busyboxBinary } from "../servers/install.ts";
import { reserveNetwork } from "../servers/network.ts";
import { serverBinary } from "../servers/supported.ts";
import { guardBinary } from "./guard-binary.ts";
import { startPair, untilKnown } from "./pair.ts";
import { Sandbox } from "./sandbox.ts";

const LIBRARY = join(import.meta.dirname, "../../docker/boot/lib.sh");

function run(program: string, words: readonly string[]): Promise<{ code: number; output: string }> {
  return new Promise((resolve) => {
    execFile(program, words, (error, output) => resolve({ code: Number(error?.code ?? 0), output }));
  });
}

async function newSandbox({ onTestFinished }: TestContext): Promise<Sandbox> {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  onTestFinished(() => sandbox.close());
  return sandbox;
}

describe.concurrent("without DNS", () => {
  test("a master hands over through the peers of its own sentinel, and logs the outage once", async (context) => {
    const sandbox = await newSandbox(context);
    const [master, replica] = await startPair(sandbox);
    await untilKnown(master, replica);
    for (const pod of [master, replica]) await pod.seesElectable();
    await sandbox.fake("resolver", "exit 1");
    const { log } = await master.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "0" });
    expect(await replica.role(), log).toBe("master");
    expect(`${log}${await master.redis.log()}`).toContain("error: DNS does not answer for cache-sentinel");
    expect(log.split("DNS does not answer").length - 1).toBeLessThanOrEqual(1);
  });

  test.for([
    ["exit 1", "still the master after"],
    ["exit 0", "has no replica, so there is no switchover"],
  ] as const)("a master without a replica ends early only if DNS says that it is alone: %s", async ([resolver, end], context) => {
    const sandbox = await newSandbox(context);
    await sandbox.fake("resolver", resolver);
    const master = await sandbox.pod();
    master.startRedis([]);
    await master.up();
    await master.call("replicaof", "no", "one");
    expect((await master.preStop({ REDIS_HA_GRACE_S: "13" })).log).toContain(end);
  });

  test.for([
    ["only its own sentinel answers", ["1 m 6379 2 own 2 5000 10000 1 0"], false],
    ["its own sentinel knows no peer yet", ["1 m 6379 0 own 2 5000 10000 1 0"], false],
    ["one of four peers reaches the master", ["1 m 6379 4 a 3 5000 10000 1 0"], false],
    ["one of two peers reaches the master", ["1 m 6379 2 a 2 5000 10000 1 0"], true],
  ] as const)("the check for a partition, if %s", async ([, answers, isReached]) => {
    const script = `. ${LIBRARY}; HA_LOCAL=own; sentinel_addresses() { return 1; }; line "$1" | is_reached m 6379`;
    const { code } = await run(await busyboxBinary(), ["sh", "-c", script, "sh", answers.join("\n")]);
    expect(code === 0).toBe(isReached);
  });
});

describe.concurrent("`guard resolve`, with a stand-in for the cluster's DNS", () => {
  const RCODE = { ok: 0, serverFailure: 2, noSuchName: 3, refused: 5 } as const;
  const HEADER_BYTES = 12;
  const TYPE_A = 1;

  /** Only names in the domain `shop` get `rcode`, and with RCODE.ok the addresses 10.0.0.1 and 10.0.0.2. */
  function replyTo(query: Buffer, rcode: number): Buffer {
    const code = query.includes("\x04shop") ? rcode : RCODE.noSuchName;
    const hosts = code === RCODE.ok && query.readUInt16BE(query.length - 4) === TYPE_A ? [1, 2] : [];
    const header = Buffer.from([query[0] ?? 0, query[1] ?? 0, 0x81, 0x80 | code, 0, 1, 0, hosts.length, 0, 0, 0, 0]);
    const records = hosts.map((host) => Buffer.from([0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 5, 0, 4, 10, 0, 0, host]));
    return Buffer.concat([header, query.subarray(HEADER_BYTES), ...records]);
  }

  test.for([
    ["the addresses", RCODE.ok, 5, { code: 0, output: "10.0.0.1\n10.0.0.2\n" }],
    ["the addresses, also with ndots:0", RCODE.ok, 0, { code: 0, output: "10.0.0.1\n10.0.0.2\n" }],
    ["no address for a name that does not exist", RCODE.noSuchName, 5, { code: 0, output: "" }],
    ["an error if the server fails", RCODE.serverFailure, 5, { code: 1, output: "" }],
    ["an error if the server refuses", RCODE.refused, 5, { code: 1, output: "" }],
    ["an error if the server is silent", undefined, 5, { code: 1, output: "" }],
  ] as const)("gives %s", async ([, rcode, ndots, expected], { onTestFinished }) => {
    const address = `${await reserveNetwork()}.53`;
    const folder = await mkdtemp(join(tmpdir(), "redis-ha-dns-"));
    const server = createSocket("udp4", (query, from) => {
      if (rcode !== undefined) server.send(replyTo(query, rcode), from.port, from.address);
    });
    onTestFinished(async () => {
      server.close();
      await rm(folder, { recursive: true });
    });
    await once(server.bind(53, address), "listening");
    const config = join(folder, "resolv.conf");
    await writeFile(config, `search shop.svc.cluster.local\nnameserver ${address}\noptions ndots:${ndots} timeout:3\n`);
    const script = 'mount --bind "$0" /etc/resolv.conf && exec "$1" resolve cache-sentinel';
    expect(await run("unshare", ["--mount", "sh", "-c", script, config, await guardBinary()])).toEqual(expected);
  });
});

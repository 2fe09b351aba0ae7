/** Tests a real Redis without redis-ha ("plain") after an interrupted data migration into or out of a group. */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { Redis } from "ioredis";
import { expect, onTestFinished, test, vi } from "vitest";
import { promotePlainReplica } from "../../../handlers/act/left-replica.ts";
import { CpuBudget } from "../../../handlers/limits/cpu-budget.ts";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import type { Address, OutsiderFact } from "../../../model/facts.ts";
import { expand } from "../../scenarios/expand.ts";
import { freePort, redisServer, startServer, type TestServer } from "./server.ts";

const binary = await redisServer();

const IP = "127.0.0.1";
const WAIT_MS = 20_000;

async function start(options: readonly string[] = []): Promise<TestServer> {
  const server = await startServer(binary, await freePort(), options);
  onTestFinished(() => server.stop());
  return server;
}

/** Starts a replica of the server at `masterPort`, and waits until the replica's INFO contains `line`. */
async function replicaOf(masterPort: number, line: string): Promise<{ address: Address; client: Redis }> {
  const { port } = await start(["--replicaof", IP, String(masterPort)]);
  const client = new Redis(port, IP);
  onTestFinished(() => client.disconnect());
  await vi.waitFor(async () => expect(await client.info("replication")).toContain(line), WAIT_MS);
  return { address: { ip: IP, port }, client };
}

/** Starts a master that announces a full copy and never sends it. Returns its port. */
async function masterWithoutCopy(): Promise<number> {
  const answers: Record<string, string> = { PING: "PONG", REPLCONF: "OK", PSYNC: `FULLRESYNC ${"a".repeat(40)} 0` };
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.on("data", (data) => {
      for (const [command] of data.toString().matchAll(/PING|REPLCONF|PSYNC/g)) socket.write(`+${answers[command]}\r\n`);
    });
  });
  await once(server.listen(0, IP), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const promote = async (address: Address, lastMaster: string): Promise<boolean> =>
  await promotePlainReplica(address, lastMaster, [], () => true, {});

test("the replies of a plain replica count against the CPU budget of its namespace", async () => {
  const { address } = await replicaOf(await freePort(), "master_link_status:down");
  const cpu = new CpuBudget();
  const charge = vi.spyOn(cpu, "charge");
  expect(await promotePlainReplica(address, "10.0.0.1", [], () => true, { cpu })).toBe(true);
  expect(charge).toHaveBeenCalled();
});

test("a plain replica whose master has ended becomes a master", async () => {
  const { address, client } = await replicaOf(await freePort(), "master_link_status:down");
  await promote(address, "10.0.0.1");
  expect(await client.set("key", "value")).toBe("OK");
});

test("a plain replica that waits for a copy becomes a master only if the copy comes from the last master", async () => {
  const { address, client } = await replicaOf(await masterWithoutCopy(), "master_sync_in_progress:1");
  expect(await promote(address, "10.0.0.1")).toBe(false);
  await promote(address, IP);
  expect(await client.set("key", "value")).toBe("OK");
});

test("a plain replica whose link looks up becomes a master only if the link leads to the last master", async () => {
  const master = await start(["--repl-diskless-sync-delay", "0"]);
  const { address, client } = await replicaOf(master.port, "master_link_status:up");
  // Simulate a power failure of the master's node: a stopped process does not close its connections either.
  master.signal("SIGSTOP");
  expect(await promote(address, "10.0.0.1")).toBe(false);
  await promote(address, IP);
  expect(await client.set("key", "value")).toBe("OK");
});

test("redis-ha connects again to a plain Redis whose pod has another address", async () => {
  const { port } = await start();
  const pod = expand({ outside: { f: "master 500 no-report" } }).outsiders[0] as OutsiderFact;
  const links = new GroupLinks({ masterName: "cache", wake: () => undefined, onEvent: () => undefined });
  onTestFinished(() => links.close());
  const stateAt = async (address: Address): Promise<string | undefined> =>
    (await links.readOutsiders([{ ...pod, address }]))[0]?.redis.state;
  expect(await stateAt({ ip: "127.0.0.2", port })).not.toBe("up");
  await vi.waitFor(async () => expect(await stateAt({ ip: IP, port })).toBe("up"), WAIT_MS);
});

/**
 * Tests a replica that waits on a dead connection to its master. test/scenarios/attach.yaml has more cases in which
 * redis-ha makes a replica reconnect.
 */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ActContext } from "../../../handlers/act/context.ts";
import { attach } from "../../../handlers/act/redis.ts";
import { stuckReplicas } from "../../../handlers/decide/replication/stuck-replicas.ts";
import { Link } from "../../../handlers/redis/link.ts";
import { type RedisMember, redisUp } from "../../../model/members.ts";
import { expand } from "../../scenarios/expand.ts";
import { freePort, redisServer, startServer } from "./server.ts";

const binary = await redisServer();

const IP = "127.0.0.1";
const WAIT_MS = 20_000;

const facts = expand({ redis: { a: "master 1000", b: "replica a 900 syncing" }, sentinels: { a: "a 7", b: "a 7" } });
const [master, replica] = redisUp(facts) as [RedisMember, RedisMember];

test("no replica connects again while the master lists an address of no pod", () => {
  const since = new Map([[replica.member.pod.uid, facts.at - 60_000]]);
  expect(stuckReplicas(facts, master, since).stuck).toEqual([replica.member]);
  const replicas = [{ ip: "192.0.2.1", port: 6379, online: false, offset: 0, lagS: 0 }];
  expect(stuckReplicas(facts, { ...master, redis: { ...master.redis, replicas } }, since).stuck).toEqual([]);
});

/** Starts a master that sends these replies and nothing else, like a master whose node then loses its power. */
async function silentMaster(replies: Record<string, string>): Promise<{ port: number; connections: () => number }> {
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.on("error", () => undefined);
    socket.on("data", (data) => {
      for (const [command] of data.toString().matchAll(/PING|REPLCONF|PSYNC/g))
        if (command in replies) socket.write(`+${replies[command]}\r\n`);
    });
  });
  await once(server.listen(0, IP), "listening");
  onTestFinished(() => void server.close());
  return { port: (server.address() as AddressInfo).port, connections: () => connections };
}

test.each<[string, Record<string, string>]>([
  ["handshake", {}],
  ["sync", { PING: "PONG", REPLCONF: "OK", PSYNC: `FULLRESYNC ${"a".repeat(40)} 0` }],
])("a real replica in the state %s opens a new connection to the same master", async (state, replies) => {
  const { port, connections } = await silentMaster(replies);
  const server = await startServer(binary, await freePort(), ["--replicaof", IP, String(port)]);
  onTestFinished(() => server.stop());
  const link = new Link({ host: IP, port: server.port, passwords: () => [], name: "redis-ha", onChange: () => undefined });
  onTestFinished(() => link.close());
  const waitsOn = (connection: number): Promise<void> =>
    vi.waitFor(async () => {
      expect(connections()).toBe(connection);
      expect(await link.call(["ROLE"])).toEqual(["slave", IP, port, state, -1]);
    }, WAIT_MS);
  await waitsOn(1);
  const context = { links: { redisLink: () => link }, say: () => undefined } as unknown as ActContext;
  await attach(context, { kind: "attach", member: replica.member, master: { ip: IP, port }, reconnect: true });
  await waitsOn(2);
});

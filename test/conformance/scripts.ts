/**
 * A script here is a sequence of commands that runs on both real and simulated servers. Each script returns its
 * observations without addresses, IDs or times, so that the two runs can be compared.
 */
import { createHash } from "node:crypto";
import { REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { GROUP, info, type ServerName, type TestServers, until, watched } from "./servers.ts";

export type Script = (servers: TestServers) => Promise<Readonly<Record<string, unknown>>>;

/** Observes Redis: roles, replication IDs ("histories"), refused writes, CLIENT PAUSE and CLIENT KILL. */
export const redis: Script = async (servers) => {
  const seen: Record<string, unknown> = {};
  const r1 = await servers.connection("r1");
  const r2 = await servers.connection("r2");
  const following = (connection: typeof r1) => () => info(connection, "master_link_status");
  seen["a write on a master"] = await r1.send("SET one 1");
  const firstHistory = await info(r1, "master_replid");
  seen.REPLICAOF = await r2.send(`REPLICAOF ${servers.ip("r1")} ${REDIS_PORT}`);
  seen["the same command again"] = await r2.send(`REPLICAOF ${servers.ip("r1")} ${REDIS_PORT}`);
  seen["the link comes up"] = await until(servers, "up", following(r2));
  seen["the role of the replica"] = await info(r2, "role");
  seen["the write was copied"] = (await info(r2, "db0")).split(",")[0];
  seen["the first replica begins a new history"] = (await info(r1, "master_replid")) !== firstHistory;
  seen["the master remembers no other history"] = [await info(r1, "master_replid2"), await info(r1, "second_repl_offset")];
  seen["one history"] = (await info(r1, "master_replid")) === (await info(r2, "master_replid"));
  seen["a write on a replica"] = await r2.send("SET two 2");
  await r1.send("SET two 2");
  const offsets = async (): Promise<string> =>
    String((await info(r1, "master_repl_offset")) === (await info(r2, "slave_repl_offset")));
  seen["offsets become equal"] = await until(servers, "true", offsets);
  seen["the master counts its replica"] = await until(servers, /state=online/, () => info(r1, "slave0")).then(
    (text) => /state=(\w+)/.exec(text)?.[1],
  );

  const writer = await servers.connection("r1");
  const publisher = await servers.connection("r1");
  seen["CLIENT PAUSE"] = await r1.send("CLIENT PAUSE 20000 WRITE");
  seen["a write while paused"] = await writer.send("SET three 3", 300);
  seen["PUBLISH while paused"] = await publisher.send("PUBLISH channel text", 300);
  seen["PING while paused"] = await r1.send("PING");
  seen["REPLICAOF of the replica while its master is paused"] = await r2.send("REPLICAOF NO ONE");
  seen["the promoted remembers the history"] = (await info(r2, "master_replid2")) === (await info(r1, "master_replid"));
  seen["up to its own offset"] = Number(await info(r2, "second_repl_offset")) - Number(await info(r2, "master_repl_offset"));
  seen["a new history"] = (await info(r2, "master_replid")) !== (await info(r1, "master_replid"));
  seen["the old master follows"] = await r1.send(`REPLICAOF ${servers.ip("r2")} ${REDIS_PORT}`);
  seen["its link"] = await until(servers, "up", following(r1));
  seen["it has taken the new history"] = (await info(r1, "master_replid")) === (await info(r2, "master_replid"));
  seen["and kept its keys"] = (await info(r1, "db0")).split(",")[0];
  seen.UNPAUSE = await r1.send("CLIENT UNPAUSE");
  seen["the write that waited, now on a replica"] = await writer.late(1000);
  seen["no connection was closed by REPLICAOF"] = [r1.closed, r2.closed, writer.closed];

  seen["min-replicas-to-write"] = await r2.send("CONFIG SET min-replicas-to-write 1 min-replicas-max-lag 10");
  seen["as it was set"] = await r2.send("CONFIG GET min-replicas-to-write");
  seen["a write with one replica"] = await until(servers, "OK", () => r2.send("SET four 4"));
  await r1.send("REPLICAOF NO ONE");
  seen["a write without one"] = await until(servers, "-NOREPLICAS", () => r2.send("SET five 5"));
  seen["serve-stale no"] = await r1.send("CONFIG SET replica-serve-stale-data no");
  await r1.send("REPLICAOF 127.0.0.1 1");
  seen["PING of a replica without a master"] = await until(servers, "-MASTERDOWN", () => r1.send("PING"));
  seen["a write on a replica without a master"] = await r1.send("SET six 6");
  seen["the link of a replica without a master"] = await info(r1, "master_link_status");
  seen.ROLE = (await r1.send("ROLE")).split(" ").slice(0, 3);

  const listener = await servers.connection("r1");
  await listener.send("SUBSCRIBE channel", 300);
  seen["CLIENT KILL normal"] = await r1.send("CLIENT KILL TYPE normal SKIPME yes");
  await servers.wait(300);
  seen["connections that stay open"] = { self: !r1.closed, writer: !writer.closed, listener: !listener.closed };
  seen["CLIENT KILL pubsub"] = await r1.send("CLIENT KILL TYPE pubsub");
  await servers.wait(300);
  seen["the listener"] = listener.closed;
  return seen;
};

/** Observes what a Redis server reports and which commands it accepts while it loads its data. */
export const loading: Script = async (servers) => {
  const seen: Record<string, unknown> = {};
  const keys = 300;
  const before = await servers.connection("r1");
  const replica = await servers.connection("r2");
  await replica.send(`REPLICAOF ${servers.ip("r1")} ${REDIS_PORT}`);
  seen["a replica, so that the file names the history"] = await until(servers, "up", () => info(replica, "master_link_status"));
  // Use hashes as values, so that compression cannot shrink the snapshot. The file must be large, because the loading
  // server answers commands only once per KiB that it reads (LOAD_SLOWLY in real.ts).
  const value = (key: number): string => createHash("sha512").update(String(key)).digest("hex");
  for (let key = 0; key < keys; key += 1) await before.send(`SET key:${key} ${value(key)}`);
  const [history, offset] = [await info(before, "master_replid"), await info(before, "master_repl_offset")];
  await servers.reload("r1");

  const r1 = await servers.connection("r1");
  const keysOf = async (): Promise<number> => Number(/keys=(\d+)/.exec(await info(r1, "db0"))?.[1] ?? 0);
  for (const key of ["loading", "role", "master_link_status", "master_repl_offset", "slave_repl_offset", "second_repl_offset"])
    seen[`${key} while it loads`] = await info(r1, key);
  seen["the history of the file is not reported yet"] = (await info(r1, "master_replid")) !== history;
  seen["some keys are missing"] = (await keysOf()) < keys;
  for (const command of ["PING", "SET a b", "REPLICAOF NO ONE", "CONFIG GET min-replicas-to-write", "CLIENT PAUSE 1 WRITE"])
    seen[`${command} while it loads`] = await r1.send(command);
  seen["ROLE while it loads"] = (await r1.send("ROLE")).split(" ").slice(0, 3);
  seen["still loading"] = await info(r1, "loading");

  seen["it has loaded"] = await until(servers, "0", () => info(r1, "loading"));
  seen["the history of the file"] = (await info(r1, "master_replid")) === history;
  seen["the offset of the file"] = Number(await info(r1, "slave_repl_offset")) >= Number(offset);
  seen["all keys"] = await keysOf();
  return seen;
};

/** Reads one value of INFO on a new connection, because a failover by Sentinel closes the existing connections. */
async function freshly(servers: TestServers, server: ServerName, key: string): Promise<string> {
  const connection = await servers.connection(server);
  const value = await info(connection, key);
  connection.close();
  return value;
}

const SENTINELS: readonly ServerName[] = ["s1", "s2", "s3"];
const ALIEN = "a".repeat(40);
const OTHER = "b".repeat(40);

/** Observes Sentinel: discovery, votes, hello messages, failure detection, failover stages and SENTINEL RESET. */
export const sentinel: Script = async (servers) => {
  const seen: Record<string, unknown> = {};
  const [r1, r2] = [await servers.connection("r1"), await servers.connection("r2")];
  await r2.send(`REPLICAOF ${servers.ip("r1")} ${REDIS_PORT}`);
  await until(servers, "up", () => info(r2, "master_link_status"));
  const connections = await Promise.all([servers.connection("s1"), servers.connection("s2"), servers.connection("s3")]);
  const [s1, s2, s3] = connections as [typeof r1, typeof r1, typeof r1];
  seen["an unknown group"] = (await s1.send(`SENTINEL MASTER ${GROUP}`)).slice(0, 4);
  for (const connection of connections) {
    seen.MONITOR = await connection.send(`SENTINEL MONITOR ${GROUP} ${servers.ip("r1")} ${REDIS_PORT} 2`);
    seen.SET = await connection.send(`SENTINEL SET ${GROUP} down-after-milliseconds 1500 failover-timeout 3000 parallel-syncs 1`);
    seen.DEBUG = await connection.send("SENTINEL DEBUG ping-period 500");
  }
  const all = async (key: string): Promise<string> =>
    (await Promise.all(connections.map((connection) => watched(connection, key)))).join(" ");
  seen["they meet"] = await until(servers, "2 2 2", () => all("num-other-sentinels"));
  seen["they find the replica"] = await until(servers, "1 1 1", () => all("num-slaves"), 15_000);
  seen.quorum = (await s1.send(`SENTINEL CKQUORUM ${GROUP}`)).slice(0, 4);
  seen["config-epoch at first"] = await all("config-epoch");

  const ask = (connection: typeof s1, epoch: number, candidate: string): Promise<string> =>
    connection.send(`SENTINEL IS-MASTER-DOWN-BY-ADDR ${servers.ip("r1")} ${REDIS_PORT} ${epoch} ${candidate}`);
  seen["asked without a candidate"] = await ask(s3, 5, "*");
  seen["a vote"] = (await ask(s3, 5, ALIEN)) === `0 ${ALIEN} 5`;
  seen["another candidate, the same epoch"] = (await ask(s3, 5, OTHER)) === `0 ${ALIEN} 5`;
  seen["an older epoch"] = (await ask(s3, 4, OTHER)) === `0 ${ALIEN} 5`;
  seen["a newer epoch"] = (await ask(s3, 6, OTHER)) === `0 ${OTHER} 6`;
  seen["another address"] = await s3.send(`SENTINEL IS-MASTER-DOWN-BY-ADDR 10.255.0.1 ${REDIS_PORT} 7 ${ALIEN}`);

  const ids = await Promise.all(connections.map((connection) => connection.send("SENTINEL MYID")));
  const events = await servers.connection("s1");
  await events.send("PSUBSCRIBE *", 300);
  const hello = (to: typeof s1, from: number, epoch: number, master: ServerName): Promise<string> =>
    to.send(
      `PUBLISH __sentinel__:hello ${servers.ip(SENTINELS[from] as ServerName)},${SENTINEL_PORT},${ids[from]},${epoch},${GROUP},${servers.ip(master)},${REDIS_PORT},${epoch}`,
    );
  seen["a hello that is not newer"] = [await hello(s1, 1, 0, "r2"), (await watched(s1, "ip")) === servers.ip("r1")];
  await r2.send("REPLICAOF NO ONE");
  await r1.send(`REPLICAOF ${servers.ip("r2")} ${REDIS_PORT}`);
  seen["a newer one"] = [
    await hello(s1, 1, 9, "r2"),
    (await watched(s1, "ip")) === servers.ip("r2"),
    await watched(s1, "config-epoch"),
  ];
  await servers.wait(200);
  seen["what s1 tells"] = events.channels.filter((channel) => /switch-master|config-update/.test(channel));
  const addresses = async (): Promise<string> =>
    (await all("ip"))
      .split(" ")
      .map((ip) => (ip === servers.ip("r2") ? "r2" : "r1"))
      .join(" ");
  seen["the others hear of it"] = await until(servers, "r2 r2 r2", addresses);
  seen["the former master is a replica"] = await until(servers, "1 1 1", () => all("num-slaves"));

  // Retry because of a race: a hello message can add another sentinel again right after SENTINEL RESET.
  seen["after RESET no other sentinel is known"] = await until(servers, "0", async () => {
    seen.RESET = await s2.send(`SENTINEL RESET ${GROUP}`);
    return await watched(s2, "num-other-sentinels");
  });
  seen["the epoch stays"] = await watched(s2, "config-epoch");
  seen["the others come back"] = await until(servers, "2", () => watched(s2, "num-other-sentinels"));
  seen["so does the replica"] = await until(servers, "1", () => watched(s2, "num-slaves"), 15_000);

  // Wait until s3 can start a failover again. Its votes above block it for 2 × failover-timeout (6 s).
  await until(servers, "up", () => freshly(servers, "r1", "master_link_status"));
  await servers.wait(7000);
  const listeners = await Promise.all(
    SENTINELS.map(async (name) => {
      const connection = await servers.connection(name);
      await connection.send("PSUBSCRIBE *", 300);
      return connection;
    }),
  );
  servers.kill("r2");
  seen["r1 is made master"] = await until(servers, "master", () => freshly(servers, "r1", "role"), 20_000);
  const masterNames = async (): Promise<string> =>
    (await all("ip"))
      .split(" ")
      .map((ip) => (ip === servers.ip("r1") ? "r1" : "r2"))
      .join(" ");
  seen["all name it"] = await until(servers, "r1 r1 r1", masterNames, 20_000);
  await servers.wait(500);
  const leader = listeners.find(({ channels }) => channels.includes("+elected-leader"));
  const STAGES =
    /^(\+sdown|\+odown|\+try-failover|\+elected-leader|\+failover-state-.*|\+selected-slave|\+promoted-slave|\+failover-end|\+switch-master)$/;
  const once = (channels: readonly string[]): string[] => [...new Set(channels.filter((channel) => STAGES.test(channel)))];
  seen["the leader's stages"] = once(leader?.channels ?? []);
  seen["the observers"] = listeners
    .filter((connection) => connection !== leader)
    .map(({ channels }) => channels.includes("+switch-master"));
  seen["epochs agree"] = new Set((await all("config-epoch")).split(" ")).size;
  seen["FAILOVER without a good replica"] = await s1.send(`SENTINEL FAILOVER ${GROUP}`);

  // Freeze the new master and all sentinels except the leader. The leader still reaches the quorum of 2: the other
  // sentinels' "master is down" replies about the old master stay valid for 5 s.
  const alone = leader === undefined ? undefined : connections[listeners.indexOf(leader)];
  for (const name of ["r1", ...SENTINELS] as const) if (connections[SENTINELS.indexOf(name)] !== alone) servers.freeze(name);
  const flags = alone === undefined ? "(never: no leader)" : await until(servers, /o_down/, () => watched(alone, "flags"));
  seen["the leader alone finds that the next master is objectively down"] = flags.split(",").includes("o_down") || flags;
  return seen;
};

/**
 * Observes how Sentinel handles passwords, stalled servers and TILT mode. Two sentinels run with a quorum of 3, so no
 * failover can start.
 */
export const watching: Script = async (servers) => {
  const seen: Record<string, unknown> = {};
  const password = "the-password";
  const r2 = await servers.connection("r2");
  await r2.send(`REPLICAOF ${servers.ip("r1")} ${REDIS_PORT}`);
  seen["with masterauth the link comes up"] = await until(servers, "up", () => info(r2, "master_link_status"));
  const [s1, s2] = [await servers.connection("s1"), await servers.connection("s2")];
  const monitor = `SENTINEL MONITOR ${GROUP} ${servers.ip("r1")} ${REDIS_PORT} 3`;
  const options = "down-after-milliseconds 1500 failover-timeout 3000 parallel-syncs 1";
  seen.MONITOR = [await s1.send(monitor), await s2.send(monitor)];
  seen["with the password"] = await s1.send(`SENTINEL SET ${GROUP} auth-pass ${password} ${options}`);
  seen["without it"] = await s2.send(`SENTINEL SET ${GROUP} ${options}`);
  seen["the sentinel with the password sees the master and the replica"] = await until(servers, "master 1", async () => {
    return `${await watched(s1, "flags")} ${await watched(s1, "num-slaves")}`;
  });
  const DOWN = "s_down,master,disconnected";
  seen["the sentinel without it sees the master as down"] = await until(servers, DOWN, () => watched(s2, "flags"));
  seen["and knows no replica and no sentinel"] = [await watched(s2, "num-slaves"), await watched(s2, "num-other-sentinels")];
  seen["the other sentinel does not know the sentinel without the password"] = await watched(s1, "num-other-sentinels");
  seen["auth-pass later"] = await s2.send(`SENTINEL SET ${GROUP} auth-pass ${password}`);
  seen["it sees the group"] = await until(servers, "master 1 1", async () => {
    return `${await watched(s2, "flags")} ${await watched(s2, "num-slaves")} ${await watched(s2, "num-other-sentinels")}`;
  });
  seen["and is seen"] = await until(servers, "1", () => watched(s1, "num-other-sentinels"));

  const other = async (): Promise<string> => ((await s1.send(`SENTINEL SENTINELS ${GROUP}`)).includes("s_down") ? "down" : "up");
  seen["a wrong password for other sentinels"] = await s1.send("SENTINEL CONFIG SET sentinel-pass wrong");
  seen["the other one counts as down"] = await until(servers, "down", other);
  const hash = createHash("sha256").update("wrong").digest("hex");
  seen["the other one accepts it"] = await s2.send(`ACL SETUSER default #${hash}`);
  await servers.wait(2500);
  seen["a refused login is not repeated"] = await other();
  seen["the right password again"] = await s1.send(`SENTINEL CONFIG SET sentinel-pass ${password}`);
  seen["the other one counts again"] = await until(servers, "up", other);

  const seenDown = async (): Promise<string | undefined> =>
    (await until(servers, /^s_down/, () => watched(s1, "flags"))).split(",")[0];
  const isPingOld = async (): Promise<string> => String(Number(await watched(s1, "last-ping-sent")) >= 1000);
  const saidDown = async (): Promise<string> =>
    (await s2.send(`SENTINEL IS-MASTER-DOWN-BY-ADDR ${servers.ip("r1")} ${REDIS_PORT} 0 *`)).split(" ")[0] ?? "";
  servers.freeze("r1");
  await servers.wait(700);
  servers.thaw("r1");
  await servers.wait(1500);
  seen["shorter than down-after"] = await watched(s1, "flags");
  servers.freeze("r1");
  seen["longer than that"] = await seenDown();
  seen["its oldest PING is over a second old"] = await until(servers, "true", isPingOld);
  seen["the other one says so when it is asked"] = await until(servers, "1", saidDown);
  servers.thaw("r1");
  seen["it goes on"] = await until(servers, "master", () => watched(s1, "flags"));
  seen["no PING is over a second old"] = await until(servers, "false", isPingOld);

  servers.freeze("s2");
  await servers.wait(2500);
  servers.thaw("s2");
  seen["a sentinel that was stopped is in TILT"] = await until(servers, "1", () => info(s2, "sentinel_tilt"));
  servers.freeze("r1");
  seen["the other one sees the master down"] = await seenDown();
  await servers.wait(1500);
  seen["in TILT it reports no server as down"] = await saidDown();
  servers.thaw("r1");
  Object.assign(seen, await refused(servers));
  return seen;
};

/**
 * Observes a replica (r2) whose master (r1) refuses to sync. r1 becomes a replica of an unreachable address, which is
 * how redis-ha's boot script starts a server. r2 then keeps trying to reconnect (docs/design/failover.md).
 */
async function refused(servers: TestServers): Promise<Record<string, unknown>> {
  const seen: Record<string, unknown> = {};
  const [r1, r2] = [await servers.connection("r1"), await servers.connection("r2")];
  seen["in step before"] = await until(servers, "up", () => info(r2, "master_link_status"));
  const history = await info(r2, "master_replid");
  const offset = Number(await info(r2, "slave_repl_offset"));
  await r1.send("CONFIG SET replica-serve-stale-data no");
  await r1.send("REPLICAOF 127.0.0.1 1");
  await servers.wait(1500);
  seen["a master that becomes a replica keeps its own replica"] = await info(r2, "master_link_status");
  await r1.send("CLIENT KILL TYPE replica");
  seen["cut off from it the replica seems to copy"] = await until(servers, "1", () => info(r2, "master_sync_in_progress"));
  seen["its link"] = await info(r2, "master_link_status");
  seen["it has kept its offset"] = Number(await info(r2, "slave_repl_offset")) >= offset;
  seen["and its history"] = (await info(r2, "master_replid")) === history;
  return seen;
}

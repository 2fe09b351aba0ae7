/** The preStop hook hands over without a lost write, and ends within the grace period. */
import { readFile } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { AWAITED_PARAMETER, STOP_PARAMETER } from "../../handlers/decide/rules/stopping.ts";
import { ENV } from "../../model/names.ts";
import { PROXIES, TRANSFER } from "../../model/timing.ts";
import { sandboxOf } from "./crashed-pod.ts";
import { startPair, untilKnown } from "./pair.ts";
import { GROUP, type Pod } from "./pod.ts";
import { PASSWORD, type Sandbox } from "./sandbox.ts";
import { pause, until } from "./wait.ts";

const newSandbox = (context: TestContext): Promise<Sandbox> => sandboxOf(context, "redis 7.0");

async function addReplica(sandbox: Sandbox, master: Pod): Promise<Pod> {
  const other = await sandbox.pod("2");
  other.startRedis([]);
  await other.up();
  await other.call("replicaof", master.ip, "6379");
  return other;
}

/** Makes preStop assume that the handlers are connected: opens a connection with their client name. */
async function connectAsHandlers(master: Pod): Promise<Socket> {
  const handlers = connect({ host: master.ip, port: 6379 });
  handlers.write(`AUTH ${JSON.stringify(PASSWORD)}\r\nCLIENT SETNAME redis-ha\r\n`);
  const timer = setInterval(() => handlers.write("PING\r\n"), 500);
  handlers.on("error", () => undefined).on("close", () => clearInterval(timer));
  await until("the name", async () => (await master.call("client", "list")).some((line) => line.includes(" name=redis-ha ")));
  return handlers;
}

test.concurrent("preStop ends after the handlers have moved the role, but not before kube-proxy has applied the change", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  const hook = master.preStop({ REDIS_HA_GRACE_S: "100", REDIS_HA_PRESTOP_HANDLERS_S: "90" });
  await pause(500);
  await replica.call("replicaof", "no", "one");
  const moved = Date.now();
  await master.call("replicaof", replica.ip, "6379");
  const { code, log } = await hook;
  expect({ code, log }).toEqual({ code: 0, log: "redis-ha: prestop: this server has been a replica for 3 s, and ends\n" });
  expect(Date.now() - moved).toBeGreaterThan(2 * PROXIES.minSyncMs);
});

test.concurrent("preStop without any sentinel ends within its time limit and leaves a master that takes writes", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  for (const pod of [master, replica]) pod.sentinel.kill();
  const { code, log } = await master.preStop({ REDIS_HA_GRACE_S: "9", REDIS_HA_PRESTOP_HANDLERS_S: "1" });
  expect(code).toBe(0);
  expect(log).toContain("do not name this server as the master");
  expect(log).toContain("still the master after 4 s, ending nevertheless");
  expect(await master.call("set", "a", "b")).toEqual(["OK"]);
});

test.concurrent("writes go on if a replica does not catch up", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  replica.redis.signal("SIGSTOP");
  const { code, log } = await master.preStop({ REDIS_HA_GRACE_S: "8", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  replica.redis.signal("SIGCONT");
  expect(code).toBe(0);
  expect(log).toContain("still the master after 3 s, ending nevertheless");
  expect(await master.call("set", "a", "b")).toEqual(["OK"]);
});

test.concurrent("preStop asks for a failover only if every replica has every write, because Sentinel may choose any of them", async (context) => {
  const sandbox = await newSandbox(context);
  const [master, replica] = await startPair(sandbox);
  const other = await addReplica(sandbox, master);
  await until("the link", async () => (await other.role()).endsWith("connected"));
  other.redis.signal("SIGSTOP");
  await master.call("set", "last", "word");
  const hook = master.preStop({ REDIS_HA_GRACE_S: "25", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  try {
    // If preStop did not wait for the stopped replica, the hand-over would be complete after these 1.8 s.
    await pause(1800);
    expect([await master.role(), await replica.role()]).toEqual(["master", expect.stringContaining("slave")]);
  } finally {
    other.redis.signal("SIGCONT");
  }
  const { code, log } = await hook;
  expect({ code, log }).toEqual({ code: 0, log: expect.stringContaining("is the master of") });
  const replicas = [replica, other];
  const roles = await Promise.all(replicas.map(async (pod) => await pod.role()));
  const newMaster = replicas[roles.indexOf("master")];
  expect(await newMaster?.call("get", "last")).toEqual(["word"]);
});

test.concurrent("preStop does not let Sentinel promote a replica with a higher offset of another history", async (context) => {
  const sandbox = await newSandbox(context);
  const [master, replica] = await startPair(sandbox);
  const other = await addReplica(sandbox, master);
  await until("its priority", async () => (await other.call("config", "get", "replica-priority"))[1] === "100");
  await replica.callSentinel("sentinel", "debug", "info-period", "200");
  const listed = async (): Promise<string> => (await replica.callSentinel("sentinel", "replicas", GROUP)).join(" ");
  await until("the sentinel to know it", async () => (await listed()).includes(`${other.ip}:6379`));
  // Make `other` look like a former master: it has writes of its own, and waits for a full copy.
  await master.call("config", "set", "repl-diskless-sync", "yes", "repl-diskless-sync-delay", "60");
  await other.call("replicaof", "no", "one");
  await other.call("set", "own", "x".repeat(100_000));
  await other.call("replicaof", master.ip, "6379");
  await master.call("set", "last", "word");
  const { log } = await master.preStop({ REDIS_HA_GRACE_S: "8", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(log).toContain("not every replica caught up");
  expect([await master.role(), await master.call("get", "last")]).toEqual(["master", ["word"]]);
});

test.concurrent("preStop also checks a replica to which the sentinel is about to connect again", async (context) => {
  const sandbox = await newSandbox(context);
  const [master, replica] = await startPair(sandbox);
  const other = await addReplica(sandbox, master);
  await until("its priority", async () => (await other.call("config", "get", "replica-priority"))[1] === "100");
  await replica.callSentinel("sentinel", "debug", "info-period", "200");
  await replica.callSentinel("sentinel", "set", GROUP, "down-after-milliseconds", "600000");
  const listed = async (): Promise<string> => (await replica.callSentinel("sentinel", "replicas", GROUP)).join(" ");
  await until("the sentinel to know it", async () => (await listed()).includes(`${other.ip}:6379`));
  // Deny SUBSCRIBE, so that the sentinel loses each new connection to `other` at once. Then cut `other` off from the
  // master, so that `other` misses the last write.
  await other.call("acl", "setuser", "default", "-subscribe");
  await other.call("client", "kill", "type", "pubsub");
  await until("the flag", async () => (await listed()).includes("disconnected"));
  await other.call("config", "set", "masterauth", "wrong");
  await other.call("client", "kill", "type", "master");
  await master.call("set", "last", "word");
  const { log } = await master.preStop({ REDIS_HA_GRACE_S: "8", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(log).toContain("not every replica caught up");
  expect(await master.role()).toBe("master");
});

test.concurrent("preStop waits longer for connected handlers, and does not interfere if another process has paused the writes", async (context) => {
  const pods = await startPair(await newSandbox(context));
  const [master] = pods;
  // Raise down-after, so that Sentinel does not report the master as down during the long write pause.
  for (const pod of pods) await pod.callSentinel("sentinel", "set", GROUP, "down-after-milliseconds", "60000");
  await master.call("client", "pause", "60000", "write");
  const handlers = await connectAsHandlers(master);
  const { code, log } = await master.preStop({ REDIS_HA_GRACE_S: "11", REDIS_HA_PRESTOP_HANDLERS_S: "1" });
  handlers.destroy();
  expect(code).toBe(0);
  expect(log.split("\n").filter((line) => line !== "")).toEqual([
    "redis-ha: prestop: no switchover: another process has paused writes, or this server does not answer",
    "redis-ha: prestop: still the master after 6 s, ending nevertheless",
  ]);
});

test.concurrent("preStop of a master without a replica waits for the group's other pods, and hands over when one has copied the data", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  replica.redis.kill();
  await until("no replica", async () => (await master.info("replication")).connected_slaves === "0");
  const hook = master.preStop({ REDIS_HA_GRACE_S: "35", REDIS_HA_PRESTOP_HANDLERS_S: "1" });
  // preStop must keep waiting, because the sentinel Service still lists the pod of the killed replica. If the Service
  // listed no other pod, preStop would end within these 6 s.
  await pause(6000);
  expect(await master.role()).toBe("master");
  replica.startRedis([]);
  const { code, log } = await hook;
  expect({ code, log }).toEqual({ code: 0, log: expect.stringContaining("switching over by the sentinel") });
  expect(await replica.role()).toBe("master");
});

test.concurrent("preStop follows a promoted replica even if the sentinel that promoted it died before it announced the promotion", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  await untilKnown(master, replica);
  await replica.seesElectable();
  expect(await replica.callSentinel("sentinel", "simulate-failure", "crash-after-promotion")).toEqual(["OK"]);
  const { code, log } = await master.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(await replica.role()).toBe("master");
  expect(await master.role(), log).toMatch(new RegExp(`^slave ${replica.ip} 6379 `));
  expect({ code, log }).toEqual({ code: 0, log: expect.stringContaining(`${replica.ip}:6379 is the master`) });
});

test.concurrent("in a hand-over by preStop, clients that write or wait in BLPOP see only closed connections", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  await untilKnown(master, replica);
  await replica.seesElectable();
  await master.call("config", "set", "min-replicas-to-write", "1");
  // The clients return to the old master again and again, as they do while the Service has not moved.
  const clients = ["BLPOP list 0", "INCR count"].map((command) => {
    const client = { socket: connect({ host: master.ip, port: 6379 }), replies: "", connections: 0 };
    const use = (socket: Socket): void => {
      client.socket = socket;
      client.connections += 1;
      socket.write(`AUTH ${JSON.stringify(PASSWORD)}\r\n`);
      socket.on("error", () => undefined);
      socket.on("data", (data) => {
        client.replies += data.toString();
        setTimeout(() => socket.write(`${command}\r\n`), 10);
      });
      socket.once("close", () => use(connect({ host: master.ip, port: 6379 })));
    };
    use(client.socket);
    return client;
  });
  const { code } = await master.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  for (const { socket } of clients) socket.removeAllListeners("close").destroy();
  expect([code, await replica.role()]).toEqual([0, "master"]);
  expect(await master.role()).toMatch(/^slave /);
  expect(clients.flatMap(({ replies }) => replies.match(/^-.*/gm) ?? [])).toEqual([]);
  expect(Math.min(...clients.map(({ connections }) => connections))).toBeGreaterThan(1);
  expect(await replica.call("get", "count")).toEqual([clients[1]?.replies.match(/\d+/g)?.at(-1)]);
});

test.concurrent("preStop promotes no replica unless a majority of the sentinels names this server", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  await untilKnown(master, replica);
  await master.seesElectable();
  replica.sentinel.signal("SIGSTOP");
  const { code, log } = await master.preStop({ REDIS_HA_GRACE_S: "11", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  replica.sentinel.signal("SIGCONT");
  expect([await master.role(), await replica.role()]).toEqual(["master", expect.stringContaining("slave")]);
  expect({ code, log }).toEqual({
    code: 0,
    log: expect.stringContaining("only 1 of 2 sentinels name this server as the master"),
  });
});

test.concurrent("preStop demotes a master that missed the promotion of a replica", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  await untilKnown(master, replica);
  await replica.seesElectable();
  expect(await replica.callSentinel("sentinel", "failover", GROUP)).toEqual(["OK"]);
  await until("the new master", async () => (await replica.monitored()).ip === replica.ip);
  expect(await master.role()).toBe("master");
  const { code, log } = await master.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(code).toBe(0);
  expect(log).toContain(`prestop: ${replica.ip}:6379 is the master of ${GROUP} now`);
  expect(await master.role()).toMatch(new RegExp(`^slave ${replica.ip} 6379 `));
});

test.concurrent.for([
  { title: "resumes writes", hasHandlers: false },
  { title: "keeps the pause, which connected handlers may need", hasHandlers: true },
])("after a refused failover preStop $title", async ({ hasHandlers }, context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  await untilKnown(master, replica);
  await replica.seesElectable();
  await replica.call("config", "set", "replica-priority", "0");
  await replica.callSentinel("sentinel", "debug", "info-period", "200");
  const listed = async (): Promise<string> => (await replica.callSentinel("sentinel", "replicas", GROUP)).join(" ");
  await until("the sentinel to see priority 0", async () => (await listed()).includes("slave-priority 0"));
  await master.call("config", "set", "slowlog-log-slower-than", "0", "slowlog-max-len", "10000");
  for (const pod of [master, replica]) await pod.callSentinel("sentinel", "set", GROUP, "down-after-milliseconds", "60000");
  const handlers = hasHandlers ? await connectAsHandlers(master) : undefined;
  const { log } = await master.preStop({ REDIS_HA_GRACE_S: "8", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  handlers?.destroy();
  expect(log).toContain("NOGOODSLAVE");
  expect("cmdstat_client|unpause" in (await master.info("commandstats"))).toBe(!hasHandlers);
  expect(await master.config("min-replicas-max-lag")).toEqual({ "min-replicas-max-lag": hasHandlers ? "0" : "10" });
  // While the check of the replicas is off, only the pause protects the data. So it must not expire.
  const commands = await master.call("slowlog", "get", "10000");
  const newestPause = commands.find((_, at) => commands[at - 1] === "pause");
  expect(newestPause).toBe(String(TRANSFER.holdMs));
});

test.concurrent("preStop follows a replica that is promoted while the hold of its failed hand-over stays", async (context) => {
  const [master, replica] = await startPair(await newSandbox(context));
  await untilKnown(master, replica);
  // With this quorum, the sentinels elect no master of their own.
  for (const pod of [master, replica]) await pod.callSentinel("sentinel", "set", GROUP, "quorum", "3");
  expect(await replica.callSentinel("acl", "setuser", "default", "-sentinel|failover")).toEqual(["OK"]);
  const handlers = await connectAsHandlers(master);
  // Connected handlers get all but the last 25 s of the grace period.
  const hook = master.preStop({ REDIS_HA_GRACE_S: "40", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  const isHeld = async () => (await readFile(join(master.home, "prestop.log"), "utf8")).includes("writes stay held");
  await until("the hold", isHeld, 60_000);
  await replica.call("replicaof", "no", "one");
  const { log } = await hook;
  handlers.destroy();
  expect(log).toContain(`${replica.ip}:6379 is the master`);
});

test.concurrent.for([
  ["the handlers tell of a new pod", true, "1", "still the master after"],
  ["the handlers tell of none", true, "0", "has no replica, so there is no switchover"],
  ["no handlers are there to tell", false, "0", "still the master after"],
] as const)("the other pods end after the master's hook has begun, and %s", async ([, hasHandlers, told, end], context) => {
  const sandbox = await newSandbox(context);
  const [master, replica] = await startPair(sandbox);
  const handlers = hasHandlers ? await connectAsHandlers(master) : undefined;
  context.onTestFinished(() => void handlers?.destroy());
  await master.call("config", "set", AWAITED_PARAMETER, told);
  // The replica must not take over meanwhile.
  for (const pod of [master, replica]) pod.sentinel.kill();
  const hook = master.preStop({ REDIS_HA_GRACE_S: "22", REDIS_HA_PRESTOP_HANDLERS_S: "1" });
  await until("the hook", async () => (await master.config(STOP_PARAMETER))[STOP_PARAMETER] === "1");
  replica.kill();
  await sandbox.publish([master]);
  expect((await hook).log).toContain(end);
});

test.concurrent("after CONFIG SET requirepass, preStop hands over with the password that the sentinel has got", async (context) => {
  const pods = await startPair(await newSandbox(context));
  const [master, replica] = pods;
  await untilKnown(master, replica);
  for (const pod of pods) await pod.seesElectable();
  // The pod's variable has the former password, and servers and sentinels have the new one, as the handlers leave them.
  const { log } = await master.preStop({ [ENV.password]: "former", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(await replica.role(), log).toBe("master");
});

test.concurrent.for([
  ["without a volume waits as long as it may", "", "still the master after 11 s"],
  ["with a volume leaves time for the final save", "/data", "ends in time for its final save"],
] as const)("preStop that cannot find the server's password %s", async ([, claims, end], context) => {
  const master = await (await newSandbox(context)).pod();
  master.startRedis([]);
  await master.up();
  await master.call("replicaof", "no", "one");
  await master.call("config", "set", "requirepass", "new");
  expect((await master.preStop({ REDIS_HA_GRACE_S: "16", REDIS_HA_CLAIM_PATHS: claims })).log).toContain(end);
});

test.concurrent("preStop whose commands are refused leaves the grace period to the final save", async (context) => {
  const pod = await (await newSandbox(context)).pod();
  pod.startRedis([]);
  await pod.up();
  await pod.call("acl", "setuser", "default", "-role");
  const { log } = await pod.preStop({ REDIS_HA_GRACE_S: "200", REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(log).toContain("this server refuses the commands of this hook, and ends");
});

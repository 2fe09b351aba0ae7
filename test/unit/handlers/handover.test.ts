/**
 * Tests the hand-over (a planned change of master) and fencing, with lost commands and unresponsive sentinels. The
 * servers and the API server are simulated.
 */
import { expect, test, vi } from "vitest";
import type { ActContext, ActResult } from "../../../handlers/act/context.ts";
import { fence } from "../../../handlers/act/fence.ts";
import { handover } from "../../../handlers/act/handover.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { LinkError } from "../../../handlers/redis/calls.ts";
import type { GroupFacts, MemberFact, RedisUp } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import type { Action } from "../../../model/plan.ts";
import { ROUTING, TRANSFER } from "../../../model/timing.ts";
import { expand } from "../../scenarios/expand.ts";

const FACTS = expand({
  redis: { a: "master 500", b: "replica a 500", c: "replica a 500" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7", handover: "b" },
});

/** FACTS with these run-time parameters on every server. */
const withParameters = (parameters: Record<string, string>): GroupFacts => ({
  ...FACTS,
  members: FACTS.members.map((member) => ({ ...member, redis: { ...(member.redis as RedisUp), parameters } })),
});
const IP = { a: "10.0.0.1", b: "10.0.0.2" };
const DEMOTED = `REPLICAOF ${IP.b} 6379`;

const INFO = `master_repl_offset:500\r\nslave_repl_offset:500\r\nmaster_replid:h\r\nmaster_host:${IP.b}\r\nmaster_link_status:up\r\n`;

/**
 * The ways in which a command can fail.
 * - "lost": the server does not run the command.
 * - "late": the server runs the command, but sends no answer.
 */
type Failure = "lost" | "late" | undefined;

class Server {
  readonly state = "up";
  failure: (words: string) => Failure = () => undefined;
  info = (): string => INFO;
  clients = (): string => "id=1 name=sentinel-1-cmd age=1 flags=b db=0";
  /** for each disconnection of the clients, the last call before it */
  readonly kills: string[] = [];
  readonly #name: string;
  readonly #calls: string[];
  #isMaster: boolean;

  constructor(name: string, isMaster: boolean, calls: string[]) {
    this.#name = name;
    this.#isMaster = isMaster;
    this.#calls = calls;
  }

  async call(command: readonly string[]): Promise<unknown> {
    const words = command.join(" ");
    if (words.startsWith("INFO")) return this.info();
    if (words.includes("repl-ping-replica-period")) return [];
    if (words === "CLIENT LIST") return this.clients();
    if (words.startsWith("CLIENT KILL")) {
      if (words.endsWith("pubsub")) this.kills.push(this.#calls.at(-1) ?? "");
      return 0;
    }
    if (words === "ROLE") return [this.#isMaster ? "master" : "slave"];
    const failure = this.failure(words);
    if (failure !== "lost") {
      this.#calls.push(`${this.#name}: ${words}`);
      if (command[0] === "REPLICAOF") this.#isMaster = command[1] === "NO";
    }
    if (failure !== undefined) throw new LinkError("no answer");
    return "OK";
  }

  all(commands: readonly (readonly string[])[]): Promise<unknown[]> {
    return Promise.all(commands.map((command) => this.call(command).catch((error: unknown) => error)));
  }
}

/**
 * A fake sentinel. It votes for every candidate unless `electing` is set. It reports pod a as the master until it
 * receives a hello message (PUBLISH), and pod b afterwards.
 */
class Sentinel {
  readonly state = "up";
  /** "no hello": the hello message is lost. "silent": the sentinel accepts the message, and then stops answering. */
  failure: "no hello" | "silent" | undefined;
  /** whether the sentinel has a failover in progress and has voted for another candidate */
  electing = false;
  #hasHello = false;

  async call(command: readonly string[]): Promise<unknown> {
    if (command[1] === "IS-MASTER-DOWN-BY-ADDR") return [0, this.electing ? "rival" : command[5], Number(command[4])];
    if (command[0] === "PUBLISH") this.#hasHello = this.failure !== "no hello";
    if (this.#hasHello && this.failure === "silent") throw new LinkError("no answer");
    const failover = this.electing ? ["flags", "master,failover_in_progress", "failover-state", "reconf_slaves"] : [];
    return ["ip", this.#hasHello ? IP.b : IP.a, "port", "6379", "config-epoch", this.#hasHello ? "8" : "7", ...failover];
  }

  all(commands: readonly (readonly string[])[]): Promise<unknown[]> {
    return Promise.all(commands.map((command) => this.call(command).catch((error: unknown) => error)));
  }
}

interface Setup {
  readonly calls: string[];
  readonly old: Server;
  readonly successor: Server;
  readonly sentinel: Sentinel;
  run(): Promise<ActResult>;
  fence(): Promise<ActResult>;
}

function setup(facts: GroupFacts = FACTS): Setup {
  const calls: string[] = [];
  const servers = new Map(["a", "b", "c"].map((name) => [`uid-${name}`, new Server(name, name === "a", calls)]));
  const sentinel = new Sentinel();
  const context = {
    kube: {
      mergePatch: async () => {
        calls.push("Service patched");
        return {};
      },
    },
    group: facts.group,
    facts,
    log: () => undefined,
    links: {
      masterName: "cache",
      redisLink: (uid: string) => servers.get(uid),
      redisLinkAt: () => servers.get("uid-b"),
      sentinelLink: () => sentinel,
    },
    endpoints: { addresses: () => undefined, pods: () => [], until: async () => true },
    leading: () => true,
    say: () => undefined,
    recordTimeline: () => undefined,
    learnService: () => undefined,
    background: () => undefined,
  } as unknown as ActContext;
  const action = decide(facts, freshMemory(facts.at)).actions.find((one: Action) => one.kind === "handover");
  if (action?.kind !== "handover") throw new Error("no hand-over was planned");
  const member = facts.members[0] as MemberFact;
  return {
    calls,
    old: servers.get("uid-a") as Server,
    successor: servers.get("uid-b") as Server,
    sentinel,
    run: () => handover(context, action),
    fence: () => fence(context, { kind: "fence", member, master: { ip: IP.b, port: 6379 }, message: "" }),
  };
}

const callsToOld = (calls: readonly string[]): string[] =>
  calls.filter((line) => line.startsWith("a: ") || line.startsWith("Service"));
/** The pause of a fence, which is also sent before each retry of a demotion. */
const PAUSE = "a: CLIENT PAUSE 10000 WRITE";
const hold = (name: string): string[] => [
  `${name}: CONFIG SET min-replicas-max-lag 0`,
  `${name}: CLIENT PAUSE ${TRANSFER.holdMs} WRITE`,
];
const lift = (name: string): string[] => [`${name}: CLIENT UNPAUSE`, `${name}: CONFIG SET min-replicas-max-lag 3`];
const [HOLD, LIFT] = [hold("a"), lift("a")];
const START = [PAUSE, ...HOLD];
const USUAL = [...START, ...HOLD, "Service patched", `a: ${DEMOTED}`, ...LIFT];

const untilLifted = ({ calls }: Setup): Promise<void> => vi.waitFor(() => expect(calls).toContain("a: CLIENT UNPAUSE"));

/** Makes the command that demotes the old master fail this many times. */
function failing(times: number, failure: Failure = "lost"): (words: string) => Failure {
  let remaining = times;
  return (words) => {
    if (words !== DEMOTED || remaining === 0) return undefined;
    remaining -= 1;
    return failure;
  };
}

test("hand-over: the old master is held, the Service moves, and the old master is demoted last", async () => {
  const made = setup();
  expect(await made.run()).toEqual({ outcome: "done" });
  await untilLifted(made);
  expect(callsToOld(made.calls)).toEqual(USUAL);
});

test("hand-over: clients are disconnected only between the move of the Service and the demotion", async () => {
  const made = setup();
  await made.run();
  expect(made.old.kills).toEqual([...ROUTING.drainMs, 0].map(() => "Service patched"));
});

test("hand-over: the demotion waits while clients return to the old master", async () => {
  const made = setup();
  const lists = ["id=7 name= age=0 flags=b db=0"];
  made.old.clients = () => lists.shift() ?? "";
  await made.run();
  expect(made.old.kills).toHaveLength(ROUTING.drainMs.length + 2);
});

test("hand-over: the old master is demoted early if it would soon need a full resync", async () => {
  const made = setup();
  made.successor.info = () => `${INFO}second_repl_offset:101\r\nrepl_backlog_size:600\r\n`;
  await made.run();
  expect(made.old.kills).toHaveLength(2);
  expect(callsToOld(made.calls)).toEqual(USUAL);
});

test("hand-over: a new master that lacks replicas is held until the old master follows it", async () => {
  const made = setup(withParameters({ "min-replicas-to-write": "2" }));
  made.successor.info = () => `${INFO}min_slaves_good_slaves:1\r\n`;
  await made.run();
  const afterPromotion = made.calls.slice(made.calls.indexOf(`c: ${DEMOTED}`) + 1);
  expect(afterPromotion).toEqual([...hold("b"), "Service patched", `a: ${DEMOTED}`, ...LIFT, ...lift("b")]);
});

test("hand-over: the Service moves only when the new master has its replicas", async () => {
  const made = setup(withParameters({ "min-replicas-to-write": "1" }));
  const good = [0, 0, 1];
  made.successor.info = () => {
    if (!made.calls.includes("b: REPLICAOF NO ONE") || good.length === 0) return INFO;
    made.calls.push(`b has ${good[0]}`);
    return `${INFO}min_slaves_good_slaves:${good.shift()}\r\n`;
  };
  await made.run();
  expect(made.calls.filter((line) => /^(b has|b: CLIENT|Service)/.test(line))).toEqual([
    "b has 0",
    "b has 0",
    "b has 1",
    "Service patched",
  ]);
});

test("hand-over: a lost demotion is repeated before the pause is lifted", async () => {
  const made = setup();
  made.old.failure = failing(2);
  expect(await made.run()).toEqual({ outcome: "done" });
  await untilLifted(made);
  expect(callsToOld(made.calls)).toEqual([...START, ...HOLD, "Service patched", PAUSE, PAUSE, `a: ${DEMOTED}`, ...LIFT]);
});

test("hand-over: a demotion without an answer is confirmed by the server's role", async () => {
  const made = setup();
  made.old.failure = failing(1, "late");
  expect(await made.run()).toEqual({ outcome: "done" });
  await untilLifted(made);
  expect(callsToOld(made.calls)).toEqual(USUAL);
});

test("hand-over: an old master that cannot be demoted stays held", async () => {
  const made = setup();
  made.old.failure = failing(Number.POSITIVE_INFINITY);
  expect(await made.run()).toEqual({ outcome: "done" });
  expect(new Set(callsToOld(made.calls))).toEqual(new Set([...START, ...HOLD, "Service patched", PAUSE]));
});

test("hand-over: if the sentinels accepted the new master but do not answer, the hand-over is not reverted", async () => {
  const made = setup();
  made.sentinel.failure = "silent";
  expect(await made.run()).toEqual({ outcome: "done" });
  await untilLifted(made);
  expect(callsToOld(made.calls)).toEqual([...START, ...HOLD, `a: ${DEMOTED}`, "Service patched", `a: ${DEMOTED}`, ...LIFT]);
});

test("hand-over: without a demotion and without an answer of the sentinels, the Service stays and writes stay paused", async () => {
  const made = setup();
  made.sentinel.failure = "silent";
  made.old.failure = failing(Number.POSITIVE_INFINITY);
  expect(await made.run()).toMatchObject({ outcome: "refused", why: expect.stringContaining("a could not be demoted") });
  expect(new Set(callsToOld(made.calls))).toEqual(new Set([...START, ...HOLD, PAUSE]));
});

test("hand-over: if no sentinel accepts the new master, the old master continues", async () => {
  const made = setup();
  made.sentinel.failure = "no hello";
  expect(await made.run()).toMatchObject({
    outcome: "failed",
    why: expect.stringContaining("the new master b was not announced"),
  });
  expect(callsToOld(made.calls)).toEqual([...START, ...HOLD, ...LIFT]);
});

test("hand-over: while a sentinel has a failover in progress, the old master stays paused", async () => {
  const made = setup();
  made.sentinel.electing = true;
  expect(await made.run()).toMatchObject({ outcome: "refused" });
  expect(callsToOld(made.calls)).toEqual(START);
});

test("fence: the held master of an interrupted hand-over loses its clients before it is demoted", async () => {
  const made = setup(withParameters({ "min-replicas-max-lag": "0" }));
  made.successor.info = () => `${INFO}master_replid2:h\r\n`;
  expect(await made.fence()).toEqual({ outcome: "done" });
  expect(made.calls).toEqual([PAUSE, ...HOLD, `a: ${DEMOTED}`, ...LIFT]);
  expect(new Set(made.old.kills)).toEqual(new Set([HOLD[1]]));
});

test.for([
  { volume: "data-a", commonUntil: 400, stepsDown: true },
  { volume: "data-a", commonUntil: 500, stepsDown: false },
  { volume: undefined, commonUntil: 400, stepsDown: false },
])("fence: a pod gets time to keep its files only with a PVC and lost writes: %o", async ({ volume, commonUntil, stepsDown }) => {
  const made = setup({ ...FACTS, members: FACTS.members.map((member) => ({ ...member, pod: { ...member.pod, volume } })) });
  made.successor.info = () => `${INFO}master_replid2:h\r\nsecond_repl_offset:${commonUntil + 1}\r\n`;
  expect(await made.fence()).toEqual({ outcome: "done" });
  await untilLifted(made);
  expect(made.calls).toEqual([PAUSE, ...(stepsDown ? ["a: REPLICAOF 127.0.0.1 6378"] : []), `a: ${DEMOTED}`, ...LIFT]);
});

test("fence: a lost demotion is repeated, and a server that cannot be demoted stays paused", async () => {
  const made = setup();
  made.old.failure = failing(1);
  expect(await made.fence()).toEqual({ outcome: "done" });
  await untilLifted(made);
  expect(made.calls).toEqual([PAUSE, PAUSE, `a: ${DEMOTED}`, ...LIFT]);

  const unreachable = setup();
  unreachable.old.failure = failing(1000);
  expect(await unreachable.fence()).toMatchObject({ outcome: "failed" });
  expect(new Set(unreachable.calls)).toEqual(new Set([PAUSE]));
});

/**
 * Raises the old master's offset from 500 to 514 after the first INFO. This simulates the PING of 14 bytes that a
 * master sends to its replicas even while it is paused (replicationCron in replication.c).
 * @param successorOffsets the offsets in the successor's first INFO replies; later replies have 500
 */
function pingAfterFirstCheck({ old, successor }: Setup, successorOffsets: number[]): void {
  const masterOffsets = [500];
  old.info = () => INFO.replaceAll("500", String(masterOffsets.shift() ?? 514));
  successor.info = () => INFO.replaceAll("500", String(successorOffsets.shift() ?? 500));
}

test("a hand-over waits for a successor that falls behind during the votes", async () => {
  const group = setup();
  pingAfterFirstCheck(group, [500, 500, 514]);
  expect(await group.run()).toEqual({ outcome: "done" });
});

test("a successor that falls behind during the votes and stays behind is not promoted", async () => {
  const group = setup();
  pingAfterFirstCheck(group, []);
  expect(await group.run()).toMatchObject({ outcome: "failed", why: expect.stringContaining("every write") });
  expect(group.calls).not.toContain("b: REPLICAOF NO ONE");
});

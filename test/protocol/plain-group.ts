/**
 * Runs three Redis servers and three sentinels as local processes, without Kubernetes or boot scripts. Connects to them
 * with the handlers' real connection code.
 */
import { createHash } from "node:crypto";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ActContext } from "../../handlers/act/context.ts";
import { GroupLinks } from "../../handlers/observe/servers/group-links.ts";
import { SentinelHints } from "../../handlers/observe/servers/sentinel-hints.ts";
import type { Link } from "../../handlers/redis/link.ts";
import type { SentinelEvent } from "../../handlers/redis/sentinel-events.ts";
import { steadyNow } from "../../model/clock.ts";
import type { MemberFact, Monitored, PodFact, SentinelUp } from "../../model/facts.ts";
import { REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { parseSettings } from "../../model/settings/settings.ts";
import { Running } from "../boot/running.ts";
import { until } from "../boot/wait.ts";
import type { ServerBinary } from "../servers/install.ts";
import { reserveNetwork } from "../servers/network.ts";

export const NAME = "default.cache";
const PASSWORD = "handlers-password";
/** A sentinel calls fsync before it gives its vote. On a busy disk that takes longer than the handlers wait. */
const IN_MEMORY = "/dev/shm";

/**
 * The way in which the handlers, replicas and sentinels log in.
 * - "passwords": all of them log in as the user `default`.
 * - "acl": only the handlers log in as `default`. Replicas and sentinels have users with only the documented rights.
 */
export type Access = "passwords" | "acl";

/**
 * The ACL rules with which a sentinel logs in to Redis. Source: "Redis Access Control List authentication" in
 * redis.io/docs/latest/operate/oss_and_stack/management/sentinel.
 */
const WATCHER =
  "allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info +client|setname +client|kill +script|kill";
const PEER =
  "allchannels +auth +client|getname +client|id +client|setname +command +hello +ping +role +sentinel|get-master-addr-by-name +sentinel|master +sentinel|myid +sentinel|replicas +sentinel|sentinels +sentinel|is-master-down-by-addr +info +publish +subscribe +psubscribe";

export class PlainGroup {
  readonly #folder: string;
  readonly #network: string;
  readonly #binary: ServerBinary;
  readonly #access: Access;
  readonly #processes: Running[] = [];
  readonly #servers: Running[] = [];
  readonly #sentinels: Running[] = [];
  readonly #links: GroupLinks;
  /** what the sentinels' events say about a promotion that is under way */
  readonly hints = new SentinelHints();
  /** the address of the last hint. `hints` drops it when the failover ends, which can be before a test looks */
  candidateIp: string | undefined;
  /** how many failovers the sentinels have given up */
  aborts = 0;

  private constructor(folder: string, network: string, binary: ServerBinary, access: Access) {
    this.#folder = folder;
    this.#binary = binary;
    this.#access = access;
    this.#network = network;
    this.#links = new GroupLinks({ masterName: NAME, wake: () => undefined, onEvent: (event) => this.#note(event) });
  }

  #note(event: SentinelEvent): void {
    this.hints.add(event, NAME);
    this.candidateIp = this.hints.hint(steadyNow())?.address.ip ?? this.candidateIp;
    if (event.channel.startsWith("-failover-abort")) this.aborts += 1;
  }

  /** Starts the group with server 1 as the master. Waits until each sentinel lists its peers and both replicas. */
  static async make(binary: ServerBinary, access: Access): Promise<PlainGroup> {
    const group = new PlainGroup(await mkdtemp(join(IN_MEMORY, "redis-ha-protocol-")), await reserveNetwork(), binary, access);
    for (const number of [1, 2, 3]) {
      await group.#startRedis(number);
      await group.#startSentinel(number);
    }
    group.#links.sync(
      [1, 2, 3].map((number) => group.#pod(number)),
      PASSWORD,
    );
    await until(
      `a whole group of ${binary.name} ${binary.version}`,
      async () => {
        const members = await group.read();
        return members.every(({ sentinel }) => {
          const master = sentinel?.state === "up" ? sentinel.master : undefined;
          return master?.sentinels.length === 2 && master.replicas.length === 2 && master.flags.join() === "master";
        });
      },
      20_000,
    );
    return group;
  }

  /**
   * All members, as the handlers read them, from a round in which every sentinel answers. A round waits only briefly, and
   * a sentinel on a busy machine can be late.
   */
  async read(): Promise<MemberFact[]> {
    const pods = [1, 2, 3].map((number) => this.#pod(number));
    return await until("an answer of every sentinel", async () => {
      const members = await this.#links.read(pods);
      return members.every(({ sentinel }) => sentinel?.state === "up") && members;
    });
  }

  /** A partial ActContext for calling the handlers' actions. It has only the fields that these tests need. */
  get context(): ActContext {
    return { links: this.#links, leading: () => true, say: () => undefined } as unknown as ActContext;
  }

  sentinelLink(member: MemberFact): Link {
    const link = this.#links.sentinelLink(member.pod.uid);
    if (link === undefined) throw new Error(`no link to the sentinel of ${member.pod.name}`);
    return link;
  }

  redisLink(member: MemberFact): Link {
    const link = this.#links.redisLink(member.pod.uid);
    if (link === undefined) throw new Error(`no link to the redis of ${member.pod.name}`);
    return link;
  }

  signalSentinel(member: MemberFact, signal: NodeJS.Signals): void {
    this.#sentinels[Number(member.pod.name.slice(-1)) - 1]?.signal(signal);
  }

  signalRedis(member: MemberFact, signal: NodeJS.Signals): void {
    this.#servers[Number(member.pod.name.slice(-1)) - 1]?.signal(signal);
  }

  /** Starts a sentinel again with the file that it has written, as the kubelet and the boot script do. */
  async startSentinelAgain(member: MemberFact): Promise<void> {
    const number = Number(member.pod.name.slice(-1));
    await this.#sentinels[number - 1]?.ended;
    this.#processes.push(this.#run(join(this.#folder, `sentinel-${number}`), ["--sentinel"]));
  }

  async close(): Promise<void> {
    this.#links.close();
    for (const running of this.#processes) running.kill();
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #ip(number: number): string {
    return `${this.#network}.${number}`;
  }

  #pod(number: number): PodFact {
    const { settings } = parseSettings({ "redis-ha.io/cluster": "cache" });
    if (settings === undefined) throw new Error("no settings");
    return {
      name: `cache-${number}`,
      uid: `uid-${number}`,
      ip: this.#ip(number),
      port: REDIS_PORT,
      node: undefined,
      instance: `i${number}`,
      role: "auto",
      hasRedis: true,
      hasSentinel: true,
      createdAt: 0,
      revision: "",
      terminating: false,
      graceMs: 30_000,
      ended: false,
      orphan: false,
      started: true,
      containerEnded: false,
      restarts: 0,
      nodeGoing: false,
      slot: number,
      roleLabel: undefined,
      hasReadinessGate: false,
      inSync: undefined,
      volume: undefined,
      settings,
      settingErrors: [],
    };
  }

  async #startRedis(number: number): Promise<void> {
    const ip = this.#ip(number);
    const acl = [`user watcher on >watcher-password ${WATCHER}`, `user follower on >follower-password +psync +replconf +ping`];
    const lines = [
      `bind ${ip}`,
      `port ${REDIS_PORT}`,
      `replica-announce-ip ${ip}`,
      `syslog-ident "redis-ha uid=uid-${number} boot=1"`,
      "save ''",
      "repl-diskless-sync-delay 0",
      `requirepass ${PASSWORD}`,
      ...(this.#access === "acl" ? [...acl, "masteruser follower", "masterauth follower-password"] : [`masterauth ${PASSWORD}`]),
      ...(number === 1 ? [] : [`replicaof ${this.#ip(1)} ${REDIS_PORT}`]),
    ];
    const server = await this.#start(`redis-${number}`, lines, []);
    this.#processes.push(server);
    this.#servers.push(server);
  }

  async #startSentinel(number: number): Promise<void> {
    const ip = this.#ip(number);
    const peers =
      this.#access === "acl"
        ? [`user peer on >peer-password ${PEER}`, "sentinel sentinel-user peer", "sentinel sentinel-pass peer-password"]
        : [`sentinel sentinel-pass ${PASSWORD}`];
    const auth =
      this.#access === "acl"
        ? [`sentinel auth-user ${NAME} watcher`, `sentinel auth-pass ${NAME} watcher-password`]
        : [`sentinel auth-pass ${NAME} ${PASSWORD}`];
    const lines = [
      `bind ${ip}`,
      `port ${SENTINEL_PORT}`,
      `requirepass ${PASSWORD}`,
      `sentinel announce-ip ${ip}`,
      `sentinel myid ${createHash("sha1").update(`${number}`).digest("hex")}`,
      ...peers,
      `sentinel monitor ${NAME} ${this.#ip(1)} ${REDIS_PORT} 2`,
      ...auth,
      // A long down-after keeps the sentinels from starting a failover, so only the test changes the master.
      `sentinel down-after-milliseconds ${NAME} 60000`,
      `sentinel failover-timeout ${NAME} 10000`,
    ];
    const sentinel = await this.#start(`sentinel-${number}`, lines, ["--sentinel"]);
    this.#processes.push(sentinel);
    this.#sentinels.push(sentinel);
  }

  async #start(name: string, lines: readonly string[], words: readonly string[]): Promise<Running> {
    const home = join(this.#folder, name);
    await mkdir(home);
    await writeFile(join(home, "server.conf"), `${lines.join("\n")}\n`);
    return this.#run(home, words);
  }

  #run(home: string, words: readonly string[]): Running {
    const file = join(home, "server.conf");
    return new Running(this.#binary.server, [file, ...words], home, { PATH: "/usr/bin:/bin" }, join(home, "log"));
  }
}

/** Returns the state of the member's sentinel. Throws if the sentinel is not up or monitors no master. */
export function sentinelOf(member: MemberFact): SentinelUp & { master: Monitored } {
  const { sentinel } = member;
  if (sentinel?.state !== "up" || sentinel.master === undefined) throw new Error(`the sentinel of ${member.pod.name} is not up`);
  return { ...sentinel, master: sentinel.master };
}

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ENV, PLACEHOLDER, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { ask, type Login } from "./ask.ts";
import { Running, type Variables } from "./running.ts";
import { until } from "./wait.ts";

export const GROUP = "default.cache";

export interface Start {
  /** true: the container spec sets `command`, which comes first in `words`; false: the spec sets only `args` */
  readonly command?: boolean;
  readonly env?: Variables;
  /** a command that runs the container's start command, such as `unshare` with its options */
  readonly through?: readonly string[];
}

/** The settings that all pods of a test share. */
interface Shared extends Login {
  /** PATH of the user's image */
  readonly path: string;
}

/** One "pod": an address, a folder, and the servers that its boot scripts start. */
export class Pod {
  readonly shared: Shared;
  readonly ip: string;
  readonly home: string;
  readonly uid: string;
  /**
   * The sentinel's slot, which test/boot/handlers.ts passes to the handlers. The boot script reads the slot from a file
   * instead, which `Sandbox.pod` or `giveSlot` writes. In a test with handlers, both numbers must be equal.
   */
  readonly slot: number;
  #redis: Running | undefined;
  #sentinel: Running | undefined;

  constructor(shared: Shared, ip: string, home: string, number: number) {
    this.shared = shared;
    this.ip = ip;
    this.home = home;
    this.uid = `uid-${number}`;
    this.slot = number - 1;
  }

  get data(): string {
    return join(this.home, "data");
  }

  environment(more: Variables = {}): Variables {
    return {
      PATH: this.shared.path,
      REDIS_HA_HOME: this.home,
      REDIS_HA_POD_INFO: join(this.home, "info"),
      REDIS_HA_LOCAL: this.ip,
      REDIS_HA_BIND: this.ip,
      REDIS_HA_PLACEHOLDER_HOST: this.ip,
      REDIS_HA_RESOLVER: "resolver",
      REDIS_HA_SLOT_WAIT_S: "1",
      REDIS_HA_TERMINATION_LOG: join(this.home, "termination-log"),
      [ENV.masterName]: GROUP,
      [ENV.sentinelHost]: "cache-sentinel",
      [ENV.sentinelPort]: String(SENTINEL_PORT),
      [ENV.port]: String(REDIS_PORT),
      [ENV.podIp]: this.ip,
      [ENV.podUid]: this.uid,
      [ENV.downAfterMs]: "2000",
      ...(this.shared.password === "" ? {} : { [ENV.password]: this.shared.password }),
      ...(this.shared.tls === undefined ? {} : { [ENV.tlsFolder]: this.shared.tls.folder }),
      ...more,
    };
  }

  /** The text that the kubelet would copy into the pod's status after the container has ended. */
  async terminationMessage(): Promise<string> {
    return readFile(join(this.home, "termination-log"), "utf8");
  }

  async giveSlot(slot: string): Promise<void> {
    await writeFile(join(this.home, "info", "slot"), slot);
  }

  /** Starts the redis container with the user's command or arguments. */
  startRedis(words: readonly string[], { command = false, env = {}, through = [] }: Start = {}): Running {
    const more = { REDIS_HA_COMMAND_GIVEN: command ? "yes" : "no", ...env };
    const [program = "", ...rest] = [...through, join(this.home, "bin/redis"), ...words];
    this.#redis = new Running(program, rest, this.data, this.environment(more), join(this.home, "redis.log"));
    return this.#redis;
  }

  startSentinel(env: Variables = {}, through: readonly string[] = []): Running {
    const log = join(this.home, "sentinel.log");
    const [program = "", ...words] = [...through, join(this.home, "bin/sentinel")];
    this.#sentinel = new Running(program, words, this.home, this.environment(env), log);
    return this.#sentinel;
  }

  /** Runs the probe `alive` with a user's command; returns the exit code. */
  async probe(...command: readonly string[]): Promise<number> {
    const words = [String(REDIS_PORT), ...command];
    return await new Running(join(this.home, "bin/alive"), words, this.data, this.environment(), join(this.home, "probe.log"))
      .ended;
  }

  /** The same for the probe `ready`. */
  async readinessProbe(...command: readonly string[]): Promise<number> {
    const log = join(this.home, "probe.log");
    return await new Running(join(this.home, "bin/ready"), command, this.data, this.environment(), log).ended;
  }

  /** Runs the preStop hook; returns its exit code, its duration, and the log of all its runs in this pod. */
  async preStop(env: Variables = {}): Promise<{ code: number; log: string; ms: number }> {
    const started = Date.now();
    const log = join(this.home, "prestop.log");
    const running = new Running(join(this.home, "bin/prestop"), [], this.data, this.environment(env), log);
    const code = await running.ended;
    return { code, log: await running.log(), ms: Date.now() - started };
  }

  get redis(): Running {
    if (this.#redis === undefined) throw new Error("the redis of this pod was not started");
    return this.#redis;
  }

  get sentinel(): Running {
    if (this.#sentinel === undefined) throw new Error("the sentinel of this pod was not started");
    return this.#sentinel;
  }

  /** Whether the pod's redis container was ever started. */
  get started(): boolean {
    return this.#redis !== undefined;
  }

  kill(): void {
    this.#redis?.kill();
    this.#sentinel?.kill();
  }

  /** Sends one command to the redis; returns the lines of the reply, or none if the redis does not answer. */
  async call(...words: string[]): Promise<string[]> {
    return this.#call(REDIS_PORT, words);
  }

  async callSentinel(...words: string[]): Promise<string[]> {
    return this.#call(SENTINEL_PORT, words);
  }

  async #call(port: number, words: readonly string[]): Promise<string[]> {
    return ask(this.ip, port, this.shared, words).catch(() => []);
  }

  /** Returns "master" or "slave IP PORT STATE". Returns "" if Redis does not answer. */
  async role(): Promise<string> {
    const [role, ip, port, state] = await this.call("role");
    return role === "slave" ? `slave ${ip} ${port} ${state}` : (role ?? "");
  }

  /** Waits until the server answers ROLE and has loaded its files; returns its role. */
  async up(): Promise<string> {
    return until(`a role of ${this.ip}`, async () => {
      if (this.redis.code !== undefined) throw new Error(`the server ended:\n${await this.redis.log()}`);
      const role = await this.role();
      // A server answers ROLE while it loads, but refuses REPLICAOF.
      return role === "" || (await this.info("persistence")).loading === "1" ? undefined : role;
    });
  }

  async config(...names: string[]): Promise<Variables> {
    const found: Variables = {};
    for (const name of names) {
      const lines = await this.call("config", "get", name);
      for (let at = 0; at + 1 < lines.length; at += 2) found[lines[at] ?? ""] = lines[at + 1] ?? "";
    }
    return found;
  }

  async info(section: string): Promise<Variables> {
    const pairs = (await this.call("info", section)).map((line) => line.trim().split(":"));
    return Object.fromEntries(pairs.filter(([, value]) => value !== undefined).map(([key, ...value]) => [key, value.join(":")]));
  }

  /** The reply of SENTINEL MASTER as an object. */
  async monitored(): Promise<Variables> {
    const lines = await this.callSentinel("sentinel", "master", GROUP);
    const found: Variables = {};
    for (let at = 0; at + 1 < lines.length; at += 2) found[lines[at] ?? ""] = lines[at + 1] ?? "";
    return found;
  }

  /**
   * Waits until this pod's sentinel sees a priority above 0 for every replica, so that it can promote any replica. A
   * replica has priority 0 until it has followed a master. The sentinel can take 10 s to see the change in INFO.
   */
  async seesElectable(): Promise<void> {
    const priorities = async (): Promise<string[]> => {
      const lines = await this.callSentinel("sentinel", "replicas", GROUP);
      return lines.filter((_, at) => lines[at - 1] === "slave-priority");
    };
    const all = async (): Promise<boolean> => {
      const seen = await priorities();
      return seen.length > 0 && !seen.includes("0");
    };
    await until("electable replicas", all, 25_000);
  }

  /** Whether a process listens on the placeholder port. Redis is a replica of that port until it has a real master. */
  async placeholderListens(): Promise<boolean> {
    const hex = this.ip
      .split(".")
      .reverse()
      .map((part) => Number(part).toString(16).padStart(2, "0"))
      .join("")
      .toUpperCase();
    const port = PLACEHOLDER.port.toString(16).toUpperCase().padStart(4, "0");
    return (await readFile("/proc/net/tcp", "utf8"))
      .split("\n")
      .some((line) => line.includes(` ${hex}:${port} 00000000:0000 0A `));
  }
}

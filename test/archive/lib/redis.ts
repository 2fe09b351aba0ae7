/** Real Redis and Valkey processes on loopback, for the tests and the benchmark of the archive. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis, type RedisOptions } from "ioredis";
import { condaPrefix } from "../../../scripts/cluster/build/conda.ts";
import { GIVEN_SERVER } from "../../../scripts/cluster/images/given-server.ts";
import { packagesOf, STAND_INS } from "../../../scripts/cluster/images/stand-ins.ts";
import { until } from "../../boot/wait.ts";
import { reserveNetwork } from "../../servers/network.ts";

const VERSIONS = {
  "redis 6.2": STAND_INS["docker.io/library/redis:6.2"],
  "redis 7.4": STAND_INS["docker.io/library/redis:7.4"],
  "redis 8.8": STAND_INS["docker.io/library/redis:8.8"],
  "valkey 9.1": STAND_INS["docker.io/valkey/valkey:9.1.0"],
} as const;
export type Version = keyof typeof VERSIONS;
/** A given server replaces all versions but 6.2, and runs under the name of the newest one of its product. */
export const ALL_VERSIONS: Version[] = GIVEN_SERVER
  ? [GIVEN_SERVER.name === "redis" ? "redis 8.8" : "valkey 9.1"]
  : (Object.keys(VERSIONS) as Version[]);

/** The limit of each wait, which is only there against a hang. */
export const PATIENCE_MS = 300_000;
const PORT = 6379;

/** Returns the path of a program of this version, such as "server" or "benchmark". */
export async function programOf(version: Version, name: string): Promise<string> {
  if (GIVEN_SERVER && version !== "redis 6.2") return join(GIVEN_SERVER.bin, `${GIVEN_SERVER.name}-${name}`);
  return join(await condaPrefix(packagesOf(VERSIONS[version])), "bin", `${VERSIONS[version].flavour}-${name}`);
}

export interface ServerOptions {
  /** more settings, as on the command line */
  readonly args?: readonly string[];
  /** how the test's own client logs in */
  readonly client?: RedisOptions;
  /** a file that the server loads */
  readonly rdb?: string;
}

export class Server {
  readonly host: string;
  readonly port: number = PORT;
  readonly client: Redis;
  readonly process: ChildProcess;

  constructor(host: string, process: ChildProcess, options: RedisOptions) {
    this.host = host;
    this.process = process;
    const patient = { retryStrategy: () => 50, maxRetriesPerRequest: 1200, autoResendUnfulfilledCommands: false };
    this.client = new Redis({ host, port: PORT, protocol: 2, ...patient, ...options }).on("error", () => undefined);
  }

  call(command: string, ...words: (string | number | Buffer)[]): Promise<unknown> {
    return this.client.call(command, ...words);
  }

  async info(field: string): Promise<string | undefined> {
    return new RegExp(`^${field}:(.*)$`, "m").exec(await this.client.info())?.[1];
  }

  async offset(): Promise<number> {
    return Number(await this.info("master_repl_offset"));
  }

  /** A hash of the keys and values of all databases, and of which keys expire. */
  async digest(): Promise<string> {
    return String(await this.call("DEBUG", "DIGEST"));
  }

  /** Makes this server a replica, and waits until it gets the stream. */
  async follow(master: Server): Promise<void> {
    await this.call("REPLICAOF", master.host, master.port);
    await until("the link", async () => (await this.info("master_link_status")) === "up", PATIENCE_MS);
    await master.call("PUBLISH", "test", "flows");
    await this.catchUp(master);
  }

  async catchUp(master: Server): Promise<void> {
    const offset = await master.offset();
    await until("the master's offset", async () => (await this.offset()) >= offset, PATIENCE_MS);
  }

  async kill(): Promise<void> {
    this.client.disconnect();
    if (this.process.kill("SIGKILL")) await once(this.process, "exit");
  }
}

/** Starts servers, each on an address of its own, and ends them all. */
export class Servers implements AsyncDisposable {
  readonly version: Version;
  readonly #network = reserveNetwork();
  readonly #folders: string[] = [];
  readonly #started: Server[] = [];

  constructor(version: Version) {
    this.version = version;
  }

  /** Returns a folder that is removed at the end. */
  async folder(): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), "redis-ha-archive-"));
    this.#folders.push(folder);
    return folder;
  }

  async start({ args = [], client = {}, rdb }: ServerOptions = {}): Promise<Server> {
    const [program, network] = [await programOf(this.version, "server"), await this.#network];
    const folder = rdb === undefined ? await this.folder() : join(rdb, "..");
    const host = `${network}.${this.#started.length + 1}`;
    const settings = ["--bind", host, "--port", String(PORT), "--dir", folder, "--save", "", "--protected-mode", "no"];
    // The first two are what the boot scripts set, apart from the length of the delay.
    settings.push("--replica-serve-stale-data", "no", "--repl-diskless-sync-delay", "0");
    if (this.version !== "redis 6.2") settings.push("--enable-debug-command", "yes");
    const server = new Server(host, spawn(program, [...settings, ...args], { stdio: "ignore" }), client);
    this.#started.push(server);
    await server.client.info();
    return server;
  }

  /** Starts a master and a replica of it. */
  async pair(options: ServerOptions = {}): Promise<{ master: Server; replica: Server }> {
    const [master, replica] = await Promise.all([this.start(options), this.start(options)]);
    await replica.follow(master);
    return { master, replica };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#started.map((server) => server.kill()));
    await Promise.all(this.#folders.map((folder) => rm(folder, { recursive: true, force: true })));
  }
}

/** A real server with the real archiver beside it. The test gives the orders, over the handlers' own kind of link. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { hash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { buffer, text } from "node:stream/consumers";
import { Link as Replication } from "../../../archive/stream/link.ts";
import { Link, type LinkOptions } from "../../../handlers/redis/link.ts";
import {
  ARCHIVER_PORT,
  type ArchiverStatus,
  type Order,
  orderCommand,
  type PlaySource,
  parseArchiverInfo,
  type Replay,
  type ReplayStage,
} from "../../../model/archive/archiver.ts";
import { ENV } from "../../../model/names.ts";
import { ARCHIVER_ENV, formatLocation, type StoreLocation } from "../../../model/settings/archive-settings.ts";
import { bundle } from "../../../scripts/bundle/bundle.ts";
import { pause, until } from "../../boot/wait.ts";
import { PATIENCE_MS, type Server, type ServerOptions, Servers } from "./redis.ts";
import type { StoreServer } from "./stores.ts";

export const OWNER = "11111111-2222-3333-4444-555555555555";
type Env = Readonly<Record<string, string>>;

export interface PodOptions extends ServerOptions {
  readonly env?: Env;
  readonly flags?: readonly string[];
  readonly link?: Partial<LinkOptions>;
}

export const eventually = <T>(what: string, probe: () => Promise<T | undefined | false>): Promise<T> =>
  until(what, probe, PATIENCE_MS);

/** The variables of a group that archives to this place, and of one that follows it. */
export const storeEnv = (store: StoreServer, location: StoreLocation = store.location()): Env => ({
  [ARCHIVER_ENV.archive]: formatLocation(location),
  [ARCHIVER_ENV.archiveSecretFolder]: store.secretFolder,
  [ARCHIVER_ENV.from]: formatLocation(location),
  [ARCHIVER_ENV.fromSecretFolder]: store.secretFolder,
  [ARCHIVER_ENV.fromFollow]: "true",
});

export const rdbOf = async (server: Server): Promise<Buffer> =>
  buffer((await Replication.open(server, { snapshotOnly: true, version: await server.info("valkey_version") })).snapshot());

export interface Outcome {
  readonly code: number;
  readonly stdout: Buffer;
  /** the last line of standard error */
  readonly said: Record<string, unknown>;
}

export class Pod {
  readonly server: Server;
  readonly folder: string;
  readonly link: Link;
  process: ChildProcessWithoutNullStreams;
  log = "";
  readonly #program: string;
  readonly #options: PodOptions;
  #replay = "";

  constructor(program: string, server: Server, folder: string, options: PodOptions) {
    this.#program = program;
    this.#options = options;
    this.server = server;
    this.folder = folder;
    this.process = this.#run();
    this.link = new Link({ host: server.host, port: ARCHIVER_PORT, name: "test", onChange: () => undefined, ...options.link });
  }

  async status(): Promise<ArchiverStatus> {
    return parseArchiverInfo(await this.#call(["INFO"])) as ArchiverStatus;
  }

  async order(order: Order): Promise<void> {
    await this.#call(orderCommand(order));
  }

  /** Waits for a status. A failure shows the archiver's log. */
  until<T>(what: string, probe: (status: ArchiverStatus) => T | undefined | false): Promise<T> {
    return eventually(what, async () => probe(await this.status())).catch((error: Error) => {
      throw new Error(`${error.message}\n${this.log}`);
    });
  }

  async record(): Promise<void> {
    await this.order({ kind: "record", owner: OWNER });
    await this.until("streaming", ({ recording, archive }) => recording?.stage === "streaming" && archive?.restorableUntil);
  }

  /** Waits until all writes so far are restorable. */
  async stored(master: Server): Promise<void> {
    const offset = await master.offset();
    await this.order({ kind: "flush" });
    await this.until("the stored offset", ({ recording }) => (recording?.storedOffset ?? -1) >= offset);
  }

  /** Notes the master's data, and a time at which the recorder has received just that. Nothing may write meanwhile. */
  async copy(master: Server): Promise<{ time: number; digest: string }> {
    const offset = await master.offset();
    const received = async (): Promise<number> => Number(/offset=(\d+)/.exec((await this.server.info("slave0")) ?? "")?.[1]);
    await eventually("the recorder's ACK", async () => (await received()) >= offset);
    const time = Date.now();
    await pause(2);
    return { time, digest: await master.digest() };
  }

  async play(source: PlaySource, time?: number): Promise<void> {
    this.#replay = randomUUID();
    await this.order({ kind: "play", id: this.#replay, source, owner: OWNER, ...(time === undefined ? {} : { time }) });
  }

  tell(kind: "finish" | "cancel"): Promise<void> {
    return this.order({ kind, id: this.#replay });
  }

  reach(stage: ReplayStage): Promise<Replay> {
    return this.until(stage, ({ replay }) => {
      if (replay?.stage === "refused" && stage !== "refused") throw new Error(`refused: ${replay.error}`);
      return replay?.stage === stage && replay;
    });
  }

  /** Orders a replay, and makes the server load it. */
  async load(source: PlaySource, time?: number): Promise<void> {
    await this.play(source, time);
    await this.reach("ready");
    await this.server.call("REPLICAOF", this.server.host, ARCHIVER_PORT);
  }

  async promote(): Promise<Replay> {
    await this.tell("finish");
    const replay = await this.reach("done");
    await this.server.call("REPLICAOF", "NO", "ONE");
    await this.tell("cancel");
    return replay;
  }

  async restore(source: PlaySource, time?: number): Promise<Replay> {
    await this.load(source, time);
    return this.promote();
  }

  /** Runs a command in the archiver's container. Standard input stays open, as with `exec` in older clusters. */
  async exec(args: readonly (string | number)[], input?: Buffer): Promise<Outcome> {
    const child = this.#spawn(args.map(String));
    if (input) child.stdin.on("error", () => undefined).write(input);
    const [stdout, stderr, [code]] = await Promise.all([buffer(child.stdout), text(child.stderr), once(child, "exit")]);
    return { code, stdout, said: JSON.parse(stderr.trim().split("\n").at(-1) || "{}") };
  }

  receive(file: Buffer, sha256: string = hash("sha256", file)): Promise<Outcome> {
    return this.exec(["receive", "--size", file.length, "--sha256", sha256], file);
  }

  exited(): Promise<number> {
    return eventually("the archiver's end", async () => this.process.exitCode ?? undefined);
  }

  async kill(): Promise<void> {
    if (this.process.kill("SIGKILL")) await once(this.process, "exit");
  }

  async restart(): Promise<void> {
    await this.kill();
    this.process = this.#run();
  }

  #call(command: readonly string[]): Promise<unknown> {
    return eventually(`an answer to ${command[0]}`, () => {
      if (this.process.exitCode !== null) throw new Error(`the archiver has ended\n${this.log}`);
      return this.link.call(command, PATIENCE_MS).catch(() => undefined);
    });
  }

  #run(): ChildProcessWithoutNullStreams {
    const child = this.#spawn(["run", ...(this.#options.flags ?? [])]);
    for (const output of [child.stdout, child.stderr])
      output.on("data", (chunk: Buffer) => {
        this.log += chunk;
      });
    return child;
  }

  #spawn(args: readonly string[]): ChildProcessWithoutNullStreams {
    const env = {
      AWS_EC2_METADATA_DISABLED: "true",
      HOME: this.folder,
      [ARCHIVER_ENV.address]: this.server.host,
      [ARCHIVER_ENV.workFolder]: this.folder,
      [ENV.podUid]: this.server.host,
      ...this.#options.env,
    };
    return spawn(process.execPath, [this.#program, "archiver", ...args], { env });
  }
}

let program: Promise<string> | undefined;

export class Pods extends Servers {
  readonly #pods: Pod[] = [];

  /** Starts a pod; with `master`, as its replica. */
  async pod(options: PodOptions = {}, master?: Server): Promise<Pod> {
    program ??= bundle();
    const pod = new Pod(await program, await this.start(options), await this.folder(), options);
    this.#pods.push(pod);
    if (master) await pod.server.follow(master);
    await pod.status();
    return pod;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    for (const pod of this.#pods) pod.link.close();
    await Promise.all(this.#pods.map((pod) => pod.kill()));
    await super[Symbol.asyncDispose]();
  }
}

/** A running client program and its output. */
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Target } from "../../scripts/writer/resp.ts";
import { isAck, type Line, parseLine } from "./contract.ts";
import { type Config, programOf } from "./programs.ts";

export interface RunOptions {
  readonly target: Target;
  readonly config: Config;
  readonly writers: number;
  readonly pauseMs: number;
}

const START_MS = 30_000;
const STOP_MS = 5000;

export class Running {
  readonly name: string;
  readonly config: Config;
  /** the number of writers that the program reports */
  readonly writers: number;
  readonly lines: Line[] = [];
  /** when each line was read, in milliseconds since 1970 */
  readonly stamps: number[] = [];
  readonly #child: ChildProcess;
  readonly #other: string[] = [];
  /** the time of each writer's last acknowledged write */
  readonly #lastAcks = new Map<number, number>();
  #ended: string | undefined;

  private constructor(name: string, { config, writers }: RunOptions, child: ChildProcess) {
    this.name = name;
    this.config = config;
    this.writers = programOf(name).kind === "benchmark" ? 1 : writers;
    this.#child = child;
    if (child.stdout !== null) createInterface({ input: child.stdout }).on("line", (text) => this.#read(text));
    child.stderr?.on("data", (chunk: Buffer) => this.#other.push(chunk.toString()));
    child.on("error", (error) => {
      this.#ended = error.message;
    });
    child.on("exit", (code, signal) => {
      this.#ended = `ended with ${signal ?? code}`;
    });
  }

  /** Starts the program and returns when its writers have started. Throws with the program's output if they do not. */
  static async start(name: string, command: readonly string[], options: RunOptions): Promise<Running> {
    const { target, config, writers, pauseMs } = options;
    const [program = "", ...args] = command;
    const env = {
      PATH: process.env.PATH,
      HOME: process.env.HOME,
      REDIS_HOST: target.host,
      REDIS_PORT: String(target.port),
      ...(target.password === undefined ? {} : { REDIS_PASSWORD: target.password }),
      WRITERS: String(writers),
      PAUSE_MS: String(pauseMs),
      RUN: `${name}-${config}-${Math.random().toString(36).slice(2, 8)}`,
      CONFIG: config,
    };
    const running = new Running(name, options, spawn(program, args, { env, stdio: ["pipe", "pipe", "pipe"] }));
    const limit = Date.now() + START_MS;
    while (!running.lines.some((line) => "ready" in line)) {
      if (running.#ended !== undefined) throw new Error(`${running.title} ${running.#ended}: ${running.outputTail}`);
      if (Date.now() > limit) {
        running.#child.kill("SIGKILL");
        throw new Error(`${running.title} did not begin in ${START_MS} ms: ${running.outputTail}`);
      }
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return running;
  }

  get title(): string {
    return `${this.name} (${this.config})`;
  }

  /** The last 500 characters of the program's output, without the JSON lines that contract.ts defines. */
  get outputTail(): string {
    return this.#other.join("").slice(-500);
  }

  /** Whether each writer has had an acknowledged write since this time. */
  allWroteSince(at: number): boolean {
    return [...this.#lastAcks.values()].filter((last) => last >= at).length >= this.writers;
  }

  get keys(): string[] {
    return this.lines.filter(isAck).map(({ ack }) => ack);
  }

  /** Closes the stdin of the program, which ends it. Kills the program if it still runs after 5 s. */
  async stop(): Promise<void> {
    this.#child.stdin?.end();
    const limit = Date.now() + STOP_MS;
    while (this.#ended === undefined && Date.now() < limit) await new Promise((resolve) => setTimeout(resolve, 20));
    if (this.#ended === undefined) this.#child.kill("SIGKILL");
  }

  #read(text: string): void {
    const line = parseLine(text);
    if (line === undefined) {
      this.#other.push(`${text}\n`);
      return;
    }
    if (isAck(line)) this.#lastAcks.set(line.writer, line.to);
    this.lines.push(line);
    this.stamps.push(Date.now());
  }
}

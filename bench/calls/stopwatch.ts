/** Times a call and its baseline in turns, as whole processes in a shell that has `redis-ha` and `kubectl`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { messageOf } from "../../model/text/error.ts";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { chooseKubernetes, kubernetesPrograms } from "../../scripts/cluster/build/all.ts";
import { run } from "../../scripts/cluster/process.ts";
import { say } from "../../scripts/driver/wait.ts";
import { openBrowser } from "../../test/page/browser.ts";
import { median } from "../quantile.ts";

export interface Way {
  /** its name in the table */
  readonly name: string;
  /** a line of shell, or a function that returns the ms that it has measured */
  readonly run: string | (() => Promise<number>);
}

export interface Call extends Way {
  readonly baseline: Way;
  /** runs before each time, and is not timed */
  readonly prepare?: () => Promise<unknown>;
}

export interface Timing {
  readonly what: string;
  readonly input: string;
  readonly ms: number;
  readonly baseline: string;
  readonly baselineMs: number;
}

/** A call is repeated until one of these is reached. */
const MOST = { rounds: 9, ms: 4000 } as const;

export class Stopwatch {
  readonly timings: Timing[] = [];
  /** the current folder of each line */
  readonly folder = mkdtempSync(join(tmpdir(), "bench-calls-"));
  readonly #only: RegExp;
  readonly #env: NodeJS.ProcessEnv;

  private constructor(only: RegExp, kubernetes: string) {
    this.#only = only;
    this.#env = { ...process.env, PATH: [this.folder, kubernetes, dirname(process.execPath), process.env.PATH].join(delimiter) };
  }

  static async start(only: RegExp): Promise<Stopwatch> {
    const stopwatch = new Stopwatch(only, await kubernetesPrograms(chooseKubernetes()));
    symlinkSync(await bundle(), join(stopwatch.folder, "redis-ha"));
    return stopwatch;
  }

  useCluster(kubeconfig: string): void {
    this.#env.KUBECONFIG = kubeconfig;
  }

  async shell(line: string): Promise<string> {
    return (await run("sh", ["-ec", line], { cwd: this.folder, env: this.#env })).stdout;
  }

  /** A call that fails gets no row and sets the exit code. The other calls are still timed. */
  async time(input: string, calls: readonly Call[]): Promise<void> {
    for (const call of calls.filter(({ name }) => this.#only.test(name)))
      await this.#compare(input, call).catch((error: unknown) => {
        say(`FAILED ${call.name}, ${input}: ${messageOf(error)}`);
        process.exitCode = 1;
      });
  }

  async #compare(input: string, call: Call): Promise<void> {
    const [own, other] = [[], []] as [number[], number[]];
    for (const start = performance.now(); own.length < MOST.rounds && performance.now() - start < MOST.ms; ) {
      other.push(await this.#timeOnce(call.baseline));
      await call.prepare?.();
      own.push(await this.#timeOnce(call));
    }
    this.timings.push({ what: call.name, input, ms: median(own), baseline: call.baseline.name, baselineMs: median(other) });
    say(`${call.name} ${input}: ${Math.round(median(own))} ms, against ${Math.round(median(other))} ms`);
  }

  async #timeOnce({ run }: Way): Promise<number> {
    if (typeof run !== "string") return await run();
    const start = performance.now();
    await this.shell(`{ ${run}; } >/dev/null`);
    return performance.now() - start;
  }

  /** The time from a running browser's request until the page shows a text. */
  async firstPaint(text: string): Promise<number> {
    const dashboard = spawn("redis-ha", ["dashboard", "--no-open"], { env: this.#env, stdio: ["ignore", "pipe", "inherit"] });
    const [[line], browser] = await Promise.all([once(dashboard.stdout, "data"), openBrowser()]);
    try {
      const page = await browser.newPage();
      const start = performance.now();
      await page.goto(String(line).split(" ")[0] ?? "", { waitUntil: "commit" });
      await page.getByText(text).first().waitFor();
      return performance.now() - start;
    } finally {
      dashboard.kill();
      await browser.close();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    rmSync(this.folder, { recursive: true });
  }
}

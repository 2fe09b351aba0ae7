/** Runs the real boot scripts and the real standing.c against the stand-ins of stand-in-group.ts. */
import { execFileSync, spawn } from "node:child_process";
import { appendFileSync, cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";
import { ENV } from "../../../model/names.ts";
import { DOCKER_FOLDER } from "../docker-folder.ts";
import { GROUP } from "../pod.ts";
import type { Variables } from "../running.ts";
import { addressesOf, execute, linesOf, OWN_IP, repliesIn, type Situation } from "./stand-in-group.ts";

/** Replaces the two functions of lib.sh that use the network. A CONFIG SET goes to the script's output. */
function standIns(situation: Situation): string {
  const replies = [...repliesIn(situation)].map(([question, reply]) => `'${question}') line '${linesOf(reply).join("\n")}';;`);
  return `resolve() { line '${addressesOf(situation).join("\n")}'; }
    cli() { shift; case "$*" in ${replies.join("\n")} *' config set '*) shift 2; line "$*" >&3; echo OK;; *) false;; esac; }`;
}

export class RealPod {
  readonly #home: string = mkdtempSync(join(tmpdir(), "redis-ha-contract-"));
  readonly #busybox: string;
  /** The guard repeats its questions, and each run of a script starts dozens of processes. */
  readonly #outputs: Map<string, string> = new Map();

  constructor(busybox: string) {
    this.#busybox = busybox;
    cpSync(join(DOCKER_FOLDER, "boot"), join(this.#home, "bin"), { recursive: true });
    appendFileSync(join(this.#home, "bin/lib.sh"), 'eval "$STAND_INS"\n');
    const guard = join(DOCKER_FOLDER, "guard");
    const sources = [join(guard, "standing.c"), join(import.meta.dirname, "standing-driver.c")];
    execFileSync("gcc", ["-std=gnu11", "-I", guard, "-o", join(this.#home, "driver"), ...sources]);
  }

  /** Runs shell code with the functions of the watcher, and returns its output. */
  shell(situation: Situation, code: string, more: Variables = {}): string {
    const env = {
      PATH: "/usr/bin:/bin",
      STAND_INS: standIns(situation),
      REDIS_HA_HOME: this.#home,
      REDIS_HA_LOCAL: more[ENV.podIp] ?? OWN_IP,
      [ENV.podIp]: OWN_IP,
      [ENV.masterName]: GROUP,
      [ENV.sentinelHost]: "cache-sentinel",
      ...more,
    };
    const script = `for name in lib hold standing watch; do . ./$name.sh; done; exec 3>&1; ${code}`;
    const options = { env, cwd: join(this.#home, "bin"), encoding: "utf8", stdio: "pipe" } as const;
    const key = JSON.stringify([code, env]);
    const output = this.#outputs.get(key) ?? execFileSync(this.#busybox, ["sh", "-c", script], options).trim();
    this.#outputs.set(key, output);
    return output;
  }

  task(situation: Situation, name: string, argument: string, env: Variables = {}): string {
    return this.shell(situation, `set -- ${name} '${argument}'; . ./guard-task`, env);
  }

  /** Starts the guard of pod a. Returns a function that runs one tick. */
  guard(situation: Situation): () => Promise<void> {
    const driver = spawn(join(this.#home, "driver"), { stdio: ["pipe", "pipe", "ignore"] });
    onTestFinished(() => void driver.kill());
    const lines = createInterface(driver.stdout)[Symbol.asyncIterator]();
    const replyTo = (commands: readonly string[]): string =>
      [...commands, "info replication"].flatMap((command) => linesOf(execute(situation, command) ?? "ERR")).join("\n");
    const send = async (event: string): Promise<void> => {
      driver.stdin.write(`${event.replaceAll("\n", "|")}\n`);
      const answers: string[] = [];
      for (const [kind, text] of await readEffects(lines)) {
        if (kind === "standing") situation.standing = text;
        if (kind === "ask") answers.push(`reply ${replyTo(text.split("|"))}`);
        if (kind === "task") answers.push(`verdict ${this.task(situation, "standing", text)}`);
      }
      for (const answer of answers) await send(answer);
    };
    return async () => {
      await send(`info ${replyTo([])}`);
      await send(`tick ${OWN_IP} ${Number(situation.isApart)} ${situation.needed}`);
    };
  }

  close(): void {
    rmSync(this.#home, { recursive: true, force: true });
  }
}

async function readEffects(lines: AsyncIterator<string>): Promise<[kind: string, text: string][]> {
  const effects: [string, string][] = [];
  for (let line = await lines.next(); line.value !== "done"; line = await lines.next()) {
    if (line.done) throw new Error("standing-driver.c has ended");
    const [kind = "", ...words] = line.value.split(" ");
    effects.push([kind, words.join(" ")]);
  }
  return effects;
}

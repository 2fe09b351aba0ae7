/** Runs the command blocks of a guide in order, in the folder of the checkout, with kubectl and redis-ha on PATH. */
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { env, execPath } from "node:process";
import { messageOf } from "../../model/text/error.ts";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { kubectlCommand } from "../../scripts/cluster/operate.ts";
import { type RunResult, run } from "../../scripts/cluster/process.ts";
import { startStore } from "../../scripts/driver/store.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { type Block, blocksOf, missingLine, withWords } from "./blocks.ts";
import { WITH_STORE } from "./guides.ts";

const ROOT = join(import.meta.dirname, "..", "..");
/** The time limit of one try of a block. */
const BLOCK_MS = 200_000;
/** The exit code of `timeout` if it had to end the command. */
const TIMED_OUT = 124;

export interface GuideResult {
  /** the number of blocks that were run, including hidden ones */
  readonly run: number;
  /** one message for each skipped block, with its file, its line and the reason */
  readonly notRun: readonly string[];
}

interface Place {
  readonly cluster: string;
  readonly namespace: string;
  /** the path of the bundled program `redis-ha` */
  readonly bundled: string;
}

/** Runs a guide in a namespace of a cluster. Throws if a block fails. */
export async function runGuide(file: string, where: { cluster: string; namespace: string }): Promise<GuideResult> {
  if (WITH_STORE.includes(file)) await startStore(where.cluster);
  const blocks = blocksOf(readFileSync(join(ROOT, file), "utf8"));
  const toRun = blocks.filter(({ notRun }) => notRun === undefined);
  await runBlocks(file, toRun, { ...where, bundled: await bundle() });
  const notRun = blocks.flatMap(({ line, notRun: why }) =>
    why === undefined ? [] : [`${file}:${line} is not run here: ${why}`],
  );
  return { run: toRun.length, notRun };
}

/** Runs blocks of a guide in one shell. `words` has the first values of the placeholders. */
export async function runBlocks(
  file: string,
  blocks: readonly Block[],
  where: Place,
  words: Readonly<Record<string, string>> = {},
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-guide-"));
  try {
    const shell = new GuideShell(file, await guideEnvironment(folder, where), words);
    for (const block of blocks) await shell.run(block);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function guideEnvironment(folder: string, { cluster, namespace, bundled }: Place): Promise<NodeJS.ProcessEnv> {
  const kubectl = await kubectlCommand([], { name: cluster });
  const program = (name: string, line: string): void => {
    writeFileSync(join(folder, name), `#!/bin/sh\nexec ${line} "$@"\n`);
    chmodSync(join(folder, name), 0o755);
  };
  program("kubectl", `"${kubectl.command}"`);
  program("redis-ha", `"${execPath}" "${bundled}"`);
  // The guide gets its own kubeconfig, in which its namespace is the default.
  const kubeconfig = join(folder, "kubeconfig");
  writeFileSync(kubeconfig, readFileSync(kubectl.env.KUBECONFIG ?? "", "utf8"));
  // GUIDE is a folder for the files of hidden blocks (commands in HTML comments, see blocks.ts).
  const own = { KUBECONFIG: kubeconfig, PATH: `${folder}:${env.PATH}`, GUIDE: folder, NAMESPACE: namespace };
  const environment = { ...kubectl.env, ...own };
  await run("kubectl", ["config", "set-context", "--current", `--namespace=${namespace}`], { env: environment });
  return environment;
}

class GuideShell {
  readonly #file: string;
  readonly #env: NodeJS.ProcessEnv;
  readonly #placeholders: Map<string, string>;

  constructor(file: string, environment: NodeJS.ProcessEnv, words: Readonly<Record<string, string>>) {
    this.#file = file;
    this.#placeholders = new Map(Object.entries(words));
    this.#env = environment;
  }

  async run(block: Block): Promise<void> {
    const place = `${this.#file}:${block.line}`;
    const once = async (): Promise<void> =>
      block.kind === "words" ? await this.#readPlaceholders(block) : await this.#execute(block);
    const began = performance.now();
    try {
      if (block.waitS === 0) await once();
      else await waitUntil(place, block.waitS * 1000, once);
    } catch (error) {
      throw new Error(`${place}: ${messageOf(error)}`);
    }
    if (block.kind === "shown") say(`${place} passed (${((performance.now() - began) / 1000).toFixed(1)} s)`);
  }

  async #execute({ commands, expected, isWhole, exits, forS }: Block): Promise<void> {
    const text = withWords(commands, this.#placeholders);
    const limited = forS === 0 ? [] : ["timeout", "--signal=INT", "--kill-after=10", String(forS)];
    const { code, stdout, stderr } = await this.#bash([...limited, "bash"], text);
    const wanted = forS === 0 ? exits : [TIMED_OUT];
    if (!wanted.includes(code))
      throw new Error(`it ended with ${code}, not ${wanted.join(" or ")}:\n${text}\n${stdout}${stderr}`);
    // kubectl prints its warnings to stderr, before its result.
    const output = isWhole ? `${stderr}\n${stdout}` : `${stdout}\n${stderr}`;
    if (isWhole && output.split("\n").filter((line) => line.trim() !== "").length > expected.length)
      throw new Error(`the output has more lines than the guide shows:\n${output}`);
    const missing = missingLine(output, expected);
    if (missing !== undefined) throw new Error(`the output lacks the line "${missing}":\n${stdout}${stderr}`);
  }

  /** Runs a block of shell assignments such as `POD=…`, and stores the values for the placeholders in later blocks. */
  async #readPlaceholders({ commands }: Block): Promise<void> {
    const names = [...commands.matchAll(/^([A-Z_]+)=/gm)].map(([, name = ""]) => name);
    const prints = names.map((name) => `printf '%s=%s\\n' ${name} "$${name}"`);
    const { code, stdout, stderr } = await this.#bash(["bash"], [commands, ...prints].join("\n"));
    const found = stdout.split("\n").flatMap((line) => [/^([A-Z_]+)=(.+)$/.exec(line)?.slice(1) ?? []]);
    for (const [name = "", value = ""] of found) if (names.includes(name)) this.#placeholders.set(name, value);
    const unknown = names.filter((name) => !this.#placeholders.has(name));
    if (code !== 0 || unknown.length > 0) throw new Error(`no value for ${unknown.join(", ")}: ${stderr}`);
  }

  async #bash([program = "bash", ...before]: readonly string[], text: string): Promise<RunResult> {
    const options = { cwd: ROOT, env: this.#env, timeoutMs: BLOCK_MS, allowFailure: true };
    // Node gives a child a socket as its input. Bash can take that for a remote login, and then reads the machine's bashrc.
    return await run(program, [...before, "--norc", "-euo", "pipefail", "-c", text], options);
  }
}

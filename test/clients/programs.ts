/** The client programs: how each is built and started, and where its version is pinned. */
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { serverBinaries } from "../servers/install.ts";

const run = promisify(execFile);
const BUILD_MS = 20 * 60_000;

export const CONFIGS = ["default", "recommended"] as const;
export type Config = (typeof CONFIGS)[number];

export interface Program {
  /** the library's usual name */
  readonly title: string;
  readonly language: string;
  /** the file that pins the version, and the pattern that finds the version there */
  readonly pin: readonly [file: string, version: RegExp];
  /** the source file; docs/clients shows the code between docs:begin and docs:end as the recommended settings */
  readonly source: string;
  /** the tools that must be installed to build the program */
  readonly needs: string;
  /** the build commands, run in order in the program's folder */
  readonly build: readonly (readonly string[])[];
  /** the command that starts the writers, with full paths */
  readonly start: () => Promise<readonly string[]>;
  /** Default: a library. A benchmark reports no keys, so its lost writes are not counted. */
  readonly kind?: "queue" | "framework" | "benchmark";
  /** its writes are messages, so lost ones are errors and no missing keys */
  readonly onlyPublishes?: true;
}

const FOLDER = join(import.meta.dirname, "programs");
const CACHE = join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "redis-ha", "clients");
const NPM = join(import.meta.dirname, "..", "..", "node_modules", ".bin", "npm");
/** The optimising compiler would take the cores from the other clients during the first minute. */
const SMALL_JVM = ["-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];

const at = (...path: string[]): string => join(FOLDER, ...path);
const built = (...path: string[]): string => join(CACHE, ...path);
const node = (...path: string[]) => ({
  build: [[existsSync(NPM) ? NPM : "npm", "ci", "--no-audit", "--no-fund"]],
  start: async () => [process.execPath, at(...path)],
});
const python = (name: string) => ({
  needs: "Python 3 with venv",
  build: [
    ["python3", "-m", "venv", built(name)],
    [built(name, "bin", "pip"), "install", "-q", "--disable-pip-version-check", "--no-deps", "-r", "requirements.txt"],
  ],
  start: async () => ["env", `PYTHONPATH=${at("shared")}`, built(name, "bin", "python"), "-B", at(name, "main.py")],
});
const java = (name: string) => ({
  needs: "JDK 17 and Maven",
  build: [
    [
      "mvn",
      "-q",
      "-B",
      `-Dbuild=${built(name)}`,
      "compile",
      "dependency:copy-dependencies",
      `-DoutputDirectory=${built(name, "lib")}`,
    ],
  ],
  start: async () => ["java", ...SMALL_JVM, "-cp", `${built(name, "classes")}:${built(name, "lib")}/*`, "Main"],
});

export const PROGRAMS: Readonly<Record<string, Program>> = {
  ioredis: {
    title: "ioredis",
    language: "Node.js",
    pin: ["package.json", /"ioredis": "(.*)"/],
    source: "main.mjs",
    needs: "npm",
    ...node("ioredis", "main.mjs"),
  },
  "node-redis": {
    title: "node-redis",
    language: "Node.js",
    pin: ["package.json", /"redis": "(.*)"/],
    source: "main.mjs",
    needs: "npm",
    ...node("node-redis", "main.mjs"),
  },
  "redis-py": {
    title: "redis-py",
    language: "Python",
    pin: ["requirements.txt", /redis==(\S+)/],
    source: "main.py",
    ...python("redis-py"),
  },
  "go-redis": {
    title: "go-redis",
    language: "Go",
    pin: ["go.mod", /go-redis\/v9 v(\S+)/],
    source: "main.go",
    needs: "Go",
    build: [["go", "build", "-o", built("go-redis", "client"), "."]],
    start: async () => [built("go-redis", "client")],
  },
  jedis: {
    title: "Jedis",
    language: "Java",
    pin: ["pom.xml", /<artifactId>jedis<\/artifactId>\s*<version>(\d[\d.]+\.[^<]*)</],
    source: "src/main/java/Main.java",
    ...java("jedis"),
  },
  lettuce: {
    title: "Lettuce",
    language: "Java",
    pin: ["pom.xml", /<artifactId>lettuce-core<\/artifactId>\s*<version>([^<]+)</],
    source: "src/main/java/Main.java",
    ...java("lettuce"),
  },
  "redis-rs": {
    title: "redis-rs",
    language: "Rust",
    pin: ["Cargo.toml", /redis = \{ version = "=([^"]+)"/],
    source: "src/main.rs",
    needs: "Rust with Cargo",
    build: [["cargo", "build", "--quiet", "--locked", "--target-dir", built("redis-rs")]],
    start: async () => [built("redis-rs", "debug", "client")],
  },
  bullmq: {
    title: "BullMQ",
    kind: "queue",
    language: "Node.js",
    pin: ["package.json", /"bullmq": "(.*)"/],
    source: "main.mjs",
    needs: "npm",
    ...node("bullmq", "main.mjs"),
  },
  celery: {
    title: "Celery",
    kind: "queue",
    language: "Python",
    pin: ["requirements.txt", /^celery==(\S+)/m],
    source: "main.py",
    ...python("celery"),
  },
  rq: {
    title: "RQ",
    kind: "queue",
    language: "Python",
    pin: ["requirements.txt", /^rq==(\S+)/m],
    source: "main.py",
    ...python("rq"),
  },
  sidekiq: {
    title: "Sidekiq",
    kind: "queue",
    language: "Ruby",
    pin: ["main.rb", /^gem "sidekiq", "(.*)"/m],
    source: "main.rb",
    needs: "Debian 12's package ruby-sidekiq",
    build: [["ruby", "-e", 'gem "sidekiq"']],
    start: async () => ["ruby", at("sidekiq", "main.rb")],
  },
  "socket-io": {
    title: "Socket.IO's Redis adapter",
    kind: "framework",
    onlyPublishes: true,
    language: "Node.js",
    pin: ["package.json", /redis-adapter": "(.*)"/],
    source: "main.mjs",
    needs: "npm",
    ...node("socket-io", "main.mjs"),
  },
  redisson: {
    title: "Redisson",
    kind: "framework",
    language: "Java",
    pin: ["pom.xml", /<artifactId>redisson<\/artifactId>\s*<version>(\d+\.[^<]*)</],
    source: "src/main/java/Main.java",
    ...java("redisson"),
  },
  "php-sessions": {
    title: "phpredis",
    kind: "framework",
    language: "PHP",
    pin: ["main.php", /PHPREDIS = "(.*)"/],
    source: "main.php",
    needs: "Debian 12's packages php-cli and php-redis",
    build: [["php", "--ri", "redis"]],
    start: async () => ["php", at("php-sessions", "main.php")],
  },
  "redis-benchmark": {
    title: "redis-benchmark",
    language: "C",
    pin: ["version.txt", /(\S+)/],
    source: "main.mjs",
    needs: "nothing",
    build: [],
    start: async () => [process.execPath, at("redis-benchmark", "main.mjs"), ...(await benchmarkCommand())],
    kind: "benchmark",
  },
};

/** The pinned version. */
export function versionOf(name: string): string {
  const [file, pattern] = programOf(name).pin;
  const version = pattern.exec(readFileSync(at(name, file), "utf8"))?.[1];
  if (version === undefined) throw new Error(`${file} of ${name} pins no version`);
  return version;
}

/** The recommended settings from the program's source, without their indentation. */
export function settingsOf(name: string): string {
  const text = readFileSync(at(name, programOf(name).source), "utf8");
  const found = /^.*docs:begin\n([\s\S]*?)\n.*docs:end/m.exec(text)?.[1];
  if (found === undefined) throw new Error(`${name} has no settings between docs:begin and docs:end`);
  const lines = found.split("\n");
  const indent = Math.min(...lines.filter((line) => line.trim() !== "").map((line) => /^\s*/.exec(line)?.[0].length ?? 0));
  return lines.map((line) => line.slice(indent)).join("\n");
}

export function programOf(name: string): Program {
  const program = PROGRAMS[name];
  if (program === undefined) throw new Error(`no client is called ${name}; there are ${Object.keys(PROGRAMS).join(", ")}`);
  return program;
}

/** Builds a program. If the build fails, the error names the required tools. The first redis-rs build takes minutes. */
export async function build(name: string): Promise<void> {
  const { build: commands, needs } = programOf(name);
  for (const [program = "", ...args] of commands) {
    try {
      await run(program, args, { cwd: at(name), timeout: BUILD_MS, env: { ...process.env, CGO_ENABLED: "0" } });
    } catch (error) {
      throw new Error(`${name} can't be built; it needs ${needs}: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}

/**
 * Returns the command that starts redis-benchmark. It reuses the wrapper script that starts redis-cli, and replaces the
 * name of the program in that script.
 */
async function benchmarkCommand(): Promise<string[]> {
  const binary = (await serverBinaries()).find(({ name }) => name === "redis");
  if (binary === undefined) throw new Error("no redis among the servers");
  const script = readFileSync(binary.cli, "utf8").replace(/\/redis-cli "\$@"/, '/redis-benchmark "$@"');
  return ["sh", "-c", script, "redis-benchmark"];
}

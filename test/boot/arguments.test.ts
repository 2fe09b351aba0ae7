/**
 * Tests how the boot script treats a container's command and arguments. The server must start with the user's settings,
 * and always as a replica (law 1 in docs/architecture.md). If the script refuses the start, it must say why.
 */
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { PLACEHOLDER } from "../../model/names.ts";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import type { ServerBinary } from "../servers/install.ts";
import { serverBinary } from "../servers/supported.ts";
import type { Pod } from "./pod.ts";
import type { Variables } from "./running.ts";
import { PASSWORD, Sandbox, type Shell } from "./sandbox.ts";
import { FEW_COMMANDS, START_COMMANDS, type StartCommand } from "./start-commands.ts";
import { until } from "./wait.ts";

/** Runs one start command in its own pod and checks the server. */
async function check(sandbox: Sandbox, command: StartCommand): Promise<void> {
  const { binary } = sandbox;
  const pod = await sandbox.pod();
  const fill = (text: string): string =>
    text.replaceAll("{server}", `${binary.name}-server`).replaceAll("{bin}", binary.bin).replaceAll("{home}", pod.home);
  for (const [name, text] of Object.entries(command.files ?? {})) await put(join(pod.data, name), fill(text));
  const env: Variables = { ...command.env };
  if (command.programs !== undefined) {
    const folder = join(pod.home, "programs");
    for (const [name, text] of Object.entries(command.programs)) await put(join(folder, name), `#!/bin/sh${fill(text)}\n`, 0o755);
    env.PATH = `${folder}:${sandbox.path}`;
    env.REDIS_HA_IMAGE_ROOT = folder;
  }
  pod.startRedis(command.words.map(fill), { ...command, env });
  await expectWaiting(pod, command.title);
  const names = Object.keys(command.expected ?? {});
  expect(await pod.config(...names), command.title).toEqual(command.expected ?? {});
  expect(await pod.config("requirepass", "masterauth", "bind", "port", "replica-announce-ip"), command.title).toEqual({
    requirepass: PASSWORD,
    masterauth: PASSWORD,
    bind: pod.ip,
    port: "6379",
    "replica-announce-ip": pod.ip,
  });
  const report = parseBootReport((await pod.config("syslog-ident"))["syslog-ident"] ?? "");
  // Only the case "a configuration file" sets `slave-serve-stale-data no`. All other cases keep the default, `yes`.
  expect(report, command.title).toMatchObject({ podUid: pod.uid, serveStaleData: command.title !== "a configuration file" });
  // No rewritten file would outlast the next start, so the command must not answer OK.
  expect((await pod.call("config", "rewrite"))[0], command.title).toContain("without a config file");
  if (command.says !== undefined) expect(await pod.redis.log(), command.title).toMatch(command.says);
  expect(await pod.redis.log()).not.toContain(PASSWORD);
  pod.kill();
}

async function put(path: string, text: string, mode = 0o644): Promise<void> {
  await mkdir(join(path, ".."), { recursive: true });
  await writeFile(path, text, { mode });
}

/**
 * Checks that the server waits for a master: it replicates from a placeholder address, and refuses writes and reads.
 */
async function expectWaiting(pod: Pod, title: string): Promise<void> {
  expect(await pod.up(), title).toMatch(new RegExp(`^slave ${pod.ip} ${PLACEHOLDER.port} `));
  expect((await pod.call("get", "a"))[0], title).toMatch(/^MASTERDOWN/);
  expect((await pod.call("set", "a", "b"))[0], title).toMatch(/^(READONLY|MASTERDOWN)/);
}

async function all(binary: ServerBinary, shell: Shell, commands: readonly StartCommand[]): Promise<void> {
  const sandbox = await Sandbox.make(binary, shell);
  try {
    // Run a few at a time: the machine has two cores, and other tests run too.
    const queue = [...commands];
    const failures: unknown[] = [];
    const work = async (): Promise<void> => {
      for (let command = queue.shift(); command !== undefined; command = queue.shift())
        await check(sandbox, command).catch((error: unknown) => failures.push(error));
    };
    await Promise.all([work(), work(), work()]);
    if (failures.length > 0) throw new AggregateError(failures, failures.map(String).join("\n\n"));
  } finally {
    await sandbox.close();
  }
}

describe("every way to start a server", () => {
  test("redis 7.0, dash", async () => all(await serverBinary("redis 7.0"), "dash", START_COMMANDS));
  test("redis 7.0, busybox ash", async () => all(await serverBinary("redis 7.0"), "ash", START_COMMANDS));
  test("redis 8.0", async () => all(await serverBinary("redis 8.0"), "dash", FEW_COMMANDS));
  test("valkey 8.1", async () => all(await serverBinary("valkey 8."), "dash", FEW_COMMANDS));
  test("valkey 9", async () => all(await serverBinary("valkey 9."), "ash", FEW_COMMANDS));
});

test("no process beside the server keeps its arguments, which may have passwords", async ({ onTestFinished }) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod();
  const secret = `secret-of-${pod.ip}`;
  pod.startRedis(["--requirepass", secret, "--user", "reader", "on", `>${secret}`]);
  await pod.up();
  await until("the watcher", async () => (await pod.redis.log()).includes("waiting: "));
  const processes = (await readdir("/proc")).filter((name) => /^\d+$/.test(name));
  const lines = await Promise.all(processes.map((pid) => readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "")));
  expect(lines.filter((line) => line.includes(pod.home))).not.toEqual([]);
  expect(lines.filter((line) => line.includes(secret))).toEqual([]);
});

describe("what is refused or passed through", () => {
  let sandbox: Sandbox;
  beforeAll(async () => {
    sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  });
  afterAll(() => sandbox.close());

  test("Redis Cluster is refused with a reason", async () => {
    const pod = await sandbox.pod();
    const running = pod.startRedis(["--cluster-enabled", "yes"]);
    expect(await running.ended).toBe(1);
    expect(await running.log()).toContain("refused: the configuration has 'cluster-enabled yes'");
  });

  test.each([
    [["--rename-command", "CONFIG", "x", "--rename-command", "FLUSHALL", ""], /renames commands .* need: config; remove/],
    [["--maxclients", "10"], /'maxclients 10'/],
    [["--preload-file", "rdb:/backup/dump.rdb"], /'preload-file'.*remove it/],
  ])("%j is refused with a reason", async (words, reason) => {
    const pod = await sandbox.pod();
    const running = pod.startRedis(words);
    expect(await running.ended).toBe(1);
    expect(await pod.terminationMessage()).toMatch(reason);
  });

  test("a missing configuration file is refused", async () => {
    const pod = await sandbox.pod();
    const running = pod.startRedis(["/etc/none/redis.conf"]);
    expect(await running.ended).toBe(1);
    expect(await running.log()).toContain("cannot read the configuration file /etc/none/redis.conf");
  });

  test("a wrong option leads to the server's own error", async () => {
    const pod = await sandbox.pod();
    const running = pod.startRedis(["--maxmemory=5mb"]);
    expect(await running.ended).toBe(1);
    expect(await running.log()).toContain("FATAL CONFIG FILE ERROR");
  });

  test("--version and the user's own sentinel run unchanged", async () => {
    const pod = await sandbox.pod();
    const running = pod.startRedis([`${sandbox.binary.name}-server`, "--version"], { command: true });
    expect(await running.ended).toBe(0);
    expect(await running.log()).toContain(` v=${sandbox.binary.version} `);
    await put(join(pod.data, "sentinel.conf"), `port 26379\nbind ${pod.ip}\n`);
    pod.startRedis([`${sandbox.binary.name}-server`, "sentinel.conf", "--sentinel"], { command: true });
    await until("the sentinel", async () => (await pod.callSentinel("role"))[0] === "sentinel");
    expect(await pod.callSentinel("config", "get", "x")).not.toContain("syslog-ident");
  });

  test("the start is refused if a server answers at the placeholder address", async () => {
    const pod = await sandbox.pod();
    const other = await sandbox.pod();
    const start = `#!/bin/sh\nexec ${sandbox.binary.server} --port ${PLACEHOLDER.port} --bind ${other.ip}\n`;
    await put(join(other.data, "start.sh"), start, 0o755);
    other.startRedis(["./start.sh"], { command: true });
    await until("the other server", async () => (await other.redis.log()).includes("Ready to accept"));
    const running = pod.startRedis([], { env: { REDIS_HA_PLACEHOLDER_HOST: other.ip } });
    expect(await running.ended).toBe(1);
    expect(await running.log()).toContain("a waiting replica would sync from it");
  });

  test("a start script that bypasses the wrappers is stopped, with the reason in the log", async () => {
    const pod = await sandbox.pod();
    await put(join(pod.data, "start.sh"), `#!/bin/sh\nexec ${sandbox.binary.server} --bind ${pod.ip}\n`, 0o755);
    const running = pod.startRedis(["./start.sh"], { command: true });
    expect(await running.ended).toBe(0);
    expect(await running.log()).toContain("error: the start script calls the server by its full path");
  });

  test("an image's own entrypoint that bypasses the wrappers is stopped too", async () => {
    const own = await Sandbox.make(sandbox.binary);
    try {
      const pod = await own.pod();
      await own.fake("docker-entrypoint.sh", `exec ${own.binary.server} --bind ${pod.ip}`);
      const running = pod.startRedis([]);
      expect(await running.ended).toBe(0);
      expect(await running.log()).toContain("error: the start script calls the server by its full path");
    } finally {
      await own.close();
    }
  });

  test("a start script that calls the server by its name gets the group's configuration", async () => {
    const pod = await sandbox.pod();
    await put(join(pod.data, "start.sh"), `#!/bin/sh\nexec ${sandbox.binary.name}-server --hz 61\n`, 0o755);
    pod.startRedis(["./start.sh"], { command: true });
    await expectWaiting(pod, "script");
    expect(await pod.config("hz")).toEqual({ hz: "61" });
  });

  test("in a group without a password the server is open, and a requirepass in the configuration is refused", async () => {
    const open = await Sandbox.make(sandbox.binary, "dash", "");
    try {
      const pod = await open.pod();
      pod.startRedis([]);
      await expectWaiting(pod, "open");
      expect(await pod.config("requirepass", "protected-mode")).toEqual({ requirepass: "", "protected-mode": "no" });
      const locked = await open.pod();
      const running = locked.startRedis(["--requirepass", "secret"]);
      await until("the warning", async () => (await running.log()).includes("knows no password of this group"));
    } finally {
      await open.close();
    }
  });
});

describe("data of an earlier run", () => {
  test.each([
    ["rdb", ["--save", "1", "1"]],
    // Use `always`: with `everysec`, the server postpones writes to the AOF during a slow fsync, and a crash loses
    // them.
    ["aof", ["--appendonly", "yes", "--appendfsync", "always", "--save", ""]],
  ])(
    "%s: still a replica after a restart, the report describes the files, and the data is there when it becomes master",
    async (kind, words) => {
      const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
      try {
        const pod = await sandbox.pod();
        pod.startRedis(words);
        await pod.up();
        await pod.call("replicaof", "no", "one");
        for (let key = 0; key < 20; key++) expect(await pod.call("set", `key${key}`, "value")).toEqual(["OK"]);
        if (kind === "rdb") expect(await pod.call("save")).toEqual(["OK"]);
        // Simulates a crash: no orderly shutdown.
        pod.redis.kill();
        await pod.redis.ended;
        pod.startRedis(words);
        await expectWaiting(pod, kind);
        const report = parseBootReport((await pod.config("syslog-ident"))["syslog-ident"] ?? "");
        const [bytes, time] =
          kind === "rdb" ? [report?.rdbBytes, report?.rdbModifiedAt] : [report?.aofBytes, report?.aofModifiedAt];
        expect(bytes).toBeGreaterThan(100);
        expect(time).toBeGreaterThan(performance.timeOrigin - 1000);
        expect(time).toBeLessThanOrEqual(Date.now());
        await pod.call("replicaof", "no", "one");
        expect(await pod.call("dbsize")).toEqual(["20"]);
      } finally {
        await sandbox.close();
      }
    },
  );
});

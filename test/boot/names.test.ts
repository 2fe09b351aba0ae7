/** Tests that the boot scripts use the names in model/names.ts, and that the handlers can parse the boot report. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ENV, INJECTED, PLACEHOLDER, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import { NEEDED_COMMANDS } from "../../model/servers/needed-commands.ts";
import { replicaPassword } from "../../model/users/replica-password.ts";
import { RULES, USER } from "../../model/users/separate-users.ts";
import { busyboxBinary } from "../servers/install.ts";

const run = promisify(execFile);
const boot = join(import.meta.dirname, "../../docker/boot");

/** The environment variables of the boot scripts that model/names.ts does not define, each with its purpose. */
const OWN: Readonly<Record<string, string>> = {
  REDIS_HA_HOME: "where the volume is mounted (tests)",
  REDIS_HA_POD_INFO: "where the downward API volume is mounted (tests)",
  REDIS_HA_IMAGE_ROOT: "the folder with the files of the image (tests)",
  REDIS_HA_LOCAL: "where the pod's own processes are reached (tests)",
  REDIS_HA_BIND: "what the servers bind (tests)",
  REDIS_HA_PLACEHOLDER_HOST: "the placeholder address (tests)",
  REDIS_HA_RESOLVER: "the program that looks up names (tests)",
  REDIS_HA_CHECKING_CLI: "the client for which a probe gets a wrapper (from `ready`)",
  REDIS_HA_TERMINATION_LOG: "where the kubelet reads a container's last message (tests)",
  REDIS_HA_PRESTOP_HANDLERS_S: "how long the preStop hook leaves the hand-over to the handlers",
  REDIS_HA_SLOT_WAIT_S: "how long a sentinel waits for its slot",
  REDIS_HA_TURN_S: "how long each sentinel's turn to restart with a renewed certificate lasts (tests)",
  REDIS_HA_SERVER: "from bin/redis to the wrappers: the real server, if the start command has its full path",
  REDIS_HA_START_CHECK: "from bin/redis to the wrappers: the PID of the process that stops a server without a wrapper",
};

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "redis-ha-names-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function sources(): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for (const entry of await readdir(boot, { recursive: true, withFileTypes: true })) {
    if (entry.isFile() && !entry.name.startsWith(".")) {
      const path = join(entry.parentPath, entry.name);
      found.set(path, await readFile(path, "utf8"));
    }
  }
  return found;
}

async function shell(text: string, env: Record<string, string> = {}): Promise<string> {
  const { stdout } = await run(await busyboxBinary(), ["sh", "-c", `. ${boot}/lib.sh; ${text}`], {
    env: { PATH: process.env.PATH, ...env },
  });
  return stdout;
}

describe("names", () => {
  test("every environment variable of the scripts is in the model or listed here", async () => {
    const known = new Set<string>([...Object.values(ENV), ...Object.keys(OWN)]);
    const used = new Set<string>();
    for (const text of (await sources()).values()) for (const [name] of text.matchAll(/REDIS_HA_[A-Z_]+/g)) used.add(name);
    expect([...used].filter((name) => !known.has(name))).toEqual([]);
    expect(Object.keys(OWN).filter((name) => !used.has(name))).toEqual([]);
  });

  test("the scripts have the defaults of the model", async () => {
    const text = "printf '%s ' $HA_HOME $HA_POD_INFO $HA_PORT $HA_SENTINEL_PORT $HA_PLACEHOLDER_HOST $HA_PLACEHOLDER_PORT";
    const expected = [
      INJECTED.mountPath,
      INJECTED.podInfoMountPath,
      REDIS_PORT,
      SENTINEL_PORT,
      PLACEHOLDER.host,
      PLACEHOLDER.port,
    ];
    expect((await shell(text)).trim().split(" ")).toEqual(expected.map(String));
  });

  test("the scripts have the users and rules of the model", async () => {
    const env = { [ENV.password]: "app", [ENV.systemPassword]: "s y s" };
    const hash = (text: string): string => `#${createHash("sha256").update(text).digest("hex")}`;
    const lines = await shell(
      `. ${boot}/users.sh; user_lines "$HA_APPLICATION_RULES"; replication_lines; user_lines "$HA_DISCOVERY_RULES"`,
      env,
    );
    const system = `user ${USER.system} on ${hash("s y s")} ${RULES.system}`;
    const replica = replicaPassword("s y s");
    expect(lines.trim().split("\n")).toEqual([
      `user default on ${hash("app")} ${RULES.application}`,
      system,
      `user ${USER.replica} on ${hash(replica)} ${RULES.replica}`,
      `masteruser ${USER.replica}`,
      `masterauth ${replica}`,
      `user default on ${hash("app")} ${RULES.discovery}`,
      system,
    ]);
  });

  test.each([
    ["", "repl-backlog-size 33554432\n"],
    ["maxmemory 2gb", "repl-backlog-size 33554432\n"],
    ["maxmemory 256MB", "repl-backlog-size 16777216\n"],
    ["maxmemory 320000000", "repl-backlog-size 20000000\n"],
    ["maxmemory 100m", ""],
    ["repl-backlog-size 1mb", ""],
  ])("the backlog, if the user has set %j", async (settings, line) => {
    const env = { [ENV.backlog]: "33554432" };
    expect(await shell(`. ${boot}/config.sh; user_settings='${settings}'; backlog_line`, env)).toBe(line);
  });

  test("the start commands and the preStop hook that the webhook injects exist", async () => {
    for (const command of [INJECTED.redisCommand, INJECTED.sentinelCommand, INJECTED.preStopCommand]) {
      const name = command.replace(`${INJECTED.mountPath}/bin/`, "");
      expect(await readFile(join(boot, name), "utf8")).toMatch(new RegExp(`^#!${INJECTED.busybox} sh\n`));
    }
  });

  test("the boot report is parsed correctly, to the millisecond", async () => {
    await mkdir(join(folder, "appendonlydir"));
    await writeFile(join(folder, "dump.rdb"), "x".repeat(1234));
    await writeFile(join(folder, "appendonlydir/appendonly.aof.1.incr.aof"), "y".repeat(100));
    await writeFile(join(folder, "appendonlydir/appendonly.aof.1.base.rdb"), "y".repeat(50));
    const manifest = "file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n";
    await writeFile(join(folder, "appendonlydir/appendonly.aof.manifest"), manifest);
    await utimes(join(folder, "dump.rdb"), 1700000000.25, 1700000000.25);
    await utimes(join(folder, "appendonlydir/appendonly.aof.1.incr.aof"), 1700000111.5, 1700000111.5);
    await utimes(join(folder, "appendonlydir/appendonly.aof.1.base.rdb"), 1700000001, 1700000001);
    const settings = `dir ${folder}\nappendonly yes\nreplica-serve-stale-data no`;
    const text = await shell(
      `. ${boot}/config.sh; . ${boot}/data.sh; . ${boot}/origin.sh; . ${boot}/damaged.sh; . ${boot}/checksums.sh; major=7 HA_CLI=x; user_settings='${settings}'; data_files; choose_data; boot_report`,
      { REDIS_HA_POD_UID: "abc-1" },
    );
    const report = parseBootReport(text);
    expect(report).toMatchObject({
      podUid: "abc-1",
      rdbModifiedAt: 1700000000250,
      rdbBytes: 1234,
      aofModifiedAt: 1700000111500,
      aofBytes: 150 + manifest.length,
      serveStaleData: false,
      appendonly: true,
    });
    expect(report?.bootedAt).toBeGreaterThan(performance.timeOrigin - 1000);
    expect(report?.bootedAt).toBeLessThanOrEqual(Date.now());
  });

  test("the boot report lists no files if the data folder does not exist", async () => {
    const text = await shell(
      `. ${boot}/config.sh; . ${boot}/data.sh; . ${boot}/origin.sh; . ${boot}/damaged.sh; . ${boot}/checksums.sh; major=7; user_settings='dir ${folder}/none'; data_files; choose_data; boot_report`,
      {
        REDIS_HA_POD_UID: "abc-2",
      },
    );
    expect(parseBootReport(text)).toMatchObject({
      rdbModifiedAt: 0,
      rdbBytes: 0,
      aofModifiedAt: 0,
      aofBytes: 0,
      serveStaleData: true,
      appendonly: false,
    });
  });
});

test("explain knows the commands that the boot script forbids to rename", async () => {
  const script = await readFile(join(boot, "acl.sh"), "utf8");
  const lines = /needed_commands\(\) \{\n.*<<END\n([\s\S]*?)\nEND/.exec(script)?.[1]?.split("\n") ?? [];
  expect([...new Set(lines.map((line) => line.split(" ")[0])), "acl"]).toEqual(NEEDED_COMMANDS);
});

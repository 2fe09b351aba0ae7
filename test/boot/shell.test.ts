/** Unit tests of the shell functions in the boot image's BusyBox, with simulated answers of sentinels and servers. */
import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { busyboxBinary } from "../servers/install.ts";

const run = promisify(execFile);
const boot = join(import.meta.dirname, "../../docker/boot");

let folder = "";
let busybox = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "redis-ha-shell-"));
  busybox = await busyboxBinary();
});
afterAll(() => rm(folder, { recursive: true, force: true }));

describe("the shell functions", () => {
  /** Runs a script after loading the boot scripts; returns its output. */
  async function sh(script: string, words: readonly string[] = []): Promise<string> {
    const text = `. ${boot}/lib.sh; . ${boot}/config.sh; . ${boot}/watch.sh; ${script}`;
    const { stdout } = await run(busybox, ["sh", "-c", text, "sh", ...words], { env: { PATH: "/usr/bin:/bin" } });
    return stdout;
  }

  test.each([
    ["no sentinel answers", [], ""],
    ["no sentinel names a master", ["none 10.0.0.1", "none 10.0.0.2"], ""],
    [
      "a newer epoch wins over a majority with an older epoch",
      ["3 10.0.0.1 6379 2 a 2 1 1 1", "3 10.0.0.1 6379 2 b 2 1 1 1", "10 10.0.0.2 6379 2 c 2 1 1 1"],
      "10.0.0.2 6379 10 1 3",
    ],
    [
      "with equal epochs the majority wins",
      ["3 10.0.0.1 6379 2 a 2 1 1 1", "3 10.0.0.2 6379 2 b 2 1 1 1", "none x", "3 10.0.0.2 6379 2 c 2 1 1 1"],
      "10.0.0.2 6379 3 2 3",
    ],
    ["epoch 0, and dead peers count as voters", ["0 10.0.0.1 6379 5 a 2 1 1 1"], "10.0.0.1 6379 0 1 6"],
  ])("the answers of the sentinels: %s", async (_title, answers, expected) => {
    const text = answers.map((line) => `${line}\n`).join("");
    expect((await sh(`printf '%s' "$1" | best_answer`, [text])).trim()).toBe(expected);
  });

  test.each(["plain", "", "two words", `"quoted" 'both' \\ back\\slash`, "$HOME `id` #hash * ?", "line\nbreak\n", "é€😀"])(
    "a quoted word is one line and can be read back: %j",
    async (word) => {
      const quoted = await sh(`quote "$1"`, [word]);
      expect(quoted).not.toContain("\n");
      expect(JSON.parse(quoted)).toBe(word);
    },
  );

  test("options become the same lines as in the server", async () => {
    const words = [
      "--port",
      "1",
      "--save",
      "--name value",
      "x",
      "--empty",
      "",
      "--dashes",
      "--looks-like-an-option",
      "--save",
      "900",
      "1",
      "--last",
    ];
    expect(await sh(`options_to_lines "$@"`, words)).toBe(
      [
        'port "1" ',
        'save ""',
        'name value "x" ',
        'empty "" ',
        'dashes "--looks-like-an-option" ',
        'save "900" "1" ',
        "last \n",
      ].join("\n"),
    );
    expect(await sh(`options_to_lines "$@"`, ["--hz", "1", "--save"])).toBe('hz "1" \nsave ""\n');
    expect(await sh("options_to_lines")).toBe("");
  });

  test("settings: the last value counts; includes, old names and quotes are read as the server reads them", async () => {
    await writeFile(join(folder, "part.conf"), "Port 7\nSLAVE-SERVE-STALE-DATA no\n\n");
    const lines = [
      "port 1",
      "  # port 2",
      `include ${folder}/pa*.conf`,
      "\tdir '/it\\'s here'",
      'DBFILENAME "a \\"b\\".rdb"',
      'rename-command CONFIG ""',
      "slaveof 1.2.3.4 5",
      "user default on >x",
      "bind 127.0.0.1 ::1",
    ];
    await writeFile(join(folder, "main.conf"), lines.join("\n"));
    const found = (await sh(`settings ${folder}/main.conf`)).trim().split("\n").sort();
    expect(found).toEqual(
      [
        "bind 127.0.0.1",
        'dbfilename a "b".rdb',
        "dir /it's here",
        "port 7",
        "rename-command:config",
        "replica-serve-stale-data no",
        "replicaof 1.2.3.4",
        "user:default",
      ].map((line) => (line.includes(":") ? expect.stringContaining(line) : line)),
    );
  });

  test("a file that includes itself does not loop for ever", async () => {
    await writeFile(join(folder, "loop.conf"), `hz 1\ninclude ${folder}/loop.conf\n`);
    expect(await sh(`settings ${folder}/loop.conf`)).toBe("hz 1\n");
  });

  test.each([
    ["all reach the master", { own: 0, a: 0, b: 400 }, "a b", true],
    ["one of three pods is silent", { own: 0, a: 0 }, "a b", true],
    ["two of the three other pods are silent", { own: 0, a: 0 }, "a b c", false],
    ["two of the three other pods get no answer to PING", { own: 0, a: 0, b: 4000, c: 4000 }, "a b c", false],
  ])("the watcher follows only a master that enough sentinels reach: %s", async (_title, pingAges, others, expected) => {
    const answers = Object.entries(pingAges).map(([from, ms]) => `1 m 6379 2 ${from} 2 5000 10000 1 ${ms}`);
    const stubs = [
      'HA_LOCAL=own named="m 6379" answers=$1',
      "time_observation() { observed_s=99; }; majority() { :; }; role_of() { echo master; }; cli() { echo redis-ha uid=m; }",
      `sentinel_addresses() { printf '%s\\n' ${others}; }`,
    ];
    expect((await sh(`${stubs.join("; ")}; attach 2>&1`, [answers.join("\n")])).includes("attaching")).toBe(expected);
  });

  describe("a failover is requested only if it cannot replace data by an empty server", () => {
    const replica = (ip: string, flags: string): string =>
      `name\n${ip}:6379\nip\n${ip}\nport\n6379\nrunid\nabc\nflags\n${flags}\n`;
    /** Runs `failover_is_safe`. `keys` lists the addresses of the servers that have data. */
    const safe = async (replicas: readonly string[], keys: readonly string[]): Promise<boolean> => {
      await writeFile(join(folder, "replicas"), replicas.join(""));
      const answer = `cli() { case "$*" in *"sentinel replicas"*) cat ${folder}/replicas ;; *"info keyspace"*) case " ${keys.join(" ")} " in *" $2 "*) echo db0:keys=1 ;; esac ;; esac; }`;
      return (await sh(`HA_LOCAL=me; ${answer}; failover_is_safe sentinel && echo yes || echo no`)).trim() === "yes";
    };
    test("requested if every living replica has data", async () => {
      expect(await safe([replica("b", "slave"), replica("c", "slave")], ["b", "c"])).toBe(true);
      expect(await safe([replica("b", "slave"), replica("c", "slave,s_down,disconnected")], ["b", "me"])).toBe(true);
    });
    test("not requested if only some replicas have data, because Sentinel could choose an empty one", async () => {
      expect(await safe([replica("b", "slave"), replica("c", "slave")], ["b"])).toBe(false);
    });
    test("if no replica has data, requested only if this server is empty too and no replica is missing", async () => {
      expect(await safe([replica("b", "slave"), replica("c", "slave")], [])).toBe(true);
      expect(await safe([replica("b", "slave"), replica("c", "slave,s_down")], [])).toBe(false);
      expect(await safe([replica("b", "slave")], ["me"])).toBe(false);
    });
    test("a replica that the sentinel has never reached counts as missing", async () => {
      const unreached = replica("c", "s_down,slave,disconnected").replace("abc", "");
      expect(await safe([replica("b", "slave"), unreached], [])).toBe(false);
    });
    test("not requested without a replica", async () => {
      expect(await safe([], ["me"])).toBe(false);
      expect(await safe([], [])).toBe(false);
    });
    test("no failover is requested while Sentinel runs one, or after any server has become the master", async () => {
      const asked = async (inProgress: boolean, answer: string, role = "slave me 6378 connect"): Promise<boolean> => {
        const stubs = [
          "HA_POD_IP=me HA_PORT=6379 HA_LOCAL=me HA_NAME=group failover_asked_at=0",
          "time_observation() { observed_s=99; }; majority() { :; }; failover_is_safe() { :; }; log() { :; }",
          'ask() { named="me 6379" epoch=1 answers="1 me 6379 2 other"; }',
          `failover_is_on() { ${inProgress}; }; ask_sentinel() { echo '${answer}'; }; role_of() { echo '${role}'; }`,
          'cli() { case "$*" in *"sentinel failover"*) echo ASKED >&2 ;; esac; }',
        ];
        return (await sh(`${stubs.join("; ")}; ask_failover 2>&1; true`)).includes("ASKED");
      };
      expect(await asked(false, "1 me 6379 2 other")).toBe(true);
      expect(await asked(true, "1 me 6379 2 other")).toBe(false);
      expect(await asked(false, "2 new 6379 2 other")).toBe(false);
      expect(await asked(false, "1 me 6379 2 other", "master")).toBe(false);
    });
  });
});

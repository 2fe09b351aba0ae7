/**
 * Tests when the guard disarms, which means that it no longer pauses a cut-off master. The real docker/guard/guard.c runs. It
 * gets its peers from a fake shell script, and the state of the Redis process from a fake /proc file.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";

const root = mkdtempSync(join(tmpdir(), "redis-ha-guard-"));
const program = join(root, "guard");
const sources = globSync(join(import.meta.dirname, "../../docker/guard/*.c"));
beforeAll(() => void execFileSync("gcc", ["-std=gnu11", "-Wall", "-Wextra", "-o", program, ...sources]), 60_000);
afterAll(() => rmSync(root, { recursive: true, force: true }));

/**
 * Returns a fake of the script that the guard calls to list its peers. A failed call simulates a missed Redis answer.
 * @param failing a shell pattern for the calls that fail: "[23]" fails the second and the third call
 */
const script = (failing: string): string => `#!/bin/sh
[ "$1" = peers ] || exit 0
echo >>runs
run=$(wc -l <runs)
echo "run $run" >&2
case $run in ${failing}) exit 1 ;; esac
echo 1
`;

test.each([
  ["one missed answer", false, { state: "S", failing: "2", runs: 4 }],
  ["two missed answers, an answer, and another missed answer", false, { state: "S", failing: "[235]", runs: 7 }],
  ["missed answers of a busy server", false, { state: "R", failing: "[2-9]", runs: 6 }],
  ["missed answers of a stopped server", false, { state: "T", failing: "[2-9]", runs: 6 }],
  ["missed answers of an idle server", true, { state: "S", failing: "[2-9]", runs: 6 }],
])("after %s the guard disarms: %s", { timeout: 90_000 }, async (_, disarms, { state, failing, runs }) => {
  const cwd = mkdtempSync(join(root, "pod-"));
  writeFileSync(join(cwd, "stat"), `1 (redis-server) ${state}`);
  writeFileSync(join(cwd, "task"), script(failing), { mode: 0o755 });
  // The guard reads /proc/SERVER_PID/stat. With `self/cwd` as the PID, that path leads to the fake file `stat` in the
  // guard's working directory.
  const guard = spawn(program, ["self/cwd", "127.0.0.1", "0", "./task"], { cwd });
  const closed = once(guard, "close");
  let log = "";
  guard.stderr.on("data", (text: Buffer) => {
    log += text.toString();
  });
  try {
    await vi.waitFor(() => expect(log).toMatch(new RegExp(`run ${runs}|is not armed`)), 80_000);
    expect(log).toContain("the guard is armed");
    expect(log.includes("is not armed"), log).toBe(disarms);
  } finally {
    guard.kill();
    await closed;
  }
});

/** Each task ends at once, and each `await-peers` has news. */
const QUICK_TASKS = `#!/bin/sh
case $1 in *peers) echo "task $1" >&2; echo 1 ;; esac
`;

test("news lead to one reading of the peers, also if that takes less than a tick", { timeout: 90_000 }, async ({
  onTestFinished,
}) => {
  const cwd = mkdtempSync(join(root, "pod-"));
  writeFileSync(join(cwd, "stat"), "1 (redis-server) S");
  writeFileSync(join(cwd, "task"), QUICK_TASKS, { mode: 0o755 });
  const guard = spawn(program, ["self/cwd", "127.0.0.1", "0", "./task"], { cwd });
  onTestFinished(() => void guard.kill());
  let log = "";
  guard.stderr.on("data", (text: Buffer) => {
    log += text.toString();
  });
  const sinceCalm = (): string[] => log.match(/task await-peers.*/s)?.[0].match(/(?<=task )\S+(?=\n)/g) ?? [];
  await vi.waitFor(() => expect(sinceCalm().length).toBeGreaterThanOrEqual(4), 80_000);
  expect(sinceCalm().slice(0, 4)).toEqual(["await-peers", "peers", "await-peers", "peers"]);
});

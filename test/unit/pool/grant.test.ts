/** The boot container holds a pod back until its claim is granted. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";

test("it succeeds only after the grant, and fails if its pod is evicted before", async ({ onTestFinished }) => {
  const cwd = mkdtempSync(join(tmpdir(), "redis-ha-grant-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  execFileSync("gcc", ["-o", "install", join(import.meta.dirname, "../../../docker/install.c")], { cwd });
  mkdirSync(join(cwd, "boot"));
  writeFileSync(join(cwd, "claim"), "");
  for (const isGranted of [false, true]) {
    const child = spawn("./install", [".", "boot"], { cwd, env: { GRANT_FILE: "claim" } });
    const ended = once(child, "exit");
    await once(child.stdout, "data");
    if (isGranted) writeFileSync(join(cwd, "claim"), "cache");
    else child.kill();
    expect((await ended)[0]).toBe(isGranted ? 0 : constants.signals.SIGTERM);
  }
});

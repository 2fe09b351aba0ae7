/** A failed simulation saves its plan to a file. Tests that --replay of a saved plan gives the original run's hash. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execPath } from "node:process";
import { expect, test } from "vitest";
import { writePlan } from "./plan-file.ts";
import { WorkerPool } from "./worker-pool.ts";

const SEED = 8;

function replay(file: string): { text: string; status: number | null } {
  const main = join(import.meta.dirname, "main.ts");
  const { stdout, stderr, status } = spawnSync(execPath, [main, "--replay", file], { encoding: "utf8", timeout: 250_000 });
  return { text: `${stdout}${stderr}`, status };
}

test("--replay repeats the run of a saved plan, and a plan with one fault less gives a different run", async () => {
  const folder = mkdtempSync(join(tmpdir(), "replay-"));
  const file = join(folder, "plan.json");
  const pool = new WorkerPool(1);
  try {
    const { plan, hash } = await pool.run(SEED, false);
    expect(plan.faults.length).toBeGreaterThan(0);
    writePlan(file, plan);
    expect(replay(file)).toMatchObject({ status: 0, text: expect.stringContaining(`(hash ${hash})`) });
    writePlan(file, { ...plan, faults: plan.faults.slice(1) });
    expect(replay(file).text).not.toContain(`(hash ${hash})`);
    writeFileSync(file, "[]");
    expect(replay(file)).toMatchObject({ status: 1, text: expect.stringContaining("holds no plan") });
  } finally {
    await pool.end();
    rmSync(folder, { recursive: true });
  }
});

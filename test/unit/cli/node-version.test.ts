/** Tests that the program and scripts/node refuse an old Node with one line. The old Node is a stand-in that only reports its version. */
import { copyFile, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { EXIT } from "../../../cli/exit.ts";
import { refusalOfNode } from "../../../cli/node-version.ts";
import manifest from "../../../package.json" with { type: "json" };
import { PROJECT } from "../../../scripts/cluster/paths.ts";
import { type RunResult, run } from "../../../scripts/cluster/process.ts";

const OLDEST = manifest.engines.node.replace(">=", "");
const TOO_OLD = ["8.17.0", "18.20.8", "20.20.2", "21.7.3", "22.9.0", "22.18.0"];
const NEW_ENOUGH = [`${OLDEST}.0`, "22.100.0", "24.0.0", "100.0.0"];

const lineFor = (version: string): string =>
  `redis-ha: Node ${version} is too old. Put Node ${OLDEST} or newer first on your PATH.`;

/** Runs scripts/node in a checkout that has no Node of its own, as on macOS. */
async function scriptWith(version: string): Promise<RunResult> {
  const root = await mkdtemp(join(tmpdir(), "redis-ha-node-"));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const folder of ["scripts", "node_modules", "bin"]) await mkdir(join(root, folder));
  await copyFile(join(PROJECT, "scripts/node"), join(root, "scripts/node"));
  for (const lock of ["package-lock.json", "node_modules/.redis-ha-lock.json"]) await writeFile(join(root, lock), "{}");
  const node = `#!/bin/sh\nif [ "$1" = --version ]; then echo v${version}; else echo ran; fi\n`;
  await writeFile(join(root, "bin/node"), node, { mode: 0o755 });
  const env = { PATH: `${join(root, "bin")}:${process.env.PATH}` };
  return await run("sh", [join(root, "scripts/node"), "main.ts"], { env, allowFailure: true });
}

test.for(TOO_OLD)("Node %s is refused", async (version) => {
  expect(refusalOfNode(version)).toBe(lineFor(version));
  expect(await scriptWith(version)).toEqual({ stdout: "", stderr: `${lineFor(version)}\n`, code: 1 });
});

test.for(NEW_ENOUGH)("Node %s is accepted", async (version) => {
  expect(refusalOfNode(version)).toBeUndefined();
  expect(await scriptWith(version)).toEqual({ stdout: "ran\n", stderr: "", code: 0 });
});

test("the program prints only that line, before it uses what an old Node lacks", async () => {
  const asNode20 = 'Object.defineProperty(process.versions, "node", { value: "20.20.2" }); delete Map.groupBy;';
  const flags = ["--no-warnings", "--import", `data:text/javascript,${asNode20}`];
  const result = await run(process.execPath, [...flags, "cli/main.ts", "status", "--help"], { cwd: PROJECT, allowFailure: true });
  expect(result).toEqual({ stdout: "", stderr: `${lineFor("20.20.2")}\n`, code: EXIT.failed });
});

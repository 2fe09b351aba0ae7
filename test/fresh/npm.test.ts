/** A new clone of the last commit works with the npm of Debian and Ubuntu (9), and with that of Node 20 and 22 (10). */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { VERSION } from "../../cli/version.ts";
import { PROJECT } from "../../scripts/cluster/paths.ts";
import { run } from "../../scripts/cluster/process.ts";
import { usersEnv } from "../users-env.ts";

test.for(["9.2.0", "10.8.2"])("with npm %s, a script runs in the project's own Node and builds the program", async (version) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "redis-ha-npm-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [tools, clone] = [join(folder, "tools"), join(folder, "clone")];
  const env = { ...usersEnv, PATH: `${tools}/node_modules/.bin:${usersEnv.PATH}`, npm_config_prefer_offline: "true" };
  await run("npm", ["install", "--no-audit", "--prefix", tools, `npm@${version}`], { cwd: folder, env });
  await run("git", ["clone", "--quiet", PROJECT, clone]);
  const inClone = async (command, ...args) => (await run(command, args, { cwd: clone, env })).stdout.trim();

  expect(await inClone("npm", "--version")).toBe(version);
  expect(await inClone("npm", "run", "release")).toContain("dist/redis-ha.cdx.json");
  expect(await inClone("scripts/node", "--print", "process.execPath")).toContain(`${clone}/node_modules/node-linux-`);
  expect(await inClone("scripts/node", "dist/redis-ha.cjs", "--version")).toBe(VERSION);
});

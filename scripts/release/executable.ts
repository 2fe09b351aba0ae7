/** The program as a single executable application of Node: one file that runs without an installed Node. */
import { copyFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { execPath } from "node:process";
import { run } from "../../test/cluster/process.ts";
import { PROGRAM } from "../bundle.ts";
import { LICENSES } from "../release.ts";
import { copyOf, EXECUTABLE, inTemporaryFolder, pack } from "./archive.ts";
import { nodePackage, npmPackage } from "./inputs.ts";
import type { Architecture } from "./names.ts";

/** The tool of the Node project that adds a program to Node. It is not in the lock file: only a release needs it. */
const POSTJECT = {
  version: "1.0.0-alpha.6",
  integrity: "sha512-b9Eb8h2eVqNE8edvKdwqkrY6O7kAwmI8kcnBv1NScolYJbo59XUF0noFq+lxbC1yN20bmC0WBEbDC5H/7ASb0A==",
};

/** Both names are from Node's documentation, "Single executable applications". */
const INJECT = `require(process.argv[1]).inject("redis-ha", "NODE_SEA_BLOB", fs.readFileSync("blob"), {
  sentinelFuse: "NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2",
})`;

/**
 * Returns a tar.gz with the executable `redis-ha` and its licences.
 * @param program the folder with the program and its licences
 */
export async function executableArchive(architecture: Architecture, program: string): Promise<Buffer> {
  const node = await nodePackage(architecture);
  const postject = await npmPackage("postject", POSTJECT);
  return await inTemporaryFolder(async (cwd) => {
    await copyFile(join(program, PROGRAM), join(cwd, PROGRAM));
    await copyFile(join(node, "bin/node"), join(cwd, "redis-ha"));
    // The executable contains the path of `main`, so the path must be relative.
    await writeFile(
      join(cwd, "sea.json"),
      JSON.stringify({ main: PROGRAM, output: "blob", disableExperimentalSEAWarning: true }),
    );
    await run(execPath, ["--experimental-sea-config", "sea.json"], { cwd });
    // In a process of its own, because postject blocks for seconds and prints harmless warnings.
    await run(execPath, ["--eval", INJECT, postject], { cwd });
    const { compressed } = await pack([
      copyOf(join(cwd, "redis-ha"), "redis-ha", EXECUTABLE),
      copyOf(join(program, LICENSES), "LICENSE"),
      copyOf(join(node, "LICENSE"), "LICENSE.node"),
    ]);
    return compressed;
  });
}

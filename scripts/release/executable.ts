/** Builds redis-ha as a Node "single executable application": one file that runs without an installed Node. */
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { execPath } from "node:process";
import { PROGRAM } from "../bundle/bundle.ts";
import { LICENSES } from "../bundle/for-image.ts";
import { run } from "../cluster/process.ts";
import { copyOf, EXECUTABLE, inTemporaryFolder, pack } from "./archive.ts";
import { nodePackage, npmPackage } from "./inputs.ts";
import { signAdHoc } from "./macho.ts";
import { fileOn, type System } from "./names.ts";
import nodes from "./node-packages.json" with { type: "json" };

/** The tool of the Node project that adds a program to Node. It is not in the lock file: only a release needs it. */
const POSTJECT = {
  version: "1.0.0-alpha.6",
  integrity: "sha512-b9Eb8h2eVqNE8edvKdwqkrY6O7kAwmI8kcnBv1NScolYJbo59XUF0noFq+lxbC1yN20bmC0WBEbDC5H/7ASb0A==",
};

/**
 * A script that adds the program to the Node executable. The NODE_SEA constants are from Node's documentation, "Single
 * executable applications".
 */
const INJECT = `require(process.argv[1]).inject("redis-ha", "NODE_SEA_BLOB", fs.readFileSync("blob"), {
  sentinelFuse: "NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2",
  machoSegmentName: "NODE_SEA",
})`;

/**
 * Returns `node`, the folder with Node for the target system, and `builder`, a Node executable for this machine. The
 * builder packs the program into a blob. Both have the same version, because no other version can run the blob.
 */
async function nodesFor({ os, arch }: System): Promise<{ node: string; builder: string }> {
  if (os === "linux") return { node: await nodePackage(arch), builder: execPath };
  const node = await npmPackage(nodes[os].name, nodes[os]);
  if (os === "windows") return { node, builder: execPath };
  return { node, builder: join(await npmPackage(nodes.darwinOnLinux.name, nodes.darwinOnLinux), "bin/node") };
}

/**
 * Returns a tar.gz with the executable `redis-ha` and its licences.
 * @param program the folder with the program and its licences
 */
export async function executableArchive(system: System, program: string): Promise<Buffer> {
  const { node, builder } = await nodesFor(system);
  const postject = await npmPackage("postject", POSTJECT);
  return await inTemporaryFolder(async (cwd) => {
    await copyFile(join(program, PROGRAM), join(cwd, PROGRAM));
    await copyFile(join(node, "bin", fileOn(system, "node")), join(cwd, "redis-ha"));
    // Use a relative path for `main`. Node embeds the path, so the random folder name would make each build differ.
    await writeFile(
      join(cwd, "sea.json"),
      JSON.stringify({ main: PROGRAM, output: "blob", disableExperimentalSEAWarning: true }),
    );
    await run(builder, ["--experimental-sea-config", "sea.json"], { cwd });
    // Run postject in a child process, because it blocks for seconds and prints harmless warnings.
    await run(execPath, ["--eval", INJECT, postject], { cwd });
    const injected = await readFile(join(cwd, "redis-ha"));
    const content = system.os === "darwin" ? signAdHoc(injected, "redis-ha") : injected;
    const { compressed } = await pack([
      { path: fileOn(system, "redis-ha"), content, mode: EXECUTABLE },
      copyOf(join(program, LICENSES), "LICENSE"),
      // Node's package for Windows has no licence file, so take the file from the package for Linux.
      copyOf(join(system.os === "windows" ? await nodePackage(system.arch) : node, "LICENSE"), "LICENSE.node"),
    ]);
    return compressed;
  });
}

import { chmodSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SOURCES } from "../paths.ts";
import { run } from "../process.ts";
import { writeArchive } from "./archive.ts";
import { disableProtectedMode } from "./protected-mode.ts";
import { debianRootfs } from "./rootfs.ts";
import { serverConfig } from "./stand-ins.ts";

export type Server = { flavour: "redis" | "valkey"; suite: string };

const TOOLS = ["server", "cli", "sentinel", "benchmark", "check-aof", "check-rdb"];
/**
 * The official images run the server with this user ID. With the same ID, a server can use volumes that an official
 * image has written.
 */
const UID = "999";
/** If another package's group already has the ID `UID`, that group is moved to SPARE_GID. */
const SPARE_GID = "899";

/** Makes a lenient stand-in for an official image from Debian's packages. stand-ins.ts makes the strict ones. */
export async function makeServerImage(server: Server, tags: readonly string[], target: string, log: string): Promise<void> {
  const { flavour, suite } = server;
  const root = `${target}-root`;
  await debianRootfs(suite, [`${flavour}-server`, `${flavour}-tools`], root, log);
  await renumberUser(root, flavour, log);
  await disableProtectedMode(root, flavour, log);
  linkCommands(root, flavour);
  const entrypoint = readFileSync(join(SOURCES, "images", "files", "docker-entrypoint.sh"), "utf8");
  const script = join(root, "usr/local/bin/docker-entrypoint.sh");
  writeFileSync(script, entrypoint.replaceAll("@SERVER@", `${flavour}-server`).replaceAll("@USER@", flavour));
  chmodSync(script, 0o755);
  await writeArchive(root, tags, serverConfig({ flavour, volume: true }), target, log);
}

/** Gives the server's user the ID that it has in the official images. Debian's package assigns the next free ID. */
async function renumberUser(root: string, user: string, log: string): Promise<void> {
  const other = readFileSync(join(root, "etc/group"), "utf8")
    .split("\n")
    .map((line) => line.split(":"))
    .find(([name, , id]) => id === UID && name !== user)?.[0];
  if (other !== undefined) await run("chroot", [root, "groupmod", "--gid", SPARE_GID, other], { log });
  await run("chroot", [root, "groupmod", "--gid", UID, user], { log });
  await run("chroot", [root, "usermod", "--uid", UID, "--gid", UID, "--home", "/data", user], { log });
  mkdirSync(join(root, "data"), { recursive: true });
  await run("chroot", [root, "chown", `${user}:${user}`, "/data"], { log });
}

/**
 * Links the commands into /usr/local/bin, as the official images do. A Valkey image also gets links with the Redis
 * names, such as redis-cli.
 */
function linkCommands(root: string, flavour: string): void {
  for (const tool of TOOLS) {
    const command = `/usr/bin/${flavour}-${tool}`;
    // Debian's sentinel package is not installed, so link the sentinel command to check-rdb. Server, sentinel and
    // check-rdb are the same binary, and argv[0] selects the mode.
    const program = existsSync(join(root, command)) ? command : `/usr/bin/${flavour}-check-rdb`;
    for (const name of new Set([`${flavour}-${tool}`, `redis-${tool}`])) symlinkSync(program, join(root, "usr/local/bin", name));
  }
}

/** A real registry on loopback, with a password: Debian's package of the distribution project. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { installPackage } from "../cluster/build/debian.ts";
import { waitFor } from "../cluster/process.ts";
import { freePort } from "../unit/handlers/server.ts";

export const USER = "tester";
export const PASSWORD = "only-for-tests";
const PASSWORD_BCRYPT = "$2y$04$abcdefghijklmnopqrstuuSOASZ5gFdIXxQU/MI4albXfVKBHc6R2";

export interface Registry {
  readonly host: string;
  stop(): Promise<void>;
}

/** Starts a registry with its files in `folder`, and waits until it answers. */
export async function startRegistry(folder: string): Promise<Registry> {
  await installPackage("docker-registry", "/usr/bin/docker-registry");
  const host = `127.0.0.1:${await freePort()}`;
  const [users, config] = [join(folder, "htpasswd"), join(folder, "registry.json")];
  const storage = { filesystem: { rootdirectory: join(folder, "registry") } };
  const auth = { htpasswd: { realm: "test", path: users } };
  writeFileSync(users, `${USER}:${PASSWORD_BCRYPT}\n`);
  writeFileSync(config, JSON.stringify({ version: "0.1", storage, auth, http: { addr: host } }));
  const server = spawn("docker-registry", ["serve", config], { stdio: "ignore" });
  const ended = once(server, "exit");
  const stop = async (): Promise<void> => {
    server.kill();
    await ended;
  };
  try {
    await waitFor({ what: "the registry", timeoutMs: 30_000 }, () => fetch(`http://${host}/v2/`));
  } catch (error) {
    await stop();
    throw error;
  }
  return { host, stop };
}

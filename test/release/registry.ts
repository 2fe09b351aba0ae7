/** A real container registry on a loopback address, from Debian's package docker-registry. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { installPackage } from "../../scripts/cluster/build/debian.ts";
import { waitFor } from "../../scripts/cluster/process.ts";
import { freePort } from "../unit/handlers/server.ts";

export const USER = "tester";
export const PASSWORD = "only-for-tests";
const PASSWORD_BCRYPT = "$2y$04$abcdefghijklmnopqrstuuSOASZ5gFdIXxQU/MI4albXfVKBHc6R2";

export interface Registry {
  readonly host: string;
  stop(): Promise<void>;
}

export interface RegistryOptions {
  /** true: the registry needs no password */
  readonly open?: boolean;
  /**
   * Each entry is a command prefix that enters another network namespace. An additional registry server runs there,
   * with the same files and port.
   */
  readonly alsoIn?: readonly (readonly string[])[];
}

/** Starts a registry with its files in `folder`, and waits until it answers. */
export async function startRegistry(folder: string, { open = false, alsoIn = [] }: RegistryOptions = {}): Promise<Registry> {
  await installPackage("docker-registry", "/usr/bin/docker-registry");
  const host = `127.0.0.1:${await freePort()}`;
  const [users, config] = [join(folder, "htpasswd"), join(folder, "registry.json")];
  const storage = { filesystem: { rootdirectory: join(folder, "registry") } };
  const auth = open ? undefined : { htpasswd: { realm: "test", path: users } };
  writeFileSync(users, `${USER}:${PASSWORD_BCRYPT}\n`);
  writeFileSync(config, JSON.stringify({ version: "0.1", storage, auth, http: { addr: host } }));
  const servers = [[], ...alsoIn].map((before) =>
    spawn("env", [...before, "docker-registry", "serve", config], { stdio: "ignore" }),
  );
  const ended = Promise.all(servers.map((server) => once(server, "exit")));
  const stop = async (): Promise<void> => {
    for (const server of servers) server.kill();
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

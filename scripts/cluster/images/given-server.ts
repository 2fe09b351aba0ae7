/** The server of `REDIS_HA_TEST_SERVER`, with which anybody can try a version that no package has yet (test/README.md). */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { env } from "node:process";

export interface GivenServer {
  readonly name: "redis" | "valkey";
  readonly version: string;
  readonly server: string;
  readonly cli: string;
  /** the folder of both programs */
  readonly bin: string;
}

function serverIn(bin: string): GivenServer {
  // An installation of Valkey also has links with the names of Redis.
  const name = existsSync(join(bin, "valkey-server")) ? "valkey" : "redis";
  const [server, cli] = [join(bin, `${name}-server`), join(bin, `${name}-cli`)];
  if (!existsSync(server) || !existsSync(cli))
    throw new Error(`REDIS_HA_TEST_SERVER: ${bin} must have redis-server and redis-cli, or valkey-server and valkey-cli`);
  const version = /v=(\S+)/.exec(execFileSync(server, ["--version"], { encoding: "utf8" }))?.[1];
  if (version === undefined) throw new Error(`REDIS_HA_TEST_SERVER: ${server} does not print its version`);
  return { name, version, server, cli, bin };
}

export const GIVEN_SERVER: GivenServer | undefined = env.REDIS_HA_TEST_SERVER
  ? serverIn(resolve(env.REDIS_HA_TEST_SERVER))
  : undefined;

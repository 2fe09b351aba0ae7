/** The servers for tests of Redis and Sentinel: one for each version in docs/compatibility.md. */
import { GIVEN_SERVER } from "../../scripts/cluster/images/given-server.ts";
import { type ServerBinary, serverBinaries } from "./install.ts";
import { redis88Binary } from "./redis-8.8.ts";

export const SUPPORTED: readonly [string, ...string[]] = GIVEN_SERVER
  ? [`${GIVEN_SERVER.name} ${GIVEN_SERVER.version}`]
  : ["redis 7.0", "redis 8.0", "valkey 8.1", "valkey 9.1"];

/** Returns the server whose name and version begin with `wanted`. Rejects if there is none. A given server replaces all. */
export async function serverBinary(wanted: string): Promise<ServerBinary> {
  if (GIVEN_SERVER) return GIVEN_SERVER;
  if (wanted === "redis 8.8") return await redis88Binary();
  const servers = await serverBinaries();
  const found = servers.find(({ name, version }) => `${name} ${version}`.startsWith(wanted));
  if (found === undefined)
    throw new Error(`${wanted} is not installed, only ${servers.map((one) => `${one.name} ${one.version}`).join(", ")}`);
  return found;
}

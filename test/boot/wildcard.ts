/**
 * The boot tests share the machine's loopback interface, and each sandbox has its own addresses there. Only a server that listens
 * on every address can break that: it takes the ports of other tests, and answers for their pods.
 */
import { readFile } from "node:fs/promises";
import { GUARD_PORT, PLACEHOLDER, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";

const POD_PORTS = [REDIS_PORT, SENTINEL_PORT, GUARD_PORT, PLACEHOLDER.port];
/** A line of /proc/net/tcp or tcp6 with an address of zeros and the state LISTEN. */
const LISTENS_EVERYWHERE = /^ *\d+: 0+:([0-9A-F]{4}) \S+ 0A /gm;

/** Rejects if a process listens on every address at one of these ports. */
export async function refuseWildcardListeners(ports: readonly number[] = POD_PORTS): Promise<void> {
  // A kernel without IPv6 has no tcp6.
  const tables = await Promise.all([readFile("/proc/net/tcp", "utf8"), readFile("/proc/net/tcp6", "utf8").catch(() => "")]);
  const taken = [...tables.join("").matchAll(LISTENS_EVERYWHERE)].map(([, port = ""]) => Number.parseInt(port, 16));
  const port = ports.find((one) => taken.includes(one));
  if (port === undefined) return;
  throw new Error(
    `A process listens on port ${port} of every address, so it answers for the pods of all boot tests. If a test started it, ` +
      `bind it to the address of its pod. Otherwise stop it: ss -ltnp 'sport = :${port}' names it.`,
  );
}

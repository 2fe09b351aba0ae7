/** Listens on all addresses of the machine, IPv4 and IPv6. */

import type { AddressInfo } from "node:net";

interface Listener {
  listen(options: { port: number; host: string; backlog: number }): Promise<string>;
}

/**
 * The maximum number of connections that wait to be accepted. The value is the default limit of Linux (somaxconn).
 * Linux drops further connections, and their clients retry only after 1, 3 and 7 s.
 */
const BACKLOG = 4096;

/** Listens on "::", which accepts both IPv6 and IPv4. Falls back to IPv4 if the kernel has no IPv6. */
export async function listen(app: Listener, port: number): Promise<void> {
  try {
    await app.listen({ port, host: "::", backlog: BACKLOG });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "EAFNOSUPPORT" && code !== "EADDRNOTAVAIL") throw error;
    await app.listen({ port, host: "0.0.0.0", backlog: BACKLOG });
  }
}

/** The actual port, for listeners that asked for port 0. */
export const portOf = (address: AddressInfo | string | null): number =>
  typeof address === "object" && address ? address.port : 0;

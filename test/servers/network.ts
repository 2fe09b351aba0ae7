/** Gives each group of test servers its own range of loopback addresses, also across processes. */
import { randomInt } from "node:crypto";
import { createServer } from "node:net";

/**
 * Reserves a /24 range of loopback addresses, and returns its prefix, such as `127.31.7`. No other caller gets that
 * range while this process runs.
 * @param choose for tests: returns the next range to try
 */
export async function reserveNetwork(choose: () => string = randomNetwork): Promise<string> {
  for (;;) {
    const network = choose();
    if (await reserve(network)) return network;
  }
}

const randomNetwork = (): string => `127.${randomInt(10, 250)}.${randomInt(1, 255)}`;

/** Locks a range by binding an abstract Unix socket. Linux releases the socket when the process exits or crashes. */
function reserve(network: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = createServer().unref();
    socket.once("error", (error: NodeJS.ErrnoException) => (error.code === "EADDRINUSE" ? resolve(false) : reject(error)));
    socket.listen(`\0redis-ha-test-network-${network}`, () => resolve(true));
  });
}

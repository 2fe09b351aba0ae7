/** The test client measures gaps between writes. It also reports how long its own process was stalled during a gap. */
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import { Writers } from "../../../scripts/writer/writers.ts";

/** How long a stall lasts, in ms. */
const PAUSE_MS = 500;
/** An allowance for a busy machine, in ms. */
const LOAD_ALLOWANCE_MS = 400;

let server: Server | undefined;
let writers: Writers | undefined;
afterEach(async () => {
  await writers?.stop();
  server?.close();
});

/** Starts a server and writers. The server answers at once, except that `silent(true)` holds its answers back. */
async function writing(): Promise<{ writers: Writers; silent: (yes: boolean) => void }> {
  let isSilent = false;
  const held: Socket[] = [];
  server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.on("data", () => (isSilent ? held.push(socket) : socket.write("+OK\r\n")));
  });
  const { promise, resolve } = Promise.withResolvers<void>();
  server.listen(0, "127.0.0.1", resolve);
  await promise;
  const { port } = server.address() as AddressInfo;
  writers = new Writers({ host: "127.0.0.1", port, writers: 2, pauseMs: 5, timeoutMs: 5000 });
  await sleep(50);
  writers.window(true);
  await sleep(50);
  const silent = (yes: boolean): void => {
    isSilent = yes;
    for (const socket of held.splice(0)) socket.write("+OK\r\n");
  };
  return { writers, silent };
}

function standStill(): void {
  const until = performance.now() + PAUSE_MS;
  while (performance.now() < until);
}

test("a gap in which the client did not run is attributed to the client", async () => {
  const { writers } = await writing();
  standStill();
  await sleep(50);
  const { gapMs, gapStallMs } = writers.window(false);
  expect(gapMs).toBeGreaterThanOrEqual(PAUSE_MS);
  expect(gapMs - gapStallMs).toBeLessThan(LOAD_ALLOWANCE_MS);
});

test("a gap of the server is not attributed to the client, also next to a pause of the client", async () => {
  const { writers, silent } = await writing();
  standStill();
  await sleep(50);
  silent(true);
  await sleep(2 * PAUSE_MS);
  silent(false);
  await sleep(50);
  standStill();
  await sleep(50);
  const { gapMs, gapStallMs, stallMs } = writers.window(false);
  expect(gapMs, "the server's").toBeGreaterThan(PAUSE_MS + LOAD_ALLOWANCE_MS);
  expect(stallMs).toBeGreaterThan(PAUSE_MS - LOAD_ALLOWANCE_MS);
  expect(gapStallMs).toBeLessThan(LOAD_ALLOWANCE_MS);
});

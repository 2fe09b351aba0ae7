/**
 * Tests that a flood of AdmissionReviews from one namespace does not harm other namespaces. The webhook cannot tell the
 * namespaces apart by the caller's address, because all reviews come from the API server.
 */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type ConnectionOptions, connect, type TLSSocket } from "node:tls";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { JsonObject } from "../../../webhook/json.ts";
import { review } from "./review.ts";
import { type Served, startServed } from "./served.ts";
import { redisPod } from "./support.ts";

const KIB = 1024;
const LARGE = 1100 * KIB;
const API_SERVER = "127.0.0.1";
const POD = "127.0.0.2";

let served: Served;
const sockets: TLSSocket[] = [];
beforeEach(async () => {
  // With these long limits, an unfinished body keeps its reserved memory until the test closes the connection.
  served = await startServed({ maxDelayMs: 600_000, bodyMs: 600_000 });
});
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await served.close();
});

/**
 * Returns a review with `name` before `namespace`, as the API server writes it. The `uid` is set to the namespace, so
 * that tests can find the review in the log.
 */
function reviewOf(namespace: string, name = "cache"): string {
  const { request, ...rest } = review(redisPod(), { uid: namespace, namespace });
  return JSON.stringify({ ...rest, request: { name, ...(request as JsonObject) } });
}

interface Call {
  readonly socket: TLSSocket;
  /** resolves when the connection has closed */
  readonly answer: Promise<string>;
}

/**
 * Sends a request, and resolves when the webhook has received the headers. `bytes` is the Content-Length. The body is
 * padded with spaces to the length given in `sent`.
 */
async function send(body: string, bytes: number, { sent = bytes, from = API_SERVER } = {}): Promise<Call> {
  const { server } = served.webhook.app;
  const { port } = server.address() as AddressInfo;
  const socket = connect({
    host: "localhost",
    port,
    ca: served.authority.ca,
    localAddress: from,
    family: 4,
  } as ConnectionOptions);
  sockets.push(socket);
  let text = "";
  socket.on("error", () => undefined);
  socket.on("data", (piece) => {
    text += piece;
  });
  const answer = new Promise<string>((resolve) => socket.once("close", () => resolve(text)));
  const head = "POST /mutate/pods HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-type: application/json\r\n";
  socket.write(`${head}content-length: ${bytes}\r\n\r\n${body.padEnd(sent)}`);
  await once(server, "request");
  return { socket, answer };
}

async function times(count: number, call: (index: number) => Promise<Call>): Promise<Call[]> {
  const calls = [];
  for (let index = 0; index < count; index += 1) calls.push(await call(index));
  return calls;
}

/**
 * Sends only the beginning of a body, so that the webhook keeps memory reserved for the rest (webhook/http/turns.ts). Later
 * reviews must wait if too little memory is left.
 */
const stall = (namespace: string, bytes: number, from = API_SERVER): Promise<Call> =>
  send(reviewOf(namespace), bytes, { sent: 4 * KIB, from });

/** Aborts the stalled review. Returns how many reviews the webhook answers before the review from namespace `shop`. */
async function answeredBeforeShop(stalled: Call | undefined, waiting: readonly Call[]): Promise<number> {
  stalled?.socket.destroy();
  for (const { answer } of waiting) expect(await answer).toMatch(/^HTTP\/1.1 200/);
  return served.lines.filter(({ uid }) => uid !== undefined).findIndex(({ uid }) => uid === "shop");
}

test.each([
  ["usual names", () => "cache"],
  ["names that imitate the namespace of the victim", () => '","namespace":"shop'],
  ["names that imitate many namespaces", (index: number) => `\\","namespace":"other-${index}","x":"`],
])("a large review waits for one review of another namespace's flood with %s", async (_, name) => {
  const stalled = await stall("blog", LARGE);
  const flood = await times(10, (index) => send(reviewOf("hostile", name(index)), LARGE));
  const shop = await send(reviewOf("shop", "x".repeat(253)), LARGE);
  expect(await answeredBeforeShop(stalled, [...flood, shop])).toBe(1);
});

test("reviews whose names are too long for the first bytes share one queue", async () => {
  const stalled = await stall("blog", LARGE);
  const flood = await times(10, (index) => send(reviewOf("hostile", "x".repeat(2 * KIB + index)), LARGE));
  const shop = await send(reviewOf("shop"), LARGE);
  stalled.socket.destroy();
  await Promise.all([...flood, shop].map(({ answer }) => answer));
  expect(served.lines.findIndex(({ uid }) => uid === "shop")).toBe(1);
});

test("a usual review waits for at most one review of another namespace's flood", async () => {
  const [stalled] = await times(4, () => stall("blog", 128 * KIB));
  const flood = await times(20, () => send(reviewOf("hostile"), 128 * KIB));
  const shop = await send(reviewOf("shop"), 4 * KIB);
  expect(await answeredBeforeShop(stalled, [...flood, shop])).toBe(1);
});

test("a pod that calls the webhook itself gets no more turns by naming many namespaces", async () => {
  const stalled = await stall("blog", LARGE, POD);
  const flood = await times(10, (index) => send(reviewOf(`other-${index}`), LARGE, { from: POD }));
  const shop = await send(reviewOf("shop"), LARGE);
  expect(await answeredBeforeShop(stalled, [...flood, shop])).toBe(0);
});

test("when the memory for waiting reviews runs out, the namespace that holds most of it is refused", async () => {
  const stalled = await stall("blog", LARGE, POD);
  const shop = await send(reviewOf("shop"), LARGE);
  const flood = await times(210, () => stall("hostile", LARGE));
  const refusal = await Promise.race(flood.map(({ answer }) => answer));
  for (const { socket } of [...flood, stalled]) socket.destroy();
  expect(await shop.answer).toMatch(/^HTTP\/1.1 200/);
  expect(refusal).toMatch(/^HTTP\/1.1 429/);
  expect(new Set(served.lines.flatMap(({ namespace }) => namespace ?? []))).toEqual(new Set(["hostile"]));
});

test("a review whose first bytes arrive after its head is answered", async () => {
  const { socket, answer } = await send("", 4 * KIB, { sent: 0 });
  const body = reviewOf("shop").padEnd(4 * KIB);
  await new Promise((resolve) => socket.write(body.slice(0, 100), resolve));
  // Wait for the answer to another request, so that the webhook reads the first piece before the rest arrives.
  await served.client.post("/mutate/pods", reviewOf("blog"));
  socket.write(body.slice(100));
  expect(await answer).toMatch(/^HTTP\/1.1 200/);
});

test("a connection stays usable after a request whose body the webhook does not parse", async () => {
  const first = await served.client.post("/other", " ".repeat(100 * KIB), { "content-type": "text/plain" });
  const second = await served.client.post("/mutate/pods", reviewOf("shop"));
  expect([first.status, second.status, second.port]).toEqual([404, 200, first.port]);
});

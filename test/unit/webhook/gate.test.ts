/** Tests the limits that protect the webhook's HTTP server from abusive connections. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { connect, type TLSSocket } from "node:tls";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { FIRST_BYTES } from "../../../webhook/http/namespace.ts";
import { review } from "./review.ts";
import { type Served, startServed } from "./served.ts";
import { redisPod } from "./support.ts";

const POST = "POST /mutate/pods HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-type: application/json\r\n";
const BODY = JSON.stringify(review(redisPod()));

let served: Served;
beforeEach(async () => {
  served = await startServed();
});
afterEach(async () => await served.close());

/** Sends each piece in its own TLS records. Returns all answers. */
async function send(pieces: readonly (string | Promise<string>)[]): Promise<string> {
  const { address, port } = served.webhook.app.server.address() as AddressInfo;
  const socket: TLSSocket = connect({ host: address, port, servername: "localhost", ca: served.authority.ca });
  let answers = "";
  socket.on("error", () => undefined);
  socket.on("data", (bytes) => {
    answers += bytes;
  });
  const closed = new Promise((resolve) => socket.once("close", resolve));
  await once(socket, "secureConnect");
  for await (const piece of pieces) await new Promise((resolve) => socket.write(piece, resolve));
  await closed;
  return answers;
}

test("a body in chunks is refused", async () => {
  const answer = await send([`${POST}transfer-encoding: chunked\r\n\r\n${"1\r\n \r\n".repeat(100)}0\r\n\r\n`]);
  expect(answer).toMatch(/^HTTP\/1.1 411/);
});

test("a body in TLS records of one byte gets no answer", async () => {
  expect(await send([`${POST}content-length: ${BODY.length}\r\n\r\n`, ...BODY])).toBe("");
});

test("a long body in TLS records of the smallest size that Go uses is accepted", async () => {
  const spaces = Array.from({ length: 500 }, () => " ".repeat(1100));
  const answer = await send([`${POST}content-length: ${BODY.length + 550_000}\r\n\r\n`, BODY, ...spaces]);
  expect(answer).toMatch(/^HTTP\/1.1 200/);
});

test.each([1, 2, 3, 4])("a head may be split %i bytes before its end", async (count) => {
  const head = `${POST}content-length: ${BODY.length}\r\n\r\n`;
  expect(await send([head.slice(0, -count), head.slice(-count) + BODY])).toMatch(/^HTTP\/1.1 200/);
});

test.each(["1.0", "1.1"])("of pipelined requests with HTTP/%s only the first one is parsed", async (version) => {
  let parsed = 0;
  served.webhook.app.server.on("request", () => {
    parsed += 1;
  });
  await send([`${`GET /x HTTP/${version}\r\nhost: x\r\nconnection: keep-alive\r\n\r\n`.repeat(100)}${POST}\r\n`]);
  expect(parsed).toBe(1);
});

test("a request that Node refuses itself ends the connection", async () => {
  const answers = await send([`${"GET /x HTTP/1.1\r\nhost: x\r\nexpect: x\r\n\r\n".repeat(100)}${POST}\r\n`]);
  expect(answers.match(/HTTP\/1.1/g)).toHaveLength(1);
});

test("a caller that never reads its answers loses its connection", async () => {
  const { server } = served.webhook.app;
  const { address, port } = server.address() as AddressInfo;
  const caller = connect({ host: address, port, servername: "localhost", ca: served.authority.ca }).pause();
  caller.on("error", () => undefined);
  const [accepted] = (await once(server, "secureConnection")) as [TLSSocket];
  const responses: ServerResponse[] = [];
  server.on("request", (_, response) => responses.push(response));
  const isStopped = (): boolean => accepted.destroyed;
  // Send until the server closes the connection. The first few hundred answers still fit into the kernel's buffers.
  for (let sent = 0; !isStopped(); sent += 1) {
    caller.write(`${POST.replace("close", "keep-alive")}content-length: ${BODY.length}\r\n\r\n${BODY}`);
    while (responses[sent]?.writableEnded !== true && !isStopped()) await nextTurn();
    expect(responses.filter(({ writableFinished }) => !writableFinished).length).toBeLessThanOrEqual(2);
  }
  expect(responses.length).toBeGreaterThan(5);
  caller.destroy();
});

test("of more than 600 connections that wait with a long body, one is refused", async () => {
  // Freeze the timers. On a busy machine, the first request would otherwise time out before all connections are open.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const waiting = Array.from({ length: 601 }, () => send([`${POST}content-length: 100000\r\n\r\n`, " ".repeat(FIRST_BYTES)]));
  expect(await Promise.race(waiting)).toMatch(/^HTTP\/1.1 429/);
  served.webhook.app.server.closeAllConnections();
});

test("300 long reviews that are open at the same time all get an answer", async () => {
  const allOpen = Promise.withResolvers<string>();
  let open = 0;
  served.webhook.app.server.on("request", () => ++open === 300 && allOpen.resolve(BODY.padEnd(40_000).slice(FIRST_BYTES)));
  const beginning = `${POST}content-length: 40000\r\n\r\n${BODY.padEnd(40_000).slice(0, FIRST_BYTES)}`;
  // The time limit of a body runs from its head, so no head is sent while other handshakes still take the CPU.
  const allConnected = Promise.withResolvers<string>();
  let connected = 0;
  served.webhook.app.server.on("secureConnection", () => ++connected === 300 && allConnected.resolve(beginning));
  const answers = Array.from({ length: 300 }, () => send([allConnected.promise, allOpen.promise]));
  expect((await Promise.all(answers)).filter((answer) => !answer.startsWith("HTTP/1.1 200"))).toEqual([]);
});

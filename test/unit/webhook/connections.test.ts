/** Tests how the webhook's server handles large requests, certificates and connections. */
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { connect as connectTcp } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { clientCaOf } from "../../../cli/serve/client-ca.ts";
import { limitConnections } from "../../../webhook/http/connections.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { type Client, connect } from "./client.ts";
import { review } from "./review.ts";
import { type Served, startServed } from "./served.ts";
import { redisPod } from "./support.ts";

let served: Served;
let client: Client;

beforeEach(async () => {
  served = await startServed();
  client = served.client;
});

afterEach(async () => await served.close());

describe("size", () => {
  test("an object of 3 MiB, twice in one review, is accepted", async () => {
    const pod = redisPod();
    const big = {
      ...pod,
      metadata: { ...(pod.metadata as object), managedFields: [{ big: "x".repeat(3 * 1024 * 1024) }] },
    } as JsonObject;
    const { status } = await client.post("/mutate/pods", review(big, { oldObject: big }));
    expect(status).toBe(200);
  });

  test("more than 7 MiB is refused", async () => {
    const outcome = await client.post("/mutate/pods", `"${"x".repeat(7 * 1024 * 1024)}"`).then(
      ({ status }) => status,
      () => "closed",
    );
    expect([413, "closed"]).toContain(outcome);
  });

  test("a body with nothing but small parts, which would need much memory, is refused", async () => {
    const { status } = await client.post("/mutate/pods", `[${"[],".repeat(2 * 1024 * 1024)}[]]`);
    expect(status).toBe(400);
  });

  test("extremely deep nesting does not crash the server", async () => {
    const { status } = await client.post("/mutate/pods", `${"[".repeat(200_000)}${"]".repeat(200_000)}`);
    expect(status).toBe(400);
    expect((await client.post("/mutate/pods", review(redisPod()))).status).toBe(200);
  });
});

describe("certificates", () => {
  test("a new pair is used for new connections, and open connections stay", async () => {
    const before = await client.post("/mutate/pods", review(redisPod()));
    expect(before.certificate).toBe("first");
    served.webhook.reloadCertificates(await served.authority.issue("second"));
    const kept = await client.post("/mutate/pods", review(redisPod()));
    expect(kept.port).toBe(before.port);
    const other = connect(served.webhook, served.authority.ca);
    expect((await other.post("/mutate/pods", review(redisPod()))).certificate).toBe("second");
    other.close();
  });

  test("a pair that does not match is refused, and the old one stays in use", async () => {
    const second = await served.authority.issue("second");
    expect(() => served.webhook.reloadCertificates({ cert: second.cert, key: served.pair.key })).toThrow();
    expect(() => served.webhook.reloadCertificates({ cert: "", key: "" })).toThrow();
    expect((await client.post("/mutate/pods", review(redisPod()))).certificate).toBe("first");
  });

  test("with a client CA only clients with its certificates get an answer", async () => {
    const strict = await startServed({ clientCa: clientCaOf(served.authority.ca) });
    const stranger = connect(strict.webhook, served.authority.ca);
    await expect(stranger.post("/mutate/pods", review(redisPod()))).rejects.toThrow();
    strict.webhook.reloadCertificates(await served.authority.issue("second"));
    const known = connect(strict.webhook, served.authority.ca, await served.authority.issue("kube-apiserver"));
    expect((await known.post("/mutate/pods", review(redisPod()))).status).toBe(200);
    await expect(stranger.post("/mutate/pods", review(redisPod()))).rejects.toThrow();
    stranger.close();
    known.close();
    await strict.close();
  });
});

test("with client names, another certificate of the same CA (a kubelet's) is refused", async () => {
  const strict = await startServed({ clientCa: clientCaOf(served.authority.ca), clientNames: ["kube-apiserver"] });
  const clients = await Promise.all(
    ["kube-apiserver", "kubelet"].map(async (name) =>
      connect(strict.webhook, served.authority.ca, await served.authority.issue(name)),
    ),
  );
  const answers = await Promise.all(clients.map(({ post }) => post("/mutate/pods", review(redisPod()))));
  expect(answers.map(({ status }) => status)).toEqual([200, 403]);
  for (const one of clients) one.close();
  await strict.close();
});

test("too many connections: the address with the most connections loses its oldest one", async () => {
  const server = createServer();
  limitConnections(server, 3);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const open = async (localAddress: string) => {
    const socket = connectTcp({ port, host: "127.0.0.1", localAddress });
    await once(socket, "connect");
    return socket;
  };
  const api = await open("127.0.0.2");
  const first = await open("127.0.0.3");
  const others = [await open("127.0.0.3")];
  const closed = once(first, "close");
  others.push(await open("127.0.0.3"));
  await closed;
  expect([api, ...others].map(({ destroyed }) => destroyed)).toEqual([false, false, false]);
  for (const socket of [api, ...others]) socket.destroy();
  server.close();
});

describe("connections", () => {
  test("are kept open", async () => {
    const first = await client.post("/mutate/pods", review(redisPod()));
    const second = await client.post("/mutate/pods", review(redisPod()));
    expect(second.port).toBe(first.port);
    // The API server closes an idle connection after 90 s, and the webhook must not close it earlier. Until a
    // connection sends its first request, Node applies `headersTimeout` and `requestTimeout`, so check those too.
    const { keepAliveTimeout, headersTimeout, requestTimeout } = served.webhook.app.server;
    for (const limit of [keepAliveTimeout, headersTimeout, requestTimeout]) expect(limit).toBeGreaterThan(91_000);
  });

  test("while closing, a request in flight is answered and its connection closed (kubernetes#127335)", async () => {
    await client.post("/mutate/pods", review(redisPod()));
    const { port } = served.webhook.app.server.address() as AddressInfo;
    const socket = connectTls({ host: "localhost", port, ca: served.authority.ca });
    const answered = read(socket);
    const begun = once(served.webhook.app.server, "request");
    const body = JSON.stringify(review(redisPod()));
    socket.write(
      `POST /mutate/pods HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: ${body.length}\r\n\r\n`,
    );
    socket.write(body.slice(0, 10));
    await begun;
    const closed = served.webhook.app.close();
    socket.write(body.slice(10));
    const text = await answered;
    expect(text).toMatch(/^HTTP\/1\.1 200/);
    expect(text.toLowerCase()).toContain("connection: close");
    await closed;
  });

  test("a connection without a request does not delay closing", async () => {
    const { port } = served.webhook.app.server.address() as AddressInfo;
    const socket = connectTls({ host: "localhost", port, ca: served.authority.ca });
    const accepted = once(served.webhook.app.server, "secureConnection");
    const closed = once(socket.resume(), "close");
    await accepted;
    await served.webhook.app.close();
    await closed;
  });

  test("draining lasts while callers connect, but not for ever", async () => {
    // The webhook reads this clock, so a slow machine does not look like a time without callers.
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const quietMs = 100;
    const stepMs = quietMs / 2;
    const own = await startServed();
    onTestFinished(() => own.close());
    let isOver = false;
    const drained = own.webhook.drain(quietMs).then(() => {
      isOver = true;
    });
    for (let elapsedMs = 0; elapsedMs < 5 * quietMs; elapsedMs += stepMs) {
      await own.client.post("/mutate/pods", review(redisPod()));
      // The webhook looks at the clock once in this time.
      await sleep(quietMs);
      expect(isOver, `after ${elapsedMs} ms`).toBe(false);
      vi.advanceTimersByTime(stepMs);
    }
    await drained;
  });

  test("while draining, each answer closes its connection", async () => {
    void served.webhook.drain(0);
    const first = await client.post("/mutate/pods", review(redisPod()));
    const second = await client.post("/mutate/pods", review(redisPod()));
    expect([first, second]).toMatchObject([
      { status: 200, connection: "close" },
      { status: 200, connection: "close" },
    ]);
    expect(second.port).not.toBe(first.port);
  });

  test.each(["unused", "used before"])(
    "draining tells an idle connection, %s, to try again, and reads a late request",
    async (kind) => {
      const { server } = served.webhook.app;
      const { port } = server.address() as AddressInfo;
      const body = JSON.stringify(review(redisPod()));
      const head = `host: localhost\r\ncontent-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}`;
      const request = `POST /mutate/pods HTTP/1.1\r\n${head}\r\n\r\n${body}`;
      const socket = connectTls({
        socket: connectTcp({ host: "localhost", port, allowHalfOpen: true }),
        servername: "localhost",
        ca: served.authority.ca,
      });
      let text = "";
      socket.on("data", (chunk) => {
        text += chunk;
      });
      const [accepted] = await once(server, "secureConnection");
      if (kind === "used before") {
        socket.write(request);
        await expect.poll(() => text).toMatch(/^HTTP\/1\.1 200.*\}$/s);
        text = "";
      }
      let isOver = false;
      const drained = served.webhook.drain(0).then(() => {
        isOver = true;
      });
      await once(socket, "end");
      expect(text).toMatch(/^HTTP\/1\.1 429 .*\r\nretry-after: 0\r\n/);
      socket.write(request);
      await once(accepted, "data");
      expect(isOver, "the webhook waits for the caller to close").toBe(false);
      socket.end();
      await drained;
    },
  );

  test("a caller that never closes its idle connection does not hold up draining for ever", async () => {
    const { server } = served.webhook.app;
    const { port } = server.address() as AddressInfo;
    const tcp = connectTcp({ host: "localhost", port, allowHalfOpen: true });
    connectTls({ socket: tcp, servername: "localhost", ca: served.authority.ca }).resume();
    const [accepted] = await once(server, "secureConnection");
    await served.webhook.drain(0);
    expect(accepted.destroyed).toBe(false);
    await served.webhook.app.close();
    expect(accepted.destroyed).toBe(true);
    tcp.destroy();
  });

  test("a request that never ends is aborted, and others are answered meanwhile", async () => {
    const { port } = served.webhook.app.server.address() as AddressInfo;
    const socket = connectTls({ host: "localhost", port, ca: served.authority.ca });
    const answered = read(socket);
    socket.write(
      "POST /mutate/pods HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: 100\r\n\r\n{",
    );
    expect((await client.post("/mutate/pods", review(redisPod()))).status).toBe(200);
    expect(await answered).toMatch(/^HTTP\/1\.1 408/);
  });

  test("invalid TLS data does no harm", async () => {
    const { port } = served.webhook.app.server.address() as AddressInfo;
    for (const bytes of ["GET / HTTP/1.0\r\n\r\n", "\x16\x03\x01\xff\xff", "\0".repeat(5_000)]) {
      await new Promise<void>((resolve) => {
        const socket = connectTcp(port, "localhost", () => socket.end(bytes));
        socket.on("error", () => undefined);
        socket.on("close", () => resolve());
        socket.resume();
      });
    }
    expect((await client.post("/mutate/pods", review(redisPod()))).status).toBe(200);
  });
});

function read(socket: TLSSocket): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    socket.on("data", (chunk: Buffer) => chunks.push(chunk));
    socket.on("end", () => resolve(Buffer.concat(chunks).toString()));
    socket.on("error", reject);
  });
}

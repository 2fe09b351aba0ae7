import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { connectKube, type Kube } from "../../../kube/client.ts";
import { isConflict, isNotFound, isThrottled, isUnavailable, type KubeError } from "../../../kube/error.ts";
import { PATH, pointer } from "../../../kube/paths.ts";

let server: Server;
let kube: Kube;
let sockets: Set<Socket>;

async function serve(
  handler: (request: IncomingMessage, response: ServerResponse, body: string) => void,
  token = () => "t",
): Promise<Kube> {
  sockets = new Set();
  server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => {
      body += chunk;
    });
    request.on("end", () => handler(request, response, body));
  });
  server.on("connection", (socket) => sockets.add(socket));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  kube = connectKube({
    access: { server: `http://127.0.0.1:${port}/prefix/`, load: async () => ({ tls: {}, headers: { authorization: token() } }) },
  });
  return kube;
}

afterEach(async () => {
  kube.close();
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

const failed = (promise: Promise<unknown>): Promise<KubeError> =>
  promise.then(
    () => expect.unreachable("should have failed"),
    (error) => error as KubeError,
  );

describe("requests", () => {
  test("paths, queries, bodies and content types", async () => {
    const seen: string[] = [];
    await serve((request, response, body) => {
      seen.push(`${request.method} ${request.url} ${request.headers["content-type"] ?? "-"} ${body}`);
      response.end('{"ok":true}');
    });
    await kube.get(PATH.pods("ns", "a"));
    await kube.list(PATH.pods(), { query: { labelSelector: "a=b", limit: undefined } });
    await kube.create(PATH.services("ns"), { a: 1 });
    await kube.replace(PATH.leases("ns", "l"), { b: 2 });
    await kube.jsonPatch(PATH.pods("ns", "a", "status"), [
      { op: "remove", path: `/metadata/labels/${pointer("redis-ha.io/role")}` },
    ]);
    await kube.mergePatch(PATH.nodes("n"), { c: null });
    await kube.remove(PATH.pods("ns", "a"), { uid: "u" });
    expect(seen).toEqual([
      "GET /prefix/api/v1/namespaces/ns/pods/a - ",
      "GET /prefix/api/v1/pods?labelSelector=a%3Db - ",
      'POST /prefix/api/v1/namespaces/ns/services application/json {"a":1}',
      'PUT /prefix/apis/coordination.k8s.io/v1/namespaces/ns/leases/l application/json {"b":2}',
      'PATCH /prefix/api/v1/namespaces/ns/pods/a/status application/json-patch+json [{"op":"remove","path":"/metadata/labels/redis-ha.io~1role"}]',
      'PATCH /prefix/api/v1/nodes/n application/merge-patch+json {"c":null}',
      'DELETE /prefix/api/v1/namespaces/ns/pods/a application/json {"preconditions":{"uid":"u"}}',
    ]);
  });

  test.each(["", ".", "..", "/"])("the name '%s' is never sent, because the request would reach a whole list", async (name) => {
    await serve((_request, response) => response.end('{"items":[]}'));
    for (const path of [PATH.secrets("ns", name), PATH.pods("ns", name, "status"), PATH.pods(name, "a")]) {
      expect((await failed(kube.get(path))).message).toContain("a name in the path is empty or invalid");
      expect((await failed(kube.remove(path))).status).toBe(400);
    }
    expect(sockets.size).toBe(0);
  });

  test("an error has the message of the Status object", async () => {
    await serve((_request, response) => {
      response.writeHead(409, { "retry-after": "2" });
      response.end(JSON.stringify({ kind: "Status", reason: "Conflict", message: "the object has been modified" }));
    });
    const error = await failed(kube.get("/x"));
    expect(error).toMatchObject({ status: 409, reason: "Conflict", retryAfterMs: 2000 });
    expect(error.message).toBe("GET /x: 409 the object has been modified");
    expect(isConflict(error)).toBe(true);
  });

  test.each([
    [404, isNotFound],
    [429, isThrottled],
    [503, isUnavailable],
    [504, isUnavailable],
  ])("%d is recognised, also without a Status object", async (status, predicate) => {
    await serve((_request, response) => void response.writeHead(status).end("<html>"));
    expect(predicate(await failed(kube.get("/x")))).toBe(true);
  });

  test("a JSON patch that does not apply is a conflict, an invalid object is not", async () => {
    let message = "the server rejected our request due to an error in our request";
    await serve((_request, response) => void response.writeHead(422).end(JSON.stringify({ reason: "Invalid", message })));
    expect(isConflict(await failed(kube.jsonPatch("/x", [])))).toBe(true);
    message = 'Service "x" is invalid: spec.ports: Required value';
    expect(isConflict(await failed(kube.jsonPatch("/x", [])))).toBe(false);
  });

  test("a server that does not run counts as unavailable, with status 0", async () => {
    await serve(() => undefined);
    server.close();
    const error = await failed(kube.get("/x"));
    expect([error.status, error.reason, isUnavailable(error)]).toEqual([0, "ConnectionFailed", true]);
  });
});

describe("connections", () => {
  test("are kept open and reused", async () => {
    await serve((_request, response) => void response.end("{}"));
    for (let round = 0; round < 10; round += 1) await kube.get("/x");
    expect(sockets.size).toBe(1);
  });

  test("a request that hangs does not delay others, and ends", async () => {
    await serve((request, response) => void (request.url?.endsWith("/hang") || response.end("{}")));
    await kube.warm(2);
    expect(sockets.size).toBe(2);
    const hanging = failed(kube.get("/hang", { timeoutMs: 1000 }));
    expect(await Promise.race([hanging, kube.mergePatch("/x", {})])).toEqual({});
    expect(sockets.size).toBe(2);
    expect(await hanging).toMatchObject({ reason: "Timeout" });
  });

  test("the Lease is renewed while slow requests occupy all other connections", async () => {
    await serve((request, response) => void (request.url?.endsWith("/hang") || response.end("{}")));
    for (let count = 0; count < 256; count += 1) kube.get("/hang", { timeoutMs: 60_000 }).catch(() => undefined);
    expect(await kube.replace(PATH.leases("ns", "l"), {}, { timeoutMs: 30_000 })).toEqual({});
  });

  test("after a timeout, the other connections that were open then are not reused", async () => {
    await serve((request, response) => void (request.url?.endsWith("/hang") || response.end("{}")));
    await kube.warm(2);
    await failed(kube.get("/hang", { timeoutMs: 50 }));
    await kube.get("/x");
    expect(sockets.size).toBe(3);
  });

  test("a kept connection that the server closed causes no error for a GET, which is sent again", async () => {
    let requests = 0;
    await serve((request, response) => {
      requests += 1;
      if (requests === 2) request.socket.resetAndDestroy();
      else response.end("{}");
    });
    await kube.get("/first");
    expect(await kube.get("/second")).toEqual({});
    expect(requests).toBe(3);
  });

  test("a rotated token is read again, and the request repeated", async () => {
    let valid = "first";
    let read = "first";
    await serve(
      (request, response) => void response.writeHead(request.headers.authorization === valid ? 200 : 401).end("{}"),
      () => read,
    );
    await kube.get("/x");
    valid = read = "second";
    await kube.get("/x");
    valid = "third";
    expect((await failed(kube.get("/x"))).status).toBe(401);
  });

  test("a stream fails with the status of an error whose body never ends", async () => {
    await serve((_, response) => void response.writeHead(503).write("{"));
    const stream = { path: "/x", onLine: () => undefined, signal: new AbortController().signal, silentMs: 50 };
    expect((await failed(kube.stream(stream))).status).toBe(503);
  });

  test("an abort ends the request", async () => {
    await serve(() => undefined);
    const stop = new AbortController();
    const request = failed(kube.get("/x", { signal: stop.signal }));
    setTimeout(() => stop.abort(), 20);
    expect((await request).reason).toBe("Stopped");
  });
});

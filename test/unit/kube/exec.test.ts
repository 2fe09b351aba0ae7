/** The server is a stand-in for the API server's exec. test/e2e and the guides use the real one. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import { runIn } from "../../../cli/archive/in-pod.ts";
import type { Target } from "../../../cli/target.ts";
import { connectKube } from "../../../kube/client.ts";

const PLACE = { namespace: "shop", pod: "a", container: "redis" };

/** Without `serve`, the server refuses as RBAC does. */
async function start(serve?: (socket: WebSocket, request: IncomingMessage) => void): Promise<Target> {
  const refusal = JSON.stringify({ message: 'User "x" cannot get resource "pods/exec"' });
  const server = createServer((_, response) => response.writeHead(403).end(refusal)).listen(0, "127.0.0.1");
  if (serve) new WebSocketServer({ server }).on("connection", serve);
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const headers = { authorization: "Bearer t", "impersonate-group": ["a", "b"] };
  const access = {
    server: `http://127.0.0.1:${(server.address() as AddressInfo).port}/k8s/`,
    load: async () => ({ tls: {}, headers }),
  };
  return { kube: connectKube({ access, timeoutMs: 60_000 }), namespace: "shop", system: "sys" };
}

function exit(socket: WebSocket, code: number): void {
  const status = code === 0 ? { status: "Success" } : { details: { causes: [{ reason: "ExitCode", message: String(code) }] } };
  socket.send(Buffer.from(`\x03${JSON.stringify(status)}`));
  socket.close();
}

test("it logs in like other requests, and carries input, output, lines of errors and the exit code", async () => {
  const requests: IncomingMessage[] = [];
  const target = await start((socket, request) => {
    requests.push(request);
    for (const piece of ["o", "ne\ntw", "o\n"]) socket.send(Buffer.from(`\x02${piece}`));
    socket.on("message", (data: Buffer) => (data[0] === 255 ? exit(socket, 7) : socket.send(data.fill(1, 0, 1))));
  });
  const lines: string[] = [];
  const stdin = Readable.from([Buffer.from("in"), Buffer.from("put")]);
  expect(await runIn(target, PLACE, ["cat", "a&b"], { stdin }, (line) => lines.push(line))).toMatchObject({
    code: 7,
    output: "input",
  });
  expect(lines).toEqual(["one", "two"]);
  expect(requests[0]?.url).toMatch(
    /^\/k8s\/api\/v1\/namespaces\/shop\/pods\/a\/exec\?container=redis&.*command=cat&command=a%26b$/,
  );
  expect(requests[0]?.headersDistinct).toMatchObject({ authorization: ["Bearer t"], "impersonate-group": ["a", "b"] });
});

test("a slow reader slows the sender down, and gets everything", async () => {
  const [piece, count] = [Buffer.alloc(256 * 1024, 1), 400];
  let [sent, read, ahead] = [0, 0, 0];
  const target = await start(async (socket) => {
    for (; sent < count; sent++) await new Promise((resolve) => socket.send(piece, resolve));
    exit(socket, 0);
  });
  const stdout = async (): Promise<void> => {
    ahead = Math.max(ahead, sent - ++read);
    for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate);
  };
  await runIn(target, PLACE, ["cat"], { stdout });
  expect(read).toBe(count);
  expect(ahead).toBeLessThan(count * 0.6);
});

test("a connection that ends early is no success", async () => {
  await expect(runIn(await start((socket) => socket.close()), PLACE, ["cat"])).rejects.toThrow("ended before the command");
});

test("an abort ends the wait with its reason", async () => {
  const stop = new AbortController();
  const target = await start(() => stop.abort(new Error("interrupted")));
  await expect(runIn(target, PLACE, ["cat"], { signal: stop.signal })).rejects.toThrow("interrupted");
});

test("a missing right is named", async () => {
  await expect(runIn(await start(), PLACE, ["cat"])).rejects.toThrow("the right to get and create pods/exec in namespace shop");
});

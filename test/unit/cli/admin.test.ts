/** Tests how the admin server protects itself against clients. Every pod can reach its port. */
import { once } from "node:events";
import { type AddressInfo, connect } from "node:net";
import type { FastifyInstance } from "fastify";
import { expect, test } from "vitest";
import { cacheAnswer, createAdmin, mayBeRebound } from "../../../cli/serve/admin.ts";
import { createNews } from "../../../handlers/page/server/news.ts";
import type { PageSource } from "../../../handlers/page/server/server-sent-events.ts";
import { createMetrics } from "../../../report/metrics.ts";

async function serveAdmin(groups: readonly unknown[] = [], idleMs = 10_000): Promise<{ admin: FastifyInstance; port: number }> {
  const page = { groups: () => groups, news: createNews(), failed: () => undefined } as unknown as PageSource;
  const admin = createAdmin({ metrics: createMetrics(), notReady: () => undefined, page, idleMs });
  await admin.listen({ port: 0, host: "127.0.0.1" });
  return { admin, port: (admin.server.address() as AddressInfo).port };
}

test("a client that does not read its answer is disconnected", async () => {
  const { admin, port } = await serveAdmin(
    [{ group: { namespace: "shop", cluster: "cache" }, timelines: "x".repeat(20_000_000) }],
    200,
  );
  const lazy = connect(port, "127.0.0.1").pause();
  lazy.write("GET /timelines HTTP/1.1\r\nHost: x\r\n\r\n");
  const open = (): Promise<number> => new Promise((resolve) => admin.server.getConnections((_, count) => resolve(count)));
  await expect.poll(open).toBe(1);
  await expect.poll(open).toBe(0);
  lazy.destroy();
  await admin.close();
});

test("of too many idle connections the oldest ones are closed", async () => {
  const { admin, port } = await serveAdmin();
  const first = connect(port, "127.0.0.1");
  await once(first, "connect");
  const others = Array.from({ length: 100 }, () => connect(port, "127.0.0.1"));
  await once(first, "close");
  expect(others.some(({ destroyed }) => destroyed)).toBe(false);
  for (const one of others) one.destroy();
  await admin.close();
});

test("a client that sends more than ten requests at once is disconnected", async () => {
  const { admin, port } = await serveAdmin();
  const greedy = connect(port, "127.0.0.1");
  let answers = "";
  greedy.on("data", (data) => {
    answers += data.toString();
  });
  greedy.on("error", () => undefined);
  const request = "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n";
  greedy.write(request);
  await once(greedy, "data");
  expect(answers, "a single request is answered, and the connection stays").toMatch(/^HTTP\/1\.1 200 .*connection: keep-alive/is);
  answers = "";
  greedy.write(request.repeat(1000));
  await once(greedy, "close");
  expect(answers.match(/HTTP\/1\.1/g)?.length ?? 0).toBeLessThanOrEqual(10);
  await admin.close();
});

test("an answer that takes long is used again for a while, and made anew after that", async () => {
  let made = 0;
  const answer = cacheAnswer(async () => {
    const end = performance.now() + 20;
    while (performance.now() < end);
    made += 1;
    return String(made);
  });
  const ask = async (): Promise<string> => String(await answer());
  expect(await Promise.all([ask(), ask(), ask()])).toEqual(["1", "1", "1"]);
  expect(await ask()).toBe("1");
  await expect.poll(ask, { timeout: 10_000 }).toBe("2");
});

test.each([
  [411, "POST /x HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n"],
  [413, "POST /x HTTP/1.1\r\nhost: x\r\ncontent-length: 1\r\n\r\na"],
  [421, "GET /groups HTTP/1.1\r\nhost: evil.example:8080\r\n\r\n"],
  [200, "GET /groups HTTP/1.1\r\nhost: [::1]:8080\r\n\r\n"],
])("the status is %i for %j", async (status, request) => {
  const { admin, port } = await serveAdmin();
  const client = connect(port, "127.0.0.1");
  client.write(request);
  expect(String(await once(client, "data"))).toContain(`HTTP/1.1 ${status}`);
  client.destroy();
  await admin.close();
});

test("public names are refused, except from the proxy of the API server", () => {
  for (const host of ["localhost", "10.0.0.7", "a.redis-ha-system", "a.b.svc", "a.b.svc.cluster.local."])
    expect(mayBeRebound(host, {}), host).toBe(false);
  for (const host of ["a.svc.example.com", "a.my-site.com", "a.xn--p1ai"]) expect(mayBeRebound(host, {}), host).toBe(true);
  const proxied = { "x-forwarded-uri": "/api/v1" };
  expect(mayBeRebound("api.example.com", proxied)).toBe(false);
  expect(mayBeRebound("api.example.com", { ...proxied, connection: "keep-alive" })).toBe(true);
});

test("facts that cause an error hide no group", async () => {
  const { admin } = await serveAdmin([{}, undefined].map((facts) => ({ group: { namespace: "a", cluster: "b" }, facts })));
  expect((await (await fetch(`${admin.listeningOrigin}/groups`)).json()).groups).toHaveLength(2);
  await admin.close();
});

test("a caller who names a group gets only that one, or all if it is unknown", async () => {
  const { admin } = await serveAdmin(["b", "c"].map((cluster) => ({ group: { namespace: "a", cluster } })));
  const names = async (query) =>
    (await (await fetch(`${admin.listeningOrigin}/groups?${query}`)).json()).groups.map(({ cluster }) => cluster);
  expect(await names("namespace=a&cluster=c")).toEqual(["c"]);
  expect(await names("namespace=other&cluster=c")).toEqual(["b", "c"]);
  await admin.close();
});

test("of many clients that do not read a large answer, only a few stay connected", async () => {
  const { admin, port } = await serveAdmin([{ group: {}, timelines: "x".repeat(20_000_000) }], 600_000);
  let closed = 0;
  admin.server.on("connection", (socket) =>
    socket.on("close", () => {
      closed += 1;
    }),
  );
  const lazy = Array.from({ length: 10 }, () => connect(port, "127.0.0.1").pause());
  for (const one of lazy) one.on("error", () => undefined).write("GET /timelines HTTP/1.1\r\nHost: x\r\n\r\n");
  // One answer counts as at most a quarter of MAX_UNSENT, so four fit.
  await expect.poll(() => closed).toBe(lazy.length - 4);
  for (const one of lazy) one.destroy();
  await admin.close();
});

/**
 * The admin port: plain HTTP, which changes nothing. Any pod can read the probes and the metrics. The status and the page
 * answer only on the loopback address, which people reach by a port-forward, so the API server checks their rights.
 */

import type { IncomingHttpHeaders } from "node:http";
import fastify, { type FastifyInstance } from "fastify";
import { servePage } from "../../handlers/page/server/routes.ts";
import { type PageSource, REUSE_FACTOR } from "../../handlers/page/server/server-sent-events.ts";
import { groupStatus } from "../../handlers/status/group-status.ts";
import { STATUS_VERSION, type StatusAnswer } from "../../model/status/status.ts";
import type { Metrics } from "../../report/metrics.ts";
import { connectionLimit, limitConnections } from "../../webhook/http/connections.ts";
import { gateRequests } from "../../webhook/http/gate.ts";
import { VERSION } from "../version.ts";

export interface AdminOptions {
  metrics: Metrics;
  /** Returns the reason why this pod is not ready, or undefined if it is ready. */
  notReady: () => string | undefined;
  /** The data of /groups, /timelines and the page. */
  page: PageSource;
  /**
   * The server closes a connection that is idle for this many ms; default 10 s. Without this timeout, a response would
   * stay in memory if the client never reads it.
   */
  idleMs?: number;
}

const FOR_EVERYBODY: ReadonlySet<string> = new Set(["/healthz", "/readyz", "/metrics"]);
/** Tested on the address that was called. The caller's own address is a loopback address behind the proxy of a service mesh. */
const LOOPBACK = /^(::1|(::ffff:)?127\.0\.0\.1)$/;

export function createAdmin({ metrics, notReady, page, idleMs = 10_000 }: AdminOptions): FastifyInstance {
  const app = fastify({
    logger: false,
    forceCloseConnections: true,
    connectionTimeout: idleMs,
    maxRequestsPerSocket: MAX_REQUESTS,
  });
  limitConnections(app.server, MAX_CONNECTIONS);
  gateRequests(app.server, { bodies: false });
  app.addHook("onRequest", async ({ headers, hostname, socket, routeOptions }, reply) => {
    if (mayBeRebound(hostname, headers)) return reply.code(421).send("use localhost, an address, or a name that ends in .svc\n");
    if (!FOR_EVERYBODY.has(routeOptions.url ?? "") && !LOOPBACK.test(socket.localAddress ?? ""))
      return reply
        .code(403)
        .send("the status is served only on localhost: use redis-ha 0.8.0 or newer, or kubectl port-forward\n");
    return undefined;
  });
  const countUnsent = connectionLimit(MAX_UNSENT);
  app.addHook("onSend", async ({ socket }, reply, answer) => {
    // Track the bytes of unsent responses: above MAX_UNSENT, connections are closed. Cap the counted size, so that one
    // very large response cannot exceed the limit by itself.
    if (Buffer.isBuffer(answer) && !socket.destroyed)
      reply.raw.once("close", countUnsent(socket, Math.min(answer.length, MAX_UNSENT / 4)));
  });
  // The probe only shows that the event loop runs. An unreachable API server or Redis is no reason to restart this
  // process.
  app.get("/healthz", () => "ok\n");
  app.get("/readyz", (_request, reply) => {
    const why = notReady();
    return why === undefined ? "ok\n" : reply.code(503).send(`${why}\n`);
  });
  const measured = cacheAnswer(() => metrics.registry.metrics());
  app.get("/metrics", async (_request, reply) => reply.type(metrics.registry.contentType).send(await measured()));
  // If one group's status throws, report the error and list the group without details. Other groups stay visible.
  const statusOf: typeof groupStatus = (view) => {
    try {
      return groupStatus(view);
    } catch (error) {
      page.failed(error);
      return groupStatus({ ...view, facts: undefined });
    }
  };
  const answerOf = (views: ReturnType<PageSource["groups"]>): string =>
    JSON.stringify({ version: STATUS_VERSION, program: VERSION, groups: views.map(statusOf) } satisfies StatusAnswer);
  const groups = cacheAnswer(async () => answerOf(page.groups()));
  // A caller who names an unknown group gets all, and can then say which ones exist.
  app.get<{ Querystring: { namespace?: string; cluster?: string } }>(
    "/groups",
    async ({ query: { namespace, cluster } }, reply) => {
      const one = cluster && page.groups().find(({ group }) => group.namespace === namespace && group.cluster === cluster);
      return reply.type("application/json; charset=utf-8").send(one ? answerOf([one]) : await groups());
    },
  );
  const timelines = cacheAnswer(async () =>
    JSON.stringify(page.groups().map((one) => ({ ...one.group, timelines: one.timelines }))),
  );
  app.get("/timelines", async (_request, reply) => reply.type("application/json; charset=utf-8").send(await timelines()));
  servePage(app, page);
  return app;
}

/**
 * Matches IP addresses, and names that cannot exist in the public DNS. This includes names such as
 * `service.my-namespace`: no public top-level domain has a hyphen, unless it begins with `xn--`.
 */
const PRIVATE_HOST = /^([^.]*|[\d.]+|\[.*\]|.*\.(localhost|svc|cluster\.local|(?!xn--)\w+-[\w-]+)\.?)$/i;

/**
 * Whether the request may be a DNS rebinding attack, because its host name could be public (docs/design/security.md).
 * Requests through the API server's proxy are exempt: they have X-Forwarded-Uri and no `Connection: keep-alive`.
 * A browser script cannot fake a proxied request, because it cannot remove the Connection header.
 */
export function mayBeRebound(hostname: string, headers: IncomingHttpHeaders): boolean {
  const isProxied = headers["x-forwarded-uri"] !== undefined && (headers.connection ?? "close") === "close";
  return !isProxied && !PRIVATE_HOST.test(hostname);
}

/** The maximum number of open connections. Probes, Prometheus and the status page need only a few. */
const MAX_CONNECTIONS = 100;
/** The maximum number of requests per connection. This limits the memory for responses that a client does not read. */
const MAX_REQUESTS = 10;
/** The limit for all unsent responses together, in bytes. Each slow client can keep a different response in memory. */
const MAX_UNSENT = 24 * 1024 * 1024;

/**
 * Caches the result of `make` in one shared Buffer, so that a flood of requests cannot use up the CPU.
 * The cache lifetime grows with the cost (REUSE_FACTOR): a result that took 30 ms is reused for 300 ms.
 * So `make` uses at most a tenth of the CPU time, and cheap results stay fresh.
 */
export function cacheAnswer(make: () => Promise<string>): () => Promise<Buffer> {
  let answer: Promise<Buffer> | undefined;
  let until = 0;
  return () => {
    if (answer !== undefined && performance.now() < until) return answer;
    const startedAt = performance.now();
    // While an answer is being made, all requests wait for it.
    until = Number.POSITIVE_INFINITY;
    answer = make()
      .then((text) => Buffer.from(text))
      .finally(() => {
        const now = performance.now();
        until = now + REUSE_FACTOR * (now - startedAt);
      });
    return answer;
  };
}

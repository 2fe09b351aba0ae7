/** Protects the webhook's server from callers other than the API server (docs/design/security.md). */
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import type { Server } from "node:https";
import type { PeerCertificate, TLSSocket } from "node:tls";
import type { FastifyInstance } from "fastify";
import type { pino } from "pino";
import { readBodies } from "./bodies.ts";
import { type ClientCa, checkClients } from "./client-check.ts";
import { limitConnections } from "./connections.ts";
import { gateRequests } from "./gate.ts";
import { handshakesInTurns } from "./handshakes.ts";

export interface DefenceOptions {
  /** if set, a caller needs a client certificate of this CA (the API server can be configured to present one) */
  readonly clientCa?: ClientCa;
  /** the allowed common names of client certificates; ignored without `clientCa`; default: any name */
  readonly clientNames?: readonly string[];
  readonly logger: pino.Logger;
  /** for tests: how long a slow upload may delay other requests; default 1 s */
  readonly maxDelayMs?: number;
  /** for tests: the time limit for the body of a request; default 10 s */
  readonly bodyMs?: number;
}

/** Time limit in ms for the body of a request. The API server waits at most 5 s for an answer (timeoutSeconds). */
const BODY_MS = 10_000;

export function installDefences(app: FastifyInstance<Server>, options: DefenceOptions): void {
  const { clientCa, clientNames, logger } = options;
  if (clientCa !== undefined) checkClients(app.server, clientCa, logger);
  handshakesInTurns(app.server);
  limitConnections(app.server);
  gateRequests(app.server, { bodies: true });
  app.addHook("onRequest", async ({ raw }, reply) => {
    if (!isProxied(raw.headers)) return limitTime(raw, options.bodyMs);
    return reply.code(403).header("connection", "close").send({ error: "the webhook answers no request through a proxy" });
  });
  readBodies(app, logger, options.maxDelayMs);
  if (clientCa === undefined || clientNames === undefined) return;
  app.addHook("onRequest", async (request, reply) => {
    // The certificate is null if the connection has already closed.
    const certificate: PeerCertificate | null = (request.raw.socket as TLSSocket).getPeerCertificate();
    if (clientNames.includes(String(certificate?.subject?.CN))) return;
    return reply.code(403).send({ error: "the common name of the client certificate is not in --client-names" });
  });
}

/** Refuses a request whose body is not complete after `bodyMs`. */
function limitTime(request: IncomingMessage, bodyMs: number = BODY_MS): void {
  const { socket } = request;
  const refuse = (): void => {
    if (request.complete) return;
    socket.end("HTTP/1.1 408 Request Timeout\r\nconnection: close\r\n\r\n", () => socket.destroy());
  };
  const timer = setTimeout(refuse, bodyMs);
  request.once("close", () => clearTimeout(timer));
}

/**
 * Whether the request came through `pods/proxy`, which can bypass a NetworkPolicy: a tenant's terminated pod keeps its IP
 * in its status, and a redis-ha pod may later get that IP. A proxied request has either X-Forwarded-Uri, or "upgrade" in
 * its Connection header. An admission request has neither.
 * Source in apimachinery: proxy/transport.go, and IsUpgradeRequest in httpstream.
 */
const isProxied = (headers: IncomingHttpHeaders): boolean =>
  headers["x-forwarded-uri"] !== undefined || /upgrade/i.test(headers.connection ?? "");

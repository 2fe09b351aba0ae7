/** The HTTPS server for the admission requests of the API server. Only a scaling, a deletion, a claim or a pod of a StatefulSet makes it call that server. */

import { createPrivateKey, X509Certificate } from "node:crypto";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import type { Server } from "node:https";
import type { PeerCertificate, TLSSocket } from "node:tls";
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import type { pino } from "pino";
import type { Pool } from "../../model/volumes/pool.ts";
import { admit, claimToRead } from "../admit.ts";
import type { InjectConfig } from "../config.ts";
import { asObject, type JsonObject } from "../json.ts";
import { isPodDeletion, UNREAD, workloadOfDeleted } from "../keep-last-pod.ts";
import type { WebhookMetrics } from "../metrics.ts";
import { type NamesToRead, namesToRead } from "../pod/hostname.ts";
import type { StoredNames } from "../pod/view.ts";
import { answer, parseReview, type ReviewRequest, shortWarnings } from "../review.ts";
import { type ScaledResource, scaledResource } from "../scale.ts";
import { readBodies } from "./bodies.ts";
import { type ClientCa, checkClients } from "./client-check.ts";
import { prepareClosing } from "./closing.ts";
import { limitConnections } from "./connections.ts";
import { gateRequests } from "./gate.ts";
import { handshakesInTurns } from "./handshakes.ts";

export interface CertificatePair {
  /** PEM, the server's certificate first */
  readonly cert: string;
  /** PEM */
  readonly key: string;
}

export interface WebhookOptions {
  /** returns the certificate and key to use at startup; reloadCertificates() replaces them */
  readonly tls: () => CertificatePair;
  /** if set, a caller needs a client certificate of this CA (the API server can be configured to present one) */
  readonly clientCa?: ClientCa;
  /** the allowed common names of client certificates; ignored without `clientCa`; default: any name */
  readonly clientNames?: readonly string[];
  readonly config: InjectConfig;
  readonly logger: pino.Logger;
  readonly metrics: WebhookMetrics;
  /** reads the workload of a request to the subresource `scale`, or of a deleted pod; without it, such a request is not checked */
  readonly readWorkload?: (resource: ScaledResource, namespace: string, name: string) => Promise<unknown>;
  /** reads the headless Service of a pod; without it, pods keep their own host names */
  readonly readService?: (namespace: string, name: string) => Promise<unknown>;
  /** reads a claim and its siblings; resolves with undefined if the webhook has no right to */
  readonly readPool?: (namespace: string, original: string) => Promise<Pool | undefined>;
  /** for tests; default Math.random */
  readonly random?: () => number;
  /** for tests; default Date.now */
  readonly now?: () => number;
  /** for tests: how long a slow upload may delay other requests; default 1 s */
  readonly maxDelayMs?: number;
  /** for tests: the time limit for the body of a request; default 10 s */
  readonly bodyMs?: number;
}

export interface Webhook {
  readonly app: FastifyInstance<Server>;
  /**
   * Replaces the certificate and key for new connections. Open connections are not affected. Throws, and keeps the old
   * pair, if the new certificate and key do not match.
   */
  readonly reloadCertificates: (pair: CertificatePair) => void;
  /**
   * Makes every answer close its connection, so that the API server connects to another replica. Waits until no
   * caller has connected for `quietMs`, at most 5 × `quietMs`, and then ends the idle connections. Call app.close()
   * only after that: an earlier call could close a connection during a request.
   */
  readonly drain: (quietMs: number) => Promise<void>;
}

/**
 * The idle timeout of a connection. It exceeds the API server's 90 s, so that the API server closes first. Otherwise
 * the webhook could close a connection just as a request arrives. `headersTimeout` and `requestTimeout` use this value
 * too, because Node applies them while a connection waits for its first request.
 */
const IDLE_MS = 100_000;
/** Time limit in ms for the body of a request. The API server waits at most 5 s for an answer (timeoutSeconds). */
const BODY_MS = 10_000;

/** How many bytes a stream buffers until the body is read. A typical review fits, so it causes no backpressure. */
const READ_AHEAD = 16 * 1024;

export function createWebhook(options: WebhookOptions): Webhook {
  const { logger, metrics } = options;
  let draining = false;
  const app: FastifyInstance<Server> = fastify({
    https: {
      ...secureOptions(options.tls(), options.clientCa),
      headersTimeout: IDLE_MS,
      highWaterMark: READ_AHEAD,
    },
    logger: false,
    keepAliveTimeout: IDLE_MS,
    requestTimeout: IDLE_MS,
    // Answer requests on open connections while closing, so that a roll-out of redis-ha fails no admission.
    return503OnClosing: false,
    forceCloseConnections: "idle",
  });

  if (options.clientCa !== undefined) checkClients(app.server, options.clientCa, logger);
  handshakesInTurns(app.server);
  limitConnections(app.server);
  gateRequests(app.server, { bodies: true });
  const closing = prepareClosing(app.server);
  app.addHook("onRequest", async ({ raw }, reply) => {
    if (!isProxied(raw.headers)) return limitTime(raw, options.bodyMs);
    return reply.code(403).header("connection", "close").send({ error: "the webhook answers no request through a proxy" });
  });
  readBodies(app, logger, options.maxDelayMs);

  const { clientNames } = options;
  if (options.clientCa !== undefined && clientNames !== undefined) {
    app.addHook("onRequest", async (request, reply) => {
      // The certificate is null if the connection has already closed.
      const certificate: PeerCertificate | null = (request.raw.socket as TLSSocket).getPeerCertificate();
      if (clientNames.includes(String(certificate?.subject?.CN))) return;
      return reply.code(403).send({ error: "the common name of the client certificate is not in --client-names" });
    });
  }

  const review = (request: FastifyRequest, reply: FastifyReply): unknown => handle(options, request, reply);
  app.post("/mutate/pods", review);
  app.post("/mutate/workloads", review);
  app.post("/mutate/services", review);
  app.post("/mutate/scale", async (request, reply) => handle(options, request, reply, await scaledWorkload(options, request)));

  // During shutdown, close each connection after its response. Otherwise app.close() would wait for the connection.
  // Fastify sets this header itself, but only for requests that begin after app.close().
  app.addHook("onSend", async (_request, reply) => {
    if (draining) reply.header("connection", "close");
  });
  app.addHook("preClose", async () => {
    draining = true;
    closing.closeUnused();
  });

  app.setErrorHandler((error: Error & { readonly statusCode?: number }, _request, reply) => {
    const status = error.statusCode ?? 500;
    if (status >= 500) {
      metrics.failures.inc();
      logger.error({ err: error }, "admission failed by a bug of redis-ha");
    } else {
      metrics.malformed.inc();
      logger.info({ status, error: error.message }, "request refused");
    }
    return reply.code(status).send({ error: status >= 500 ? "internal error of redis-ha, see its log" : error.message });
  });

  return {
    app,
    reloadCertificates: (pair) => app.server.setSecureContext(secureOptions(pair, options.clientCa)),
    drain: async (quietMs) => {
      draining = true;
      await closing.untilQuiet(quietMs);
      await closing.endIdle();
    },
  };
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

/** Reads the workload that a request scales, or whose pod it deletes. Returns undefined if that fails, or for another request. */
async function scaledWorkload(
  { readWorkload, logger }: WebhookOptions,
  { body }: FastifyRequest,
): Promise<JsonObject | undefined> {
  const review = parseReview(body);
  if ("problem" in review) return undefined;
  const { namespace } = review;
  const scaled = { resource: scaledResource(review), name: review.name };
  const { resource, name } = (isPodDeletion(review) ? workloadOfDeleted(review) : scaled) ?? {};
  if (resource === undefined || !namespace || !name) return undefined;
  try {
    return asObject(await readWorkload?.(resource, namespace, name));
  } catch (error) {
    if (isPodDeletion(review)) return [403, 404].includes(Object(error).status) ? undefined : UNREAD;
    logger.warn({ err: error, namespace, name }, "a workload could not be read, so its scaling is not checked");
    return undefined;
  }
}

/** Never rejects: a group needs its pod more than that pod's name. The handlers report a pod that lacks it. */
async function readNames(
  { readService, readWorkload, logger }: WebhookOptions,
  namespace: string,
  toRead: NamesToRead,
): Promise<StoredNames> {
  const unread = (error: unknown): undefined => {
    if (Object(error).status !== 404)
      logger.warn({ err: error, namespace, ...toRead }, "a pod keeps its own host name, because a read failed");
    return undefined;
  };
  const [service, statefulSet] = await Promise.all([
    readService?.(namespace, toRead.service).catch(unread),
    toRead.statefulSet === undefined ? undefined : readWorkload?.("statefulsets", namespace, toRead.statefulSet).catch(unread),
  ]);
  return { service, statefulSet };
}

function handle(options: WebhookOptions, request: FastifyRequest, reply: FastifyReply, scaled?: JsonObject): unknown {
  const { logger, metrics, readPool } = options;
  const started = process.hrtime.bigint();
  const review = parseReview(request.body);
  if ("problem" in review) {
    metrics.malformed.inc();
    logger.info({ problem: review.problem }, "request refused");
    return reply.code(400).send({ error: review.problem });
  }
  const claim = readPool && !isPodDeletion(review) && claimToRead(review, scaled);
  const toRead = review.kind.kind === "Pod" && review.operation === "CREATE" ? namesToRead(review.object) : undefined;
  const { namespace } = review;
  if (!namespace || (!claim && toRead === undefined)) return respond(options, review, reply, { started, scaled });
  return Promise.all([claim ? readPool(namespace, claim) : undefined, toRead && readNames(options, namespace, toRead)]).then(
    ([pool, names]) => respond(options, review, reply, { started, scaled, pool, names }),
    (error: unknown) => {
      logger.warn({ err: error, namespace, claim }, "the PVCs could not be read");
      return reply.code(503).send({ error: "redis-ha could not read the PVCs; try again" });
    },
  );
}

/** When a request began, and what was read for it. */
interface Gathered {
  readonly started: bigint;
  readonly scaled: JsonObject | undefined;
  readonly pool?: Pool | undefined;
  readonly names?: StoredNames | undefined;
}

function respond(
  { config, logger, metrics, random, now }: WebhookOptions,
  review: ReviewRequest,
  reply: FastifyReply,
  { started, scaled, pool, names }: Gathered,
): unknown {
  const admission = admit(review, { config, pool, names, random: random ?? Math.random, now: now ?? Date.now }, scaled);
  const { outcome, subject, denied, operations } = admission;
  const warnings = shortWarnings(admission.warnings);
  const kind = KINDS.includes(review.kind.kind) ? review.kind.kind : "other";
  metrics.admissions.inc({ kind, outcome });
  metrics.seconds.observe({ kind }, Number(process.hrtime.bigint() - started) / 1e9);
  const line = { uid: review.uid, subject, outcome, operations: operations.length, warnings, dryRun: review.dryRun === true };
  if (denied !== undefined) logger.info({ ...line, message: denied.message }, "admission denied");
  // Log the user too, to show which program keeps changing the selector.
  else if (outcome === "selector-kept")
    logger.info({ ...line, user: review.userInfo?.username }, "selector of a master Service kept");
  else logger.debug(line, "admission");
  return reply.type("application/json; charset=utf-8").send(answer(review.uid, admission));
}

/** The values of the metrics' label `kind`. Other kinds count as `other`, so that a caller cannot create new series. */
const KINDS = ["Pod", "Deployment", "StatefulSet", "Service", "Scale"];

/**
 * Throws if certificate and key do not match. Node itself accepts an empty pair without an error, and then fails every
 * handshake.
 */
function secureOptions({ cert, key }: CertificatePair, clientCa: ClientCa | undefined): object {
  if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
    throw new Error("the certificate and the key do not belong together");
  if (clientCa === undefined) return { cert, key, minVersion: "TLSv1.2" };
  // Require TLS 1.3, because the check of client certificates (client-check.ts) can read only that version. In TLS 1.3
  // a client also cannot renegotiate, so it cannot send more certificates after the check.
  return { cert, key, minVersion: "TLSv1.3", ca: clientCa.pem, requestCert: true, rejectUnauthorized: true };
}

/**
 * Whether the request came through `pods/proxy`, which can bypass a NetworkPolicy: a tenant's terminated pod keeps its IP
 * in its status, and a redis-ha pod may later get that IP. A proxied request has either X-Forwarded-Uri, or "upgrade" in
 * its Connection header. An admission request has neither.
 * Source in apimachinery: proxy/transport.go, and IsUpgradeRequest in httpstream.
 */
const isProxied = (headers: IncomingHttpHeaders): boolean =>
  headers["x-forwarded-uri"] !== undefined || /upgrade/i.test(headers.connection ?? "");

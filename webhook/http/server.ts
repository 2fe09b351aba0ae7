/** The HTTPS server that answers the admission requests of the API server: parse the review, gather its facts, admit it. */

import { createPrivateKey, X509Certificate } from "node:crypto";
import type { Server } from "node:https";
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import type { PemPair } from "../../certs/authority.ts";
import { admit } from "../admit.ts";
import type { InjectConfig } from "../config.ts";
import type { WebhookMetrics } from "../metrics.ts";
import { answer, parseReview, type ReviewRequest, shortWarnings } from "../review.ts";
import type { ClientCa } from "./client-check.ts";
import { prepareClosing } from "./closing.ts";
import { type DefenceOptions, installDefences } from "./defences.ts";
import { gather, type Readers, type ReviewFacts } from "./gather.ts";

/** The paths that the MutatingWebhookConfiguration names. The review itself says what is asked, so one function answers all. */
const ROUTES = ["/mutate/pods", "/mutate/workloads", "/mutate/services", "/mutate/scale"] as const;

export interface WebhookOptions extends Readers, DefenceOptions {
  /** returns the certificate and key to use at startup; reloadCertificates() replaces them */
  readonly tls: () => PemPair;
  readonly config: InjectConfig;
  readonly metrics: WebhookMetrics;
  /** for tests; default Math.random */
  readonly random?: () => number;
  /** for tests; default Date.now */
  readonly now?: () => number;
}

export interface Webhook {
  readonly app: FastifyInstance<Server>;
  /**
   * Replaces the certificate and key for new connections. Open connections are not affected. Throws, and keeps the old
   * pair, if the new certificate and key do not match.
   */
  readonly reloadCertificates: (pair: PemPair) => void;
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

/** How many bytes a stream buffers until the body is read. A typical review fits, so it causes no backpressure. */
const READ_AHEAD = 16 * 1024;

export function createWebhook(options: WebhookOptions): Webhook {
  const app = createServer(options);
  installDefences(app, options);
  for (const route of ROUTES) app.post(route, (request, reply) => handle(options, request, reply));
  answerErrors(app, options);
  return {
    app,
    reloadCertificates: (pair) => app.server.setSecureContext(secureOptions(pair, options.clientCa)),
    drain: prepareDrain(app),
  };
}

function handle(options: WebhookOptions, request: FastifyRequest, reply: FastifyReply): unknown {
  const started = process.hrtime.bigint();
  const review = parseReview(request.body);
  if ("problem" in review) {
    options.metrics.malformed.inc();
    options.logger.info({ problem: review.problem }, "request refused");
    return reply.code(400).send({ error: review.problem });
  }
  const answerWith = (facts: ReviewFacts | undefined): unknown =>
    facts === undefined
      ? reply.code(503).send({ error: "redis-ha could not read the PVCs or jobs; try again" })
      : reply.type("application/json; charset=utf-8").send(admitAndReport(options, review, facts, started));
  const facts = gather(options, review);
  // A review that needs no read is answered within its turn (turns.ts).
  return facts instanceof Promise ? facts.then(answerWith) : answerWith(facts);
}

/** Returns the body of the answer. */
function admitAndReport(
  { config, logger, metrics, random, now }: WebhookOptions,
  review: ReviewRequest,
  { workload, pool, pools, names, jobs }: ReviewFacts,
  started: bigint,
): ReturnType<typeof answer> {
  const admission = admit(
    review,
    { config, pool, pools, names, jobs, random: random ?? Math.random, now: now ?? Date.now },
    workload,
  );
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
  return answer(review.uid, admission);
}

/** The values of the metrics' label `kind`. Other kinds count as `other`, so that a caller cannot create new series. */
const KINDS = ["Pod", "Deployment", "StatefulSet", "Service", "Scale"];

function createServer({ tls, clientCa }: WebhookOptions): FastifyInstance<Server> {
  return fastify({
    https: { ...secureOptions(tls(), clientCa), headersTimeout: IDLE_MS, highWaterMark: READ_AHEAD },
    logger: false,
    keepAliveTimeout: IDLE_MS,
    requestTimeout: IDLE_MS,
    // Answer requests on open connections while closing, so that a roll-out of redis-ha fails no admission.
    return503OnClosing: false,
    forceCloseConnections: "idle",
  });
}

function answerErrors(app: FastifyInstance<Server>, { logger, metrics }: WebhookOptions): void {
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
}

function prepareDrain(app: FastifyInstance<Server>): Webhook["drain"] {
  const closing = prepareClosing(app.server);
  let draining = false;
  // During shutdown, close each connection after its response. Otherwise app.close() would wait for the connection.
  // Fastify sets this header itself, but only for requests that begin after app.close().
  app.addHook("onSend", async (_request, reply) => {
    if (draining) reply.header("connection", "close");
  });
  app.addHook("preClose", async () => {
    draining = true;
    closing.closeUnused();
  });
  return async (quietMs) => {
    draining = true;
    await closing.untilQuiet(quietMs);
    await closing.endIdle();
  };
}

/**
 * Throws if certificate and key do not match. Node itself accepts an empty pair without an error, and then fails every
 * handshake.
 */
function secureOptions({ cert, key }: PemPair, clientCa: ClientCa | undefined): object {
  if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
    throw new Error("the certificate and the key do not belong together");
  if (clientCa === undefined) return { cert, key, minVersion: "TLSv1.2" };
  // Require TLS 1.3, because the check of client certificates (client-check.ts) can read only that version. In TLS 1.3
  // a client also cannot renegotiate, so it cannot send more certificates after the check.
  return { cert, key, minVersion: "TLSv1.3", ca: clientCa.pem, requestCert: true, rejectUnauthorized: true };
}

/**
 * Sends requests to the API server over pools of persistent HTTP/1.1 connections. Watches have their own pool. With
 * HTTP/2 all requests would share one TCP connection, so a lost packet or a dead connection would delay the patch that
 * a failover waits for. With HTTP/1.1 a hanging request blocks only its own connection.
 */

import { type ClientRequest, Agent as HttpAgent, request as httpRequest, type IncomingMessage } from "node:http";
import { Agent as HttpsAgent, request as httpsRequest } from "node:https";
import type { Access, Credentials } from "./access.ts";
import { AnswerText } from "./answer-text.ts";
import { KubeError, TOO_LARGE } from "./error.ts";

export interface RawRequest {
  method: string;
  /** Path and query. */
  path: string;
  headers?: Record<string, string>;
  body?: string;
  /** The timeout. In send(), it covers the whole response. In open(), it ends when the headers arrive. */
  timeoutMs: number;
  /** The maximum response size, in bytes. A larger response fails the request with the reason TooLarge. */
  most?: number;
  /** If the response exceeds this many bytes, send() stops reading and returns the status with an empty body. */
  dropAfter?: number;
  /** How deeply the objects are nested in the response. If set, their oversized fields are dropped (answer-text.ts). */
  shortenAt?: number;
  /** Called with the size of each piece of the answer. */
  onBytes?: (bytes: number) => void;
  signal?: AbortSignal;
}

export interface RawResponse {
  status: number;
  retryAfter: string | undefined;
  body: string;
}

export interface Endpoint extends Credentials {
  readonly server: URL;
}

export interface Transport {
  send(request: RawRequest): Promise<RawResponse>;
  /** Sends a request and returns the answer when its headers have arrived, for streams. */
  open(request: RawRequest): Promise<IncomingMessage>;
  /** The server's address and the current credentials, for a connection that is not plain HTTP. */
  endpoint(): Promise<Endpoint>;
  close(): void;
}

/** The connection pools. Lease requests have their own pool, so that slow requests cannot delay a Lease renewal. */
type Pools = Readonly<Record<"requests" | "leases" | "streams", HttpAgent>>;

/** Credentials older than this are read again. The kubelet replaces a token long before it expires. */
const CREDENTIALS_MS = 30_000;
/**
 * Idle connections are closed after this time. It is shorter than the API server's 90 s, because otherwise the server
 * could close a connection just as a request is sent.
 */
const IDLE_MS = 60_000;
const LEASES = "/apis/coordination.k8s.io/";

export function createTransport(findAccess: () => Promise<Access>, userAgent: string): Transport {
  let access: Promise<Access> | undefined;
  let base: URL | undefined;
  let credentials: Credentials | undefined;
  let loadedAt = Number.NEGATIVE_INFINITY;
  let loading: Promise<Credentials> | undefined;
  let agents: Pools | undefined;
  /** the time of the last response on each socket, from performance.now() */
  const answeredAt = new WeakMap<object, number>();

  async function load(refused: boolean): Promise<Credentials> {
    access ??= findAccess();
    const found = await access.catch((error: unknown) => {
      access = undefined;
      throw error;
    });
    base ??= new URL(found.server);
    const loaded = await found.load(refused);
    credentials = loaded;
    loadedAt = performance.now();
    return loaded;
  }

  /**
   * Returns the credentials. Callers wait only for the first read. Later they get the cached credentials, while new
   * ones are read in the background. With `force`, the caller waits for new credentials.
   */
  async function current(force = false): Promise<Credentials> {
    if (credentials && !force && performance.now() - loadedAt < CREDENTIALS_MS) return credentials;
    loading ??= load(force).finally(() => {
      loading = undefined;
    });
    if (credentials && !force) {
      // Ignore a failed read: the old token is usually still valid. If it is not, the API server answers with 401.
      loading.catch(() => undefined);
      return credentials;
    }
    return loading;
  }

  function agentsFor(url: URL): Pools {
    if (agents) return agents;
    // With lifo, a request uses the free connection that was used last. `maxFreeSockets` keeps all free connections
    // open for IDLE_MS, so that a burst of failovers does not wait for new TLS handshakes.
    const options = { keepAlive: true, maxSockets: 256, maxFreeSockets: 256, scheduling: "lifo", timeout: IDLE_MS } as const;
    const streams = { keepAlive: false, maxSockets: Number.POSITIVE_INFINITY };
    const Agent = url.protocol === "https:" ? HttpsAgent : HttpAgent;
    agents = { requests: new Agent(options), leases: new Agent(options), streams: new Agent(streams) };
    return agents;
  }

  /** Sends the request once, and resolves when the response headers have arrived. `finish` cancels the timeout. */
  async function startRequest(
    raw: RawRequest,
    streaming: boolean,
  ): Promise<{ message: IncomingMessage; request: ClientRequest; finish: () => void }> {
    const currentCredentials = await current().catch((error: unknown) => {
      throw new KubeError({
        status: 0,
        reason: "ConnectionFailed",
        message: `no access to Kubernetes: ${String(error)}`,
        cause: error,
      });
    });
    const url = base as URL;
    const pools = agentsFor(url);
    const make = url.protocol === "https:" ? httpsRequest : httpRequest;
    const headers: Record<string, string | string[] | number> = {
      accept: "application/json",
      "user-agent": userAgent,
      ...currentCredentials.headers,
      ...raw.headers,
    };
    if (raw.body !== undefined) headers["content-length"] = Buffer.byteLength(raw.body);
    return new Promise((resolve, reject) => {
      const request = make({
        agent: currentCredentials.proxy ?? pools[streaming ? "streams" : raw.path.startsWith(LEASES) ? "leases" : "requests"],
        hostname: url.hostname.replace(/^\[|\]$/g, ""),
        port: url.port || (url.protocol === "https:" ? 443 : 80),
        method: raw.method,
        path: url.pathname.replace(/\/$/, "") + raw.path,
        headers,
        ...currentCredentials.tls,
        ...(raw.signal ? { signal: raw.signal } : {}),
      });
      const sentAt = performance.now();
      const timer = setTimeout(() => {
        // After a timeout, close the idle connections too, because they are probably dead. But keep each connection
        // that has received a response since this request was sent: the API server may only be busy.
        for (const sockets of [pools.requests, pools.leases].flatMap(({ freeSockets }) => Object.values(freeSockets)))
          for (const socket of sockets ?? []) if ((answeredAt.get(socket) ?? 0) < sentAt) socket.destroy();
        const late = new KubeError({ status: 0, reason: "Timeout", message: `${what(raw)}: no answer in ${raw.timeoutMs} ms` });
        request.destroy(late);
        // A request that still waits for a proxy's tunnel has no socket, and reports no error until it gets one.
        if (currentCredentials.proxy) reject(late);
      }, raw.timeoutMs);
      const finish = (): void => clearTimeout(timer);
      request.on("response", (message) => {
        answeredAt.set(message.socket, performance.now());
        resolve({ message, request, finish });
      });
      request.on("error", (error) => {
        finish();
        reject(failure(raw, error, request.reusedSocket));
      });
      request.end(raw.body);
    });
  }

  async function once(raw: RawRequest): Promise<RawResponse> {
    const { message, finish } = await startRequest(raw, false);
    try {
      const answer = { status: message.statusCode ?? 0, retryAfter: message.headers["retry-after"], body: "" };
      const text = new AnswerText(raw.shortenAt);
      for await (const piece of message) {
        text.add(piece);
        raw.onBytes?.(piece.length);
        if (text.received > (raw.dropAfter ?? Number.POSITIVE_INFINITY)) return answer;
        if (text.received > (raw.most ?? Number.POSITIVE_INFINITY))
          throw new KubeError({
            status: 0,
            reason: TOO_LARGE,
            message: `${what(raw)}: the answer has more than ${raw.most} bytes`,
          });
      }
      return { ...answer, body: text.toString() };
    } catch (error) {
      throw failure(raw, error, false);
    } finally {
      finish();
    }
  }

  /**
   * Sends a request. After a 401, retries with new credentials. If the server has just closed the reused connection,
   * retries every method except POST, because a POST could take effect twice.
   */
  async function send(raw: RawRequest): Promise<RawResponse> {
    let answer: RawResponse;
    try {
      answer = await once(raw);
    } catch (error) {
      if (!(error instanceof StaleConnection) || raw.method === "POST") throw error;
      answer = await once(raw);
    }
    if (answer.status !== 401) return answer;
    await current(true).catch(() => undefined);
    return once(raw);
  }

  return {
    send,
    open: async (raw) => {
      const { message, finish } = await startRequest(raw, true);
      finish();
      // Read new credentials now, so that the next try of the caller has them.
      if (message.statusCode === 401) current(true).catch(() => undefined);
      return message;
    },
    endpoint: async () => {
      const { headers, ...rest } = await load(false);
      return { ...rest, server: base as URL, headers: { "user-agent": userAgent, ...headers } };
    },
    close: () => {
      for (const agent of Object.values(agents ?? {})) agent.destroy();
    },
  };
}

class StaleConnection extends KubeError {}

const what = (raw: RawRequest): string => `${raw.method} ${raw.path.split("?")[0]}`;

function failure(raw: RawRequest, error: unknown, reused: boolean): KubeError {
  if (error instanceof KubeError) return error;
  const code = (error as { code?: string }).code ?? "";
  if (raw.signal?.aborted) return new KubeError({ status: 0, reason: "Stopped", message: `${what(raw)}: stopped` });
  const fields = { status: 0, reason: "ConnectionFailed", message: `${what(raw)}: ${(error as Error).message}`, cause: error };
  return reused && (code === "ECONNRESET" || code === "EPIPE") ? new StaleConnection(fields) : new KubeError(fields);
}

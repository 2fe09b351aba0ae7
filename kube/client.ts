/**
 * A client for the Kubernetes API, with plain JSON and a time limit for each request. Failed requests reject with a
 * KubeError. The client of @kubernetes/client-node is not used: it opens a new connection pool for each request,
 * converts every object twice and has no time limit.
 */

import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { parseJson } from "../model/limits/long-values.ts";
import { type Access, inClusterAccess } from "./access.ts";
import { errorFromAnswer } from "./error.ts";
import type { Exec } from "./exec.ts";
import { ByteBudget } from "./limits/byte-budget.ts";
import { fewAtOnce, type Wait } from "./limits/few-at-once.ts";
import { LARGE, largeReadsInTurns } from "./limits/large-reads.ts";
import { DEPTH, parseList, parseObject } from "./parse.ts";
import type { Forward, PodPort } from "./port-forward.ts";
import { type LineStream, streamLines } from "./stream.ts";
import { createTransport, type RawRequest, type RawResponse } from "./transport.ts";
import type { KubeList, PatchOperation } from "./types.ts";

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export interface KubeRequest extends Pick<RequestOptions, "onItem"> {
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** See paths.ts. */
  path: string;
  query?: Query;
  /** Sent as JSON. */
  body?: unknown;
  contentType?: string;
  /** The Accept header, for example to request only metadata. Default: complete objects as JSON. */
  accept?: string;
  /** The maximum size of the answer in bytes. A larger answer fails with the reason TooLarge. Default: no limit. */
  most?: number;
  /** The time limit for receiving the whole answer. Default: `timeoutMs` of ConnectOptions. */
  timeoutMs?: number;
  signal?: AbortSignal;
}

export interface RequestOptions {
  query?: Query;
  accept?: string;
  most?: number;
  /**
   * For `list`: reads large answers one at a time in each namespace (large-reads.ts). `get` always does this. Set this
   * option if many groups request a list at the same time.
   */
  inTurns?: boolean;
  /** For `list` with `limitValues`: receives each item of a long list as soon as it is parsed (parse.ts). */
  onItem?: (item: unknown) => void;
  timeoutMs?: number;
  signal?: AbortSignal;
}

export interface OpenOptions {
  headers?: Record<string, string>;
  /** The time limit for receiving the headers. Default: `timeoutMs` of ConnectOptions. */
  timeoutMs?: number;
  signal?: AbortSignal;
}

/** `uid` and `resourceVersion` are preconditions, which the API server checks before it deletes. */
export interface RemoveOptions extends RequestOptions {
  /** Delete only the object with this UID, not a new one with the same name. */
  uid?: string;
  resourceVersion?: string;
  gracePeriodSeconds?: number;
}

export interface Kube {
  request<T>(request: KubeRequest): Promise<T>;
  get<T>(path: string, options?: RequestOptions): Promise<T>;
  list<T>(path: string, options?: RequestOptions): Promise<KubeList<T>>;
  create<T>(path: string, body: unknown, options?: RequestOptions): Promise<T>;
  /** Sends a PUT. The write is conditional if body.metadata.resourceVersion is set. */
  replace<T>(path: string, body: unknown, options?: RequestOptions): Promise<T>;
  /** Sends a JSON Patch (RFC 6902). A "replace" operation on /metadata/resourceVersion makes it conditional. */
  jsonPatch<T>(path: string, operations: readonly PatchOperation[], options?: RequestOptions): Promise<T>;
  /**
   * Sends a JSON Merge Patch (RFC 7386). The patch is conditional if body.metadata.resourceVersion is set. A null value
   * removes its key. An array replaces the whole existing array.
   */
  mergePatch<T>(path: string, body: unknown, options?: RequestOptions): Promise<T>;
  remove(path: string, options?: RemoveOptions): Promise<void>;
  /** Reads a watch line by line. Resolves when the server ends the stream, and rejects if the stream breaks. */
  stream(stream: LineStream): Promise<void>;
  /**
   * Sends a GET and resolves when the headers of the answer have arrived, whatever the status. The caller must read or
   * destroy the answer. Used to reach a pod through the proxy of the API server.
   */
  open(path: string, options?: OpenOptions): Promise<IncomingMessage>;
  /** Sends a GET to a port on a pod's loopback address. */
  forward(wanted: Forward): Promise<IncomingMessage>;
  /** Connects to such a port. */
  tunnel(wanted: PodPort): Promise<Duplex>;
  /** Runs a command in a container, and returns its exit code. */
  exec(wanted: Exec): Promise<number>;
  /** Opens this many connections in advance. Call it regularly to keep them open. Never throws. */
  warm(connections?: number): Promise<void>;
  /**
   * Keeps two connections open until close(), so that an urgent patch needs no TLS handshake. The second connection is
   * for the case that a request hangs on the first.
   */
  keepWarm(): void;
  close(): void;
}

export interface ConnectOptions {
  /**
   * A kubeconfig file. Default: KUBECONFIG or ~/.kube/config. In a pod, the default is the pod's service account,
   * unless `context` is given. That suits the server; commands choose like kubectl (cli/find-cluster.ts).
   */
  kubeconfig?: string;
  context?: string;
  /** Replaces `kubeconfig` and `context`. */
  access?: Access;
  /** The time limit of a request that sets none. Default 5 s. */
  timeoutMs?: number;
  userAgent?: string;
  /**
   * Protects the process from oversized objects of tenants. The client throttles each namespace, and empties oversized
   * arrays and maps (answer-text.ts, parse.ts). It also discards a large answer to a patch. In that case `mergePatch`
   * fetches the object with a GET, and other patches return undefined.
   */
  limitValues?: boolean;
  /** Called after each request, but not for `stream` and `open`. `status` is 0 if there was no complete answer. */
  onRequest?: (method: string, status: number, seconds: number) => void;
}

/** How often `keepWarm` uses its connections. Must be shorter than the idle timeout (IDLE_MS in transport.ts). */
const KEEP_WARM_MS = 20_000;

/**
 * With `limitValues`, the maximum number of concurrent requests for one kind of object in one namespace. All tenants
 * share the connections to the API server, so a tenant with many objects must not occupy them all.
 */
const AT_ONCE = { podPatches: 4, others: 32 } as const;
/**
 * Finds an invalid name in a path: "", `.`, `..` or a name with a slash. Such a path could address a whole collection
 * instead of one object.
 */
const INVALID_SEGMENT = /\/\.{0,2}(\/|$)|%2F/;
const NAMESPACE_AND_KIND = /\/namespaces\/([^/]+)\/[^/]+/;

/** Creates a client. Nothing is read or sent before the first request. */
export function connectKube(options: ConnectOptions = {}): Kube {
  const transport = createTransport(() => findAccess(options), options.userAgent ?? "redis-ha");
  const defaultTimeoutMs = options.timeoutMs ?? 5000;
  const inTurn = largeReadsInTurns();
  const budget = new ByteBudget();
  const stopped = new AbortController();

  const [inPodQueue, inQueue] = [fewAtOnce(AT_ONCE.podPatches), fewAtOnce(AT_ONCE.others)];
  const inReadQueue = fewAtOnce(AT_ONCE.others);

  /**
   * Sends a request. With `limitValues`, requests are queued by namespace and kind, and reads wait while the namespace
   * is over its byte budget. A large answer to a patch is then dropped, because it contains the whole object, which can
   * have megabytes.
   */
  async function send(wanted: KubeRequest, shortenAt: number): Promise<RawResponse> {
    const { method, path, timeoutMs = defaultTimeoutMs } = wanted;
    if (options.limitValues !== true) return transport.send(rawRequest(wanted, timeoutMs));
    const [key, namespace] = NAMESPACE_AND_KIND.exec(path) ?? [];
    const isCounted = method === "GET" && namespace !== undefined;
    // Wait for the byte budget before entering the queue. Otherwise throttled reads could fill the queue and delay the
    // patch of a failover.
    if (isCounted && budget.waitMs(namespace) > 0) await budget.untilAllowed(namespace, waitOf(wanted));
    const sendNow = async (): Promise<RawResponse> => {
      // Serialize the body only now, so that waiting requests need little memory.
      const raw: RawRequest = { ...rawRequest(wanted, timeoutMs), shortenAt };
      if (isCounted) raw.onBytes = (bytes) => budget.take(namespace, bytes);
      return await transport.send(method === "PATCH" ? { ...raw, dropAfter: LARGE.bytes } : raw);
    };
    if (key === undefined) return sendNow();
    return (method === "PATCH" && key.endsWith("/pods") ? inPodQueue : inQueue)(key, sendNow, waitOf(wanted));
  }

  /**
   * Limits a request's wait in a queue to the request's time limit. A request that has waited longer may be outdated,
   * so it fails and the caller decides again.
   */
  function waitOf({ method, path, timeoutMs = defaultTimeoutMs, signal }: KubeRequest): Wait {
    return { what: `${method} ${path}`, withinMs: timeoutMs, signal };
  }

  const readInTurn = <T>(wanted: KubeRequest, isList?: boolean): Promise<T> =>
    inTurn(wanted.path, (limit) => request<T>({ ...wanted, ...limit }, isList), waitOf(wanted));
  const get: Kube["get"] = (path, rest) => readInTurn({ method: "GET", path, ...rest });

  /**
   * Sends a request and parses the answer. For a GET, `inReadQueue` limits the concurrency of both steps together, so
   * that only a few unparsed answers are in memory.
   */
  function request<T>(wanted: KubeRequest, isList = false): Promise<T> {
    const key = options.limitValues === true && wanted.method === "GET" ? NAMESPACE_AND_KIND.exec(wanted.path)?.[0] : undefined;
    const run = (): Promise<T> => sendAndParse<T>(wanted, isList);
    return key === undefined ? run() : inReadQueue(key, run, waitOf(wanted));
  }

  async function sendAndParse<T>(wanted: KubeRequest, isList: boolean): Promise<T> {
    if (INVALID_SEGMENT.test(wanted.path))
      throw errorFromAnswer(`${wanted.method} ${wanted.path}`, 400, "a name in the path is empty or invalid", undefined);
    const startedAt = performance.now();
    let status = 0;
    try {
      const answer = await send(wanted, isList ? DEPTH.inList : DEPTH.alone);
      status = answer.status;
      if (status < 200 || status > 299) {
        throw errorFromAnswer(`${wanted.method} ${wanted.path}`, status, answer.body, answer.retryAfter);
      }
      return (answer.body === "" ? undefined : await parseAnswer(wanted, answer.body, isList)) as T;
    } finally {
      options.onRequest?.(wanted.method, status, (performance.now() - startedAt) / 1000);
    }
  }

  function parseAnswer(wanted: KubeRequest, body: string, isList: boolean): unknown {
    if (options.limitValues !== true) return parseJson(body);
    const parse = (text: string): unknown => (isList ? parseList(text, wanted.onItem) : parseObject(text));
    const namespace = NAMESPACE_AND_KIND.exec(wanted.path)?.[1];
    return namespace === undefined ? parse(body) : budget.parse(namespace, body, parse, waitOf(wanted));
  }

  async function warm(connections = 2): Promise<void> {
    // Send the requests in parallel, so that each uses its own connection. Every authenticated user may read /version.
    const ping = (): Promise<unknown> => request({ method: "GET", path: "/version", timeoutMs: 2000 }).catch(() => undefined);
    await Promise.all(Array.from({ length: connections }, ping));
  }

  async function keepWarm(): Promise<void> {
    while (!stopped.signal.aborted) {
      await warm();
      await sleep(KEEP_WARM_MS, undefined, { ref: false, signal: stopped.signal }).catch(() => undefined);
    }
  }

  return {
    request,
    get,
    list: (path, rest) => (rest?.inTurns === true ? readInTurn : request)({ method: "GET", path, ...rest }, true),
    create: (path, body, rest) => request({ method: "POST", path, body, ...rest }),
    replace: (path, body, rest) => request({ method: "PUT", path, body, ...rest }),
    jsonPatch: (path, body, rest) =>
      request({ method: "PATCH", path, body, contentType: "application/json-patch+json", ...rest }),
    mergePatch: async (path, body, rest) =>
      (await request({ method: "PATCH", path, body, contentType: "application/merge-patch+json", ...rest })) ?? get(path, rest),
    remove: async (path, rest = {}) => {
      const { uid, resourceVersion, gracePeriodSeconds, ...common } = rest;
      const preconditions = uid === undefined && resourceVersion === undefined ? undefined : { uid, resourceVersion };
      await request({ method: "DELETE", path, body: { preconditions, gracePeriodSeconds }, ...common });
    },
    stream: (stream) => streamLines(transport, stream, options.limitValues === true ? budget : undefined),
    open: (path, { timeoutMs = defaultTimeoutMs, ...rest } = {}) => transport.open({ method: "GET", path, timeoutMs, ...rest }),
    // Imported only here, because the server never needs them.
    exec: async (wanted) => (await import("./exec.ts")).exec(await transport.endpoint(), wanted, defaultTimeoutMs),
    forward: async (wanted) => (await import("./port-forward.ts")).forward(await transport.endpoint(), wanted, defaultTimeoutMs),
    tunnel: async (wanted) => (await import("./port-forward.ts")).tunnel(await transport.endpoint(), wanted),
    warm,
    keepWarm: () => {
      keepWarm().catch(() => undefined);
    },
    close: () => {
      stopped.abort();
      transport.close();
    },
  };
}

async function findAccess(options: ConnectOptions): Promise<Access> {
  if (options.access) return options.access;
  const inPod = options.kubeconfig === undefined && options.context === undefined ? inClusterAccess() : undefined;
  if (inPod) return inPod;
  // Imported only here, because a process in a pod usually needs no kubeconfig.
  const { kubeconfigAccess, kubeconfigFiles } = await import("./kubeconfig.ts");
  return kubeconfigAccess(options.kubeconfig === undefined ? kubeconfigFiles() : [options.kubeconfig], options.context);
}

function rawRequest(wanted: KubeRequest, timeoutMs: number): RawRequest {
  const raw: RawRequest = {
    method: wanted.method,
    path: wanted.path + queryString(wanted.query),
    timeoutMs,
  };
  if (wanted.signal) raw.signal = wanted.signal;
  if (wanted.most !== undefined) raw.most = wanted.most;
  if (wanted.accept !== undefined) raw.headers = { accept: wanted.accept };
  if (wanted.body !== undefined) {
    raw.body = JSON.stringify(wanted.body);
    raw.headers = { ...raw.headers, "content-type": wanted.contentType ?? "application/json" };
  }
  return raw;
}

/** "?a=1&b=2", or "" if there are no parameters. */
export function queryString(query: Query = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) parameters.set(name, String(value));
  const text = parameters.toString();
  return text === "" ? "" : `?${text}`;
}

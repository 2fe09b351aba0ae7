/** A small server on the loopback address. It forwards only the paths of the status page to a pod of the handlers. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import { PAGE_PATH } from "../page/server/page-paths.ts";
import { SECURITY_HEADERS } from "../page/server/routes.ts";
import type { PodProxy } from "./dashboard-proxy.ts";
import { portOf } from "./listen.ts";

const PATHS: ReadonlySet<string> = new Set(Object.values(PAGE_PATH));
const PASSED_ON = ["accept", "accept-encoding", "if-none-match"] as const;
const PASSED_BACK = ["content-type", "content-encoding", "content-length", "etag", "cache-control", "vary"] as const;

export interface Dashboard {
  readonly server: Server;
  readonly port: number;
  close(): Promise<void>;
}

/** Listens on 127.0.0.1; port 0 takes any free port. Rejects if the port is in use. */
export async function startDashboard(proxy: PodProxy, port: number): Promise<Dashboard> {
  const server = createServer((request, response) => {
    answer(proxy, request, response).catch((error: unknown) => {
      if (response.headersSent) response.destroy();
      else refuse(response, 502, `redis-ha cannot be reached: ${error instanceof Error ? error.message : String(error)}`);
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, "127.0.0.1", resolve);
  });
  return {
    server,
    port: portOf(server.address()),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

async function answer(proxy: PodProxy, request: IncomingMessage, response: ServerResponse): Promise<void> {
  // Protects against DNS rebinding: another site must not read the dashboard through the user's browser.
  if (!isOurs(request.headers.host, request.socket.localPort))
    return refuse(response, 421, `open this page at http://127.0.0.1:${request.socket.localPort}`);
  const path = request.url ?? "/";
  const isPagePath = PATHS.has(path.split("?")[0] ?? "");
  if (request.method !== "GET" || !isPagePath) return refuse(response, 404, "not found");
  const gone = new AbortController();
  response.on("close", () => gone.abort());
  const headers = Object.fromEntries(PASSED_ON.flatMap((name) => pair(name, request.headers[name])));
  // For a newly opened page or stream, choose the handlers pod again, because another pod may hold the Lease by now.
  const upstream = await proxy.open(path, headers, gone.signal, path.startsWith(PAGE_PATH.stream) || path === PAGE_PATH.html);
  const back = Object.fromEntries(PASSED_BACK.flatMap((name) => pair(name, upstream.headers[name])));
  response.writeHead(upstream.statusCode ?? 502, { ...back, ...SECURITY_HEADERS });
  response.flushHeaders();
  // If one side ends, close the other one. Errors need no report here.
  pipeline(upstream, response, () => undefined);
}

const pair = (name: string, value: string | string[] | undefined): [string, string][] =>
  value === undefined ? [] : [[name, String(value)]];

function isOurs(host: string | undefined, port: number | undefined): boolean {
  return host === `127.0.0.1:${port}` || host === `localhost:${port}`;
}

function refuse(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { "content-type": "text/plain; charset=utf-8", ...SECURITY_HEADERS });
  response.end(`${text}\n`);
}

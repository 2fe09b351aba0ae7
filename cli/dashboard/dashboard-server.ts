/**
 * Serves the status page on the loopback address. The page's files come from this program. Only the event stream comes
 * from a pod of the handlers. So a compromised pod cannot run scripts in the user's browser.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import type { Asset } from "../../handlers/page/build.ts";
import { pageAssets } from "../../handlers/page/server/assets.ts";
import { PAGE_PATH } from "../../handlers/page/server/page-paths.ts";
import { SECURITY_HEADERS } from "../../handlers/page/server/routes.ts";
import { messageOf } from "../../model/text/error.ts";
import { portOf } from "../serve/listen.ts";
import type { PodProxy } from "./dashboard-proxy.ts";

export interface Dashboard {
  readonly server: Server;
  readonly port: number;
  close(): Promise<void>;
}

/** Listens on 127.0.0.1; port 0 takes any free port. Rejects if the port is in use. */
export async function startDashboard(proxy: PodProxy, port: number): Promise<Dashboard> {
  const files = await pageAssets();
  const server = createServer((request, response) => {
    answer(proxy, files, request, response).catch((error: unknown) => {
      if (response.headersSent) response.destroy();
      else refuse(response, 502, `redis-ha cannot be reached: ${messageOf(error)}`);
    });
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  return {
    server,
    port: portOf(server.address()),
    close: async () => {
      server.close().closeAllConnections();
      await once(server, "close");
    },
  };
}

async function answer(
  proxy: PodProxy,
  files: readonly Asset[],
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  // Protects against DNS rebinding: another site must not read the dashboard through the user's browser.
  if (!isOurs(request.headers.host, request.socket.localPort))
    return refuse(response, 421, `open this page at http://127.0.0.1:${request.socket.localPort}`);
  const url = request.url ?? "/";
  const [path] = url.split("?");
  const file = files.find((one) => one.path === path);
  if (request.method !== "GET" || (file === undefined && path !== PAGE_PATH.stream)) return refuse(response, 404, "not found");
  const gone = new AbortController();
  response.on("close", () => gone.abort());
  const begin = (type: string): ServerResponse =>
    response.writeHead(200, { "content-type": type, "cache-control": "no-store", ...SECURITY_HEADERS });
  if (file !== undefined) {
    // Check first that the pod can be reached. If not, the user sees an error message instead of an empty page.
    if (path === PAGE_PATH.html) (await proxy.open(path, gone.signal)).destroy();
    begin(file.type).end(file.text);
    return;
  }
  const stream = await proxy.open(url, gone.signal);
  begin("text/event-stream; charset=utf-8").flushHeaders();
  // `pipeline` closes both streams if either the pod or the browser disconnects. Errors are ignored.
  pipeline(stream, response, () => undefined);
}

function isOurs(host: string | undefined, port: number | undefined): boolean {
  return host === `127.0.0.1:${port}` || host === `localhost:${port}`;
}

function refuse(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { "content-type": "text/plain; charset=utf-8", ...SECURITY_HEADERS });
  response.end(`${text}\n`);
}

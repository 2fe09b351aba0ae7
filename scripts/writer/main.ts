/**
 * A Redis client that runs in a pod and is controlled over HTTP. It sends single commands, runs writers, and holds
 * connections open. It does not depend on redis-ha: the requests contain the addresses and the password.
 */
import { createServer, type IncomingMessage } from "node:http";
import { argv } from "node:process";
import { Holders, type HoldersOptions } from "./holders.ts";
import type { Where } from "./locate.ts";
import { Connection, ConnectionError, type Reply, ReplyError, type Target } from "./resp.ts";
import { Writers, type WritersOptions } from "./writers.ts";

const PORT = Number(argv[2] ?? 8099);
const COMMAND_MS = 1000;

let writers: Writers | undefined;
let holders: Holders | undefined;

type Handler = (body: never) => Promise<unknown>;

const startedWriters = (): Writers => {
  if (writers === undefined) throw new Error("no writers were started");
  return writers;
};

/** Runs the commands in order on a new connection. An error reply becomes `{error}` in the answer. */
async function commands(body: Target & { commands: string[][]; timeoutMs?: number }): Promise<unknown> {
  const connection = await Connection.open(body, body.timeoutMs ?? COMMAND_MS);
  try {
    const answers: unknown[] = [];
    for (const words of body.commands) {
      answers.push(
        await connection.command(words).then(
          (reply) => ({ reply: plain(reply) }),
          (error: unknown) => {
            if (error instanceof ReplyError) return { error: error.message };
            throw error;
          },
        ),
      );
    }
    return answers;
  } finally {
    connection.close();
  }
}

function plain(reply: Reply): unknown {
  if (reply instanceof ReplyError) return { error: reply.message };
  return Array.isArray(reply) ? reply.map(plain) : reply;
}

/** Calls `commands()` for several servers in parallel, and returns all answers. */
const askAll = async (body: Parameters<typeof commands>[0][]): Promise<unknown> =>
  await Promise.all(body.map((one) => commands(one).catch(failure)));

/** Converts an error, such as a failed connection, a timeout or a wrong password, to a response body. */
function failure(error: unknown): { failed: string; kind: string } {
  const kind = error instanceof ConnectionError || error instanceof ReplyError ? error.kind : "client";
  return { failed: error instanceof Error ? error.message : String(error), kind };
}

const ROUTES: Readonly<Record<string, Handler>> = {
  "/commands": commands,
  "/ask-all": askAll,
  "/ping": async () => ({}),
  "/writers/start": async (body: WritersOptions) => {
    await writers?.stop();
    writers = new Writers(body);
    return {};
  },
  "/writers/window": async (body: { reset?: boolean }) => startedWriters().window(body.reset === true),
  "/writers/stop": async () => await startedWriters().stop(),
  "/holders/start": async (body: HoldersOptions) => {
    holders?.stop();
    holders = new Holders(body);
    return {};
  },
  "/holders": async () => holders?.state() ?? [],
  "/writers/verify": async (body: Where) => await startedWriters().verify(body),
};

async function read(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString();
}

/**
 * The API server's proxy keeps its connections for the next request, and does not repeat a POST. If this side closed an
 * idle connection, a request that arrives in that moment would fail.
 */
const NEVER_CLOSE_IDLE = { keepAliveTimeout: 0, headersTimeout: 0, requestTimeout: 0 };

createServer(NEVER_CLOSE_IDLE, (request, response) => {
  const answer = (status: number, value: unknown): void => {
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(value));
  };
  if (request.url === "/healthz") {
    answer(200, {});
    return;
  }
  const route = ROUTES[request.url ?? ""];
  if (route === undefined) {
    answer(404, { error: `no ${request.url}` });
    return;
  }
  read(request)
    .then((text) => route((text === "" ? {} : JSON.parse(text)) as never))
    .then((value) => answer(200, value))
    .catch((error: unknown) => answer(200, failure(error)));
}).listen(PORT, () => console.log(`client: listening on ${PORT}`));

// A process with PID 1 ignores SIGTERM unless it has a handler for it.
process.on("SIGTERM", () => process.exit(0));

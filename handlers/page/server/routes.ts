/**
 * Serves the page's files and its event stream on the admin port. The page is read-only and loads nothing from other
 * hosts. Other sites cannot read it or embed it in a frame.
 */
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { brotliCompress, constants, gzip } from "node:zlib";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import type { Asset } from "../build.ts";
import { MESSAGE } from "../wire.ts";
import { pageAssets } from "./assets.ts";
import { PAGE_FILES, PAGE_PATH } from "./page-paths.ts";
import { createStreams, type PageSource } from "./server-sent-events.ts";

/** Forbids inline scripts and styles, other hosts, and the execution of text as code. */
export const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join("; ");

/**
 * The headers of every answer with the page's files or data. Access-Control-Allow-Origin is left out on purpose, so
 * scripts of other sites cannot read the answers.
 */
export const SECURITY_HEADERS: Readonly<Record<string, string>> = {
  "content-security-policy": CONTENT_SECURITY_POLICY,
  "x-content-type-options": "nosniff",
  "x-frame-options": "DENY",
  "referrer-policy": "no-referrer",
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
};

const compressBrotli = promisify(brotliCompress);
const compressGzip = promisify(gzip);

interface Prepared {
  readonly type: string;
  readonly etag: string;
  readonly plain: Buffer;
  readonly br: Buffer;
  readonly gzip: Buffer;
}

/** Adds the page to the admin port. */
export function servePage(app: FastifyInstance, source: PageSource): void {
  const streams = createStreams(source);
  app.addHook("onSend", async (_request, reply) => {
    reply.headers(SECURITY_HEADERS);
  });
  app.addHook("onClose", async () => streams.close());
  let prepared: Promise<ReadonlyMap<string, Prepared>> | undefined;
  // Compress the files only at the first request, because most pods never serve the page.
  const files = (): Promise<ReadonlyMap<string, Prepared>> => {
    prepared ??= prepare();
    return prepared;
  };
  for (const path of PAGE_FILES) {
    app.get(path, async (request, reply) => sendFile(request, reply, (await files()).get(path)));
  }
  app.get<{ Querystring: { group?: string | string[] } }>(PAGE_PATH.stream, (request, reply) => {
    const [namespace, cluster] = ([request.query.group].flat()[0] ?? "").split("/");
    const group = namespace && cluster ? { namespace, cluster } : undefined;
    const { raw } = reply;
    const sink = {
      write: (text: string): void => {
        raw.write(text);
      },
      get pending() {
        return raw.writableLength;
      },
      drop: () => raw.destroy(),
    };
    reply.hijack();
    raw.writeHead(200, {
      ...SECURITY_HEADERS,
      "content-type": "text/event-stream; charset=utf-8",
      "cache-control": "no-store",
      // Tells nginx not to buffer the stream.
      "x-accel-buffering": "no",
    });
    const removeReader = streams.add(sink, group);
    if (removeReader === undefined) raw.end(`event: ${MESSAGE.full}\ndata: {}\n\n`);
    else raw.on("close", removeReader);
  });
}

async function prepare(): Promise<ReadonlyMap<string, Prepared>> {
  const assets = await pageAssets();
  return new Map(await Promise.all(assets.map(async (asset) => [asset.path, await prepareOne(asset)] as const)));
}

async function prepareOne({ type, text }: Asset): Promise<Prepared> {
  const plain = Buffer.from(text);
  const [br, zipped] = await Promise.all([
    compressBrotli(plain, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }),
    compressGzip(plain, { level: 9 }),
  ]);
  const etag = `"${createHash("sha256").update(plain).digest("base64url").slice(0, 22)}"`;
  return { type, etag, plain, br, gzip: zipped };
}

function sendFile(request: FastifyRequest, reply: FastifyReply, file: Prepared | undefined): FastifyReply {
  if (file === undefined) return reply.code(404).send();
  // The browser revalidates the files at every visit, so page and server always have the same version.
  reply.headers({ etag: file.etag, "cache-control": "no-cache", vary: "accept-encoding" });
  if (request.headers["if-none-match"] === file.etag) return reply.code(304).send();
  reply.type(file.type);
  const accepted = String(request.headers["accept-encoding"] ?? "");
  if (/\bbr\b/.test(accepted)) return reply.header("content-encoding", "br").send(file.br);
  if (/\bgzip\b/.test(accepted)) return reply.header("content-encoding", "gzip").send(file.gzip);
  return reply.send(file.plain);
}

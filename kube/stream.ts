/** Reads answers that arrive line by line and may last for minutes, such as watches. */

import type { IncomingMessage } from "node:http";
import { text as readText } from "node:stream/consumers";
import { errorFromAnswer, KubeError } from "./error.ts";
import { EventLine } from "./event-line.ts";
import type { ByteBudget } from "./limits/byte-budget.ts";
import type { Transport } from "./transport.ts";

export interface LineStream {
  /** Path and query. */
  path: string;
  /** The Accept header, for example to request only metadata. Default: whole objects as JSON. */
  accept?: string;
  /** `isWhole` is false if `line` is only the beginning of a large line (event-line.ts). */
  onLine: (line: string, isWhole: boolean) => void;
  /** Called when the headers have arrived. */
  onOpen?: () => void;
  signal: AbortSignal;
  /** The stream fails if no data arrives for this time, because the API server may be gone. */
  silentMs: number;
  /** The time limit for the headers of the answer. The body of an error answer then gets min(openMs, silentMs). */
  openMs?: number;
}

const NEWLINE = 0x0a;
/**
 * A quiet watch gets data only once a minute, so TCP must find a lost API server. After this time without data, Node lets the
 * kernel send ten probes, one a second. The stream thus fails 14 s after the last sign of life.
 */
const KEEP_ALIVE_MS = 4000;

/**
 * Calls `onLine` for each non-empty line, and resolves when the API server ends the stream. Rejects with a KubeError if
 * the request fails, no data arrives for `silentMs`, or `signal` aborts the stream.
 * @param budget if set, large lines are shortened or skipped (event-line.ts)
 */
export async function streamLines(transport: Transport, stream: LineStream, budget?: ByteBudget): Promise<void> {
  const { openMs = 5000 } = stream;
  const message = await transport.open({
    method: "GET",
    path: stream.path,
    timeoutMs: openMs,
    signal: stream.signal,
    ...(stream.accept === undefined ? {} : { headers: { accept: stream.accept } }),
  });
  const status = message.statusCode ?? 0;
  if (status !== 200) {
    const body = await errorBody(message, Math.min(openMs, stream.silentMs));
    throw errorFromAnswer(`GET ${stream.path.split("?")[0]}`, status, body, message.headers["retry-after"]);
  }
  message.socket.setKeepAlive(true, KEEP_ALIVE_MS);
  stream.onOpen?.();
  await new Promise<void>((resolve, reject) => {
    const rejectWith = (error: unknown): void => {
      message.destroy();
      reject(error);
    };
    const fail = (reason: string, text: string): void => rejectWith(new KubeError({ status: 0, reason, message: text }));
    const silent = setTimeout(() => fail("Timeout", `no data for ${stream.silentMs} ms`), stream.silentMs);
    let line = new EventLine(budget);
    message.on("data", (piece: Buffer) => {
      silent.refresh();
      try {
        let start = 0;
        for (let end = piece.indexOf(NEWLINE); end >= 0; end = piece.indexOf(NEWLINE, start)) {
          line.add(piece.subarray(start, end));
          const [text, isWhole] = [line.toString(), line.isWhole];
          [line, start] = [new EventLine(budget), end + 1];
          if (text !== "") stream.onLine(text, isWhole);
        }
        if (start < piece.length) line.add(piece.subarray(start));
      } catch (error) {
        rejectWith(error);
      }
    });
    message.on("end", resolve);
    message.on("error", (error) => fail(stream.signal.aborted ? "Stopped" : "ConnectionFailed", error.message));
    message.on("close", () => {
      clearTimeout(silent);
      fail("ConnectionFailed", "the stream was closed");
    });
  });
}

/** The body of an error answer. Returns "" if the body is incomplete after `withinMs`: the status alone is enough. */
async function errorBody(message: IncomingMessage, withinMs: number): Promise<string> {
  const timer = setTimeout(() => message.destroy(), withinMs);
  const body = await readText(message).catch(() => "");
  clearTimeout(timer);
  return body;
}

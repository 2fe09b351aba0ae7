/** Reads the commands of a client. */
import { PLAY } from "./limits.ts";

/** Throws at anything but short commands and the empty lines that a loading replica sends. */
export async function* requestsOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<string[], void> {
  let text = "";
  for await (const chunk of chunks) {
    text += chunk.toString("latin1");
    for (;;) {
      text = text.trimStart();
      const request = firstRequest(text);
      if (request === undefined) break;
      text = text.slice(request.length);
      yield request.words;
    }
    if (text.length > PLAY.requestBytes) throw new Error("the request is too long");
  }
}

/** Returns undefined while the request is incomplete. */
function firstRequest(text: string): { words: string[]; length: number } | undefined {
  let at = 0;
  const header = (pattern: RegExp): number | undefined => {
    const end = text.indexOf("\r\n", at);
    if (end < 0) return undefined;
    const digits = pattern.exec(text.slice(at, end))?.[1];
    if (digits === undefined) throw new Error("the request is no command");
    at = end + 2;
    return Number(digits);
  };
  const count = header(/^\*(\d+)$/);
  if (count === undefined) return undefined;
  const words: string[] = [];
  while (words.length < count) {
    const length = header(/^\$(\d+)$/);
    if (length === undefined || at + length + 2 > text.length) return undefined;
    words.push(Buffer.from(text.slice(at, at + length), "latin1").toString());
    at += length + 2;
  }
  return { words, length: at };
}

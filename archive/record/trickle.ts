/** A server ends a snapshot that nobody has read for `repl-timeout`. So a base is read on slowly while the store stalls. */
import type { RecordLimits } from "./limits.ts";

/** Yields the chunks. While its reader is away, it reads one ahead every `trickleMs`, up to `trickleBytes`. */
export async function* trickling(
  source: AsyncGenerator<Buffer, void>,
  { trickleMs, trickleBytes }: Pick<RecordLimits, "trickleMs" | "trickleBytes">,
): AsyncGenerator<Buffer, void> {
  const ahead: Promise<IteratorResult<Buffer, void>>[] = [];
  let aheadBytes = 0;
  /** false during a read, and after the source's end */
  let mayRead = true;
  const read = async (): Promise<IteratorResult<Buffer, void>> => {
    mayRead = false;
    const result = await source.next();
    aheadBytes += result.value?.length ?? 0;
    mayRead = result.done !== true;
    return result;
  };
  const timer = setInterval(() => {
    if (!mayRead || aheadBytes >= trickleBytes) return;
    const result = read();
    // The reader gets the error when it comes to this chunk.
    result.catch(() => undefined);
    ahead.push(result);
  }, trickleMs);
  try {
    for (;;) {
      const result = await (ahead.shift() ?? read());
      if (result.done) return;
      aheadBytes -= result.value.length;
      yield result.value;
    }
  } finally {
    clearInterval(timer);
  }
}

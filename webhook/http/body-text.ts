/** Decodes the body of a request. Pure. */
import { isAscii, isUtf8 } from "node:buffer";

/**
 * ASCII text is decoded in pieces of this many bytes. Node stores a string of about 1 MB or more outside V8's heap
 * (EXTERN_APEX in string_bytes.cc), where only a slow, full garbage collection frees it. Small pieces also avoid V8's
 * slow allocation of large objects.
 */
const PIECE = 100_000;

/**
 * Returns the text, or "" if the bytes are not valid UTF-8. Invalid input could inflate a response that quotes it,
 * because each invalid byte would become the three-byte character U+FFFD.
 */
export function textOf(bytes: Buffer): string {
  if (!isAscii(bytes)) return isUtf8(bytes) ? bytes.toString("utf8") : "";
  let text = "";
  for (let start = 0; start < bytes.length; start += PIECE) text += bytes.toString("latin1", start, start + PIECE);
  return text;
}

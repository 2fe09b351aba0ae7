/** Decodes the body of a request. Pure. */
import { isAscii, isUtf8 } from "node:buffer";

/**
 * The most bytes to decode at once. Node keeps a string of about 1 MB or more outside V8's heap (EXTERN_APEX in
 * string_bytes.cc). Only a full garbage collection frees such a string, and that takes longer than the review.
 * Pieces of this size also avoid V8's slow allocation of large objects.
 */
const PIECE = 100_000;

/**
 * Returns the text, or "" if the bytes are not valid UTF-8. Decoding would turn each invalid byte into U+FFFD, which
 * takes three bytes if the answer quotes it.
 */
export function textOf(bytes: Buffer): string {
  if (!isAscii(bytes)) return isUtf8(bytes) ? bytes.toString("utf8") : "";
  let text = "";
  for (let start = 0; start < bytes.length; start += PIECE) text += bytes.toString("latin1", start, start + PIECE);
  return text;
}

/**
 * Decodes the usual replies of Sentinel and of CONFIG GET faster than ioredis. Such a reply has hundreds of strings,
 * and ioredis creates a Buffer for each string. That took a fifth of the CPU time of a round (docs/design/kubernetes.md). Pure.
 */
import { isAscii } from "node:buffer";

/** Longer replies are left to ioredis, because each substring can keep the text of the whole reply in memory. */
const MAX_BYTES = 16 * 1024;
const ARRAY = "*".charCodeAt(0);

type Value = string | Value[];

/**
 * The value of a reply that has only arrays and ASCII bulk strings; undefined for any other reply.
 * @param bytes a reply that `ReplyReader` has checked
 */
export function stringLists(bytes: Buffer): Value | undefined {
  if (bytes[0] !== ARRAY || bytes.length > MAX_BYTES || !isAscii(bytes)) return undefined;
  const text = bytes.toString("latin1");
  let at = 0;
  function next(): Value | undefined {
    const type = text[at];
    const end = text.indexOf("\r", at);
    const length = Number(text.slice(at + 1, end));
    if (length < 0 || (type !== "$" && type !== "*")) return undefined;
    at = end + 2;
    if (type === "$") {
      at += length + 2;
      return text.slice(end + 2, at - 2);
    }
    const list: Value[] = [];
    while (list.length < length) {
      const value = next();
      if (value === undefined) return undefined;
      list.push(value);
    }
    return list;
  }
  return next();
}

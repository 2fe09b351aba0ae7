/** Reads texts and fields from replies, within limits, because a hostile server may send anything. Pure. */
import { copyOf } from "../../model/text/short.ts";

/**
 * Limits for what is kept from replies.
 * - `text`: the length of a value. Every real field that redis-ha uses fits.
 * - `id`: the length of an ID (40 characters) or an IP address (up to 45).
 * - `infoLines`: the number of lines in INFO. This is enough for 10,000 databases, which have one line each.
 */
export const MAX = { text: 1024, id: 64, infoLines: 20_000, pairs: 1500, peers: 128, flags: 256, masters: 16 } as const;

/** Returns the text of a scalar reply. Returns "" for arrays, errors and other objects, where String() can throw. */
export function text(reply: unknown): string {
  if (typeof reply === "string") return reply;
  return typeof reply === "number" || typeof reply === "bigint" || typeof reply === "boolean" ? String(reply) : "";
}

/** Returns the first `MAX.text` characters of a scalar reply. */
export function limited(reply: unknown): string {
  const whole = text(reply);
  return whole.length <= MAX.text ? whole : copyOf(whole.slice(0, MAX.text));
}

/** Converts a flat reply of keys and values (RESP2) to a map. Reads at most `MAX.pairs`, far more than Redis sends. */
export function flatFields(reply: unknown): Map<string, string> {
  const fields = new Map<string, string>();
  if (!Array.isArray(reply)) return fields;
  for (let at = 0; at + 1 < Math.min(reply.length, 2 * MAX.pairs); at += 2)
    fields.set(limited(reply[at]), limited(reply[at + 1]));
  return fields;
}

/**
 * Reads the namespace from the first bytes of an AdmissionReview. The webhook needs the namespace early, because it
 * queues requests by namespace before it reads their whole bodies (docs/design/security.md).
 */
import type { Readable } from "node:stream";

/**
 * How many bytes of a body are searched for the namespace. The API server writes `request.namespace` within about the
 * first 750 bytes, even after the longest valid `request.name`.
 */
export const FIRST_BYTES = 1024;
/**
 * Matches `request.namespace`. Before that field, a tenant controls only the value of `request.name`. A tenant cannot
 * forge a match in the name, because JSON escapes each quote in a string.
 */
const NAMESPACE = /"namespace":"([^"]*)"/;

/**
 * Resolves to the namespace, or to "" if the first bytes contain no namespace. The bytes stay in the stream. Never
 * resolves if the client disconnects before it has sent these bytes.
 * @param length the announced length of the body, at least 1
 */
export function namespaceOf(body: Readable, length: number): Promise<string> {
  return new Promise((resolve) => {
    const found = (): boolean => {
      const first: Buffer | null = body.read(Math.min(length, FIRST_BYTES));
      if (first === null) return false;
      body.unshift(first);
      resolve(NAMESPACE.exec(first.toString("latin1"))?.[1] ?? "");
      return true;
    };
    // Use one listener for all retries. Node emits `readable` immediately for each new listener, so calling
    // `body.once()` for each retry would be a busy loop.
    const retry = (): void => {
      if (found()) body.off("readable", retry);
    };
    if (!found()) body.on("readable", retry);
  });
}

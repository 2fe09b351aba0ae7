/**
 * Recognizes requests that come through the API server's proxy for pods. An ended pod keeps its address in its status.
 * If a pod of redis-ha gets that address, a tenant can reach it through the proxy of the ended pod, despite any
 * NetworkPolicy.
 */
import type { IncomingHttpHeaders } from "node:http";

/**
 * Whether the request may have come through that proxy. The API server overwrites the header X-Forwarded-Uri
 * (apimachinery, proxy/transport.go), except in a request for an upgrade.
 */
export const isProxied = (headers: IncomingHttpHeaders): boolean => (headers["x-forwarded-uri"] ?? headers.upgrade) !== undefined;

/** The namespace of the pod whose proxy has forwarded the request. "": an upgrade. undefined: no namespace is named. */
export function proxiedFor({ upgrade, "x-forwarded-uri": uri }: IncomingHttpHeaders): string | undefined {
  return upgrade === undefined ? /\/api\/v1\/namespaces\/([^/]*)/.exec(String(uri))?.[1] : "";
}

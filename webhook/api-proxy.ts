/**
 * Recognizes requests that come through the API server's proxy for pods. An ended pod keeps its address in its status.
 * If a pod of redis-ha gets that address, a tenant can reach it through the proxy of the ended pod, despite any
 * NetworkPolicy.
 */
import type { IncomingHttpHeaders } from "node:http";

/**
 * The namespace whose proxy has forwarded the request; undefined: no such proxy. The API server overwrites the header
 * X-Forwarded-Uri (apimachinery, proxy/transport.go). It omits that header for an upgrade, so the result is then "".
 */
export function proxiedFor({ upgrade, "x-forwarded-uri": uri }: IncomingHttpHeaders): string | undefined {
  return upgrade === undefined ? /\/api\/v1\/namespaces\/([^/]*)/.exec(String(uri))?.[1] : "";
}

/**
 * Recognizes requests that come through the API server's proxy for pods. An ended pod keeps its address in its status.
 * If a pod of redis-ha gets that address, a tenant can reach it through the proxy of the ended pod, despite any
 * NetworkPolicy.
 */
import type { IncomingHttpHeaders } from "node:http";

/**
 * Whether the request came through that proxy. The proxy sets X-Forwarded-Uri, unless the header Connection contains
 * "upgrade" (apimachinery: proxy/transport.go, and IsUpgradeRequest in httpstream). An admission request has neither.
 */
export const isProxied = (headers: IncomingHttpHeaders): boolean =>
  headers["x-forwarded-uri"] !== undefined || /upgrade/i.test(headers.connection ?? "");

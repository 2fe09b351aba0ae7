/**
 * Recognizes requests that come through the API server's `pods/proxy`. Such requests can bypass a NetworkPolicy. For
 * example, a tenant's terminated pod keeps its IP in its status, and a redis-ha pod may later get the same IP. A proxy
 * request to the terminated pod then reaches redis-ha.
 */
import type { IncomingHttpHeaders } from "node:http";

/**
 * Whether the request came through `pods/proxy`. A proxied request has either X-Forwarded-Uri, or "upgrade" in its
 * Connection header. An admission request has neither.
 * Source in apimachinery: proxy/transport.go, and IsUpgradeRequest in httpstream.
 */
export const isProxied = (headers: IncomingHttpHeaders): boolean =>
  headers["x-forwarded-uri"] !== undefined || /upgrade/i.test(headers.connection ?? "");

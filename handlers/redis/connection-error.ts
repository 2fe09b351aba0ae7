/** Classifies the errors of connections to Redis and Sentinel. */
import { InvalidReply } from "../limits/invalid-reply.ts";

/**
 * The reason why a connection failed.
 * - "refused": nothing listens on the port.
 * - "timeout": the server does not answer, or the error is unknown.
 * - "denied": the server rejects the credentials, has an untrusted certificate, or has no TLS in a group with TLS.
 * - "invalid": the server sent an invalid reply.
 */
export type ConnectionFault = "refused" | "timeout" | "denied" | "invalid";

/**
 * The error codes that redis-ha defines for TLS connections (docs/design/security.md).
 * - `process`: the child process that opens the TLS connections is not available.
 * - `memory`: the namespace has no memory left for another TLS connection.
 */
export const TLS_ERROR = { process: "ERR_TLS_PROCESS", memory: "ERR_TLS_MEMORY" } as const;

/** Whether this error reply, such as LOADING or MASTERDOWN, proves that the server is running. */
export function replyMeansUp(error: Error): boolean {
  return /^(LOADING|MASTERDOWN|BUSY|NOREPLICAS|READONLY|MISCONF)/.test(error.message);
}

/**
 * Matches Node's error codes for a rejected certificate, and for a server without TLS (EPROTO, ERR_SSL_…). The handlers
 * do not trust such a server as a member of the group.
 */
const NOT_OURS = /^(CERT_|DEPTH_ZERO_|SELF_SIGNED_|UNABLE_TO_|HOSTNAME_MISMATCH|INVALID_CA|ERR_TLS_CERT_|ERR_SSL_|EPROTO)/;
/**
 * A running server may close the connection during the TLS handshake, for example when it has too many clients. Node
 * reports ECONNRESET with this text, which must not count as proof that the server has ended.
 */
const CLOSED_IN_HANDSHAKE = /before secure TLS connection was established/;

/**
 * Classifies a connection error. Only ECONNREFUSED and ECONNRESET prove that nothing listens. An unknown error counts
 * as "timeout", because the network may have caused it.
 */
export function faultOf(error: NodeJS.ErrnoException): ConnectionFault {
  if (error instanceof InvalidReply) return "invalid";
  if (NOT_OURS.test(error.code ?? "")) return "denied";
  if (CLOSED_IN_HANDSHAKE.test(error.message)) return "timeout";
  if (error.code === "ECONNREFUSED" || error.code === "ECONNRESET") return "refused";
  if (/WRONGPASS|NOAUTH|NOPERM/.test(error.message)) return "denied";
  return "timeout";
}

/**
 * Builds the TLS options for verifying a server. The handlers connect by IP address, but certificates contain Service
 * names. So the hostname check uses the name of the group's master Service (docs/design/security.md). The chain is checked as usual.
 * Only connections with `onlyFingerprint` (messages.ts) ignore a failed check.
 */
import { constants } from "node:crypto";
import { type ConnectionOptions, checkServerIdentity, createSecureContext, DEFAULT_CIPHERS } from "node:tls";
import type { TlsMaterial } from "../messages.ts";

/** Excludes the DHE ciphers. The server chooses their prime, and a large prime would block Node for a second. */
const CIPHERS = `${DEFAULT_CIPHERS}:!DHE`;

/** @param names the server's certificate must be valid for one of these names; the first name is sent as SNI */
export function tlsOptions(material: TlsMaterial, names: readonly [string, ...string[]]): ConnectionOptions {
  // The handlers present their client certificate only if the server asks for it. The server asks if the user's
  // configuration sets tls-auth-clients to yes or optional.
  const pem = {
    ca: material.authority,
    ...(material.certificate === undefined ? {} : { cert: material.certificate }),
    ...(material.key === undefined ? {} : { key: material.key }),
  };
  return {
    ...pem,
    // Without this context, Node parses all certificates again for each connection. The context also disables TLS
    // renegotiation, because each handshake can use much CPU time.
    secureContext: createSecureContext({ ...pem, ciphers: CIPHERS, secureOptions: constants.SSL_OP_NO_RENEGOTIATION }),
    servername: names[0],
    checkServerIdentity: (_, certificate) => {
      const problems = names.map((name) => checkServerIdentity(name, certificate));
      return problems.includes(undefined) ? undefined : problems[0];
    },
  };
}

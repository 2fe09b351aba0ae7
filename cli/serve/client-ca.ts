/** Lets the webhook check the TLS handshake of a client. This code is here because webhook/ must not import certs/. */
import { X509Certificate } from "node:crypto";
import { HandshakeCheck } from "../../certs/checks/handshake-check.ts";
import { blocksOf } from "../../certs/inspect.ts";
import type { ClientCa } from "../../webhook/http/client-check.ts";

/**
 * Parses `pem`, the content of the file that `--client-ca` names.
 * @throws if a certificate is damaged
 */
export function clientCaOf(pem: string): ClientCa {
  const authorities = blocksOf(pem).map((der) => new X509Certificate(der));
  return { pem, newCheck: () => new HandshakeCheck(authorities) };
}

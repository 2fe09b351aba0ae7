/** Short-lived certificates for tests with real TLS. */
import "reflect-metadata";
import { webcrypto } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  BasicConstraintsExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  type X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";
import type { PemPair } from "../../../certs/authority.ts";

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const newKeys = () => webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);

export interface Authority {
  readonly ca: string;
  readonly issue: (commonName?: string) => Promise<PemPair>;
  readonly intermediate: () => Promise<Authority>;
}

/** Writes the certificate and its key to `folder`, with the file names of a mounted TLS Secret. */
export function writePair(folder: string, { cert, key }: PemPair): void {
  writeFileSync(join(folder, "tls.crt"), cert);
  writeFileSync(join(folder, "tls.key"), key);
}

/** @param parent the issuer; default: the CA signs its own certificate */
export async function createAuthority(parent?: { name: string; key: webcrypto.CryptoKey }): Promise<Authority> {
  const keys = await newKeys();
  const name = parent === undefined ? "CN=test authority" : "CN=intermediate authority";
  const ca = await X509CertificateGenerator.create({
    subject: name,
    issuer: parent?.name ?? name,
    publicKey: keys.publicKey,
    signingKey: parent?.key ?? keys.privateKey,
    signingAlgorithm: algorithm,
    ...validity(),
    extensions: [new BasicConstraintsExtension(true, undefined, true), new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true)],
  });
  return {
    ca: ca.toString("pem"),
    issue: (commonName = "localhost") => issue(ca, keys.privateKey, commonName),
    intermediate: () => createAuthority({ name, key: keys.privateKey }),
  };
}

async function issue(ca: X509Certificate, signingKey: webcrypto.CryptoKey, commonName: string): Promise<PemPair> {
  const keys = await newKeys();
  const leaf = await X509CertificateGenerator.create({
    subject: `CN=${commonName}`,
    issuer: ca.subject,
    signingKey,
    publicKey: keys.publicKey,
    signingAlgorithm: algorithm,
    ...validity(),
    extensions: [new SubjectAlternativeNameExtension([{ type: "dns", value: "localhost" }])],
  });
  const key = PemConverter.encode(await webcrypto.subtle.exportKey("pkcs8", keys.privateKey), "PRIVATE KEY");
  return { cert: leaf.toString("pem"), key };
}

function validity(): { notBefore: Date; notAfter: Date } {
  return { notBefore: new Date(Date.now() - 60_000), notAfter: new Date(Date.now() + 3_600_000) };
}

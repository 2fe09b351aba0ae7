/**
 * Creates a CA and the certificates that it signs (ECDSA P-256). @peculiar/x509 is loaded only at first use, because a
 * starting webhook usually finds valid certificates in its Secret.
 */

import { createPrivateKey, KeyObject, randomBytes, type webcrypto } from "node:crypto";

export interface PemPair {
  readonly cert: string;
  readonly key: string;
}

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/** The name of every CA of redis-ha begins with this. */
export const CA_NAME = "redis-ha webhook CA";

async function generator(): Promise<typeof import("@peculiar/x509")> {
  // @peculiar/x509 needs this module to be loaded first.
  await import("reflect-metadata");
  return import("@peculiar/x509");
}

/** Creates a self-signed CA. */
export async function makeAuthority(lifeMs: number, nowMs: number): Promise<PemPair> {
  const x509 = await generator();
  const keys = await crypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serial(),
    // The name has a random part, because verifiers that look up issuers by name would confuse two CAs with one name.
    name: `CN=${CA_NAME} ${randomBytes(4).toString("hex")}`,
    ...validity(lifeMs, nowMs),
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: pem(certificate), key: keyText(keys.privateKey) };
}

/** Creates a serving certificate for `dnsNames`, signed by `authority`. The certificate never outlasts the CA. */
export async function issueLeaf(
  authority: PemPair,
  dnsNames: readonly string[],
  lifeMs: number,
  nowMs: number,
): Promise<PemPair> {
  const x509 = await generator();
  const issuer = new x509.X509Certificate(authority.cert);
  const pkcs8 = createPrivateKey(authority.key).export({ type: "pkcs8", format: "der" });
  const signingKey = await crypto.subtle.importKey("pkcs8", new Uint8Array(pkcs8), ALGORITHM, false, ["sign"]);
  const keys = await crypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const { notBefore, notAfter } = validity(lifeMs, nowMs);
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: serial(),
    subject: `CN=${dnsNames[0] ?? "redis-ha"}`,
    issuer: issuer.subject,
    notBefore: new Date(Math.max(notBefore.getTime(), issuer.notBefore.getTime())),
    notAfter: new Date(Math.min(notAfter.getTime(), issuer.notAfter.getTime())),
    signingKey,
    publicKey: keys.publicKey,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(dnsNames.map((value) => ({ type: "dns", value }))),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: pem(certificate), key: keyText(keys.privateKey) };
}

/** The validity begins up to 5 minutes before now, because the API server's clock may be behind the local clock. */
function validity(lifeMs: number, nowMs: number): { notBefore: Date; notAfter: Date } {
  const backdatedMs = Math.min(5 * 60_000, lifeMs / 10);
  return { notBefore: new Date(nowMs - backdatedMs), notAfter: new Date(nowMs + lifeMs) };
}

/** A positive, random serial number. */
const serial = (): string => `01${randomBytes(15).toString("hex")}`;

const pem = (certificate: { toString(format: "pem"): string }): string => `${certificate.toString("pem").trim()}\n`;

const keyText = (key: webcrypto.CryptoKey): string => KeyObject.from(key).export({ type: "pkcs8", format: "pem" }).toString();

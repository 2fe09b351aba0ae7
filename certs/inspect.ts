/** Reads certificates and says which parts of a Secret are usable, and until when. */

import { createPrivateKey, X509Certificate } from "node:crypto";
import { isDerCertificate, whyCostly } from "./checks/costs.ts";

/** The PEM values in the certificate Secret. Any of them may be missing or invalid. */
export interface Material {
  /** A PEM bundle. The first CA is the newest and signs new certificates. The older CAs after it are still trusted. */
  caCert?: string | undefined;
  caKey?: string | undefined;
  cert?: string | undefined;
  key?: string | undefined;
}

export interface Life {
  from: number;
  to: number;
}

export interface Authority extends Life {
  pem: string;
}

export interface Leaf extends Life {
  cert: string;
  key: string;
  /** The CA in the Secret that signed this certificate. */
  issuer: Authority;
}

/** A usable part, or why it is not usable. */
export type Found<T> = { ok: true; value: T } | { ok: false; why: string };

export interface Inspection {
  /** The CA that signs new certificates. Not usable without its key. */
  signer: Found<Authority>;
  leaf: Found<Leaf>;
  /** All CAs in the Secret that have not expired, the signer first. */
  authorities: Authority[];
}

/**
 * The maximum number of certificates in a chain, including the server's certificate. The chain is limited because each
 * signature check takes some milliseconds.
 */
export const MAX_CERTIFICATES = 8;

const PEM_BLOCK = /-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]+)-----END CERTIFICATE-----/g;

/** The DER of each certificate block in a text. Nothing is parsed. */
export const blocksOf = (text: string): Buffer[] =>
  [...text.matchAll(PEM_BLOCK)].map(([, base64 = ""]) => Buffer.from(base64, "base64"));

/** Returns undefined if the certificate is damaged, or would take long to read (`whyCostly`). */
export function parseCertificate(der: Buffer): X509Certificate | undefined {
  if (!isDerCertificate(der) || whyCostly([der]) !== undefined) return undefined;
  // Convert the DER to PEM, so that Node parses exactly the checked certificate. Node searches any input for a PEM
  // block first, and an attacker could hide an unchecked PEM certificate inside the DER.
  const lines = der.toString("base64").match(/.{1,64}/g) ?? [];
  try {
    return new X509Certificate(["-----BEGIN CERTIFICATE-----", ...lines, "-----END CERTIFICATE-----"].join("\n"));
  } catch {
    return undefined;
  }
}

/** Parses the certificates in a PEM text. Skips those that `parseCertificate` rejects. */
export const certificatesIn = (text: string): X509Certificate[] => blocksOf(text).flatMap((der) => parseCertificate(der) ?? []);

/** Like `certificatesIn`, but returns each certificate as PEM with a final line break. */
export const splitBundle = (text: string): string[] => certificatesIn(text).map(String);

/** The CA certificates of a bundle that have not expired, without duplicates. */
export function authoritiesOf(bundle: string, nowMs: number): Authority[] {
  const found = new Map<string, Authority>();
  for (const certificate of certificatesIn(bundle)) {
    const life = lifeOf(certificate);
    if (certificate.ca && life.to > nowMs) found.set(certificate.fingerprint256, { pem: certificate.toString(), ...life });
  }
  return [...found.values()];
}

/** Whether `issuer` signed the certificate. Returns false if the type of the issuer's key is unknown. */
export function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  try {
    return certificate.verify(issuer.publicKey);
  } catch {
    return false;
  }
}

/** Checks which parts of `material` are usable. The serving certificate must be valid for all `dnsNames`. */
export function inspect(material: Material, dnsNames: readonly string[], nowMs: number): Inspection {
  const authorities = authoritiesOf(material.caCert ?? "", nowMs);
  return { authorities, signer: signerOf(material, authorities), leaf: leafOf(material, authorities, dnsNames, nowMs) };
}

/**
 * Returns the validity period of `cert`, or why the pair is not usable: `cert` is unreadable, has expired, or does not
 * belong to `key`. Does not check who signed the certificate.
 */
export function lifeOfPair(cert: string, key: string, nowMs: number = Date.now()): Found<Life> {
  const certificate = parse(cert);
  const costly = certificate ? undefined : whyCostly(blocksOf(cert));
  if (!certificate) return bad(costly === undefined ? "tls.crt is no certificate" : `tls.crt has ${costly}`);
  if (!keyFits(certificate, key)) return bad("tls.key does not belong to tls.crt");
  const life = lifeOf(certificate);
  return life.to <= nowMs ? bad("the serving certificate has expired") : { ok: true, value: life };
}

function signerOf(material: Material, authorities: readonly Authority[]): Found<Authority> {
  const [certificate] = certificatesIn(material.caCert ?? "");
  if (certificate === undefined) return bad("ca.crt is missing or no certificate");
  const authority = authorities.find((one) => one.pem === certificate.toString());
  if (!authority) return bad(certificate.ca ? "the CA has expired" : "ca.crt is not a CA");
  if (!keyFits(certificate, material.caKey)) return bad("ca.key is missing or does not belong to ca.crt");
  return { ok: true, value: authority };
}

function leafOf(material: Material, authorities: readonly Authority[], dnsNames: readonly string[], nowMs: number): Found<Leaf> {
  const { cert, key } = material;
  const certificate = cert === undefined ? undefined : parse(cert);
  if (cert === undefined || key === undefined || !certificate) return bad("tls.crt or tls.key is missing or unreadable");
  if (!keyFits(certificate, key)) return bad("tls.key does not belong to tls.crt");
  const life = lifeOf(certificate);
  if (life.to <= nowMs) return bad("the serving certificate has expired");
  const issuer = authorities.find(({ pem }) => isSignedBy(certificate, new X509Certificate(pem)));
  if (!issuer) return bad("no CA in ca.crt signed the serving certificate");
  const missing = dnsNames.filter((name) => certificate.checkHost(name) === undefined);
  if (missing.length > 0) return bad(`the serving certificate is not for ${missing.join(", ")}`);
  return { ok: true, value: { cert, key, issuer, ...life } };
}

const bad = (why: string): { ok: false; why: string } => ({ ok: false, why });

const parse = (pem: string): X509Certificate | undefined => parseCertificate(blocksOf(pem)[0] ?? Buffer.alloc(0));

function keyFits(certificate: X509Certificate, key: string | undefined): boolean {
  try {
    return key !== undefined && certificate.checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

const lifeOf = (certificate: X509Certificate): Life => ({
  from: certificate.validFromDate.getTime(),
  to: certificate.validToDate.getTime(),
});

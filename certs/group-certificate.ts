/**
 * Checks the certificate Secret of a group (annotation `tls`): whether it is usable, until when, and what a person must
 * correct. Pure.
 */

import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { TLS_FILES } from "../model/names.ts";
import { messageOf } from "../model/text/error.ts";
import { short } from "../model/text/short.ts";
import { MAX_BASE64, MAX_KIB, whyCostly } from "./checks/costs.ts";
import { ALLOWED_KEYS, isKeyRefused, readPrivateKey } from "./checks/keys.ts";
import { authoritiesOf, blocksOf, certificatesIn, isSignedBy, lifeOfPair, MAX_CERTIFICATES } from "./inspect.ts";

export interface GroupCertificate {
  /** as PEM */
  readonly certificate: string;
  readonly key: string;
  /** the certificates of ca.crt, except those with a key that is too slow to check (`isKeyRefused`) */
  readonly authority: string;
  /** SHA-256 of the certificate that a server presents */
  readonly fingerprint: string;
  /** when the server's certificate expires, in ms since 1970 */
  readonly until: number;
}

export interface InspectedCertificate {
  /** undefined: there is a problem, and connections with this certificate would fail */
  readonly usable: GroupCertificate | undefined;
  /**
   * The certificates to trust, as PEM. Equals `usable.authority` if the Secret is usable. Otherwise these are the
   * unexpired CAs in ca.crt, plus the server's own certificate if it is in ca.crt.
   * undefined: there is no certificate to trust, or the CAs were not checked.
   */
  readonly authority: string | undefined;
  /** One text for each problem, such as "has no key tls.key". Callers put the Secret's name before each text. */
  readonly problems: readonly string[];
}

/** Error messages truncate a certificate's subjectAltName to this many characters. */
const MAX_ALT_NAMES_LENGTH = 768;
/** The maximum number of certificates in one file. About 50 typical certificates fit into the size limit MAX_KIB. */
const MAX_BLOCKS = 64;
/**
 * The maximum number of signature checks for one Secret. It is enough for the longest allowed chain, and for several
 * CAs with the same name.
 */
const MAX_SIGNATURES = 2 * MAX_CERTIFICATES;

/**
 * @param data the data of the Secret, in base64 as the API returns it
 * @param names the DNS names of the master Service (tlsHostNames). The certificate must be valid for one of them
 * @param nowMs now, in ms since 1970
 */
export function inspectGroupCertificate(
  data: Readonly<Record<string, string>>,
  names: readonly string[],
  nowMs: number,
): InspectedCertificate {
  const missing = Object.values(TLS_FILES).filter((key) => (data[key] ?? "") === "");
  if (missing.length > 0) return unusable(missing.map((key) => `has no key ${key}`));
  const large = Object.values(TLS_FILES).filter((key) => (data[key] ?? "").length > MAX_BASE64);
  if (large.length > 0)
    return unusable(
      large.map((key) => `has more than ${MAX_KIB} KiB in ${key}; keep only the certificates that the group needs`),
    );
  const text = (key: string): string => Buffer.from(data[key] ?? "", "base64").toString();
  const costly = [TLS_FILES.certificate, TLS_FILES.authority].flatMap((key) => problemOfBlocks(key, blocksOf(text(key))) ?? []);
  if (costly.length > 0) return unusable(costly);
  const signers = authoritiesOf(text(TLS_FILES.authority), nowMs).map(({ pem }) => new X509Certificate(pem));
  const chain = certificatesIn(text(TLS_FILES.certificate));
  const [leaf, ...intermediates] = chain;
  if ([...signers, ...intermediates].some(isKeyRefused))
    return unusable([`has a CA whose key takes too long to check; use ${ALLOWED_KEYS}`]);
  const trusted = certificatesIn(text(TLS_FILES.authority)).filter((one) => !isKeyRefused(one));
  if (leaf === undefined) return unusable([`has no certificate in ${TLS_FILES.certificate}`], signers);
  // If ca.crt contains the server's certificate itself, trust that certificate even if it is not a CA. cert-manager's
  // SelfSigned issuer makes such a Secret.
  const isItsOwn = trusted.some(({ fingerprint256 }) => fingerprint256 === leaf.fingerprint256);
  const authorities = isItsOwn && !leaf.ca ? [...signers, leaf] : signers;
  const refused = (why: string): InspectedCertificate => unusable([`is not usable: ${why}`], authorities);
  if (/ENCRYPTED/.test(text(TLS_FILES.key)))
    return refused(`${TLS_FILES.key} is encrypted; a key without a passphrase is needed`);
  const privateKey = readPrivateKey(text(TLS_FILES.key));
  if (privateKey === "damaged") return refused(`${TLS_FILES.key} is damaged, or is not in the format PKCS #1, PKCS #8 or SEC 1`);
  if (privateKey === "missing") return refused(`${TLS_FILES.key} has no private key`);
  if (privateKey === "costly" || isKeyRefused(leaf))
    return refused(`${TLS_FILES.key} would take too long to use; create ${ALLOWED_KEYS}`);
  if (text(TLS_FILES.certificate).match(/-BEGIN (\w+ )?CERTIFICATE-/g)?.length !== chain.length)
    return refused(`${TLS_FILES.certificate} has a certificate that is damaged or has an unusual form`);
  // Rebuild the PEM texts from the checked key and certificates. The original files can contain unchecked parts that
  // OpenSSL would read, such as TRUSTED CERTIFICATE blocks.
  const key = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  const [certificate, authority] = [chain.join(""), trusted.join("")];
  const pair = problemOfPair({ certificate, key, authority }, chain, nowMs);
  if (pair !== undefined) return refused(pair);
  const problems: string[] = [];
  if (authorities.length === 0) problems.push(`has no CA that is valid now in ${TLS_FILES.authority}`);
  else if (!leadsTo(authorities, leaf, intermediates))
    problems.push(`has a certificate that no CA in its ${TLS_FILES.authority} signed`);
  if (!names.some((name) => isFor(leaf, name)))
    problems.push(
      `has a certificate for ${short(leaf.subjectAltName ?? "no name", MAX_ALT_NAMES_LENGTH)}, but not for ${names[0] ?? "?"}`,
    );
  if (problems.length > 0) return unusable(problems, authorities);
  const until = leaf.validToDate.getTime();
  return { usable: { certificate, key, authority, fingerprint: leaf.fingerprint256, until }, authority, problems };
}

/** Whether one of `authorities` signed `leaf`, directly or through `intermediates`, which may have any order. */
function leadsTo(
  authorities: readonly X509Certificate[],
  leaf: X509Certificate,
  intermediates: readonly X509Certificate[],
): boolean {
  const issuers = [...authorities, ...intermediates.filter(({ ca }) => ca)];
  let checks = 0;
  // Breadth-first search from the leaf: the loop also visits the issuers that are added to the Set.
  const reached = new Set([leaf]);
  for (const certificate of reached)
    for (const issuer of issuers) {
      const isTrusted = authorities.includes(issuer);
      if (issuer.subject !== certificate.issuer || (reached.has(issuer) && !isTrusted)) continue;
      checks += 1;
      if (checks > MAX_SIGNATURES) return false;
      if (!isSignedBy(certificate, issuer)) continue;
      if (isTrusted) return true;
      reached.add(issuer);
    }
  return false;
}

/** Returns why the certificates of this file would take too long to parse, or undefined if they can be parsed. */
function problemOfBlocks(file: string, blocks: readonly Buffer[]): string | undefined {
  if (blocks.length > MAX_BLOCKS) return `has more than ${MAX_BLOCKS} certificates in ${file}`;
  const why = whyCostly(blocks);
  return why === undefined ? undefined : `is not usable: ${file} has ${why}`;
}

function unusable(problems: readonly string[], authorities: readonly X509Certificate[] = []): InspectedCertificate {
  const authority = authorities.length === 0 ? undefined : authorities.map((one) => one.toString()).join("");
  return { usable: undefined, authority, problems };
}

/** How much the clocks of two machines may differ, in ms. */
const SKEW_MS = 60_000;

type Material = Pick<GroupCertificate, "certificate" | "key" | "authority">;

/**
 * Returns why the certificate and its key are not usable, or undefined if they are usable.
 * @param chain the certificates of tls.crt, in the order of the file
 */
function problemOfPair(material: Material, chain: readonly X509Certificate[], nowMs: number): string | undefined {
  const { certificate, key, authority } = material;
  if (chain.length > MAX_CERTIFICATES) return `${TLS_FILES.certificate} has more than ${MAX_CERTIFICATES} certificates`;
  const life = lifeOfPair(certificate, key, nowMs);
  if (!life.ok) {
    const later = chain.slice(1).some((one) => lifeOfPair(one.toString(), key, nowMs).ok);
    return later ? `the server's certificate must be the first in ${TLS_FILES.certificate}` : life.why;
  }
  if (life.value.from > nowMs + SKEW_MS)
    return `the serving certificate is valid only from ${new Date(life.value.from).toISOString()} on`;
  try {
    // Test that Node can create the TLS context that each connection needs. This runs OpenSSL's own checks, for
    // example of the key length.
    createSecureContext({ cert: certificate, key, ca: authority });
    return undefined;
  } catch (error) {
    return `OpenSSL refuses it (${messageOf(error)})`;
  }
}

/** Whether the certificate is valid for this DNS name. Returns false if OpenSSL cannot read its common name. */
function isFor(certificate: X509Certificate, name: string): boolean {
  try {
    return certificate.checkHost(name) !== undefined;
  } catch {
    return false;
  }
}

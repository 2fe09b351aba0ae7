/**
 * Decides which TLS keys redis-ha accepts from a tenant. One process serves all groups with TLS, so a slow key
 * operation delays each of them. Pure.
 */
import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";

/** The maximum modulus length and exponent of an RSA key, and the maximum DER size of a key of any type. */
const MAX = { bits: 4096, exponent: 2n ** 32n, publicBytes: 640, privateBytes: 2500 } as const;

/** The allowed keys, for messages. */
export const ALLOWED_KEYS = `an EC key with a named curve, or an RSA key of at most ${MAX.bits} bits`;

const KEY_BLOCK = /-----BEGIN ((?:[A-Z]+ )?PRIVATE KEY)-----([A-Za-z0-9+/=\s]+)-----END \1-----/;
/**
 * The first bytes of each allowed key format, as DER in hex. The PKCS #8 pattern accepts only RSA, a named curve or
 * Ed25519. Its `04` after the curve requires an OCTET STRING in one piece. A string in several pieces (valid in BER)
 * could split the bytes that `hasExplicitCurve` searches for.
 */
const FORMS = [
  ["pkcs1", /^3082.{4}02010002/],
  ["sec1", /^30(?:[0-7].|81..)02010104/],
  [
    "pkcs8",
    /^30(?:[0-7].|81..|82.{4})02010[01]30[0-7].06(?:092a864886f70d010101|072a8648ce3d020106(?:05.{10}|08.{16}|09.{18})04|032b6570)/,
  ],
] as const;

/** The OID 1.2.840.10045.1 (field type). The parameters of every explicit curve contain it (RFC 3279, 2.3.5). */
const FIELD_TYPE = Buffer.from("2a8648ce3d01", "hex");

/**
 * Whether this DER has the parameters of an elliptic curve instead of its name. An attacker can choose parameters with
 * which OpenSSL takes 0.4 s to parse a single key (docs/design/security.md).
 */
export const hasExplicitCurve = (der: Buffer): boolean => der.includes(FIELD_TYPE);

/**
 * Reads the first private key of a PEM text, or returns why it is not usable ("costly": too large, or a forbidden
 * type). Checks the size and type before parsing, because parsing a long DSA key takes a minute: OpenSSL also computes
 * the public key.
 */
export function readPrivateKey(pem: string): KeyObject | "missing" | "damaged" | "costly" {
  const der = Buffer.from(KEY_BLOCK.exec(pem)?.[2] ?? "", "base64");
  if (der.length === 0) return pem.includes("PRIVATE KEY-") ? "damaged" : "missing";
  if (!isSequence(der)) return "damaged";
  const [type] = FORMS.find(([, start]) => start.test(der.toString("hex", 0, 32))) ?? [];
  if (type === undefined || der.length > MAX.privateBytes || hasExplicitCurve(der)) return "costly";
  try {
    const key = createPrivateKey({ key: der, format: "der", type });
    if (isKeyRefused(key)) return "costly";
    return key.asymmetricKeyType === "rsa" && !isConsistent(key) ? "damaged" : key;
  } catch {
    return "damaged";
  }
}

/** Whether the bytes are exactly one complete DER sequence (X.690, 8.1.3). Every key format is such a sequence. */
function isSequence(der: Buffer): boolean {
  const [tag, length = 0] = der;
  const more = Math.max(0, length - 0x80);
  return tag === 0x30 && der.length === 2 + more + (more === 0 ? length : Number.parseInt(der.toString("hex", 2, 2 + more), 16));
}

/**
 * Whether this private key, or this certificate's key, could be slow at signing or verifying. Also returns true if the
 * key is unreadable, or if its type or curve is not allowed.
 */
export function isKeyRefused(source: KeyObject | X509Certificate): boolean {
  try {
    const key = source instanceof X509Certificate ? source.publicKey : createPublicKey(source);
    // Check the size first: `asymmetricKeyDetails` is slow for a key with a very long exponent.
    if (key.export({ type: "spki", format: "der" }).length > MAX.publicBytes) return true;
    const { asymmetricKeyType: type, asymmetricKeyDetails = {} } = key;
    const { modulusLength = 0, publicExponent = 0n, namedCurve = "" } = asymmetricKeyDetails;
    if (type === "ec") return !/^(prime|secp|brainpool)/.test(namedCurve);
    if (type !== "rsa" && type !== "rsa-pss") return type !== "ed25519" && type !== "ed448";
    return modulusLength > MAX.bits || publicExponent > MAX.exponent;
  } catch {
    return true;
  }
}

/**
 * Whether the precomputed values of an RSA key (dp, dq and qi, for the Chinese remainder theorem) fit the key. With
 * wrong values, OpenSSL signs with a much slower method.
 */
function isConsistent(key: KeyObject): boolean {
  const jwk = key.export({ format: "jwk" });
  const [n, e, d, p, q, dp, dq, qi] = [jwk.n, jwk.e, jwk.d, jwk.p, jwk.q, jwk.dp, jwk.dq, jwk.qi].map(numberOf);
  if (!(n && e && d && p && q && dp && dq && qi)) return false;
  const derived = d < n && p * q === n && d % (p - 1n) === dp && d % (q - 1n) === dq && (qi * q) % p === 1n;
  return derived && (e * dp) % (p - 1n) === 1n && (e * dq) % (q - 1n) === 1n;
}

const numberOf = (text: string | undefined): bigint => BigInt(`0x0${Buffer.from(text ?? "", "base64url").toString("hex")}`);

/**
 * Checks the bytes of certificates before OpenSSL reads them. A crafted certificate can keep OpenSSL busy for minutes,
 * and a call of OpenSSL cannot be interrupted. docs/design/security.md describes the attack behind each limit. Pure.
 */
import { countValues, type Value, valuesOf } from "./der.ts";
import { ALLOWED_KEYS, hasExplicitCurve } from "./keys.ts";

const MAX = {
  /** ASN.1 values in a certificate. A usual certificate has about 100, and one more for each DNS name. */
  values: 512,
  /** bytes of each field except the extensions, such as the issuer's name */
  fieldBytes: 2048,
  /** ASN.1 values in the CRL distribution points of a certificate. A usual point has 4. */
  crlValues: 64,
  /** bytes of the name constraints in all certificates together */
  constraintBytes: 1024,
} as const;

/**
 * The maximum size of one file of a TLS Secret, in KiB. MAX_BASE64 is the same limit in base64 characters.
 * A CA certificate has about 2 KiB. Reading 1 MiB of certificates would take seconds.
 */
export const MAX_KIB = 32;
export const MAX_BASE64 = Math.floor((MAX_KIB * 1024 * 4) / 3);

/**
 * The estimated bytes of memory that OpenSSL needs for a parsed certificate: per byte of DER, per ASN.1 value, and per
 * character of PEM. `perCharacter` was measured with a certificate whose distinguished name has 950 components.
 */
const MEMORY = { perByte: 4, perValue: 200, perCharacter: 30 } as const;

/** The ASN.1 tag of a certificate's `extensions` field (RFC 5280, 4.1). */
const EXTENSIONS_TAG = 0xa3;
/** The OIDs of two extensions, in hex (RFC 5280, 4.2.1.10 and 4.2.1.13). */
const OID = { nameConstraints: "551d1e", crlPoints: "551d1f" } as const;
/** The tag of `fullName` in a CRL distribution point. */
const FULL_NAME_TAG = 0xa0;

interface Parts {
  /** the whole certificate */
  readonly der: Buffer;
  readonly fields: readonly Value[];
  readonly extensions: readonly { readonly oid: string | undefined; readonly bytes: Buffer }[];
}

/**
 * Whether the certificate is encoded as DER. Do not pass other bytes to OpenSSL: it also accepts the looser encoding
 * BER, for which `whyCostly` cannot check the limits.
 */
export const isDerCertificate = (der: Buffer): boolean => partsOf(der) !== undefined;

/**
 * Checks the certificates of one file or chain against the limits. Returns the first violation, or undefined if there
 * is none. The caller appends the returned text to a prefix such as "the chain has".
 */
export function whyCostly(all: readonly Buffer[]): string | undefined {
  if (all.some(hasExplicitCurve)) return `a certificate with explicit curve parameters; use ${ALLOWED_KEYS}`;
  const parts = all.flatMap((der) => partsOf(der) ?? []);
  if (parts.some(({ der }) => countValues(der, MAX.values) > MAX.values))
    return `a certificate with more than ${MAX.values} values; use fewer names and extensions`;
  if (parts.some(({ fields }) => fields.some(({ content }) => content.length > MAX.fieldBytes)))
    return `a certificate whose issuer, subject or key has more than ${MAX.fieldBytes} bytes`;
  const extensions = (wanted: string): Buffer[] =>
    parts.flatMap((one) => one.extensions).flatMap(({ oid, bytes }) => (oid === wanted ? bytes : []));
  if (extensions(OID.crlPoints).some((bytes) => countValues(bytes, MAX.crlValues) > MAX.crlValues))
    return "a certificate with too many CRL distribution points";
  if (!extensions(OID.crlPoints).every(hasOnlyFullNames)) return "a CRL distribution point without a full name, such as a URL";
  const hasTooManyConstraints = Buffer.concat(extensions(OID.nameConstraints)).length > MAX.constraintBytes;
  return hasTooManyConstraints ? `more than ${MAX.constraintBytes} bytes of name constraints` : undefined;
}

/** An upper estimate of OpenSSL's memory for these certificates, in bytes. They must have passed `whyCostly`. */
export const memoryOf = (all: readonly Buffer[]): number =>
  Math.ceil(all.reduce((sum, der) => sum + MEMORY.perByte * der.length + MEMORY.perValue * countValues(der, MAX.values), 0));

/** Estimates OpenSSL's memory in bytes from the length of a PEM text. This is less accurate than `memoryOf`. */
export const memoryOfPem = (characters: number): number => MEMORY.perCharacter * characters;

/**
 * Whether each CRL distribution point has a full name. Relative names (RFC 5280, 4.2.1.13) are refused to limit memory
 * use: OpenSSL keeps a copy of the issuer's name for each relative name.
 */
function hasOnlyFullNames(extension: Buffer): boolean {
  const inside = (value: Value | undefined): Value[] | undefined => value && valuesOf(value.content);
  const points = inside(inside(valuesOf(extension)?.at(-1))?.[0]);
  return points?.every((point) => inside(inside(point)?.[0])?.[0]?.tag === FULL_NAME_TAG) === true;
}

/** Splits the signed data (TBSCertificate) into fields and extensions. Returns undefined if the data is not DER. */
function partsOf(der: Buffer): Parts | undefined {
  const insideFirst = (values: readonly Value[] | undefined): Value[] | undefined => values?.[0] && valuesOf(values[0].content);
  const all = insideFirst(insideFirst(valuesOf(der)));
  if (all === undefined) return undefined;
  const wrapper = all.find(({ tag }) => tag === EXTENSIONS_TAG);
  const list = wrapper === undefined ? [] : insideFirst(valuesOf(wrapper.content));
  const extensions = list?.map(({ content }) => ({ oid: valuesOf(content)?.[0]?.content.toString("hex"), bytes: content }));
  if (extensions === undefined || extensions.some(({ oid }) => oid === undefined)) return undefined;
  return { der, fields: all.filter((one) => one !== wrapper), extensions };
}

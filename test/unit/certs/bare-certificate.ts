/** Makes certificates for any public key. OpenSSL parses them, but their signatures are invalid. */
import { generateKeyPairSync } from "node:crypto";

const hex = (text: string): Buffer => Buffer.from(text, "hex");

/** One DER element of less than 64 KiB. */
export function element(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const encoded = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.from([tag, ...encoded]), content]);
}

export const sequence = (...parts: Buffer[]): Buffer => element(0x30, ...parts);

/** Returns a DER certificate without validating its parts. Its one extension has the ID `oid` (in hex). */
export function bareCertificate(
  spki: Buffer,
  { signature = hex("00"), issuer = sequence(), oid = "551d1f", extension = sequence() } = {},
): Buffer {
  const extensions = element(0xa3, sequence(sequence(element(6, hex(oid)), element(4, extension))));
  const ed25519 = sequence(hex("06032b6570"));
  const validity = sequence(...["200101000000Z", "490101000000Z"].map((time) => element(0x17, Buffer.from(time))));
  const signed = sequence(hex("a003020102"), hex("020101"), ed25519, issuer, validity, sequence(), spki, extensions);
  return sequence(signed, ed25519, element(3, hex("00"), signature));
}

export const toPem = (der: Buffer, label = "CERTIFICATE"): string =>
  `-----BEGIN ${label}-----\n${der.toString("base64").replace(/.{1,64}/g, "$&\n")}-----END ${label}-----\n`;

/** A key pair on the curve P-256. "explicit": the keys contain the parameters of the curve instead of its name. */
export const ecPair = (paramEncoding: "named" | "explicit"): { publicKey: Buffer; privateKey: Buffer } =>
  generateKeyPairSync("ec", {
    namedCurve: "prime256v1",
    paramEncoding,
    publicKeyEncoding: { type: "spki", format: "der" },
    privateKeyEncoding: { type: "sec1", format: "der" },
  });

/** Returns `count` CRL distribution points of the smallest size. */
export const crlPoints = (count: number): Buffer => hex("3004a002a000".repeat(count));

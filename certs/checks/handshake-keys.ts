/**
 * Decrypts a copy of the peer's TLS 1.3 handshake for handshake-check.ts. OpenSSL still decrypts and verifies all
 * records of the connection. Section numbers refer to RFC 8446.
 */
import { createDecipheriv, createHmac, type DecipherGCM } from "node:crypto";

/** The cipher suites that Node offers for TLS 1.3, by their ID (RFC 8446, appendix B.4). */
const SUITES = new Map([
  [0x1301, { cipher: "aes-128-gcm", keyBytes: 16, hash: "sha256" }],
  [0x1302, { cipher: "aes-256-gcm", keyBytes: 32, hash: "sha384" }],
  [0x1303, { cipher: "chacha20-poly1305", keyBytes: 32, hash: "sha256" }],
]);
const [NONCE_BYTES, TAG_BYTES] = [12, 16];
/**
 * The offset of the session ID in a ServerHello, after the version (2 bytes) and the random value (32 bytes). The
 * cipher suite follows the session ID (4.1.3).
 */
const SESSION_ID_AT = 34;

export class HandshakeKeys {
  #suite = 0;
  #secret: Buffer | undefined;
  #sequence = 0n;
  readonly #label: string;

  /** @param sender the side whose records are decrypted */
  constructor(sender: "SERVER" | "CLIENT") {
    this.#label = `${sender}_HANDSHAKE_TRAFFIC_SECRET`;
  }

  readServerHello(body: Buffer): void {
    this.#suite = body.readUInt16BE(SESSION_ID_AT + 1 + body.readUInt8(SESSION_ID_AT));
  }

  /** Takes a line of Node's event `keylog`: `LABEL CLIENT_RANDOM SECRET`. */
  readKeyLog(line: Buffer): void {
    const [label, , secret = ""] = line.toString().trim().split(" ");
    if (label === this.#label) this.#secret = Buffer.from(secret, "hex");
  }

  /**
   * Returns the content of the next encrypted record, and its real type (5.2, 5.3).
   * @throws if the keys are not known yet, or the record is not authentic
   */
  decrypt(header: Buffer, body: Buffer): { type: number | undefined; content: Buffer } {
    const [suite, secret] = [SUITES.get(this.#suite), this.#secret];
    if (suite === undefined || secret === undefined) throw new Error("an encrypted record came before its keys");
    const nonce = expandLabel(suite.hash, secret, "iv", NONCE_BYTES);
    nonce.writeBigUInt64BE(nonce.readBigUInt64BE(4) ^ this.#sequence, 4);
    this.#sequence += 1n;
    const decipher = createDecipheriv(suite.cipher, expandLabel(suite.hash, secret, "key", suite.keyBytes), nonce) as DecipherGCM;
    decipher.setAAD(header).setAuthTag(body.subarray(-TAG_BYTES));
    const padded = Buffer.concat([decipher.update(body.subarray(0, -TAG_BYTES)), decipher.final()]);
    const typeAt = padded.findLastIndex((byte) => byte !== 0);
    return { type: padded[typeAt], content: padded.subarray(0, typeAt) };
  }
}

/**
 * Computes HKDF-Expand-Label (7.1) with an empty context. `bytes` must not exceed the size of one hash.
 * Node's `hkdf` is not usable here, because it always runs HKDF-Extract first.
 */
function expandLabel(hash: string, secret: Buffer, label: string, bytes: number): Buffer {
  const name = Buffer.from(`tls13 ${label}`);
  const info = Buffer.from([0, bytes, name.length, ...name, 0]);
  return createHmac(hash, secret).update(info).update("\x01").digest().subarray(0, bytes);
}
